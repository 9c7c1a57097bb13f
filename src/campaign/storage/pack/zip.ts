import { extname } from 'node:path';
import { type UnzipFileInfo, type Unzipped, unzipSync } from 'fflate';

const BYTES_MAX = 1 << 29;

/** The members of a ZIP or JAR file. Each pass reads the whole directory, so members with one ending are unpacked together. */
export function zipMembers(zip: Buffer): [name: string, read: () => Buffer][] {
  const listed: UnzipFileInfo[] = [];
  const list = (member: UnzipFileInfo): boolean => {
    listed.push(member);
    return false;
  };
  unzipSync(zip, { filter: list });
  if (listed.length === 0) throw new Error('The archive has no directory.');
  const byEnding = new Map<string, Unzipped>();
  const unpacked = (ending: string): Unzipped => {
    const filter = ({ name }: UnzipFileInfo): boolean => extname(name) === ending;
    if (listed.filter(filter).reduce((sum, { originalSize }) => sum + originalSize, 0) > BYTES_MAX)
      throw new Error('The archive is too large to unpack.');
    return byEnding.set(ending, unzipSync(zip, { filter })).get(ending)!;
  };
  const read = (name: string): Buffer => Buffer.from((byEnding.get(extname(name)) ?? unpacked(extname(name)))[name]!);
  return listed.map(({ name }) => [name, () => read(name)]);
}
