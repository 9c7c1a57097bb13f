import { createRequire } from 'node:module';
import { join } from 'node:path';
import { UserError } from '../../../../plan/user-error.ts';
import { Framer } from '../wire.ts';

/** What is used of PGlite. Its snapshot has no public interface, so the version is pinned in package.json. */
interface PGlite {
  readonly Module: { readonly HEAPU8: Uint8Array; readonly FS: FileSystem };
  execProtocolRawStream(bytes: Uint8Array, options: { syncToFs: false; onRawData(part: Uint8Array): void }): unknown;
}

/** Emscripten's file system in memory. */
interface FileSystem {
  nameTable: (FileNode | undefined)[];
  streams: ({ fd: number; position: number } | null)[];
  isFile(mode: number): boolean;
  lookupPath(path: string): { node: { rdev: number } };
  getDevice(id: number): { stream_ops: { read(stream: unknown, to: Uint8Array, at: number, length: number): number } };
}

interface FileNode {
  name_next?: FileNode | undefined;
  mode: number;
  mtime: number;
  contents?: Uint8Array | object | undefined;
}

const PACKAGE = '@electric-sql/pglite';
/** PGlite cannot wait. After so many readings in one call its clock begins to run, so that a loop on the clock ends. */
const READINGS_MAX = 100_000;

function loadPackage() {
  for (const from of [import.meta.url, join(process.cwd(), 'package.json')]) {
    try {
      return createRequire(from)(PACKAGE);
    } catch (error) {
      if (Object(error).code !== 'MODULE_NOT_FOUND') throw error;
    }
  }
  throw new UserError(
    `postgres({ engine: 'pglite' }) needs the package ${PACKAGE}`,
    `run \`npm install -D ${PACKAGE}@0.6\``,
  );
}

/** PGlite's one backend, on the simulator's clock and randomness, with a snapshot of its memory and files. */
export class Instance {
  private readonly db: PGlite;
  private randomState = 0;
  private restoreSaved = (): void => {};

  static async create(settings: Readonly<Record<string, unknown>>): Promise<Instance> {
    const { PGlite } = loadPackage();
    const all = Object.entries({ shared_buffers: '2MB', timezone: 'UTC', ...settings });
    const startParams = [...PGlite.defaultStartParams, ...all.flatMap(([name, value]) => ['-c', `${name}=${value}`])];
    // PGlite reports its own start through the exit code of our process.
    const { exitCode } = process;
    const db = await PGlite.create({ startParams, initDbStartParams: ['--wal-segsize=1'] });
    process.exitCode = exitCode;
    return new Instance(db);
  }

  private constructor(db: PGlite) {
    const { FS } = db.Module;
    this.db = db;
    for (const path of ['/dev/random', '/dev/urandom']) {
      FS.getDevice(FS.lookupPath(path).node.rdev).stream_ops.read = (_, to, at, length) => {
        for (let index = 0; index < length; index++) {
          this.randomState = (Math.imul(this.randomState, 1_664_525) + 1_013_904_223) | 0;
          to[at + index] = this.randomState >>> 24;
        }
        return length;
      };
    }
  }

  seed(value: number): void {
    this.randomState = value;
  }

  /** Gives the backend messages, and returns its answers. */
  run(bytes: Buffer, wallUs: number): Buffer[] {
    const parts: Buffer[] = [];
    const real = [Date.now, performance.now, globalThis.setTimeout] as const;
    let readings = 0;
    const now = (): number => wallUs / 1_000 + Math.max(0, ++readings - READINGS_MAX);
    [Date.now, performance.now, globalThis.setTimeout] = [now, now, (() => 0) as never];
    try {
      // It is declared async, and runs to its end at once when it has nothing to sync.
      this.db.execProtocolRawStream(bytes, { syncToFs: false, onRawData: (part) => parts.push(Buffer.from(part)) });
    } finally {
      [Date.now, performance.now, globalThis.setTimeout] = real;
    }
    return new Framer().add(Buffer.concat(parts));
  }

  save(): void {
    const { HEAPU8, FS } = this.db.Module;
    const words = new Int32Array(HEAPU8.buffer);
    const memory = HEAPU8.slice(0, 4 * (words.findLastIndex((word) => word !== 0) + 1));
    const chain = (node?: FileNode): FileNode[] => (node ? [node, ...chain(node.name_next)] : []);
    const copy = (contents: FileNode['contents']) =>
      ArrayBuffer.isView(contents) ? (contents as Uint8Array).slice() : contents && { ...contents };
    // A file that still has the time 0 is unchanged.
    const nodes = FS.nameTable.flatMap(chain).map((node) => Object.assign(node, { mtime: 0 }));
    const saved = nodes.map((node) => ({ ...node, contents: copy(node.contents) }));
    const [names, streams] = [[...FS.nameTable], [...FS.streams]];
    const places = streams.map((stream) => stream && { fd: stream.fd, position: stream.position });
    this.restoreSaved = () => {
      this.db.Module.HEAPU8.set(memory);
      for (const [at, node] of nodes.entries()) {
        const contents = node.mtime === 0 && FS.isFile(node.mode) ? node.contents : copy(saved[at]!.contents);
        Object.assign(node, saved[at], { contents });
      }
      [FS.nameTable, FS.streams] = [[...names], [...streams]];
      for (const [at, stream] of streams.entries()) if (stream) Object.assign(stream, places[at]);
    };
  }

  restore(): void {
    this.restoreSaved();
  }
}
