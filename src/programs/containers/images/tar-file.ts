/** Reads tar files as streams. Contents are stored under numbers, so no name or link in an archive becomes a real path. */
import { createHash } from 'node:crypto';
import { closeSync, createReadStream, futimesSync, openSync, readSync, writeFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { pipeline } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { type EntryData, Parser } from 'tar';
import { damaged, type ImageFile, LIMITS, pastLimit, STORED_SECONDS } from './image.ts';
import { isZstd, zstdChunks } from './zstd-frames.ts';

const BLOCK_BYTES = 512;
const CHUNK_BYTES = 256 << 10;
/** The tool that reads a JVM's coverage tells these files by their endings. */
const KEPT_ENDINGS = ['.jar', '.class'];
const KINDS: Readonly<Record<string, Member['kind']>> = {
  File: 'file',
  OldFile: 'file',
  ContiguousFile: 'file',
  Directory: 'folder',
  SymbolicLink: 'link',
  Link: 'hard link',
};

export interface Member extends Omit<ImageFile, 'kind'> {
  readonly kind: ImageFile['kind'] | 'hard link' | 'device';
  /** Absolute, and without `..`. */
  readonly path: string;
}

interface TarFile {
  readonly members: readonly Member[];
  /** Of the bytes after decompression. */
  readonly digest: string;
  /** Whether it has the empty block that ends an archive. Some tools write layers without it. */
  readonly hasEnd: boolean;
}

const isGzip = (head: Buffer): boolean => head[0] === 0x1f && head[1] === 0x8b;

function decompressed(path: string): AsyncIterable<Buffer> {
  const fd = openSync(path, 'r');
  const head = Buffer.alloc(4);
  readSync(fd, head, 0, head.length, 0);
  closeSync(fd);
  if (isZstd(head)) return zstdChunks(path, CHUNK_BYTES);
  const file = createReadStream(path, { highWaterMark: CHUNK_BYTES });
  // Whoever reads the last stream of a pipeline gets the errors of all.
  return isGzip(head) ? pipeline(file, createGunzip({ chunkSize: CHUNK_BYTES }), () => {}) : file;
}

/** The limits hold for all the files that one of these reads. */
export class TarReader {
  private readonly folder: string;
  private bytes = 0;
  private pathBytes = 0;
  private entries = 0;
  /** The file whose contents are being stored. */
  private fd: number | undefined;

  constructor(folder: string) {
    this.folder = folder;
  }

  /** `title` names the file in errors. */
  async read(path: string, title: string): Promise<TarFile> {
    try {
      return await this.parse(decompressed(path), title);
    } catch (error) {
      const { code = '', message } = error as NodeJS.ErrnoException;
      if (code === 'Z_BUF_ERROR') throw damaged(`${title} is cut off`);
      throw /^Z(STD)?_/.test(code) ? damaged(`${title} cannot be decompressed (${message})`) : error;
    } finally {
      this.close();
    }
  }

  private async parse(chunks: AsyncIterable<Buffer>, title: string): Promise<TarFile> {
    const members: Member[] = [];
    const hash = createHash('sha256');
    const parser = new Parser({
      onwarn(_code, message, { header, entry }) {
        // The only warning without either is that of an archive with no entries, which is a valid layer.
        if (header || entry) throw new Error(message);
      },
    });
    let hasEnd = false;
    let length = 0;
    const nextEvent = () => {
      try {
        return parser.next();
      } catch (error) {
        const what = members.length === 0 ? 'not a' : 'a damaged';
        throw damaged(`${title} is ${what} tar file (${(error as Error).message})`);
      }
    };
    const push = (bytes: Buffer): void => {
      parser.push(bytes);
      for (let event = nextEvent(); event; event = nextEvent()) {
        if (event.type === 'entry') members.push(this.take(event.entry, title));
        else if (event.type === 'entryEnd') this.close();
        else if (event.type === 'end') hasEnd = true;
        else if (this.fd !== undefined) writeFileSync(this.fd, event.data);
      }
    };
    for await (const chunk of chunks) {
      if (length === 0 && (isGzip(chunk) || isZstd(chunk))) throw damaged(`${title} is compressed twice`);
      length += chunk.length;
      this.bytes += chunk.length;
      this.requireRoom(0);
      hash.update(chunk);
      if (!hasEnd) push(chunk);
    }
    // umoci does not pad the last file, and the parser waits for a whole block. A digest shows if more was missing.
    if (this.fd !== undefined) push(Buffer.alloc(BLOCK_BYTES));
    if (this.fd !== undefined) throw damaged(`${title} is cut off`);
    return { members, digest: `sha256:${hash.digest('hex')}`, hasEnd };
  }

  private requireRoom(bytes: number): void {
    if (this.bytes + bytes > LIMITS.bytes) throw pastLimit(`${LIMITS.bytes / 2 ** 30} GiB after unpacking`);
  }

  private count({ path, linkpath = '', size }: EntryData): void {
    const lengths = [path, linkpath].map((text) => Buffer.byteLength(text));
    for (const length of lengths) this.pathBytes += length;
    if (++this.entries > LIMITS.entries) throw pastLimit(`${LIMITS.entries} files`);
    if (Math.max(...lengths) > LIMITS.pathBytes) throw pastLimit(`${LIMITS.pathBytes} bytes in a path`);
    if (this.pathBytes > LIMITS.allPathBytes) throw pastLimit(`${LIMITS.allPathBytes / 2 ** 20} MiB in all paths`);
    this.requireRoom(size);
  }

  private take(entry: EntryData, title: string): Member {
    this.count(entry);
    const path = posix.resolve('/', entry.path);
    if (entry.type === 'SparseFile') throw damaged(`the sparse file ${JSON.stringify(path)} cannot be read`);
    if (entry.ignore) throw damaged(`${title} has an entry of the type ${entry.type} that cannot be read`);
    const member: Member = {
      path,
      kind: KINDS[entry.type] ?? 'device',
      mode: (entry.mode ?? 0) & 0o7777,
      uid: entry.uid ?? 0,
      gid: entry.gid ?? 0,
      size: entry.size,
      timeMs: entry.mtime?.getTime() || 0,
      ...(entry.linkpath && { target: entry.linkpath }),
    };
    return member.kind === 'file' ? { ...member, stored: this.store(entry) } : member;
  }

  private store(entry: EntryData): string {
    const name = `${this.entries}${KEPT_ENDINGS.find((ending) => entry.path.endsWith(ending)) ?? ''}`;
    this.fd = openSync(join(this.folder, name), 'wx', 0o500);
    return name;
  }

  private close(): void {
    if (this.fd === undefined) return;
    futimesSync(this.fd, STORED_SECONDS, STORED_SECONDS);
    closeSync(this.fd);
    this.fd = undefined;
  }
}
