/** Policies are stored files, so the keys of earlier releases are renamed before the schema sees them. */
import { type Document, isMap, isScalar, type Scalar, type YAMLMap } from 'yaml';
import type { Mistake, Path } from '../../../plan/input/diagnostics.ts';

const RENAMED: readonly { readonly within: Path; readonly former: string; readonly key: string }[] = [
  { within: [], former: 'rehearsals', key: 'scenarios' },
  { within: [], former: 'drawn', key: 'random' },
  { within: [], former: 'accepted', key: 'baseline' },
  { within: ['scenarios'], former: 'scenarios', key: 'names' },
];

function keyIn(map: YAMLMap, name: string): Scalar | undefined {
  return map.items.map(({ key }) => key).find((key) => isScalar(key) && key.value === name) as Scalar | undefined;
}

/** The nodes keep their places in the file. Returns the keys that stand under both names, of which one would be lost. */
export function renameFormerKeys(document: Document): Mistake[] {
  const doubled: Mistake[] = [];
  for (const { within, former, key } of RENAMED) {
    const map = document.getIn(within);
    const node = isMap(map) ? keyIn(map, former) : undefined;
    if (node === undefined) continue;
    if (keyIn(map as YAMLMap, key) === undefined) node.value = key;
    else {
      const problem = `is the former name of ${key}, and the policy has both`;
      doubled.push({ path: [...within, former], problem, remedy: `keep only ${key}`, atKey: true });
    }
  }
  return doubled;
}
