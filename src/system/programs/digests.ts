/** The digests of real files. */
import { hash } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import type { RealTree } from '../../programs/linux/files/real-tree.ts';

/** By real path, size and time, because many hosts run the same large binary. */
const digests = new Map<string, string>();

export function digestOf(path: string): string {
  const status = statSync(path, { throwIfNoEntry: false });
  const key = `${path} ${status?.size} ${status?.ctimeMs}`;
  if (!digests.has(key))
    digests.set(key, status?.isFile() ? `sha256:${hash('sha256', readFileSync(path))}` : 'missing');
  return digests.get(key)!;
}

/** By real path. Undefined if one of the files has changed since `sinceMs`, because a run may have read either version. */
export function digestsOfRead(
  trees: readonly Pick<RealTree, 'loaded' | 'opened'>[],
  sinceMs: number,
): Map<string, string> | undefined {
  const paths = trees.flatMap(({ loaded, opened }) => [...loaded.values(), ...opened.values()]);
  try {
    const read = new Map(paths.map((path) => [path, digestOf(path)]));
    return paths.every((path) => statSync(path).ctimeMs < sinceMs) ? read : undefined;
  } catch {
    // A file is gone, or is too large to be hashed.
    return undefined;
  }
}
