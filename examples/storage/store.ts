// Storage in the manner of PostgreSQL: pages with checksums, a write-ahead log, checkpoints, full-page writes.
import { constants, open } from 'node:fs/promises';
import { crc32 } from 'node:zlib';
import { sometimes } from 'firedrill/probes';

const PAGE_BYTES = 8_192;
const PAGES = 2;
const CHECKPOINT_RECORDS = 4;

/** The settings of the same names. To switch either off is a bug that firedrill finds. */
const FSYNC = process.env['FSYNC'] !== 'off';
const FULL_PAGE_WRITES = process.env['FULL_PAGE_WRITES'] !== 'off';

type Rows = Record<string, string>;

/** Changed rows of a page, or all of them. */
interface LogRecord {
  readonly page: number;
  readonly rows: Rows;
  readonly isImage: boolean;
}

/** Length, checksum, JSON. */
function seal(value: unknown): Buffer {
  const bytes = Buffer.from(`--------${JSON.stringify(value)}`);
  bytes.writeUInt32LE(bytes.length, 0);
  bytes.writeUInt32LE(crc32(bytes.subarray(8)), 4);
  return bytes;
}

function unseal<Value>(bytes: Buffer): Value | null {
  const body = bytes.subarray(8, bytes.length < 8 ? 0 : bytes.readUInt32LE(0));
  return body.length > 0 && crc32(body) === bytes.readUInt32LE(4) ? JSON.parse(body.toString()) : null;
}

const heap = await open('heap', constants.O_RDWR | constants.O_CREAT);
const log = await open('wal', 'a+');
/** Null: torn. */
const pages: (Rows | null)[] = [];
const dirty = new Set<number>();
let records = 0;

function apply({ page, rows, isImage }: LogRecord): void {
  if (!isImage && pages[page] === null) throw new Error(`invalid page in block ${page}`);
  pages[page] = isImage ? rows : { ...pages[page], ...rows };
  dirty.add(page);
}

async function checkpoint(): Promise<void> {
  for (const page of dirty) await heap.write(seal(pages[page]), { position: page * PAGE_BYTES });
  await heap.sync();
  await log.truncate(0);
  await log.sync();
  dirty.clear();
  records = 0;
}

export async function recover(): Promise<void> {
  const stored = await heap.readFile();
  for (let page = 0; page < PAGES; page++) {
    const bytes = stored.subarray(page * PAGE_BYTES, (page + 1) * PAGE_BYTES);
    pages[page] = bytes.some((byte) => byte !== 0) ? unseal<Rows>(bytes) : {};
    if (pages[page] === null) sometimes('a page is torn');
  }
  // The log goes to the disk before any page that follows from it.
  await log.sync();
  let rest = await log.readFile();
  for (let record = unseal<LogRecord>(rest); record !== null; record = unseal(rest)) {
    apply(record);
    rest = rest.subarray(rest.readUInt32LE(0));
  }
  await checkpoint();
}

export function get(key: string): string | null {
  return pages[crc32(key) % PAGES]?.[key] ?? null;
}

/** One at a time. False when the key's page has no room. */
export async function put(key: string, value: string): Promise<boolean> {
  const page = crc32(key) % PAGES;
  const whole = { ...pages[page], [key]: value };
  if (seal(whole).length > PAGE_BYTES) return false;
  // The first change of a page after a checkpoint logs all of it, since the next checkpoint may tear it.
  const isImage = FULL_PAGE_WRITES && !dirty.has(page);
  const record = { page, isImage, rows: isImage ? whole : { [key]: value } };
  await log.write(seal(record));
  if (FSYNC) await log.datasync();
  apply(record);
  if (++records >= CHECKPOINT_RECORDS) await checkpoint();
  return true;
}
