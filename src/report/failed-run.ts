import type { ReportModel, ReportRun } from './model.ts';

type GateReason = NonNullable<ReportModel['gate']>['reasons'][number];

/** The run whose failure is this reason of a gate, if the report has it. */
export function failedRunOf({ rule, replay }: GateReason, { signatures, runs }: ReportModel): ReportRun | undefined {
  if (rule !== 'unexpected-failure') return undefined;
  const shown = signatures.flatMap(({ detail }) => detail?.run ?? []);
  return [...shown, ...runs].find((run) => (run.cutFrom ?? run).replay === replay);
}
