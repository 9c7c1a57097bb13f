import { SECOND } from '../../../../../sim/time.ts';
import { ascending, tabbed } from '../../../columns.ts';
import { type CommandResult, failed, ok, readingInput } from '../../../command.ts';
import { type Document, documentText, namesOf, valueAt } from '../../../documents.ts';
import {
  type Call,
  FOREVER_US,
  fail,
  gap,
  lines,
  rewording,
  type Steps,
  sleep,
  suite,
  type Tool,
  until,
} from '../../../tool.ts';
import { yamlText } from '../../../yaml-documents.ts';
import { execIn } from '../exec.ts';
import { containerLogs } from '../logs.ts';
import { ACCESS_VERBS } from './access.ts';
import type { ApiCall, Container, Resource } from './api.ts';
import { CHANGES } from './changes.ts';
import { fill, select, valueText } from './jsonpath.ts';
import { apiOf } from './kinds/kinds.ts';
import { ability, containerOf, kindOf, lookUp, namespaceOf } from './look-up.ts';
import { MANIFEST_VERBS, manifestsOf } from './manifests.ts';
import { group, nothingFound, SHARED, timeoutUsOf, type Verb, verb } from './verb.ts';

type Found = ReturnType<typeof lookUp>;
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
  for (let { found: before } = lookUp(call, args.operands); ;) {
    yield sleep(SECOND);
    const { kind, found } = lookUp({ ...call, api: apiOf(call) }, args.operands);
    const known = new Set(before.map(state));
    const width = kind.titles.length + (args.has('-o') ? kind.wideTitles.length : 0);
    const rows = found.filter((each) => !known.has(state(each))).map(({ cells }) => cells.slice(0, width));
    if (rows.length > 0) call.print(tabbed(rows, 6));
    before = found;
  }
}

/** `get pods,services` and `get all` show one table after another, or one list. */
function listing(call: ApiCall): CommandResult {
  const [types = '', ...names] = call.args.operands;
  const all = types
    .replace(/^all$/, 'pods,svc,deploy,rs,sts,hpa,cj')
    .split(',')
    .map((type) => lookUp(call, [type, ...names]));
  const [first] = all as [Found];
  if (all.length === 1) return listingOf(call, first);
  if (/^(?:json|yaml|custom)/.test(call.args.text('-o') ?? ''))
    return listingOf(call, { ...first, found: all.flatMap(({ found }) => found) });
  const prefixed = ({ kind, found, named }: Found): Found => ({
    kind,
    named,
    found: found.map((each) => ({ ...each, cells: each.cells.with(0, `${kind.names[0]}/${each.name}`) })),
  });
  const texts = all.map((each) => listingOf(call, prefixed(each)).stdout).filter(Boolean);
  return texts.length === 0 ? nothingFound(call) : ok(texts.join(call.args.text('-o') === 'name' ? '' : '\n'));
}

function events(call: ApiCall): CommandResult {
  const { args } = call;
  const all = lookUp(call, ['events']);
  const names = args.has('--for') ? lookUp(call, args.all('--for')).found.map(({ name }) => `pod/${name}`) : [''];
  const isWanted = ({ cells: [, type = '', , object] }: Resource): boolean =>
    names.some((name) => object?.startsWith(name)) && (args.text('--types') ?? type).includes(type);
  return listingOf(call, { ...all, found: all.found.filter(isWanted) });
}

function listingOf(call: ApiCall, { kind, found, named }: Found): CommandResult {
  const { args, api } = call;
  if (found.length === 0 && args.has('--ignore-not-found')) return ok('');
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
  if (format !== '' && format !== 'wide') gap(args, `-o ${format}`);
  if (found.length === 0) return nothingFound(call);
  const shown = format === 'wide' ? [...kind.titles, ...kind.wideTitles] : kind.titles;
  const hasLabels = args.has('--show-labels');
  const titles = hasLabels ? [...shown, 'LABELS'] : shown;
  const rows = found.map((each) => [...each.cells.slice(0, shown.length), ...(hasLabels ? [labelsOf(each)] : [])]);
  if (!args.has('-A') || kind.isGlobal) return table(call, titles, rows);
  return table(
    call,
    ['NAMESPACE', ...titles],
    rows.map((row) => [api.namespace, ...row]),
  );
}

function describe(call: ApiCall): CommandResult {
  const { found } = lookUp(call, call.args.operands);
  if (found.length === 0) return nothingFound(call);
  call.mayDiffer?.('kubectl describe, which has only the lines that are modelled,');
  const fields = ({ document: { spec, status, data, kind } }: Resource): string[] => [
    yamlText({ Spec: spec, Status: status, Data: kind === 'Secret' ? namesOf(data ?? {}) : data }).trimEnd(),
  ];
  const textOf = (each: Resource): string =>
    lines([`Name:          ${each.name}`, `Labels:        ${labelsOf(each)}`, ...(each.describe?.() ?? fields(each))]);
  return ok(found.map(textOf).join('\n\n'));
}

/** What `delete` and `wait` are about: never everything by default. */
function chosen(call: ApiCall, mayBeGone = false): Found {
  const [file, more] = call.args.has('-f') ? manifestsOf(call) : [];
  if (more !== undefined) gap(call.args, 'a file of several objects');
  const result = lookUp(call, file === undefined ? call.args.operands : [file.type, file.name], mayBeGone);
  if (result.named === 0 && !call.args.has('-l', '--all', '--field-selector'))
    fail(1, 'error: resource(s) were provided, but no name was specified');
  return result;
}

const FORCED =
  'Warning: Immediate deletion does not wait for confirmation that the running resource has been terminated.\n';

/** Waits until the objects are gone, as kubectl does. */
function* remove(call: ApiCall): Steps {
  const { args } = call;
  const { kind, found } = chosen(call);
  const [timeoutUs, isForced] = [timeoutUsOf(call) || FOREVER_US, args.has('--force')];
  if ((args.number('--grace-period') ?? (isForced ? 0 : 30)) !== (isForced ? 0 : 30))
    call.mayDiffer?.('--grace-period, which is always 30 s here, or none with --force,');
  if (found.length === 0) return ok('No resources found\n');
  const going = found.map((each) => ability(call, each, 'remove')(isForced));
  for (const { name } of found)
    call.print(`${kind.names[0]} "${name}" ${isForced ? 'force ' : ''}deleted from ${namespaceOf(call)} namespace\n`);
  if (isForced) return failed(0, FORCED);
  if (args.text('--wait') === 'false') return ok('');
  const gone = yield until(() => going.every((isGone) => isGone()), timeoutUs);
  return gone ? ok('') : failed(1, 'error: timed out waiting for the condition\n');
}

/** What `--for` asks of an object. An object that has no condition of that name never meets it. */
function conditionOf({ args }: ApiCall): (resource: Resource) => boolean {
  const given = args.text('--for') ?? '';
  const [, type, status = 'true'] = /^condition=([^=]+)(?:=(.*))?$/.exec(given.toLowerCase()) ?? [];
  const [, path, value] = /^jsonpath=(\{.*\}|[^=]+)(?:=['"]?(.*?)['"]?)?$/.exec(given) ?? [];
  if (type !== undefined)
    return (resource) =>
      (valuesAt(resource, 'status.conditions[*]') as Document[]).some(
        (each) => `${each['type']}=${each['status']}`.toLowerCase() === `${type}=${status}`,
      );
  if (path !== undefined)
    return (resource) => valuesAt(resource, path).some((each) => value === undefined || valueText(each) === value);
  return given === 'create' ? gap(args, '--for create') : fail(1, `error: unrecognized condition: "${given}"`);
}

/** All objects share one timeout. They are watched by name, so the successor of a deleted pod counts only in a stateful set. */
function* wait(call: ApiCall): Steps {
  const { world } = call.fleet;
  const isDeletion = call.args.text('--for')?.toLowerCase() === 'delete';
  const holds = isDeletion ? null : conditionOf(call);
  const { kind, found } = chosen(call, isDeletion);
  const endUs = world.nowUs + (timeoutUsOf(call) ?? 30 * SECOND);
  const createdOf = (each?: Resource): unknown => valueAt(each?.document, 'metadata', 'creationTimestamp');
  if (found.length === 0 && !isDeletion) return failed(1, 'error: no matching resources found\n');
  for (const first of found) {
    const isMet = (): boolean => {
      const all = kindOf({ ...call, api: apiOf(call) }, kind.names[0]).list();
      const now = all.find(({ name }) => name === first.name);
      return holds === null ? createdOf(now) !== createdOf(first) : now !== undefined && holds(now);
    };
    if (!(yield until(isMet, endUs - world.nowUs))) {
      if (call.args.text('--for')?.startsWith('jsonpath'))
        call.mayDiffer?.('a wait for a field, because objects have only the fields that are modelled,');
      return failed(1, `error: timed out waiting for the condition on ${kind.names[1]}/${first.name}\n`);
    }
    call.print(`${kind.names[0]}/${first.name} condition met\n`);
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
  if (found.length > 1 && args.has('-f'))
    call.mayDiffer?.('kubectl logs -f, which follows only one pod at a time here,');
  for (const { name } of found) yield* logsOf(call, containerOf(call, name), SELECTED_TAIL);
  return found.length === 0 ? nothingFound(call) : ok('');
}

function logsOf(call: ApiCall, { name, machine, restarts }: Container, tail?: string): Steps {
  const prefix = call.args.has('--prefix') ? `[pod/${call.fleet.kubernetes?.podOn(machine)?.name}/${name}] ` : '';
  const print = (text: string): void => call.print(text.replace(/^(?=.)/gm, prefix));
  const previous = call.args.has('-p');
  if (previous && restarts === 0) fail(1, 'Error from server (BadRequest): previous terminated container not found');
  const life = machine.incarnation - (previous && machine.isUp ? 1 : 0);
  return containerLogs({ ...call, print }, machine, (incarnation) => incarnation === life, tail);
}

/** `top pod` or `top node`, and its plural. */
function top(type: string, titles: Row): Verb[] {
  const spec = {
    name: `top ${type}`,
    about: 'CPU and memory, over a second.',
    options: `-l,--selector= --no-headers --sort-by= ${type === 'pod' ? '-A,--all-namespaces --containers' : ''}`,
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
    const { args, api } = call;
    const whole = [['NAME', ...titles], ...rows].map(([name = '', ...cells], at) => [
      ...(args.has('-A') ? [at === 0 ? 'NAMESPACE' : api.namespace] : []),
      ...(args.has('--containers') ? (at === 0 ? ['POD', name] : [name, containerOf(call, name).name]) : [name]),
      ...cells,
    ]);
    return rows.length === 0 ? nothingFound(call) : table(call, whole[0] as Row, whole.slice(1));
  }
  return [verb(spec, body), verb(spec, body, `${type}s`)];
}

const VERBS: readonly Verb[] = [
  verb(
    {
      name: 'describe',
      about: 'Those lines of a description that the model knows.',
      options: '-l,--selector= -A,--all-namespaces',
      operands: 'TYPE [NAME...]',
    },
    describe,
  ),
  verb(
    {
      name: 'get',
      about: 'Lists objects; -o wide, name, json, yaml, jsonpath= or custom-columns=.',
      options:
        '-o,--output= -l,--selector= --field-selector= -A,--all-namespaces --no-headers --sort-by= --show-labels -w,--watch --ignore-not-found',
      operands: 'TYPE [NAME...]',
    },
    get,
  ),
  verb(
    {
      name: 'delete',
      about: 'Deletes stored objects, or pods, which their controller makes again.',
      options:
        '-l,--selector= --field-selector= --all --wait=? --timeout= --force --grace-period= --ignore-not-found -A,--all-namespaces -f,--filename=',
      operands: '[TYPE] [NAME...]',
    },
    remove,
  ),
  verb(
    {
      name: 'wait',
      about: 'Waits until objects have a condition or a value, or are deleted.',
      options: '--for=! -l,--selector= --all --timeout=',
      operands: 'TYPE [NAME...]',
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
        '--tail= --since= --timestamps -f,--follow -p,--previous -c,--container= -l,--selector= --all-containers=? --prefix --max-log-requests=',
      operands: '[POD]',
    },
    logs,
  ),
  group('top', [
    ...top('pod', ['CPU(cores)', 'MEMORY(bytes)']),
    ...top('node', ['CPU(cores)', 'CPU(%)', 'MEMORY(bytes)', 'MEMORY(%)']),
  ]),
  verb({ name: 'events', about: 'Lists events.', options: '--for= --types= -A,--all-namespaces' }, events),
  ...CHANGES,
  ...MANIFEST_VERBS,
  ...ACCESS_VERBS,
];

export const kubectl: Tool = readingInput(
  rewording(
    // The help of kubectl no longer lists --record, which it still takes.
    (argv) =>
      argv
        .filter((word) => !/^--record(?:=true)?$/.test(word))
        .map((word) => (word === 'create' && argv.includes('-f') ? 'create -f' : word)),
    suite('kubectl', SHARED, VERBS),
  ),
  (argv) => !argv.includes('--') && argv.some((word) => /^(-f|--filename=)?-$/.test(word)),
);
