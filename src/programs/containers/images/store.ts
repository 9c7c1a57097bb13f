/**
 * Keeps unpacked images between processes. An image appears by one rename, so no process sees half of it. The lock only
 * spares other processes the same work.
 */
import { hash } from 'node:crypto';
import * as fs from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { succeeds } from '../../../plan/attempt.ts';
import { type ContainerImage, type ImageFile, STORED_SECONDS } from './image.ts';

const INDEX = 'index.json';
const LOOK_MS = 100;
const HEARTBEAT_MS = 1_000;
/** A lock that has not been touched for so long belongs to a process that was killed. */
const ABANDONED_MS = 15_000;
const DAY_MS = 24 * 3_600_000;
const UNUSED_MS_MAX = 14 * DAY_MS;

type Index = Pick<ContainerImage, 'digest' | 'defaults'> & { readonly files: [string, ImageFile][] };

const remove = (path: string): void => fs.rmSync(path, { recursive: true, force: true });
const ageMs = (path: string): number =>
  Date.now() - (fs.statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? Date.now());

function touch(path: string): void {
  // A store that cannot be written can still be read.
  succeeds(() => fs.utimesSync(path, new Date(), new Date()));
}

/** Undefined if anything is missing or changed. CI restores caches in part, and cleaners prune them. */
function readStored(folder: string): ContainerImage | undefined {
  const isIntact = (name: string, size?: number): boolean => {
    const status = fs.statSync(join(folder, name));
    return status.mtimeMs === STORED_SECONDS * 1_000 && status.size === (size ?? status.size);
  };
  try {
    const index: Index = JSON.parse(fs.readFileSync(join(folder, INDEX), 'utf8'));
    if (!isIntact(INDEX) || index.files.some(([, { stored, size }]) => stored && !isIntact(stored, size)))
      return undefined;
    touch(folder);
    return { ...index, files: new Map(index.files), folder };
  } catch {
    return undefined;
  }
}

async function withLock<Result>(lock: string, action: () => Promise<Result>): Promise<Result> {
  // This returns the path only to the process that has made the folder.
  while (fs.mkdirSync(lock, { recursive: true }) === undefined) {
    if (Math.abs(ageMs(lock)) > ABANDONED_MS) remove(lock);
    await sleep(LOOK_MS);
  }
  const heartbeat = setInterval(() => touch(lock), HEARTBEAT_MS);
  try {
    return await action();
  } finally {
    clearInterval(heartbeat);
    remove(lock);
  }
}

export class ImageStore {
  private readonly folder: string;

  constructor(folder: string) {
    // An image may hold private code.
    fs.mkdirSync(folder, { recursive: true, mode: 0o700 });
    // Linux reports mapped files by their paths without links.
    this.folder = fs.realpathSync(folder);
  }

  /** `source` identifies what `make` would read. `make` gets an empty folder, and is called only for a new source. */
  async get(source: string, make: (draft: string) => Promise<ContainerImage>): Promise<ContainerImage> {
    const note = join(this.folder, `source-${hash('sha256', source)}`);
    return this.noted(note) ?? withLock(`${note}.lock`, async () => this.noted(note) ?? this.add(note, make));
  }

  private noted(note: string): ContainerImage | undefined {
    touch(note);
    return fs.existsSync(note) ? readStored(join(this.folder, fs.readFileSync(note, 'utf8'))) : undefined;
  }

  private async add(note: string, make: (draft: string) => Promise<ContainerImage>): Promise<ContainerImage> {
    this.prune();
    const draft = fs.mkdtempSync(join(this.folder, 'draft-'));
    try {
      const image = await make(draft);
      const name = image.digest.replace(':', '-');
      const folder = join(this.folder, name);
      const index: Index = { digest: image.digest, defaults: image.defaults, files: [...image.files] };
      fs.writeFileSync(join(image.folder, INDEX), JSON.stringify(index));
      fs.utimesSync(join(image.folder, INDEX), STORED_SECONDS, STORED_SECONDS);
      // Another source may have given the same image, and programs may be running from it.
      await withLock(`${folder}.lock`, async () => {
        if (readStored(folder) !== undefined) return;
        remove(folder);
        fs.renameSync(image.folder, folder);
      });
      fs.writeFileSync(note, name);
      return { ...image, folder };
    } finally {
      remove(draft);
    }
  }

  private prune(): void {
    for (const name of fs.readdirSync(this.folder)) {
      const path = join(this.folder, name);
      if (/^(sha256|source)-/.test(name) && ageMs(path) > UNUSED_MS_MAX) remove(path);
      if (name.startsWith('draft-') && ageMs(path) > DAY_MS) remove(path);
    }
  }
}
