/** Reads manifests as `kubectl apply -f` takes them: files of YAML or JSON with any number of documents and lists, or a folder of such files. */

import { readdirSync, statSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import type { Tags } from 'yaml';
import { type Diagnostic, InputError, Located, type Path, wholeFile } from '../../../plan/input/diagnostics.ts';
import { pastingErrors } from '../../../plan/input/pasted.ts';
import { readText } from '../../../plan/input/text.ts';
import { parseYamlDocuments } from '../../../plan/input/yaml.ts';
import { isTable, OLD_INTEGER } from '../compose/merge.ts';
import { withStandIns } from './stand-ins.ts';
import { isChart, isKustomization, KUSTOMIZATIONS, type Rendering, render } from './tools.ts';

/** docs/reference/kubernetes.md states it. The parser takes about a second for each MiB. */
export const BYTES_MAX = 4 * 2 ** 20;
export const MANIFEST_NAME = /\.(ya?ml|json)$/;
/** Kubernetes reads 0644 as YAML 1.1 does. Of a key that is there twice, as it often is in a chart's output, the last counts. */
const YAML = {
  merge: true,
  uniqueKeys: false,
  intAsBigInt: true,
  customTags: (usual: Tags) => [OLD_INTEGER, ...usual],
};

/** One object. Its scalars have all become texts, and its keys without a value are gone. */
export interface Manifest {
  readonly kind: string;
  readonly name: string;
  readonly namespace: string;
  readonly value: Record<string, unknown>;
  /** The places at which a chart gives another value each time, and for which there is no stand-in. */
  readonly random?: readonly Path[];
  at(path: Path, problem: string, remedy: string): Diagnostic;
}

function asTexts(value: unknown, isData = false): unknown {
  if (Array.isArray(value)) return value.flatMap((item) => (item === null ? [] : [asTexts(item)]));
  if (!isTable(value)) return String(value ?? '');
  const kept = Object.entries(value).filter(([, inner]) => inner !== null || isData);
  return Object.fromEntries(kept.map(([key, inner]) => [key, asTexts(inner, key === 'data' || key === 'stringData')]));
}

/** As indentation, such a space is often valid YAML, and moves the key to another table. */
function keyWithNoBreakSpace(value: unknown, path: Path): Path | undefined {
  if (typeof value !== 'object' || value === null) return undefined;
  for (const [key, inner] of Object.entries(value)) {
    const found = key.includes('\u00a0') ? [...path, key] : keyWithNoBreakSpace(inner, [...path, key]);
    if (found !== undefined) return found;
  }
  return undefined;
}

function objectsIn(value: unknown, located: Located, base: Path, usualNamespace: string): Manifest[] {
  const inner = (items: unknown[], ...path: Path): Manifest[] =>
    items.flatMap((item, at) => objectsIn(item, located, [...base, ...path, at], usualNamespace));
  if (value === '' || (isTable(value) && Object.keys(value).length === 0)) return [];
  if (Array.isArray(value)) return inner(value);
  const spaced = keyWithNoBreakSpace(value, base);
  if (spaced !== undefined)
    throw new InputError([located.at(spaced, 'this key has a no-break space', 'replace it with a space', true)]);
  const { kind, items = [], metadata, services } = Object(value);
  if (typeof kind === 'string' && kind.endsWith('List') && Array.isArray(items)) return inner(items, 'items');
  const { name, generateName, namespace } = Object(metadata);
  const title = name ?? generateName?.replace?.(/-$/, '');
  if (typeof kind !== 'string' || typeof title !== 'string') {
    const problem = services ? 'this looks like a Compose file' : 'expected an object with a kind and a metadata.name';
    const remedy = services ? 'give it to compose()' : 'name only manifests, such as the output of helm template';
    throw located.error([{ path: base, problem, remedy }]);
  }
  const at: Manifest['at'] = (path, problem, remedy) => {
    const place = located.at([...base, ...path], problem, remedy, true);
    return { ...place, path: `${kind} ${title}${path.length === 0 ? '' : `: ${located.at(path, '', '').path}`}` };
  };
  return [{ kind, name: title, namespace: String(namespace || usualNamespace), value: value as Manifest['value'], at }];
}

function parse(text: string, file: string, namespace: string): Manifest[] {
  try {
    return parseYamlDocuments(text, file, YAML).flatMap(({ value, located }) =>
      objectsIn(asTexts(value.toJS({ maxAliasCount: -1 })), located, [], namespace),
    );
  } catch (error) {
    if (/\{\{-? *(\.Values|\.Release|include |template |if )/.test(text))
      throw wholeFile(
        file,
        "this is a chart's template",
        'name the folder of the chart, or the output of helm template',
      );
    if (error instanceof InputError) {
      const causes = pastingErrors(text, new Located(file, text, () => 0), error.diagnostics);
      throw causes.length > 0 ? new InputError(causes) : error;
    }
    throw wholeFile(file, `the YAML is broken: ${(error as Error).message}`, 'let each << name a table');
  }
}

function filesAt(path: string): string[] {
  if (!statSync(path, { throwIfNoEntry: false })?.isDirectory()) return [path];
  const names = readdirSync(path).filter((name) => MANIFEST_NAME.test(name));
  return names.sort().map((name) => join(path, name));
}

/** `paths` are absolute. An object that comes again replaces the earlier one, as it does when both are applied. */
export function readManifests(paths: readonly string[], how: Rendering): Manifest[] {
  let bytes = 0;
  const count = (file: string, more: number): void => {
    bytes += more;
    if (bytes > BYTES_MAX)
      throw wholeFile(
        file,
        `the manifests are larger than ${BYTES_MAX / 2 ** 20} MiB`,
        'leave out what the cluster does not need, such as CRDs',
      );
  };
  const all = paths.flatMap((given) => {
    const path = ['Chart.yaml', ...KUSTOMIZATIONS].includes(basename(given)) ? dirname(given) : given;
    if (isChart(path) || isKustomization(path)) {
      const { text, title } = render(path, how);
      count(title, Buffer.byteLength(text));
      const manifests = parse(text, title, how.namespace);
      // Every worker renders for itself, and all must get the same system.
      const second = isChart(path) ? render(path, how).text : text;
      return second === text ? manifests : withStandIns(manifests, parse(second, title, how.namespace));
    }
    return filesAt(path).flatMap((each) => {
      const file = relative('.', each);
      count(file, statSync(each, { throwIfNoEntry: false })?.size ?? 0);
      return parse(readText(file, 'manifest'), file, how.namespace);
    });
  });
  return [...new Map(all.map((each) => [`${each.kind} ${each.namespace} ${each.name}`, each])).values()];
}
