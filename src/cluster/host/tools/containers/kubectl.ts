import { SECOND } from '../../../../sim/time.ts';
import { ascending, tabbed } from '../../columns.ts';
import { type CommandResult, failed, ok } from '../../command.ts';
import { documentText } from '../../documents.ts';
import type { Pod } from '../../stateful-set.ts';
import { type Call, FOREVER_US, fail, gap, lines, type Steps, sleep, suite, until } from '../../tool.ts';
import { coresOf, cpuUse, readCpu } from '../processes/cpu-reading.ts';
import { MIB, memoryOf, serverProcess } from '../processes/process-table.ts';
import { execIn } from './exec.ts';
import { fill, select, valueText } from './jsonpath.ts';
import { containerLogs } from './logs.ts';
import { lookUp, namespaceOf, nodeOf, PODS, type Resource, SETS } from './resources.ts';
import { SET_VERBS } from './rollout.ts';
import { nothingFound, SHARED, timeoutUsOf, verb } from './verb.ts';

type Row = readonly string[];
type PodResource = Required<Resource>;

const table = ({ args }: Call, titles: Row, rows: readonly Row[]): CommandResult =>
  ok(tabbed(args.has('--no-headers') ? rows : [titles, ...rows], 6));
/** Options that take a single path let its braces and its first dot be left out. */
const valuesAt = ({ document }: Resource, path: string): unknown[] =>
  select(document, path.replace(/^\{?\.?(.*?)\}?$/, '.$1'));

function get(call: Call): CommandResult {
  const { args, fleet } = call;
  const { kind, found, named } = lookUp(call, args.operands);
  for (const path of args.all('--sort-by')) {
    const key = (each: Resource) => valuesAt(each, path)[0] as string | number;
    found.sort((left, right) => ascending(key(left), key(right)));
  }
  const items = found.map(({ document }) => document);
  const whole = named === 1 ? items[0] : { apiVersion: 'v1', items, kind: 'List', metadata: { resourceVersion: '' } };
  const [format, template = ''] = (args.text('-o') ?? '').split(/=(.*)/s);
  if (format === 'json') return ok(documentText(whole));
  if (format === 'jsonpath') return ok(fill(template, whole));
  if (format === 'name') return ok(lines(found.map(({ name }) => `${kind.names[0]}/${name}`)));
  if (format === 'custom-columns') {
    const columns = template.split(',').map((column) => column.split(':'));
    const rows = found.map((each) =>
      columns.map(([, path = '']) => valuesAt(each, path).map(valueText).join(',') || '<none>'),
    );
    return table(
      call,
      columns.map(([title = '']) => title),
      rows,
    );
  }
  if (format !== '' && (format !== 'wide' || kind.wideTitles.length === 0)) gap(args, `-o ${format}`);
  if (found.length === 0) return nothingFound(call);
  const titles = format === 'wide' ? [...kind.titles, ...kind.wideTitles] : kind.titles;
  const rows = found.map(({ cells }) => cells.slice(0, titles.length));
  if (!args.has('-A')) return table(call, titles, rows);
  return table(
    call,
    ['NAMESPACE', ...titles],
    rows.map((row) => [fleet.statefulSet?.namespace ?? '', ...row]),
  );
}

/** The pods that `delete` and `wait` are about: never all of them by default. */
function chosenPods(call: Call): PodResource[] {
  const { found, named } = lookUp(call, call.args.operands, [PODS]);
  if (named === 0 && !call.args.has('-l', '--all'))
    fail(1, 'error: resource(s) were provided, but no name was specified');
  return found as PodResource[];
}

/** The pod of `exec` and `logs`: by its name, or one of a set, a ready one if there is any. */
function onePod(call: Call): Pod {
  const { args, fleet } = call;
  const [word = ''] = args.operands;
  const [first] = lookUp(call, word.includes('/') ? [word] : ['pod', word], [PODS, SETS]).found;
  const { pods = [], name } = fleet.statefulSet ?? {};
  if ((args.text('-c') ?? name) !== name) fail(1, `error: container ${args.text('-c')} is not valid for pod ${word}`);
  return first?.pod ?? pods.find(({ ready }) => ready) ?? (pods[0] as Pod);
}

/** Waits until the pods are gone, as kubectl does; their successors have the same names. */
function* remove(call: Call): Steps {
  const chosen = chosenPods(call);
  const timeoutUs = timeoutUsOf(call) || FOREVER_US;
  if (chosen.length === 0) return ok('No resources found\n');
  for (const { pod, name } of chosen) {
    call.fleet.statefulSet?.deletePod(pod, `kubectl delete pod ${name}`);
    call.print(`pod "${name}" deleted from ${namespaceOf(call)} namespace\n`);
  }
  if (call.args.text('--wait') === 'false') return ok('');
  const gone = yield until(() => chosen.every(({ pod }) => pod.terminatingUs < 0), timeoutUs);
  return gone ? ok('') : failed(1, 'error: timed out waiting for the condition\n');
}

function* wait(call: Call): Steps {
  const condition = call.args.text('--for') ?? '';
  if (!/^condition=ready(=true)?$/i.test(condition)) gap(call.args, `--for ${condition}`);
  const chosen = chosenPods(call);
  if (chosen.length === 0) return failed(1, 'error: no matching resources found\n');
  for (const { pod, name } of chosen) {
    if (!(yield until(() => pod.ready, timeoutUsOf(call) ?? 30 * SECOND)))
      return failed(1, `error: timed out waiting for the condition on pods/${name}\n`);
    call.print(`pod/${name} condition met\n`);
  }
  return ok('');
}

function exec(call: Call): CommandResult {
  const node = nodeOf(call, onePod(call));
  if (node.isUp) return execIn(call, node, call.args.operands.slice(1));
  return failed(1, `error: unable to upgrade connection: container not found ("${call.fleet.statefulSet?.name}")\n`);
}

function logs(call: Call): Steps {
  const pod = onePod(call);
  const node = nodeOf(call, pod);
  const previous = call.args.has('-p');
  if (previous && pod.restarts === 0)
    fail(1, 'Error from server (BadRequest): previous terminated container not found');
  const life = node.incarnation - (previous && node.isUp ? 1 : 0);
  return containerLogs(call, node, (incarnation) => incarnation === life);
}

function* topPods(call: Call): Steps {
  const found = lookUp(call, ['pod', ...call.args.operands]).found as PodResource[];
  const read = () => found.map(({ pod }) => serverProcess(call.fleet, nodeOf(call, pod)));
  const before = read();
  yield sleep(SECOND);
  const rows = read().flatMap((now, at) => {
    if (now === null || now.pid !== before[at]?.pid) return [];
    return [
      [
        found[at]?.name ?? '',
        `${Math.ceil((now.cpuUs - (before[at]?.cpuUs ?? 0)) / 1_000)}m`,
        `${Math.floor(now.bytes / MIB)}Mi`,
      ],
    ];
  });
  return rows.length === 0 ? nothingFound(call) : table(call, ['NAME', 'CPU(cores)', 'MEMORY(bytes)'], rows);
}

function* topNodes(call: Call): Steps {
  const { args, fleet } = call;
  const nodes = (fleet.statefulSet?.pods ?? [])
    .map((pod) => nodeOf(call, pod))
    .filter(({ name }) => name === (args.operands[0] ?? name));
  if (nodes.length === 0)
    return failed(1, `Error from server (NotFound): nodes "${args.operands[0] ?? ''}" not found\n`);
  const readings = nodes.map((node) => ({ node, before: readCpu(fleet, node) }));
  yield sleep(SECOND);
  const rows = readings.map(({ node, before }) => {
    const [{ user }, { used, total }] = [cpuUse(node, before, readCpu(fleet, node)).all, memoryOf(node)];
    const cells = [
      `${Math.ceil(user * 10 * coresOf(node))}m`,
      `${Math.floor(user)}%`,
      `${Math.floor(used / MIB)}Mi`,
      `${Math.floor((used * 100) / total)}%`,
    ];
    return [node.name, ...cells.map((cell) => (node.powered ? cell : '<unknown>'))];
  });
  return table(call, ['NAME', 'CPU(cores)', 'CPU(%)', 'MEMORY(bytes)', 'MEMORY(%)'], rows);
}

const TOP = [
  verb(
    {
      name: 'top pod',
      about: 'CPU and memory of the servers, over a second.',
      options: '-l,--selector= --no-headers',
      operands: '[NAME]',
    },
    topPods,
  ),
  verb(
    {
      name: 'top node',
      about: 'CPU and memory of their hosts, over a second.',
      options: '--no-headers',
      operands: '[NAME]',
    },
    topNodes,
  ),
] as const;

export const kubectl = suite('kubectl', SHARED, [
  verb(
    {
      name: 'get',
      about: 'Pods, statefulsets, pvc and events; -o wide, name, json, jsonpath= or custom-columns=.',
      options: '-o,--output= -l,--selector= --field-selector= -A,--all-namespaces --no-headers --sort-by=',
      operands: 'TYPE [NAME...]',
    },
    get,
  ),
  verb(
    {
      name: 'delete',
      about: 'Deletes pods; the set makes them again.',
      options: '-l,--selector= --all --wait=? --timeout=',
      operands: 'pod [NAME...]',
    },
    remove,
  ),
  verb(
    {
      name: 'wait',
      about: 'Waits until pods are ready.',
      options: '--for=! -l,--selector= --all --timeout=',
      operands: 'pod [NAME...]',
    },
    wait,
  ),
  verb(
    {
      name: 'exec',
      about: 'Runs a command in a pod, which sees what its host sees.',
      options: '-i,--stdin -t,--tty -c,--container=',
      operands: 'POD COMMAND...',
    },
    exec,
  ),
  verb(
    {
      name: 'logs',
      about: 'What the container of a pod wrote, or the one before it.',
      options: '--tail= --since= --timestamps -f,--follow -p,--previous -c,--container=',
      operands: 'POD',
    },
    logs,
  ),
  ['top', suite('kubectl top', SHARED, [...TOP, ...TOP.map(([name, run]) => [`${name}s`, run] as const)])],
  ...SET_VERBS,
]);
