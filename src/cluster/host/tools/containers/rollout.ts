import { type CommandResult, failed, ok } from '../../command.ts';
import { namesOf, parseDocument, valueAt } from '../../documents.ts';
import type { StatefulSet } from '../../stateful-set.ts';
import { type Call, FOREVER_US, fail, gap, type Steps, suite, until } from '../../tool.ts';
import { lookUp, SETS } from './resources.ts';
import { SHARED, timeoutUsOf, verb } from './verb.ts';

function setOf(call: Call): StatefulSet {
  const { found } = lookUp(
    call,
    call.args.operands.filter((word) => !word.includes('=')),
    [SETS],
  );
  return (found.length === 0 ? null : call.fleet.statefulSet) ?? fail(1, 'error: no resources found');
}

const told = (set: StatefulSet, what: string): CommandResult => ok(`${SETS.names[0]}/${set.name} ${what}\n`);

function setImage(call: Call): CommandResult {
  const set = setOf(call);
  const [container, image = ''] =
    call.args.operands.find((word) => word.includes('='))?.split('=') ??
    fail(1, 'error: at least one image update is required');
  if (container !== set.name && container !== '*')
    return failed(1, `error: unable to find container named "${container}"\n`);
  const [, repository, tag = ''] = /^(.*):(v\d+\.\d+\.\d+)$/.exec(image) ?? [];
  if (repository !== set.image) gap(call.args, `an image other than ${set.image}:vN.N.N`);
  return set.setImage(tag) ? told(set, 'image updated') : ok('');
}

/** A patch is merged into what is there: a partition stays unless the patch takes it out, and OnDelete allows none. */
function patch(call: Call): CommandResult {
  const { args } = call;
  const set = setOf(call);
  if (args.text('--type') === 'json') gap(args, '--type json');
  const only = (value: unknown, name: string, ...others: readonly string[]): unknown => {
    const strange = namesOf(value).find((each) => each !== name && !others.includes(each));
    return strange === undefined ? valueAt(value, name) : gap(args, `a patch of ${strange}`);
  };
  const wanted = only(
    only(parseDocument(args.text('-p') ?? '') ?? gap(args, 'a patch that is no JSON'), 'spec'),
    'updateStrategy',
  );
  const rolling = only(wanted, 'rollingUpdate', 'type');
  const type = valueAt(wanted, 'type') ?? set.strategy;
  const partition = rolling === null ? null : (only(rolling, 'partition') ?? set.partition);
  const invalid = (field: string, value: unknown, why: string): CommandResult =>
    failed(
      1,
      `The StatefulSet "${set.name}" is invalid: spec.updateStrategy${field}: Invalid value: ${JSON.stringify(value)}: ${why}\n`,
    );
  if (type !== 'OnDelete' && type !== 'RollingUpdate')
    return invalid('', type, "must be 'RollingUpdate' or 'OnDelete'");
  if (partition !== null && (typeof partition !== 'number' || !Number.isInteger(partition) || partition < 0)) {
    return invalid('.rollingUpdate.partition', partition, 'must be greater than or equal to 0');
  }
  if (type === 'OnDelete' && partition !== null) {
    return invalid(
      '.rollingUpdate',
      { Partition: partition, MaxUnavailable: null },
      "only allowed for updateStrategy 'RollingUpdate'",
    );
  }
  if (type === set.strategy && partition === set.partition) return told(set, 'patched (no change)');
  set.strategy = type;
  set.partition = partition;
  return told(set, 'patched');
}

function progress(set: StatefulSet): string {
  const { pods, partition } = set;
  const [unready, updated] = [pods.filter((pod) => !pod.ready).length, pods.filter((pod) => set.isUpdated(pod)).length];
  if (unready > 0) return `Waiting for ${unready} pods to be ready...\n`;
  if (partition === null) {
    const state = updated < pods.length ? 'waiting for statefulset rolling update to' : 'statefulset rolling update';
    return `${state} complete ${updated} pods at revision ${set.name}-${set.tag}...\n`;
  }
  if (updated >= pods.length - partition)
    return `partitioned roll out complete: ${updated} new pods have been updated...\n`;
  return `Waiting for partitioned roll out to finish: ${updated} out of ${pods.length - partition} new pods have been updated...\n`;
}

function* status(call: Call): Steps {
  const set = setOf(call);
  if (set.strategy === 'OnDelete')
    return failed(1, 'error: rollout status is only available for RollingUpdate strategy type\n');
  const { world } = call.fleet;
  const endUs = world.nowUs + (timeoutUsOf(call) || FOREVER_US);
  for (;;) {
    const text = progress(set);
    if (!/^waiting/i.test(text)) return ok(text);
    call.print(text);
    if (!(yield until(() => progress(set) !== text, endUs - world.nowUs)))
      return failed(1, 'error: timed out waiting for the condition\n');
  }
}

const operands = 'statefulset/NAME...';

/** What kubectl does to the stateful set as a whole. */
export const SET_VERBS = [
  verb({ name: 'patch', about: 'Changes spec.updateStrategy.', options: '-p,--patch=! --type=', operands }, patch),
  [
    'set',
    suite('kubectl set', SHARED, [
      verb(
        { name: 'set image', about: 'Changes the image of the template.', operands: `${operands} CONTAINER=IMAGE` },
        setImage,
      ),
    ]),
  ],
  [
    'rollout',
    suite('kubectl rollout', SHARED, [
      verb(
        {
          name: 'rollout status',
          about: 'Waits until all pods are changed and ready.',
          options: '--timeout=',
          operands,
        },
        status,
      ),
      verb({ name: 'rollout restart', about: 'Makes all pods out of date.', operands }, (call) => {
        const set = setOf(call);
        set.restart();
        return told(set, 'restarted');
      }),
      verb({ name: 'rollout undo', about: 'Goes back to the template before the last change.', operands }, (call) => {
        const set = setOf(call);
        return set.undo() ? told(set, 'rolled back') : failed(1, 'error: no last revision to roll back to\n');
      }),
    ]),
  ],
] as const;
