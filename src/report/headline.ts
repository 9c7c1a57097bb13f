import type { ReportDetail } from './model.ts';

/** The headline of a failure, with the node on which it showed unless the sentence names that already. */
export function headlineWithNode({
  explanation,
  trace,
}: Pick<ReportDetail, 'explanation' | 'trace'>): string | undefined {
  if (explanation === undefined) return undefined;
  const { headline, steps } = explanation;
  const names = trace.hosts.map(({ name }) => name);
  // The check of a history belongs to no host. Its last operation names the node that has answered.
  const answering = steps.flatMap((step) => step.operation ?? []).at(-1)?.node;
  const last = trace.hosts[steps.at(-1)?.host ?? -1];
  const node =
    (explanation.brief && last?.role !== 'replica' ? undefined : last?.name) ??
    names.find((name) => name === answering);
  return node === undefined || headline.split(/[^\w-]+/).includes(node)
    ? headline
    : `${headline} It showed on ${node}.`;
}
