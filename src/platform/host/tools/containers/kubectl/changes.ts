import { tabbed } from '../../../columns.ts';
import { type CommandResult, failed, ok } from '../../../command.ts';
import { parseDocument, valueAt } from '../../../documents.ts';
import { FOREVER_US, fail, gap, lines, type Steps, until } from '../../../tool.ts';
import type { ApiCall, Resource } from './api.ts';
import { fill } from './jsonpath.ts';
import { replicaCount } from './kinds/fields.ts';
import { ability, kindOf, lookUp } from './look-up.ts';
import { group, timeoutUsOf, type Verb, verb } from './verb.ts';

/** The objects that the operands name; those with `=` are values. */
export function chosen(call: ApiCall, words: readonly string[] = call.args.operands): ReturnType<typeof lookUp> {
  const result = lookUp(
    call,
    words.filter((word) => !/=|-$/.test(word)),
  );
  return result.found.length > 0 ? result : fail(1, 'error: no resources found');
}

/** Does something to each of them, and prints the word for it unless that is empty. */
export function change(call: ApiCall, act: (resource: Resource) => string, words?: readonly string[]): CommandResult {
  const { kind, found } = chosen(call, words);
  const told = found.map((each) => [`${kind.names[0]}/${each.name}`, act(each)]);
  return ok(lines(told.filter(([, word]) => word !== '').map((parts) => parts.join(' '))));
}

/** `NAME=VALUE`, or `NAME-` to remove one. */
export function assignments({ args }: ApiCall, what: string): [string, string | null][] {
  const pairs = args.operands.flatMap((word): [string, string | null][] => {
    const [, name, value = null] = /^([^=]+)(?:=(.*)|-)$/s.exec(word) ?? [];
    return name === undefined ? [] : [[name, value]];
  });
  return pairs.length > 0 ? pairs : fail(1, `error: at least one ${what} is required`);
}

function scale(call: ApiCall): CommandResult {
  const count = call.args.text('--replicas') ?? '';
  if (!/^\d+$/.test(count))
    fail(1, 'error: The --replicas=COUNT flag is required, and COUNT must be greater than or equal to 0');
  return change(call, (each) => {
    ability(call, each, 'scale')(Number(count));
    return 'scaled';
  });
}

function cordon(name: string, unschedulable: boolean): Verb {
  return verb({ name, about: 'Says whether nodes take new pods.', operands: 'NODE...' }, (call) => {
    const act = (node: Resource): string =>
      `${ability(call, node, 'patch')({ spec: { unschedulable } }) ? '' : 'already '}${name}ed`;
    return change(call, act, ['node', ...call.args.operands]);
  });
}

function setEnv(call: ApiCall): CommandResult {
  if (!call.args.has('--list'))
    return change(call, (each) =>
      ability(call, each, 'setEnv')(new Map(assignments(call, 'variable'))) ? 'env updated' : '',
    );
  return ok(
    chosen(call)
      .found.map(({ document }) =>
        fill('{range .spec.template.spec.containers[*].env[*]}{.name}={.value}{"\\n"}{end}', document),
      )
      .join(''),
  );
}

function setResources(call: ApiCall): CommandResult {
  const { args } = call;
  const amounts = (option: string): unknown =>
    parseDocument(
      `{${args
        .list(option)
        .join()
        .replace(/([^,=]+)=([^,]*)/g, '"$1":"$2"')}}`,
    );
  return change(call, (each) => {
    const name = args.text('-c') ?? fill('{.spec.template.spec.containers[0].name}', each.document);
    const containers = [{ name, resources: { limits: amounts('--limits'), requests: amounts('--requests') } }];
    return ability(call, each, 'patch')({ spec: { template: { spec: { containers } } } })
      ? 'resource requirements updated'
      : '';
  });
}

function autoscale(call: ApiCall): CommandResult {
  const { args, fleet } = call;
  const { name } = chosen(call).found[0] as Resource;
  const autoscalers = fleet.kubernetes?.autoscalers ?? [];
  const workload = fleet.kubernetes?.workloads.find((each) => each.name === name) ?? gap(args, 'this target');
  if (autoscalers.some((each) => each.workload === workload))
    fail(1, `Error from server (AlreadyExists): horizontalpodautoscalers.autoscaling "${name}" already exists`);
  call.mayDiffer?.('kubectl autoscale, whose percentage is one of the CPU limit here,');
  const milliCpu = (Math.min(workload.template.limits.milliCpu, 1_000) * (args.number('--cpu-percent') ?? 80)) / 100;
  const [minReplicas = 1, maxReplicas = 1] = ['--min', '--max'].map((option) =>
    replicaCount(call, args.number(option) ?? 1),
  );
  autoscalers.push({ workload, milliCpu, minReplicas, maxReplicas, neededUs: fleet.world.nowUs });
  return ok(`horizontalpodautoscaler.autoscaling/${name} autoscaled\n`);
}

function* drain(call: ApiCall): Steps {
  const node = chosen(call, ['node', ...call.args.operands]).found[0] as Resource;
  ability(call, node, 'patch')({ spec: { unschedulable: true } });
  const pods = kindOf(call, 'pod')
    .list()
    .filter(({ document }) => valueAt(document, 'spec', 'nodeName') === node.name);
  const going = pods.map((pod) => ability(call, pod, 'remove')(false));
  call.print(`node/${node.name} cordoned\n`);
  if (!(yield until(() => going.every((isGone) => isGone()), timeoutUsOf(call) || FOREVER_US)))
    return failed(1, `error: unable to drain node "${node.name}"\n`);
  return ok(lines([...pods.map(({ name }) => `pod/${name} evicted`), `node/${node.name} drained`]));
}

function* status(call: ApiCall): Steps {
  const progress = ability(call, chosen(call).found[0] as Resource, 'progress');
  const { world } = call.fleet;
  const endUs = world.nowUs + (timeoutUsOf(call) || FOREVER_US);
  for (;;) {
    const text = progress();
    if (text.startsWith('error: ')) return failed(1, text);
    if (!/^waiting/i.test(text) || call.args.text('-w') === 'false') return ok(text);
    call.print(text);
    if (!(yield until(() => progress() !== text, endUs - world.nowUs)))
      return failed(1, 'error: timed out waiting for the condition\n');
  }
}

function history(call: ApiCall): CommandResult {
  return change(call, (each) => {
    const rows = ability(call, each, 'history')().map((row) => row.map(String));
    const wanted = call.args.text('--revision');
    if (wanted !== undefined) {
      const [, image] =
        rows.find(([number]) => number === wanted) ?? fail(1, 'error: unable to find the specified revision');
      return `with revision #${wanted}\nPod Template:\n    Image:\t${image}`;
    }
    return `\n${tabbed([['REVISION', 'CHANGE-CAUSE'], ...rows], 6)}`;
  });
}

const SELECTING = '-l,--selector=';
const DRAINING = '--ignore-daemonsets=? --delete-emptydir-data=? --force --grace-period= --timeout=';
const operands = 'TYPE/NAME...';

/** The subcommands that change objects, and those of `rollout`. */
export const CHANGES: readonly Verb[] = [
  verb(
    {
      name: 'scale',
      about: 'Sets the number of pods, up or down.',
      options: `--replicas=! ${SELECTING} --all`,
      operands,
    },
    scale,
  ),
  verb(
    { name: 'autoscale', about: 'Adds an autoscaler by CPU.', options: '--min= --max=! --cpu-percent=', operands },
    autoscale,
  ),
  verb({ name: 'drain', about: 'Cordons a node and deletes its pods.', options: DRAINING, operands: 'NODE' }, drain),
  cordon('cordon', true),
  cordon('uncordon', false),
  group('set', [
    verb(
      {
        name: 'set image',
        about: 'Changes the image of the template.',

        operands: `${operands} CONTAINER=IMAGE`,
      },
      (call) =>
        change(call, (each) => {
          const changed = assignments(call, 'image update').map(([name, image]) =>
            ability(call, each, 'setImage')(name, image ?? ''),
          );
          return changed.includes(true) ? 'image updated' : '';
        }),
    ),
    verb(
      { name: 'set env', about: 'Changes variables of the template.', options: '-c,--containers= --list', operands },
      setEnv,
    ),
    verb(
      {
        name: 'set resources',
        about: 'Changes limits and requests.',
        options: '-c,--containers= --limits= --requests=',
        operands,
      },
      setResources,
    ),
  ]),
  group('rollout', [
    verb(
      {
        name: 'rollout status',
        about: 'Waits until all pods are changed and ready.',
        options: '--timeout= -w,--watch=?',
        operands,
      },
      status,
    ),
    verb({ name: 'rollout history', about: 'Lists the revisions.', options: '--revision=', operands }, history),
    ...['pause', 'resume'].map((word) =>
      verb({ name: `rollout ${word}`, about: 'Holds a rollout, or lets it go on.', operands }, (call) =>
        change(call, (each) => {
          ability(call, each, 'pause')(word === 'pause');
          return `${word}d`;
        }),
      ),
    ),
    verb({ name: 'rollout restart', about: 'Makes all pods out of date.', options: SELECTING, operands }, (call) =>
      change(call, (each) => {
        ability(call, each, 'restart')();
        return 'restarted';
      }),
    ),
    verb(
      { name: 'rollout undo', about: 'Goes back to an earlier template.', options: '--to-revision=', operands },
      (call) => change(call, (each) => ability(call, each, 'undo')(call.args.number('--to-revision') ?? 0)),
    ),
  ]),
];
