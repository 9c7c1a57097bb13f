/** Renames the keys of a stored file of an earlier release, before its schema sees them. */
import { type Document, isMap, isScalar, type Scalar, type YAMLMap } from 'yaml';
import type { Mistake, Path } from './diagnostics.ts';

export interface FormerKey {
  readonly within: Path;
  readonly former: string;
  readonly key: string;
}

function keyIn(map: YAMLMap, name: string): Scalar | undefined {
  return map.items.map(({ key }) => key).find((key) => isScalar(key) && key.value === name) as Scalar | undefined;
}

/** The nodes keep their places in the file. Returns the keys that stand under both names, of which one would be lost. */
export function renameFormerKeys(document: Document, formerKeys: readonly FormerKey[]): Mistake[] {
  const doubled: Mistake[] = [];
  for (const { within, former, key } of formerKeys) {
    const map = document.getIn(within);
    const node = isMap(map) ? keyIn(map, former) : undefined;
    if (node === undefined) continue;
    if (keyIn(map as YAMLMap, key) === undefined) node.value = key;
    else {
      const problem = `is the former name of ${key}, and the file has both`;
      doubled.push({ path: [...within, former], problem, remedy: `keep only ${key}`, atKey: true });
    }
  }
  return doubled;
}
