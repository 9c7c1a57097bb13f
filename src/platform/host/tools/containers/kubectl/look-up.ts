import { type Document, merged, valueAt } from '../../../documents.ts';
import { type Call, fail, gap } from '../../../tool.ts';
import type { ApiCall, Container, Kind, Resource } from './api.ts';

export const namespaceOf = ({ args, fleet }: Call): string =>
  args.text('-n') ?? fleet.kubernetes?.usualNamespace ?? 'default';

export function kindOf({ api, args }: ApiCall, type: string): Kind {
  return (
    api.kinds.find(({ names }) =>
      names.includes(type.toLowerCase().replace(/\.(?:apps|batch|policy|[a-z.]+\.k8s\.io)$/, '')),
    ) ?? gap(args, `the resource type "${type}"`, { resourceType: type })
  );
}

function isSelected({ args }: Call, { document }: Resource): boolean {
  const holds = (selector: string, read: (key: string) => unknown): boolean => {
    const [, not, key = '', relation = '', values = ''] =
      /^ *(!?)([\w./-]+) *(!=|==?|in\b|notin\b)? *\(?([\w., -]*)\)?$/.exec(selector) ??
      gap(args, `the selector ${selector}`);
    if (relation === '') return (read(key) === undefined) === (not === '!');
    return values.split(/ *, */).includes(`${read(key)}`) !== /^[!n]/.test(relation);
  };
  return (
    (args.text('-l')?.match(/(?:\(.*?\)|[^,])+/g) ?? []).every((each) =>
      holds(each, (key) => valueAt(document, 'metadata', 'labels', key)),
    ) && args.list('--field-selector').every((each) => holds(each, (key) => valueAt(document, ...key.split('.'))))
  );
}

/** What `TYPE [NAME...]` or `TYPE/NAME...` and the selectors of a call stand for, and how many were asked for by name. */
export function lookUp(
  call: ApiCall,
  words: readonly string[],
  mayBeGone = false,
): { kind: Kind; found: Resource[]; named: number } {
  const { args, api, fleet } = call;
  const [type = '', name] = (words[0] ?? '').split('/');
  const kind = kindOf(call, type);
  const names = words.slice(name === undefined ? 1 : 0).map((word) => word.replace(`${type}/`, ''));
  const listed = kind.isGlobal || args.has('-A') || namespaceOf(call) === api.namespace ? kind.list() : [];
  const all = listed.map((each) => {
    const metadata = fleet.kubernetes?.marks.get(`${each.document['kind']}/${each.name}`);
    return metadata === undefined ? each : { ...each, document: merged(each.document, { metadata }) as Document };
  });
  const byName = (wanted: string): Resource[] => {
    const exact = all.filter((each) => each.name === wanted);
    const found =
      exact.length === 0 && args.name.endsWith('describe') ? all.filter((each) => each.name.startsWith(wanted)) : exact;
    if (found.length > 0 || mayBeGone || args.has('--ignore-not-found')) return found;
    return fail(1, `Error from server (NotFound): ${kind.names[1]} "${wanted}" not found`);
  };
  return {
    kind,
    found: (names.length === 0 ? all : names.flatMap(byName)).filter((each) => isSelected(call, each)),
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

/** That of `exec` and `logs`. */
export function containerOf(call: ApiCall, word = call.args.operands[0] ?? ''): Container {
  const { args } = call;
  const [first] = lookUp(call, word.includes('/') ? [word] : ['pod', word]).found;
  const container = ability(call, first as Resource, 'container')();
  const wanted = args.text('-c') ?? container.name;
  return wanted === container.name ? container : fail(1, `error: container ${wanted} is not valid for pod ${word}`);
}
