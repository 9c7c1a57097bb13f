// Crashes a real file system on an image of its own. The process must be in a private mount namespace.
import { execFileSync, spawnSync } from 'node:child_process';
import { closeSync, mkdirSync, mkdtempSync, openSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { PAGE } from '../../../test/programs/kernel/host.ts';
import { callOf, lineOf, PLAIN_WRITES, SYNCED_WRITES } from '../../../test/programs/kernel/real-crashes/calls.ts';
import { FILES, PAGES_MAX } from '../../../test/programs/kernel/real-crashes/generate.ts';

/** @import { Stream } from '../../../src/sim/random.ts' */
/** @import { Call, Sequence } from '../../../test/programs/kernel/real-crashes/calls.ts' */

const SOURCE = join(import.meta.dirname, '../../../test/fixtures/linux/storage/sequence.c');
const NAME_CHANGES = ['create', 'mknod', 'rename', 'link', 'symlink', 'unlink', 'mkdir', 'rmdir'];
const SYNCS = [...SYNCED_WRITES, 'fsync', 'fsync-part', 'fdatasync', 'syncfs'];

/** @type {(command: string, ...words: string[]) => string} */
const run = (command, ...words) => execFileSync(command, words, { encoding: 'utf8' }).trim();

/**
 * Linux copies a write page by page when it has no larger folios, and may write pages back in between.
 * @type {(call: Call) => Call[]}
 */
function byPages(call) {
  const length = PAGE - (call.offset % PAGE);
  if (!PLAIN_WRITES.includes(call.name) || call.length <= length) return [call];
  return [{ ...call, length }, ...byPages({ ...call, offset: call.offset + length, length: call.length - length })];
}

/**
 * Whether XFS shares the blocks of a copy depends on the offset in the source, which a sequence leaves open.
 * @type {(call: Call) => Call}
 */
const unshared = (call) => (call.route === 'copy' ? { ...call, route: 'unaligned-copy' } : call);

/**
 * The last call that surely flushes the cache of the device. XFS does nothing to sync a folder that has not changed.
 * @type {(calls: readonly Call[], type: string) => number}
 */
function lastFlush(calls, type) {
  return calls.findLastIndex(({ name, path }, index) => {
    if (!SYNCS.includes(name)) return false;
    if (type !== 'xfs' || name === 'syncfs' || FILES.includes(path)) return true;
    const changes = calls.slice(0, index).filter((call) => NAME_CHANGES.includes(call.name));
    const paths = changes.flatMap((call) => [call.path, call.other]).filter((each) => each !== '-');
    return paths.some((each) => each === path || dirname(each) === path);
  });
}

/**
 * Chooses for each page after which of these calls it is written back. Often it never is.
 * @type {(calls: Call[], draw: Stream) => Map<Call, number>}
 */
function drawWriteBacks(calls, draw) {
  const pagesAfter = new Map();
  const changing = calls.filter(({ name, length }) => length > 0 || name === 'truncate');
  for (const ofFile of Map.groupBy(changing, ({ path }) => path).values()) {
    for (let page = 0; page < PAGES_MAX; page++) {
      for (const call of draw.shuffle(ofFile).slice(0, draw.pick([0, 0, 1, 1, 2])))
        pagesAfter.set(call, (pagesAfter.get(call) ?? 0) | (1 << page));
      if (draw.chance(1, 4)) pagesAfter.set(ofFile.at(-1), (pagesAfter.get(ofFile.at(-1)) ?? 0) | (1 << page));
    }
  }
  return pagesAfter;
}

/**
 * The steps of one copy of a sequence: the set-up, each call with random write-backs, and last write-backs. Some copies
 * stop early, but not before the call `flushed`. They show what is left when the device loses its cache.
 * @type {(sequence: Sequence, flushed: number, draw: Stream) => Call[][]}
 */
function disturbed({ setUp, calls }, flushed, draw) {
  const stop = draw.chance(1, 2) ? calls.length : draw.int(flushed, calls.length - 1);
  const varied = calls.map((call) => (call.route === 'copy' && draw.chance(1, 2) ? unshared(call) : call));
  const parts = varied.map((call, index) => (index > stop ? [] : byPages(call)));
  parts[stop]?.splice(draw.int(1, parts[stop].length));
  const pagesAfter = drawWriteBacks(parts.flat(), draw);
  /** @type {(part: Call) => Call[]} */
  const withWriteBack = (part) =>
    pagesAfter.has(part) ? [part, callOf(`write-back ${part.path} - ${pagesAfter.get(part)}`)] : [part];
  const steps = [...parts.map((ofCall) => ofCall.flatMap(withWriteBack)), []];
  const lastPages = draw.chance(1, 3) ? draw.int(1, 2 ** PAGES_MAX - 1) : 0;
  if (lastPages > 0) steps.at(-1).push(...FILES.map((path) => callOf(`write-back ${path} - ${lastPages}`)));
  return [setUp.flatMap(byPages), ...steps];
}

/**
 * The input of sequence.c for one crash. The copies run side by side in folders of their own, because mounting is slow.
 * @type {(copies: Call[][][], commitsAfter: number[]) => string[]}
 */
function linesOfCrash(copies, commitsAfter) {
  /** @type {(name: string, folder?: number) => string} */
  const line = (name, folder = 0) => `${folder} ${lineOf(callOf(name))}`;
  const lines = copies.map((_, folder) => line('begin', folder));
  for (const step of copies[0].keys()) {
    for (const [folder, steps] of copies.entries()) {
      const calls = steps[step].filter(({ name }) => folder === 0 || (name !== 'sleep' && name !== 'syncfs'));
      lines.push(...calls.map((call) => `${folder} ${lineOf(call)}`));
    }
    if (step === 0) lines.push(line('syncfs'), line('sleep'));
    else if (commitsAfter.includes(step - 1)) lines.push(line('commit'));
  }
  return [...lines, line('crash'), ...copies.map((_, folder) => line('show', folder))];
}

export class Image {
  /** @param {'ext4' | 'xfs'} type */
  constructor(type) {
    this.type = type;
    const folder = mkdtempSync(join(tmpdir(), 'firedrill-crashes-'));
    const image = join(folder, 'image');
    this.point = join(folder, 'mounted');
    this.program = join(folder, 'sequence');
    process.once('exit', () => {
      spawnSync('umount', [this.point]);
      rmSync(folder, { recursive: true });
    });
    run('cc', '-O1', '-o', this.program, SOURCE);
    mkdirSync(this.point);
    closeSync(openSync(image, 'wx'));
    truncateSync(image, 2 ** 29);
    run(`mkfs.${type}`, '-q', '-b', type === 'xfs' ? `size=${PAGE}` : `${PAGE}`, image);
    this.device = run('losetup', '--find', '--show', image);
    // A device that is detached while it is open stays until this process ends, however that happens.
    openSync(this.device, 'r');
    run('losetup', '--detach', this.device);
    rmSync(image);
    run('mount', '-t', type, this.device, this.point);
    writeFileSync(join(this.point, 'scratch-image'), '');
  }

  /** @type {(lines: string[]) => string[]} */
  crash(lines) {
    const options = { input: lines.join('\n'), encoding: 'utf8' };
    const output = execFileSync(this.program, [this.device, this.type, this.point], options);
    return output.split(';').map((state) => state.trim());
  }

  /**
   * The state of a sequence that runs alone, with a schedule of rare-states.ts.
   * @type {(sequence: Sequence, schedule: readonly string[]) => string}
   */
  stateWith({ setUp, calls }, schedule) {
    const steps = calls.map((call, index) => [
      ...byPages(unshared(call)),
      ...(schedule[index] ? schedule[index].split(', ').map(callOf) : []),
    ]);
    const all = steps.flat();
    const stop = all.findIndex(({ name }) => name === 'stop');
    if (stop >= 0 && all.splice(stop).some(({ name }) => SYNCS.includes(name)))
      throw new Error('A schedule stops before a sync.');
    return this.crash(linesOfCrash([[setUp.flatMap(byPages), all]], []))[0];
  }

  /**
   * The states without a commit from outside, and then those with the last one after each call.
   * @type {(sequence: Sequence, copies: number, commitsOften: boolean, draw: Stream) => string[][]}
   */
  statesOf(sequence, copies, commitsOften, draw) {
    const plain = [sequence.setUp, ...sequence.calls.map((call) => [call]), []];
    const places = [-1, ...sequence.calls.keys()];
    const crashes = [];
    /** @type {(place: number) => boolean} */
    const runsAlone = (place) => place < 0 || commitsOften;
    for (const commitAfter of places) {
      const flushed = Math.max(commitAfter, lastFlush(sequence.calls, this.type));
      const others = Array.from({ length: copies - 1 }, () => disturbed(sequence, flushed, draw));
      const earlier = places.filter((place) => commitsOften && place < commitAfter && draw.chance(2, 3));
      crashes.push(linesOfCrash([plain, ...others], [...earlier, commitAfter]));
      // The sync of one copy may commit the changes of the others, so the sequence also runs alone.
      const writeBacks = FILES.map((path) => callOf(`write-back ${path} - ${2 ** PAGES_MAX - 1}`));
      const alone = plain.with(commitAfter + 1, [...plain[commitAfter + 1], ...writeBacks]);
      if (runsAlone(commitAfter)) crashes.push(linesOfCrash([alone], [commitAfter]));
    }
    const states = this.crash(crashes.flat());
    return places.map((place) => [...new Set(states.splice(0, runsAlone(place) ? copies + 1 : copies))]);
  }
}
