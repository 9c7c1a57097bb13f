import { tabbed } from '../../../columns.ts';
import { type CommandResult, failed, ok } from '../../../command.ts';
import { parseDocument, valueAt } from '../../../documents.ts';
import { FOREVER_US, fail, gap, lines, type Steps, until } from '../../../tool.ts';
import { parseYaml } from '../../../yaml-documents.ts';
import type { ApiCall, Resource } from './api.ts';
import { ability, kindOf, lookUp } from './look-up.ts';
import { group, timeoutUsOf, type Verb, verb } from './verb.ts';

/** The objects that the operands name; those with `=` are values. */
function chosen(call: ApiCall, words: readonly string[] = call.args.operands): ReturnType<typeof lookUp> {
  const result = lookUp(
    call,
    words.filter((word) => !word.includes('=')),
  );
  return result.found.length > 0 ? result : fail(1, 'error: no resources found');
}

/** Does something to each of them, and prints the word for it unless that is empty. */
function change(call: ApiCall, act: (resource: Resource) => string, words?: readonly string[]): CommandResult {
  const { kind, found } = chosen(call, words);
  const told = found.map((each) => [`${kind.names[0]}/${each.name}`, act(each)]);
  return ok(lines(told.filter(([, word]) => word !== '').map((parts) => parts.join(' '))));
}

function assignments({ args }: ApiCall, what: string): [string, string][] {
  const pairs = args.operands.filter((word) => word.includes('=')).map((word) => word.split(/=(.*)/s, 2));
  return pairs.length > 0 ? (pairs as [string, string][]) : fail(1, `error: at least one ${what} is required`);
}

function patch(call: ApiCall): CommandResult {
  const { args } = call;
  if (args.text('--type') === 'json') gap(args, '--type json');
  const given = parseDocument(args.text('-p') ?? '') ?? gap(args, 'a patch that is no JSON');
  return change(call, (each) => (ability(call, each, 'patch')(given) ? 'patched' : 'patched (no change)'));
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

function apply(call: ApiCall): CommandResult {
  const { args } = call;
  const file = args.text('-f') as string;
  const text = file === '-' ? call.stdin : (call.readFile(file) ?? fail(1, `error: the path "${file}" does not exist`));
  const manifest =
    parseDocument(text) ?? parseYaml(text) ?? gap(args, 'a manifest that is not one document of JSON or YAML');
  const [type, name] = [valueAt(manifest, 'kind'), valueAt(manifest, 'metadata', 'name')];
  if (typeof type !== 'string' || typeof name !== 'string')
    return fail(1, `error: error validating "${file}": kind or name not set`);
  const namespace = valueAt(manifest, 'metadata', 'namespace') ?? args.text('-n') ?? 'default';
  if (namespace !== call.api.namespace) fail(1, `Error from server (NotFound): namespaces "${namespace}" not found`);
  const kind = kindOf(call, type);
  const isNew = kind.list().every((each) => each.name !== name);
  (kind.apply ?? gap(args, `a ${type}`))(name, manifest);
  return ok(`${kind.names[0]}/${name} ${isNew ? 'created' : 'configured'}\n`);
}

function createJob(call: ApiCall): CommandResult {
  const [name = ''] = call.args.operands;
  for (const each of chosen(call, call.args.all('--from')).found) ability(call, each, 'runNow')(name);
  return ok(`job.batch/${name} created\n`);
}

function* status(call: ApiCall): Steps {
  const progress = ability(call, chosen(call).found[0] as Resource, 'progress');
  const { world } = call.fleet;
  const endUs = world.nowUs + (timeoutUsOf(call) || FOREVER_US);
  for (;;) {
    const text = progress();
    if (!/^waiting/i.test(text)) return ok(text);
    call.print(text);
    if (!(yield until(() => progress() !== text, endUs - world.nowUs)))
      return failed(1, 'error: timed out waiting for the condition\n');
  }
}

function history(call: ApiCall): CommandResult {
  return change(call, (each) => {
    const rows = ability(call, each, 'history')().map((row) => row.map(String));
    return `\n${tabbed([['REVISION', 'CHANGE-CAUSE'], ...rows], 6)}`;
  });
}

const operands = 'TYPE/NAME...';

/** The subcommands that change objects, and those of `rollout`. */
export const CHANGES: readonly Verb[] = [
  verb(
    {
      name: 'patch',
      about: 'Changes fields; those that the model lacks are refused.',
      options: '-p,--patch=! --type=',
      operands,
    },
    patch,
  ),
  verb({ name: 'scale', about: 'Sets the number of pods, up or down.', options: '--replicas=!', operands }, scale),
  verb(
    { name: 'apply', about: 'Creates or replaces a network policy, from JSON or YAML.', options: '-f,--filename=!' },
    apply,
  ),
  cordon('cordon', true),
  cordon('uncordon', false),
  group('create', [
    verb({ name: 'create job', about: 'Runs a cron job now.', options: '--from=!', operands: 'NAME' }, createJob),
  ]),
  group('set', [
    verb(
      { name: 'set image', about: 'Changes the image of the template.', operands: `${operands} CONTAINER=IMAGE` },
      (call) =>
        change(call, (each) => {
          const changed = assignments(call, 'image update').map((pair) => ability(call, each, 'setImage')(...pair));
          return changed.includes(true) ? 'image updated' : '';
        }),
    ),
    verb({ name: 'set env', about: 'Changes variables of the template.', operands: `${operands} NAME=VALUE` }, (call) =>
      change(call, (each) =>
        ability(call, each, 'setEnv')(new Map(assignments(call, 'variable'))) ? 'env updated' : '',
      ),
    ),
  ]),
  group('rollout', [
    verb(
      { name: 'rollout status', about: 'Waits until all pods are changed and ready.', options: '--timeout=', operands },
      status,
    ),
    verb({ name: 'rollout history', about: 'Lists the revisions.', operands }, history),
    verb({ name: 'rollout restart', about: 'Makes all pods out of date.', operands }, (call) =>
      change(call, (each) => {
        ability(call, each, 'restart')();
        return 'restarted';
      }),
    ),
    verb(
      { name: 'rollout undo', about: 'Goes back to an earlier template.', options: '--to-revision=', operands },
      (call) =>
        change(call, (each) => {
          ability(call, each, 'undo')(call.args.number('--to-revision') ?? 0);
          return 'rolled back';
        }),
    ),
  ]),
];
