import { inflateRawSync } from 'node:zlib';

const MEMBER_BYTES_MAX = 1 << 29;
const FORMAT = { directory: 0x0201_4b50, end: 'PK\x05\x06', stored: 0 };

/** The members of a ZIP or JAR file. Throws for an archive that it cannot read whole, such as one of the format ZIP64. */
export function* zipMembers(zip: Buffer): Generator<[name: string, read: () => Buffer]> {
  const end = zip.lastIndexOf(FORMAT.end, undefined, 'latin1');
  let at = zip.readUInt32LE(end + 16);
  do {
    if (zip.readUInt32LE(at) !== FORMAT.directory) throw new Error('The archive has no directory.');
    const [method, size, nameBytes] = [zip.readUInt16LE(at + 10), zip.readUInt32LE(at + 20), zip.readUInt16LE(at + 28)];
    const header = zip.readUInt32LE(at + 42);
    const read = (): Buffer => {
      const from = header + 30 + zip.readUInt16LE(header + 26) + zip.readUInt16LE(header + 28);
      const data = zip.subarray(from, from + size);
      return method === FORMAT.stored ? data : inflateRawSync(data, { maxOutputLength: MEMBER_BYTES_MAX });
    };
    yield [zip.toString('utf8', at + 46, at + 46 + nameBytes), read];
    at += 46 + nameBytes + zip.readUInt16LE(at + 30) + zip.readUInt16LE(at + 32);
  } while (zip.readUInt32LE(at) === FORMAT.directory);
}
