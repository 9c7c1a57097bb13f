// A file of records with checksums. Its head says how much was synced, which tells damage from a write that a crash tore.
import {
  closeSync,
  existsSync,
  fsyncSync,
  ftruncateSync,
  openSync,
  readFileSync,
  renameSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { crc32 } from 'node:zlib';

const HEAD_BYTES = 4_096;

const lineOf = (json: string): string => `${crc32(json).toString(16).padStart(8, '0')} ${json}\n`;
const headOf = (size: number): string => lineOf(`${size}`.padStart(12));
const isIntact = (line: string): boolean => lineOf(line.slice(9, -1)) === line;

function create(path: string): void {
  writeFileSync(`${path}.new`, headOf(HEAD_BYTES).padEnd(HEAD_BYTES, '\0'), { flush: true });
  renameSync(`${path}.new`, path);
}

export function openJournal<Item>(path: string, syncs: boolean): { saved: Item[]; save(item: Item): void } {
  if (!existsSync(path)) create(path);
  const bytes = readFileSync(path);
  const head = bytes.toString('utf8', 0, headOf(0).length);
  const saved: Item[] = [];
  let size = HEAD_BYTES;
  for (const line of bytes.toString('utf8', HEAD_BYTES).split(/(?<=\n)/)) {
    if (!isIntact(line)) break;
    saved.push(JSON.parse(line.slice(9)));
    size += Buffer.byteLength(line);
  }
  if (!isIntact(head) || size < Number(head.slice(9))) throw new Error(`${path} is damaged`);

  const [file, folder] = [openSync(path, 'r+'), openSync('.', 'r')];
  const write = (text: string, at: number): void => {
    const data = Buffer.from(text);
    for (let done = 0; done < data.length;) done += writeSync(file, data, done, data.length - done, at + done);
  };
  const sync = (): void => {
    fsyncSync(file);
    write(headOf(size), 0);
    fsyncSync(file);
  };
  // What was read may have been only in the page cache.
  ftruncateSync(file, size);
  sync();
  fsyncSync(folder);
  closeSync(folder);
  return {
    saved,
    save(item) {
      const line = lineOf(JSON.stringify(item));
      write(line, size);
      size += Buffer.byteLength(line);
      if (syncs) sync();
    },
  };
}
