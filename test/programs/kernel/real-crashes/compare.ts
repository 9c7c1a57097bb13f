/** Compares the states of the simulated disk with those that a real file system has left. */
import { readFileSync } from 'node:fs';
import { PAGE } from '../host.ts';
import { PLAIN_WRITES, sequenceOf, simulatedState, textOf } from './calls.ts';
import { FILES, generateSequence } from './generate.ts';
import { RARE_STATES } from './rare-states.ts';

interface Recording {
  readonly fileSystem: 'ext4' | 'xfs';
  readonly seed: number;
  readonly sequence: string;
  /** A list for each place at which the journal was committed. */
  readonly states: string[][];
}

/** Why a state is possible although no real run has left it. docs/internals/file-systems.md has the sources. */
type Reason =
  | 'other pages written back'
  | 'torn page'
  | 'size before data'
  | 'write-back under way'
  | 'shown by a schedule'
  | 'read in the source'
  | 'unexplained';

const SECTOR = 512;
/** The states of so many seeds need a reason. */
const SEEDS_MIN = 100;
/** Further seeds only look for the real states that have not appeared yet. */
const SEEDS_MAX = 200_000;

const namesOf = (state: string): string => state.replace(/=\S*/g, '=');
const contentsOf = (state: string): string[] =>
  [...state.matchAll(/=(\S*)/g)].map(([, runs]) => runs!.replace(/(\d+)(\D)/g, (_, count, byte) => byte.repeat(count)));

/** Whether each unit of a file is as in some real file of the same size. */
function isMixOf(file: string, real: readonly string[], unit: number): boolean {
  const sameSize = real.filter(({ length }) => length === file.length);
  for (let at = 0; at < file.length; at += unit)
    if (!sameSize.some((each) => each.startsWith(file.slice(at, at + unit), at))) return false;
  return sameSize.length > 0;
}

/** ext4 raises the size when a write-back begins, so a commit may find the pages as they were in a shorter file. */
function withEarlySize(size: number, real: readonly string[]): string[] {
  return real.some(({ length }) => length === size) ? real.map((each) => each.padEnd(size, '_')) : [];
}

/** The letters of the writes whose write-back a rename or a close may have started, with no sync of a file since. */
function lettersUnderWay(sequence: string): string {
  const { calls } = sequenceOf(sequence);
  const start = calls.findLastIndex(({ name }) => name === 'rename' || name === 'close');
  const end = calls.findLastIndex(
    ({ name, path }) => name === 'syncfs' || (/^f.*sync$/.test(name) && FILES.includes(path)),
  );
  const writes = start > end ? calls.slice(end + 1).filter(({ name }) => PLAIN_WRITES.includes(name)) : [];
  return writes.map(({ other }) => other).join('');
}

/** The file with zeros for each page that holds nothing but these letters. */
function withoutNewPages(file: string, letters: string): string {
  const isNew = new RegExp(`^[_${letters}]*$`);
  return file.replace(/.{1,4096}/g, (page) => (isNew.test(page) ? '_'.repeat(page.length) : page));
}

function generalReasonFor(state: string, { fileSystem, sequence, states }: Recording): Reason {
  const files = contentsOf(state);
  const commits = states
    .map((list) => list.filter((each) => namesOf(each) === namesOf(state)).map(contentsOf))
    .filter((list) => list.length > 0);
  const holdsAtOneCommit = (test: (file: string, real: string[]) => boolean): boolean =>
    commits.some((list) => {
      const realAt = (index: number): string[] => list.map((each) => each[index]!);
      return files.every((file, index) => test(file, realAt(index)));
    });
  if (holdsAtOneCommit((file, real) => isMixOf(file, real, PAGE))) return 'other pages written back';
  if (holdsAtOneCommit((file, real) => isMixOf(file, real, SECTOR))) return 'torn page';
  if (fileSystem !== 'ext4') return 'unexplained';
  if (holdsAtOneCommit((file, real) => isMixOf(file, withEarlySize(file.length, real), SECTOR)))
    return 'size before data';
  const letters = lettersUnderWay(sequence);
  const withUnwritten = (real: string[]): string[] => [...real, ...real.map((each) => withoutNewPages(each, letters))];
  return holdsAtOneCommit((file, real) => isMixOf(file, withUnwritten(real), SECTOR))
    ? 'write-back under way'
    : 'unexplained';
}

export function reasonFor(state: string, recording: Recording): Reason {
  const general = generalReasonFor(state, recording);
  if (general !== 'unexplained') return general;
  for (const { fileSystems, seed, states } of RARE_STATES) {
    if (seed !== recording.seed || !fileSystems.includes(recording.fileSystem)) continue;
    if (textOf(generateSequence(seed)) !== recording.sequence) continue;
    const mix = generalReasonFor(state, { ...recording, states: [Object.keys(states)] });
    if (mix !== 'other pages written back' && mix !== 'torn page') continue;
    if (Object.values(states).includes(null)) return 'read in the source';
    return state in states ? 'shown by a schedule' : mix;
  }
  return 'unexplained';
}

export function readRecordings(path: string): Recording[] {
  const lines = readFileSync(path, 'utf8').trim().split('\n');
  return lines.map((line) => JSON.parse(line));
}

export class Comparison {
  readonly recording: Recording;
  readonly real = new Set<string>();
  readonly onlySimulated = new Map<string, Reason>();
  private readonly simulated = new Set<string>();

  constructor(recording: Recording) {
    this.recording = recording;
    const sequence = sequenceOf(recording.sequence);
    for (let seed = 1; seed <= SEEDS_MIN; seed++)
      this.simulated.add(simulatedState(recording.fileSystem, sequence, seed));
    for (const state of this.simulated) this.onlySimulated.set(state, 'unexplained');
    this.addReal([]);
  }

  addReal(more: Recording['states']): void {
    const { states } = this.recording;
    for (const [place, list] of more.entries()) states[place] = [...new Set([...(states[place] ?? []), ...list])];
    for (const state of states.flat()) {
      this.real.add(state);
      this.onlySimulated.delete(state);
    }
    for (const state of this.unexplained) this.onlySimulated.set(state, reasonFor(state, this.recording));
  }

  /** The shortest comes first. */
  get unexplained(): string[] {
    const states = [...this.onlySimulated].flatMap(([state, reason]) => (reason === 'unexplained' ? [state] : []));
    return states.sort((one, other) => one.length - other.length);
  }

  get missing(): string[] {
    return this.missingIn(SEEDS_MAX);
  }

  missingIn(seeds: number): string[] {
    const sequence = sequenceOf(this.recording.sequence);
    const missing = new Set([...this.real].filter((state) => !this.simulated.has(state)));
    for (let seed = SEEDS_MIN + 1; missing.size > 0 && seed <= seeds; seed++)
      missing.delete(simulatedState(this.recording.fileSystem, sequence, seed));
    return [...missing];
  }
}
