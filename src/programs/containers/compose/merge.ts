/** Reads Compose files, and merges them by the rules of the Compose specification. */
import { dirname, relative } from 'node:path';
import { isMap, isNode, type ScalarTag, type Tags } from 'yaml';
import { type Located, type Path, wholeFile } from '../../../plan/input/diagnostics.ts';
import { readText } from '../../../plan/input/text.ts';
import { parseYamlNodes } from '../../../plan/input/yaml.ts';
import { looksLikeManifest } from '../kubernetes/signs.ts';
import { type ComposeFile, fileForm, type Service } from './form.ts';
import { interpolated, type Variables } from './texts.ts';

const RESET = '!reset';
const OVERRIDE = '!override';
const TAGS: Tags = [RESET, OVERRIDE].flatMap(
  (tag): Tags => [
    { tag, resolve: (text: string) => text },
    { tag, collection: 'map' },
    { tag, collection: 'seq' },
  ],
);
/** Compose reads 0755 and 1_000 as YAML 1.1 does. */
export const OLD_INTEGER: ScalarTag = {
  tag: 'tag:yaml.org,2002:int',
  default: true,
  test: /^(0[0-7]+|[1-9]\d*(_\d+)+)$/,
  resolve: (text) => BigInt(text.replace(/^0/, '0o').replaceAll('_', '')),
};
/** Other lists are joined. */
const REPLACED_LISTS = ['command', 'entrypoint', 'test'];
const EXTENDS_MAX = 32;

export interface ReadFile {
  readonly content: ComposeFile;
  readonly located: Located;
  /** What this file replaces whole, because it is tagged with !reset or !override. */
  readonly replaced: readonly Path[];
}

type Table = Record<string, unknown>;

export const isTable = (value: unknown): value is Table =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

function taggedPaths(node: unknown, tag: string, path: Path = []): Path[] {
  if (isNode(node) && node.tag === tag) return [path];
  return isMap(node) ? node.items.flatMap(({ key, value }) => taggedPaths(value, tag, [...path, String(key)])) : [];
}

function without<Value>(value: Value, [first, ...rest]: Path): Value {
  if (!isTable(value)) return value;
  const kept = Object.entries(value).filter(([key]) => key !== first || rest.length > 0);
  return Object.fromEntries(kept.map(([key, inner]) => [key, key === first ? without(inner, rest) : inner])) as Value;
}

function merged<Value>(base: Value, over: Value, key = ''): Value {
  if (Array.isArray(base) && Array.isArray(over) && !REPLACED_LISTS.includes(key)) {
    const identityOf = (item: unknown): unknown => (isTable(item) ? (item['target'] ?? item['source'] ?? item) : item);
    return [...new Map([...base, ...over].map((item) => [identityOf(item), item])).values()] as Value;
  }
  if (!isTable(base) || !isTable(over)) return over;
  const changed = Object.entries(over).map(([name, value]) => [name, merged(base[name], value, name)]);
  return { ...base, ...Object.fromEntries(changed) };
}

/** Turns each scalar into a text, with its variables filled in. */
function filled(value: unknown, path: Path, variables: Variables, located: Located): unknown {
  const inner = (each: unknown, key: string | number): unknown => filled(each, [...path, key], variables, located);
  if (Array.isArray(value)) return value.map(inner);
  if (isTable(value)) return Object.fromEntries(Object.entries(value).map(([key, each]) => [key, inner(each, key)]));
  if (value === null) return null;
  return interpolated(String(value), variables, (problem) => {
    throw located.error([{ path, problem, remedy: 'set the variable in .env, or write $$ for a dollar sign' }]);
  });
}

function readFile(path: string, folder: string, variables: Variables): ReadFile {
  const file = relative('.', path);
  const options = { merge: true, intAsBigInt: true, customTags: (usual: Tags) => [OLD_INTEGER, ...usual, ...TAGS] };
  const text = readText(file, 'Compose');
  if (looksLikeManifest(text))
    throw wholeFile(
      file,
      'this is a Kubernetes manifest',
      'give it to kubernetes() in the config, or to init --kubernetes',
    );
  const { value: document, located } = parseYamlNodes(text, file, options);
  const reset = taggedPaths(document.contents, RESET);
  let plain: unknown;
  try {
    plain = document.toJS({ maxAliasCount: -1 }) ?? {};
  } catch (error) {
    throw wholeFile(file, `the YAML is broken: ${(error as Error).message}`, 'let each << name a table');
  }
  const { data, error } = fileForm(folder).safeParse(filled(reset.reduce(without, plain), [], variables, located));
  if (data !== undefined)
    return { content: data, located, replaced: [...reset, ...taggedPaths(document.contents, OVERRIDE)] };
  const remedy = 'correct it, and check the file with docker compose config';
  throw located.error(error.issues.map(({ path: at, message }) => ({ path: at, problem: message, remedy })));
}

function extended(file: ReadFile, name: string, variables: Variables, depth = 0): Service {
  const { extends: base, ...own } = file.content.services![name]!;
  if (base === undefined) return own;
  const other = base.file === undefined ? file : readFile(base.file, dirname(base.file), variables);
  if (depth > EXTENDS_MAX || !Object.hasOwn(other.content.services ?? {}, base.service)) {
    const problem = depth > EXTENDS_MAX ? 'the services extend each other' : `there is no service ${base.service}`;
    throw file.located.error([{ path: ['services', name, 'extends'], problem, remedy: 'name another service' }]);
  }
  const replaced = file.replaced.filter((path) => path[1] === name).map((path) => path.slice(2));
  return merged(replaced.reduce(without, extended(other, base.service, variables, depth + 1)), own);
}

/** Later files override earlier ones. The paths in all of them begin at the folder of the first. */
export function mergeFiles(paths: readonly string[], variables: Variables): { whole: ComposeFile; files: ReadFile[] } {
  const files = paths.map((path) => readFile(path, dirname(paths[0]!), variables));
  let whole: ComposeFile = {};
  for (const file of files) {
    const names = Object.keys(file.content.services ?? {});
    const services = Object.fromEntries(names.map((name) => [name, extended(file, name, variables)]));
    whole = merged(file.replaced.reduce(without, whole), { ...file.content, services });
  }
  return { whole, files };
}
