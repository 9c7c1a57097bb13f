import { type Document, valueAt } from '../../../../documents.ts';
import type { Workload } from '../../../../kubernetes/objects.ts';
import { type Call, fail } from '../../../../tool.ts';
import { only, soleAt } from './fields.ts';

export function updateDocument({ update: { type, partition } }: Workload): Document {
  return { ...(partition === null ? {} : { rollingUpdate: { partition } }), type };
}

/** A patch is merged into what is there: a partition stays unless the patch takes it out, and OnDelete allows none. */
export function patchUpdate(call: Call, set: Workload, given: unknown): boolean {
  const { name, update } = set;
  const wanted = soleAt(call, given, 'spec', 'updateStrategy');
  const rolling = only(call, wanted, 'rollingUpdate', 'type');
  const type = valueAt(wanted, 'type') ?? update.type;
  const partition = rolling === null ? null : (only(call, rolling, 'partition') ?? update.partition);
  const invalid = (field: string, value: unknown, why: string): never =>
    fail(
      1,
      `The StatefulSet "${name}" is invalid: spec.updateStrategy${field}: Invalid value: ${JSON.stringify(value)}: ${why}`,
    );
  if (type !== 'OnDelete' && type !== 'RollingUpdate')
    return invalid('', type, "must be 'RollingUpdate' or 'OnDelete'");
  if (partition !== null && (typeof partition !== 'number' || !Number.isInteger(partition) || partition < 0))
    return invalid('.rollingUpdate.partition', partition, 'must be greater than or equal to 0');
  if (type === 'OnDelete' && partition !== null) {
    const value = { Partition: partition, MaxUnavailable: null };
    return invalid('.rollingUpdate', value, "only allowed for updateStrategy 'RollingUpdate'");
  }
  set.update = { type, partition };
  return type !== update.type || partition !== update.partition;
}

export function setProgress({
  name,
  pods,
  replicas,
  template,
  revisions,
  update: { type, partition },
}: Workload): string {
  if (type === 'OnDelete') return 'error: rollout status is only available for RollingUpdate strategy type\n';
  const unready = replicas - pods.filter(({ ready }) => ready).length;
  const updated = pods.filter((pod) => pod.template === template).length;
  if (unready > 0) return `Waiting for ${unready} pods to be ready...\n`;
  if (partition === null) {
    const state = updated < replicas ? 'waiting for statefulset rolling update to' : 'statefulset rolling update';
    return `${state} complete ${updated} pods at revision ${name}-${revisions.at(-1)?.number}...\n`;
  }
  if (updated >= replicas - partition)
    return `partitioned roll out complete: ${updated} new pods have been updated...\n`;
  return `Waiting for partitioned roll out to finish: ${updated} out of ${replicas - partition} new pods have been updated...\n`;
}
