/** Reads the two formats in which a JDK keeps classes: class files, and its own image `lib/modules`. */
import { readReal } from '../../../programs/linux/files/plain-files.ts';
import { ClassFile, TAG } from '../../../programs/linux/jvm/class-file.ts';

/** The classes that a class file refers to, and its strings, which may name classes that it loads by reflection. */
export function namesInClass(bytes: Buffer): { classes: string[]; strings: string[] } {
  const file = new ClassFile(bytes);
  return { classes: file.textsOf(TAG.class), strings: file.textsOf(TAG.string) };
}

const [IMAGE_MAGIC, IMAGE_HEADER_BYTES] = [0xcafe_dada, 28];
const ATTRIBUTE = { module: 1, parent: 2, base: 3, extension: 4, offset: 5, compressed: 6, size: 7 };

/** The classes of the JDK, as JEP 220's image has them. A compressed one has no bytes here. */
export function* classesOfImage(real: string): Generator<[module: string, name: string, read: () => Buffer]> {
  const header = readReal(real, 0, IMAGE_HEADER_BYTES);
  if (header.readUInt32LE(0) !== IMAGE_MAGIC) return;
  const count = header.readUInt32LE(16);
  const offsetsAt = IMAGE_HEADER_BYTES + 4 * count;
  const locationsAt = offsetsAt + 4 * count;
  const stringsAt = locationsAt + header.readUInt32LE(20);
  const index = readReal(real, 0, stringsAt + header.readUInt32LE(24));
  for (let entry = 0; entry < count; entry++) {
    const values = new Array<number>(8).fill(0);
    for (let at = locationsAt + index.readUInt32LE(offsetsAt + 4 * entry); index[at]! >> 3 !== 0;) {
      const length = (index[at]! & 7) + 1;
      values[index[at]! >> 3] = index.readUIntBE(at + 1, length);
      at += 1 + length;
    }
    const text = (kind: number): string =>
      index.toString('utf8', stringsAt + values[kind]!, index.indexOf(0, stringsAt + values[kind]!));
    if (text(ATTRIBUTE.extension) !== 'class') continue;
    const size = values[ATTRIBUTE.compressed] === 0 ? values[ATTRIBUTE.size]! : 0;
    const read = (): Buffer => readReal(real, index.length + values[ATTRIBUTE.offset]!, size);
    yield [text(ATTRIBUTE.module), `${text(ATTRIBUTE.parent)}/${text(ATTRIBUTE.base)}`, read];
  }
}
