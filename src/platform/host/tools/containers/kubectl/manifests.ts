/** The subcommands that are given whole objects, or changes to their fields. */
import { type CommandResult, failed, ok } from '../../../command.ts';
import { type Document, documentText, merged, parseDocument, valueAt } from '../../../documents.ts';
import { fail, gap } from '../../../tool.ts';
import { parseYaml, yamlText } from '../../../yaml-documents.ts';
import type { ApiCall, Resource } from './api.ts';
import { assignments, change, chosen } from './changes.ts';
import { ability, kindOf, namespaceOf } from './look-up.ts';
import { group, type Verb, verb } from './verb.ts';

const DRY = '--dry-run=? -o,--output=';

/** The objects in the file that `-f` names. */
export function manifestsOf(call: ApiCall): { type: string; name: string; manifest: unknown }[] {
  const file = call.args.text('-f') ?? '';
  if (file.includes('://') || (call.readFile(file) === null && call.exists?.(file)))
    gap(call.args, 'a folder or a URL');
  const text = file === '-' ? call.stdin : (call.readFile(file) ?? fail(1, `error: the path "${file}" does not exist`));
  const manifests = text.split(/^---.*$/m).filter((part) => /^\s*[^#\s]/m.test(part));
  if (manifests.length === 0) fail(1, 'error: no objects passed to apply');
  return manifests.map((part) => {
    const manifest = parseDocument(part) ?? parseYaml(part) ?? fail(1, `error: error parsing ${file}`);
    const [type, name] = [valueAt(manifest, 'kind'), valueAt(manifest, 'metadata', 'name')];
    if (typeof type === 'string' && typeof name === 'string') return { type, name, manifest };
    return type === 'List'
      ? gap(call.args, 'a List')
      : fail(1, `error: error validating "${file}": kind or name not set`);
  });
}

function put(call: ApiCall, type: string, name: string, manifest: unknown): string {
  const { args, api } = call;
  const kind = kindOf(call, type);
  const isDry = args.has('--dry-run') && args.text('--dry-run') !== 'none';
  const namespace = valueAt(manifest, 'metadata', 'namespace') ?? namespaceOf(call);
  const isNew = kind.list().every((each) => each.name !== name);
  if (!isDry && !kind.isGlobal && namespace !== api.namespace)
    fail(1, `Error from server (NotFound): namespaces "${namespace}" not found`);
  if (!isDry && !isNew && args.name.includes('create'))
    fail(1, `Error from server (AlreadyExists): ${kind.names[1]} "${name}" already exists`);
  if (!isDry) (kind.apply ?? gap(args, `a ${type}`))(name, manifest);
  if (args.has('-o')) return args.text('-o') === 'json' ? documentText(manifest) : yamlText(manifest);
  return `${kind.names[0]}/${name} ${isNew ? 'created' : 'configured'}${isDry ? ' (dry run)' : ''}\n`;
}

function apply(call: ApiCall): CommandResult {
  return ok(
    manifestsOf(call)
      .map(({ type, name, manifest }) => put(call, type, name, manifest))
      .join(''),
  );
}

/** `fields` are the options that each give one entry of `data`, as `--cert=tls.crt`. */
function creating(name: string, kind: string, fields = ''): Verb {
  const options = `${DRY} --from-literal= --from-file= --type= ${fields.replace(/=\S+/g, '=')}`;
  return verb({ name: `create ${name}`, about: `Makes a ${kind}.`, options, operands: 'NAME' }, (call) => {
    const { args } = call;
    const files = [
      ...args.all('--from-file').map((word) => (word.includes('=') ? word : `${word.replace(/.*\//, '')}=${word}`)),
      ...[...fields.matchAll(/(\S+)=(\S+)/g)].flatMap(([, option = '', key]) =>
        args.all(option).map((path) => `${key}=${path}`),
      ),
    ].map((pair) =>
      pair.replace(
        /(?<==).*/,
        (path) => call.readFile(path) ?? fail(1, `error: error reading ${path}: no such file or directory`),
      ),
    );
    const pairs = [...args.all('--from-literal'), ...files].map((pair) => pair.split(/=(.*)/s));
    const data = pairs.reduce<unknown>((all, [key = '', value]) => merged(all, { [key]: value }), undefined);
    const metadata = { name: args.operands[0] as string, namespace: args.text('-n') };
    const manifest = { apiVersion: 'v1', kind, metadata, [kind === 'Secret' ? 'stringData' : 'data']: data };
    return ok(put(call, kind, metadata.name, manifest));
  });
}

/** A JSON patch as the merge patch that does the same, where it only sets fields. Lists are those of containers. */
function asMerge({ args }: ApiCall, steps: unknown, { document }: Resource): unknown {
  return (Array.isArray(steps) ? steps : gap(args, 'this JSON patch')).reduce((patch, step) => {
    if (!/^(?:add|replace)$/.test(String(valueAt(step, 'op')))) gap(args, 'an operation other than add and replace');
    const [first] = (valueAt(document, 'spec', 'template', 'spec', 'containers') ?? []) as Document[];
    const nested = String(valueAt(step, 'path'))
      .split('/')
      .slice(1)
      .reduceRight(
        (value, name) =>
          name === '0' ? [merged({ name: first?.['name'] }, value)] : { [name.replaceAll('~1', '/')]: value },
        valueAt(step, 'value'),
      );
    return merged(patch, nested);
  }, {});
}

function patch(call: ApiCall): CommandResult {
  const { args } = call;
  const text = args.text('-p') ?? '';
  const given = parseDocument(text) ?? parseYaml(text) ?? fail(1, `error: unable to parse "${text}"`);
  return change(call, (each) => {
    const wanted = args.text('--type') === 'json' ? asMerge(call, given, each) : given;
    return ability(call, each, 'patch')(wanted) ? 'patched' : 'patched (no change)';
  });
}

/** `label` and `annotate`. Nothing but selectors of kubectl itself looks at what they set. */
function marking(name: string, field: string, done: string): Verb {
  const options = '--overwrite=? -l,--selector= --all';
  return verb({ name, about: `Sets ${field}.`, options, operands: 'TYPE/NAME... KEY=VALUE' }, (call) =>
    change(call, ({ document, name: object }) => {
      const cluster = call.fleet.kubernetes ?? gap(call.args, 'this cluster');
      const key = `${document['kind']}/${object}`;
      for (const [label, value] of assignments(call, `${name} update`)) {
        if (label === cluster.naming.appLabel) gap(call.args, `a change of the label ${label}`);
        cluster.marks.set(key, merged(cluster.marks.get(key), { [field]: { [label]: value } }));
      }
      call.mayDiffer?.(`kubectl ${name}, whose ${field} no controller reads here,`);
      return done;
    }),
  );
}

function edit(call: ApiCall): CommandResult {
  chosen(call);
  call.mayDiffer?.('kubectl edit, in whose editor nobody types here,');
  return failed(0, 'Edit cancelled, no changes made.\n');
}

function createJob(call: ApiCall): CommandResult {
  const [name = ''] = call.args.operands;
  for (const each of chosen(call, call.args.all('--from')).found) ability(call, each, 'runNow')(name);
  return ok(`job.batch/${name} created\n`);
}

const operands = 'TYPE/NAME...';
const FILE = `-f,--filename=! ${DRY} --force --server-side --validate=?`;

export const MANIFEST_VERBS: readonly Verb[] = [
  verb(
    {
      name: 'patch',
      about: 'Changes fields; those that the model lacks are refused.',
      options: '-p,--patch=! --type=',
      operands,
    },
    patch,
  ),
  ...['apply', 'replace'].map((name) =>
    verb({ name, about: 'Creates or replaces objects, from JSON or YAML.', options: FILE }, apply),
  ),
  verb({ name: 'edit', about: 'Looks the objects up, and changes nothing.', operands }, edit),
  verb({ name: 'create', about: 'Creates objects.', options: FILE }, apply, 'create -f'),
  marking('label', 'labels', 'labeled'),
  marking('annotate', 'annotations', 'annotated'),
  group('create', [
    verb({ name: 'create job', about: 'Runs a cron job now.', options: '--from=!', operands: 'NAME' }, createJob),
    creating('configmap', 'ConfigMap'),
    creating('namespace', 'Namespace'),
    group('create secret', [
      creating('secret generic', 'Secret'),
      creating('secret tls', 'Secret', '--cert=tls.crt --key=tls.key'),
    ]),
  ]),
];
