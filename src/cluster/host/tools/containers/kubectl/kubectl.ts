import { SECOND } from '../../../../../sim/time.ts';
import { ascending, tabbed } from '../../../columns.ts';
import { type CommandResult, failed, ok, readingInput } from '../../../command.ts';
import { type Document, documentText, namesOf, valueAt } from '../../../documents.ts';
import { type Call, FOREVER_US, fail, gap, lines, type Steps, sleep, suite, type Tool, until } from '../../../tool.ts';
import { yamlText } from '../../../yaml-documents.ts';
import { execIn } from '../exec.ts';
import { containerLogs } from '../logs.ts';
import type { ApiCall, Container, Resource } from './api.ts';
import { CHANGES } from './changes.ts';
import { fill, select, valueText } from './jsonpath.ts';
import { apiOf } from './kinds/kinds.ts';
import { ability, lookUp, namespaceOf } from './look-up.ts';
import { group, nothingFound, SHARED, timeoutUsOf, type Verb, verb } from './verb.ts';

type Row = readonly string[];

const table = ({ args }: Call, titles: Row, rows: readonly Row[]): CommandResult =>
  ok(tabbed(args.has('--no-headers') ? rows : [titles, ...rows], 6));
/** Options that take a single path let its braces and its first dot be left out. */
const valuesAt = ({ document }: Resource, path: string): unknown[] =>
  select(document, path.replace(/^\{?\.?(.*?)\}?$/, '.$1'));

/** `key=value` for each label. */
function labelsOf({ document }: Resource): string {
  const labels = (valueAt(document, 'metadata', 'labels') ?? {}) as Document;
  const pairs = namesOf(labels).map((name) => `${name}=${labels[name]}`);
  return pairs.join(',') || '<none>';
}

/** With `--watch`, the rows that have changed follow. An age alone is no change. */
function* get(call: ApiCall): Steps {
  const { args } = call;
  if (!args.has('-w')) return listing(call);
  if (!/^(wide)?$/.test(args.text('-o') ?? '') || args.has('-A', '--show-labels'))
    gap(args, '--watch with another form of output');
  call.print(listing(call).stdout);
  const state = ({ document }: Resource): string => JSON.stringify(document);
  for (let { found: before } = lookUp(call, args.operands); ; ) {
    yield sleep(SECOND);
    const { kind, found } = lookUp({ ...call, api: apiOf(call) }, args.operands);
    const known = new Set(before.map(state));
    const width = kind.titles.length + (args.has('-o') ? kind.wideTitles.length : 0);
    const rows = found.filter((each) => !known.has(state(each))).map(({ cells }) => cells.slice(0, width));
    if (rows.length > 0) call.print(tabbed(rows, 6));
    before = found;
  }
}

function listing(call: ApiCall): CommandResult {
  const { args, api } = call;
  const { kind, found, named } = lookUp(call, args.operands);
  for (const path of args.all('--sort-by')) {
    const key = (each: Resource) => valuesAt(each, path)[0] as string | number;
    found.sort((left, right) => ascending(key(left), key(right)));
  }
  const items = found.map(({ document }) => document);
  const whole = named === 1 ? items[0] : { apiVersion: 'v1', items, kind: 'List', metadata: { resourceVersion: '' } };
  const [format, template = ''] = (args.text('-o') ?? '').split(/=(.*)/s);
  if (format === 'json' || format === 'yaml') {
    call.mayDiffer?.(`kubectl get -o ${format}, which has only the fields that are modelled,`);
    return ok(format === 'json' ? documentText(whole) : yamlText(whole));
  }
  if (format === 'jsonpath') {
    const text = fill(template, whole);
    if (text === '' && found.length > 0) call.mayDiffer?.(`${template}, which finds no field that is modelled,`);
    return ok(text);
  }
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
  const shown = format === 'wide' ? [...kind.titles, ...kind.wideTitles] : kind.titles;
  const hasLabels = args.has('--show-labels');
  const titles = hasLabels ? [...shown, 'LABELS'] : shown;
  const rows = found.map((each) => [...each.cells.slice(0, shown.length), ...(hasLabels ? [labelsOf(each)] : [])]);
  if (!args.has('-A')) return table(call, titles, rows);
  return table(
    call,
    ['NAMESPACE', ...titles],
    rows.map((row) => [api.namespace, ...row]),
  );
}

function describe(call: ApiCall): CommandResult {
  const { found } = lookUp(call, call.args.operands);
  if (found.length === 0) return nothingFound(call);
  return ok(
    found.map((each) => lines([`Name:          ${each.name}`, ...ability(call, each, 'describe')()])).join('\n\n'),
  );
}

/** What `delete` and `wait` are about: never everything by default. */
function chosen(call: ApiCall): ReturnType<typeof lookUp> {
  const result = lookUp(call, call.args.operands);
  if (result.named === 0 && !call.args.has('-l', '--all', '--field-selector'))
    fail(1, 'error: resource(s) were provided, but no name was specified');
  return result;
}

/** That of `exec` and `logs`. */
function containerOf(call: ApiCall, word = call.args.operands[0] ?? ''): Container {
  const { args } = call;
  const [first] = lookUp(call, word.includes('/') ? [word] : ['pod', word]).found;
  const container = ability(call, first as Resource, 'container')();
  const wanted = args.text('-c') ?? container.name;
  return wanted === container.name ? container : fail(1, `error: container ${wanted} is not valid for pod ${word}`);
}

const FORCED =
  'Warning: Immediate deletion does not wait for confirmation that the running resource has been terminated.\n';

/** Waits until the objects are gone, as kubectl does. */
function* remove(call: ApiCall): Steps {
  const { args } = call;
  const { kind, found } = chosen(call);
  const [timeoutUs, isForced] = [timeoutUsOf(call) || FOREVER_US, args.has('--force')];
  if (args.has('--grace-period') && !(isForced && args.text('--grace-period') === '0'))
    gap(args, '--grace-period, but for 0 with --force,');
  if (found.length === 0) return ok('No resources found\n');
  const going = found.map((each) => ability(call, each, 'remove')(isForced));
  for (const { name } of found)
    call.print(`${kind.names[0]} "${name}" ${isForced ? 'force ' : ''}deleted from ${namespaceOf(call)} namespace\n`);
  if (isForced) return failed(0, FORCED);
  if (args.text('--wait') === 'false') return ok('');
  const gone = yield until(() => going.every((isGone) => isGone()), timeoutUs);
  return gone ? ok('') : failed(1, 'error: timed out waiting for the condition\n');
}

function* wait(call: ApiCall): Steps {
  const condition = call.args.text('--for') ?? '';
  if (!/^condition=ready(=true)?$/i.test(condition)) gap(call.args, `--for ${condition}`);
  const { found } = chosen(call);
  if (found.length === 0) return failed(1, 'error: no matching resources found\n');
  for (const pod of found) {
    if (!(yield until(ability(call, pod, 'isReady'), timeoutUsOf(call) ?? 30 * SECOND)))
      return failed(1, `error: timed out waiting for the condition on pods/${pod.name}\n`);
    call.print(`pod/${pod.name} condition met\n`);
  }
  return ok('');
}

function exec(call: ApiCall): CommandResult {
  const { machine, name } = containerOf(call);
  if (machine.isUp) return execIn(call, machine, call.args.operands.slice(1));
  return failed(1, `error: unable to upgrade connection: container not found ("${name}")\n`);
}

/** kubectl shows this many lines of each pod that a selector finds. */
const SELECTED_TAIL = '10';

function* logs(call: ApiCall): Steps {
  const { args } = call;
  if (args.has('-l') === args.operands.length > 0) fail(1, 'error: expected either a POD or a selector (-l)');
  if (!args.has('-l')) return yield* logsOf(call, containerOf(call));
  const { found } = lookUp(call, ['pod']);
  if (found.length > 1 && args.has('-f')) gap(args, '--follow for several pods');
  for (const { name } of found) yield* logsOf(call, containerOf(call, name), SELECTED_TAIL);
  return found.length === 0 ? nothingFound(call) : ok('');
}

function logsOf(call: ApiCall, { machine, restarts }: Container, tail?: string): Steps {
  const previous = call.args.has('-p');
  if (previous && restarts === 0) fail(1, 'Error from server (BadRequest): previous terminated container not found');
  const life = machine.incarnation - (previous && machine.isUp ? 1 : 0);
  return containerLogs(call, machine, (incarnation) => incarnation === life, tail);
}

/** `top pod` or `top node`, and its plural. */
function top(type: string, titles: Row): Verb[] {
  const spec = {
    name: `top ${type}`,
    about: 'CPU and memory, over a second.',
    options: '-l,--selector= --no-headers --sort-by=',
    operands: '[NAME]',
  };
  function* body(call: ApiCall): Steps {
    const { found } = lookUp(call, [type, ...call.args.operands]);
    const begun = found.map((each) => ({ name: each.name, end: ability(call, each, 'measure')() }));
    yield sleep(SECOND);
    const rows = begun.map(({ name, end }) => [name, ...(end() ?? [])]).filter((row) => row.length > 1);
    for (const by of call.args.all('--sort-by')) {
      if (by !== 'cpu' && by !== 'memory') fail(1, 'error: --sort-by accepts only cpu or memory');
      const column = 1 + titles.findIndex((title) => title.startsWith(by.toUpperCase()));
      const amount = (row: Row): number => Number.parseInt(row[column] ?? '', 10) || 0;
      rows.sort((left, right) => amount(right) - amount(left));
    }
    return rows.length === 0 ? nothingFound(call) : table(call, ['NAME', ...titles], rows);
  }
  return [verb(spec, body), verb(spec, body, `${type}s`)];
}

const VERBS: readonly Verb[] = [
  verb(
    {
      name: 'describe',
      about: 'Those lines of a description that the model knows.',
      options: '-l,--selector=',
      operands: 'TYPE [NAME...]',
    },
    describe,
  ),
  verb(
    {
      name: 'get',
      about: 'Lists objects; -o wide, name, json, yaml, jsonpath= or custom-columns=.',
      options:
        '-o,--output= -l,--selector= --field-selector= -A,--all-namespaces --no-headers --sort-by= --show-labels -w,--watch',
      operands: 'TYPE [NAME...]',
    },
    get,
  ),
  verb(
    {
      name: 'delete',
      about: 'Deletes network policies, or pods, which their controller makes again.',
      options: '-l,--selector= --field-selector= --all --wait=? --timeout= --force --grace-period=',
      operands: 'TYPE [NAME...]',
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
      options:
        '--tail= --since= --timestamps -f,--follow -p,--previous -c,--container= -l,--selector= --all-containers=?',
      operands: '[POD]',
    },
    logs,
  ),
  group('top', [
    ...top('pod', ['CPU(cores)', 'MEMORY(bytes)']),
    ...top('node', ['CPU(cores)', 'CPU(%)', 'MEMORY(bytes)', 'MEMORY(%)']),
  ]),
  ...CHANGES,
];

export const kubectl: Tool = readingInput(
  suite('kubectl', SHARED, VERBS),
  (argv) => argv.includes('apply') && argv.some((word) => /^(-f|--filename=)?-$/.test(word)),
);
