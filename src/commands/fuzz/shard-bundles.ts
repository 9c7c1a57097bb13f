/** The bundles of a shard, with their recordings and their pack. Each of these files has a checksum of its own. */
import { hash } from 'node:crypto';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname, extname, join } from 'node:path';
import { type BundleContent, readIntact } from '../../campaign/storage/bundles/bundle.ts';
import { hasRecording, RecordingFile } from '../../campaign/storage/bundles/recording-file.ts';
import { type SpareFile, writeIfRoom } from '../../campaign/storage/spare-room.ts';
import { attempt } from '../../plan/attempt.ts';
import { makeFolder, OTHER_REPORTS, sameFile, writeUnmasked } from '../../plan/input/write-file.ts';
import { systemReason, UserError } from '../../plan/user-error.ts';

const BUNDLE = /-[\da-f]{8}(-shrunk)?\.json$|^excused\/[^.]*\.json$/;
const PACKED = /\/[\da-f]{64}$/;

function filesIn(folder: string, below: string): string[] {
  const entries = attempt(() => readdirSync(join(folder, below), { withFileTypes: true }), []);
  return entries.filter((entry) => entry.isFile()).map(({ name }) => `${below}/${name}`);
}

/** Returns paths below `folder`. The `named` bundles must be there. A pack may be left out, because the merge has the same programs. */
export function checkedBundleFiles(folder: string, named: readonly string[]): string[] {
  const files = ['runs', 'excused', 'logged'].flatMap((below) => filesIn(folder, below));
  const bundles = files.filter((file) => BUNDLE.test(file));
  for (const file of new Set([...named, ...bundles])) {
    const path = join(folder, file);
    const { expected } = readIntact(path).content as unknown as BundleContent;
    if (hasRecording(path)) new RecordingFile(path, expected);
  }
  const packed = filesIn(folder, 'runs/pack').filter((file) => PACKED.test(file));
  for (const path of packed.map((file) => join(folder, file)))
    if (attempt(() => hash('sha256', readFileSync(path)), '') !== basename(path))
      throw new UserError(`${path} is damaged`, 'fetch the shard again, or delete this file of its pack');
  return [...bundles, ...files.filter((file) => file.endsWith('.recording')), ...packed];
}

/** Of files with one name, that of the first shard is taken. */
export function copyBundleFiles(
  shards: readonly { folder: string; files: readonly string[] }[],
  reports: string,
): void {
  const sources = new Map(shards.toReversed().flatMap(({ folder, files }) => files.map((file) => [file, folder])));
  const all = [...sources].flatMap(([file, folder]): SpareFile[] => {
    const [from, path] = [join(folder, file), join(reports, file)];
    const write = (): void => {
      makeFolder(dirname(path));
      writeUnmasked(path, readFileSync(from));
    };
    return sameFile(from, path) ? [] : [{ path, bytes: statSync(from).size, write }];
  });
  const copies = Object.groupBy(all, ({ path }) => extname(path));
  try {
    for (const { write } of copies['.json'] ?? []) write();
    for (const recording of copies['.recording'] ?? []) writeIfRoom('recording', [recording]);
    writeIfRoom('pack', copies[''] ?? []);
  } catch (error) {
    throw new UserError(`cannot copy the bundles of the shards to ${reports}: ${systemReason(error)}`, OTHER_REPORTS);
  }
}
