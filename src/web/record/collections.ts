/** The collections of MongoDB at the start of a scene: joining two sets, and writing one as a file. */
import type { SavedCollection } from '../databases/mongodb-traffic.ts';

export type Collections = readonly SavedCollection[];

/** The documents of both. Of two with one `_id` the first stays. Undefined if a unique index would be violated. */
export function mergedCollections(first: Collections, second: Collections): Collections | undefined {
  const all = new Map(first.map((each) => [each.name, each]));
  for (const other of second) {
    const own = all.get(other.name) ?? { ...other, documents: [] };
    const takenBy = (fields: readonly string[]): ((text: string) => boolean) => {
      const keyOf = (text: string): string =>
        JSON.stringify(fields.map((path) => path.split('.').reduce((value, name) => value?.[name], JSON.parse(text))));
      const taken = new Set(own.documents.map(keyOf));
      return (text) => taken.has(keyOf(text));
    };
    const isKnown = takenBy(['_id']);
    const added = other.documents.filter((text) => !isKnown(text));
    if ([...own.unique, ...other.unique].some((fields) => added.some(takenBy(fields)))) return undefined;
    all.set(other.name, { ...own, documents: [...own.documents, ...added] });
  }
  return [...all.values()];
}

/** A file for `@setup`, with one document a line. */
export function collectionsText(collections: Collections): string {
  const entries = collections.flatMap(({ name, commands, documents }) => [
    ...commands,
    ...(documents.length === 0 ? [] : [`{ ${JSON.stringify(name)}: [\n    ${documents.join(',\n    ')}\n  ] }`]),
  ]);
  return entries.length === 0 ? '' : `[\n  ${entries.join(',\n  ')}\n]\n`;
}
