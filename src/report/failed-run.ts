import type { ReportModel, ReportRun } from './model.ts';

type GateReason = NonNullable<ReportModel['gate']>['reasons'][number];

/** The run whose failure is this reason of a gate, if the report has it. */
export function failedRunOf({ rule, replay }: GateReason, { signatures, runs }: ReportModel): ReportRun | undefined {
  if (rule !== 'unexpected-failure') return undefined;
  return [...signatures.flatMap(({ detail }) => detail?.run ?? []), ...runs].find((run) => run.replay === replay);
}
