import { type Document, isAlias, isMap, isScalar, isSeq, type Node, type YAMLMap } from 'yaml';
import { collecting, type Diagnostic, InputError, type Located } from '../../plan/input/diagnostics.ts';
import { suggestion } from '../../plan/input/issues.ts';
import { sharedYamlNodes } from '../../plan/input/yaml.ts';

/** One mapping of the file with its path; every getter throws an `InputError` at the place of the mistake. */
export class LocatedMap {
  readonly path: string;
  private readonly source: LocatedYaml;
  private readonly map: YAMLMap;
  private readonly fields: ReadonlyMap<string, Field>;

  constructor(source: LocatedYaml, map: YAMLMap, path: string) {
    this.source = source;
    this.map = map;
    this.path = path;
    this.fields = fieldsOf(source, map);
  }

  get line(): number {
    return this.source.lineOf(this.map);
  }

  fail(key: string, problem: string, remedy: string): never {
    return this.source.fail(this.fields.get(key)?.value ?? this.map, this.at(key), problem, remedy);
  }

  /** What `read` gives; where it fails the mistake is noted, and reading goes on. */
  attempt<T>(read: () => T): T | undefined {
    return collecting(this.source.mistakes, read);
  }

  inner(key: string): LocatedMap {
    return this.source.mapAt(this.node(key) ?? null, this.at(key));
  }

  /** Notes keys that are not in `allowed`; `remedies` says more about some. */
  onlyKeys(allowed: readonly string[], remedies: ReadonlyMap<string, string>): void {
    for (const [name, { key }] of this.fields) {
      if (allowed.includes(name)) continue;
      const remedy = remedies.get(name) ?? suggestion(name, allowed);
      this.attempt(() => this.source.fail(key, this.at(name), `key ${name} is not supported`, remedy));
    }
  }

  has(key: string): boolean {
    return this.fields.has(key);
  }

  /** A scalar as text (numbers and booleans in their spelling of the file), undefined if the key is missing. */
  text(key: string): string | undefined {
    const node = this.node(key);
    if (node === undefined) return undefined;
    if (!isScalar(node) || node.value === null) return this.fail(key, 'is not text', 'write one value on this line');
    return typeof node.value === 'string' ? node.value : (node.source ?? String(node.value));
  }

  requiredText(key: string, remedy: string): string {
    const text = this.text(key);
    if (text === undefined || text.trim() === '') return this.fail(key, `${key} is missing`, remedy);
    return text;
  }

  /** A mapping of names to texts; empty if the key is missing or has nothing behind it. */
  texts(key: string): { map: LocatedMap | undefined; pairs: [string, string][] } {
    const node = this.node(key);
    if (node === undefined || isNothing(node)) return { map: undefined, pairs: [] };
    if (!isMap(node)) return this.fail(key, 'is not a mapping', `write ${key} as name: value lines`);
    const map = new LocatedMap(this.source, node, this.at(key));
    const pairs = [...map.fields].map(([name]): [string, string] => {
      return [name, isNothing(map.node(name)!) ? '' : (map.text(name) ?? '')];
    });
    return { map, pairs };
  }

  maps(key: string, remedy: string): LocatedMap[] {
    const node = this.node(key);
    if (!isSeq(node)) return this.fail(key, `${key} is not a list`, remedy);
    return node.items.map((item, index) => this.source.mapAt(item as Node, `${this.at(key)}[${index}]`));
  }

  private node(key: string): Node | undefined {
    const field = this.fields.get(key);
    return field === undefined ? undefined : this.source.resolve(field.value);
  }

  private at(key: string): string {
    return this.path === '' ? key : `${this.path}.${key}`;
  }
}

interface Field {
  readonly key: Node;
  readonly value: Node;
}

function isNothing(node: Node): boolean {
  return isScalar(node) && node.value === null;
}

/** The entries of a mapping; those that `<<: *name` brings along yield to its own. */
function fieldsOf(source: LocatedYaml, map: YAMLMap): Map<string, Field> {
  const own = new Map<string, Field>();
  const merged = new Map<string, Field>();
  for (const pair of map.items) {
    const key = pair.key as Node;
    const name = isScalar(key) ? String(key.value) : '';
    const value = (pair.value ?? key) as Node;
    if (name !== '<<') {
      own.set(name, { key, value });
      continue;
    }
    const base = source.resolve(value);
    for (const item of isSeq(base) ? (base.items as Node[]) : [base]) {
      const from = source.resolve(item);
      if (!isMap(from) || from === map) continue;
      for (const [inherited, field] of fieldsOf(source, from)) {
        if (!merged.has(inherited)) merged.set(inherited, field);
      }
    }
  }
  for (const [name, field] of merged) if (!own.has(name)) own.set(name, field);
  return own;
}

/** A YAML text with the means to say where in it a mistake stands. */
export class LocatedYaml {
  /** What is wrong so far. */
  readonly mistakes: Diagnostic[];
  private readonly located: Located;
  private readonly document: Document;

  /** @throws InputError on an error of YAML */
  constructor(file: string, text: string, mistakes: Diagnostic[]) {
    const { value, located } = sharedYamlNodes(text, file);
    this.mistakes = mistakes;
    this.located = located;
    this.document = value;
  }

  top(): LocatedMap {
    return this.mapAt(this.document.contents, '');
  }

  /** What an alias (`*name`) stands for; any other node is itself. */
  resolve(node: Node): Node {
    return isAlias(node) ? (node.resolve(this.document) as Node) : node;
  }

  mapAt(node: Node | null, path: string): LocatedMap {
    const map = node === null ? node : this.resolve(node);
    if (!isMap(map)) return this.fail(node, path, 'is not a mapping', 'write key: value lines');
    return new LocatedMap(this, map, path);
  }

  lineOf(node: Node | null): number {
    return this.located.atOffset(node?.range?.[0] ?? 0, '', '').line;
  }

  fail(node: Node | null, path: string, problem: string, remedy: string): never {
    throw new InputError([{ ...this.located.atOffset(node?.range?.[0] ?? 0, problem, remedy), path }]);
  }
}
