import { valueAt } from '../../../documents.ts';
import { type Call, fail, gap } from '../../../tool.ts';
import type { ApiCall, Kind, Resource } from './api.ts';

export const namespaceOf = ({ args }: Call): string => args.text('-n') ?? 'default';

export function kindOf({ api, args }: ApiCall, type: string): Kind {
  return api.kinds.find(({ names }) => names.includes(type.toLowerCase())) ?? gap(args, `the resource type "${type}"`);
}

function isSelected({ args }: Call, { document }: Resource): boolean {
  const holds = (selector: string, read: (key: string) => unknown): boolean => {
    const [, key = '', relation, value] =
      /^([\w./-]+)(!=|==?)([\w.-]*)$/.exec(selector) ?? gap(args, `the selector ${selector}`);
    return (read(key) === value) === (relation !== '!=');
  };
  return (
    args.list('-l').every((each) => holds(each, (key) => valueAt(document, 'metadata', 'labels', key))) &&
    args.list('--field-selector').every((each) => holds(each, (key) => valueAt(document, ...key.split('.'))))
  );
}

/** What `TYPE [NAME...]` or `TYPE/NAME...` and the selectors of a call stand for, and how many were asked for by name. */
export function lookUp(call: ApiCall, words: readonly string[]): { kind: Kind; found: Resource[]; named: number } {
  const { args, api } = call;
  const [type = '', name] = (words[0] ?? '').split('/');
  const kind = kindOf(call, type);
  const names = words.slice(name === undefined ? 1 : 0).map((word) => word.replace(`${type}/`, ''));
  const all = kind.isGlobal || args.has('-A') || namespaceOf(call) === api.namespace ? kind.list() : [];
  const byName = (wanted: string): Resource =>
    all.find((each) => each.name === wanted) ??
    fail(1, `Error from server (NotFound): ${kind.names[1]} "${wanted}" not found`);
  return {
    kind,
    found: (names.length === 0 ? all : names.map(byName)).filter((each) => isSelected(call, each)),
    named: names.length,
  };
}

/** What a command needs of an object. */
export function ability<Name extends keyof Resource>(
  { args }: Call,
  resource: Resource,
  name: Name,
): NonNullable<Resource[Name]> {
  return resource[name] ?? gap(args, `a ${resource.document['kind']}`);
}
