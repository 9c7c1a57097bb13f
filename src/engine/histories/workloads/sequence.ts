/**
 * Checks that one sequence of changes, in the order of their revisions, explains the answers about all keys.
 * No search is needed. Each answer in turn gets the lowest revision that fits it, which leaves the most room for later ones.
 */
import {
  type Anomaly,
  type Attempt,
  anomaly,
  answersOf,
  compactionOf,
  firstFrom,
  type InputOf,
  isOk,
  itemsOf,
  only,
  type WatchEvent,
} from './attempt.ts';
import { type Change, type Changes, hasRevision, type Write, writtenBy } from './changes.ts';
import { FreePositions, Progress } from './positions.ts';
import { changeText, inputText } from './words.ts';

type Access = Attempt<InputOf<'get' | 'put' | 'cas' | 'delete'>>;
type Poll = Attempt<InputOf<'poll'>>;
type Fits = (value: string | null) => boolean;

const revisionOf = ({ revision }: WatchEvent): number => revision;
const lastRevisionOf = (poll: Attempt): number => itemsOf<WatchEvent>(poll).at(-1)?.revision ?? 0;

/** The values that a get, a refused cas or a delete without an effect may have met. */
function valuesMetBy({ input, output }: Access): Fits {
  if (input.op === 'cas') return (value) => value !== input.from;
  return (value) => value === (input.op === 'get' ? output : null);
}

export function checkSequence(history: readonly Attempt[], changes: Changes): Anomaly | null {
  const leased = new Set(only(history, 'lease').map(({ input }) => input.key));
  const sequence = new Sequence(changes, only(history, 'poll').filter(isOk));
  for (const answer of answersOf(only(history, 'get', 'put', 'cas', 'delete', 'poll'))) {
    if ('key' in answer.input && leased.has(answer.input.key)) continue;
    const found = answer.input.op === 'poll' ? sequence.takePoll(answer as Poll) : sequence.take(answer as Access);
    if (found !== null) return sequence.fallenRevision() ?? found;
  }
  return sequence.fallenRevision() ?? sequence.wrongSwap();
}

class Sequence {
  private readonly changes: readonly Change[];
  private readonly changesByKey: ReadonlyMap<string, readonly Change[]>;
  private readonly unnumberedByKey: ReadonlyMap<string, readonly Write[]>;
  private readonly free: FreePositions;
  private readonly progress = new Progress(0);
  /** Leaves out compactions, whose revisions may belong to data that no watch delivers. */
  private readonly visible = new Progress(0);
  private readonly progressByKey = new Map<string, Progress>();

  constructor({ numbered, unnumbered }: Changes, polls: readonly Poll[]) {
    this.changes = numbered;
    this.changesByKey = Map.groupBy(numbered, ({ key }) => key);
    this.unnumberedByKey = Map.groupBy(unnumbered, ({ input }) => input.key);
    this.free = new FreePositions([
      ...numbered.map(({ revision }) => ({ first: revision, last: revision })),
      ...polls.map((poll) => ({ first: poll.input.from, last: lastRevisionOf(poll) })),
    ]);
  }

  take(access: Access): Anomaly | null {
    const revision = hasRevision(access) ? (access.output as number) : this.lowestSourceOf(access);
    if (revision === undefined) return this.unexplained(access);
    this.progress.note(revision, access);
    this.visible.note(revision, access);
    this.progressOf(access).note(revision, access);
    return null;
  }

  takePoll(poll: Poll): Anomaly | null {
    const reached = Math.max(lastRevisionOf(poll), (compactionOf(poll) ?? 0) - 1);
    this.progress.note(reached, poll);
    if (!poll.isFinal) return null;
    const next = Math.max(poll.input.from, reached + 1);
    const missing = this.changes[firstFrom(this.changes, next, revisionOf)];
    const stalls = `a watch on ${poll.node} never delivered`;
    if (missing !== undefined && missing.revision <= this.progress.atCallOf(poll).position)
      return anomaly(
        'watch stalls',
        `${stalls} revision ${missing.revision} (${changeText(missing)})`,
        missing.by,
        poll,
      );
    const { position, by } = this.visible.atCallOf(poll);
    if (by === undefined || position < next) return null;
    return anomaly('watch stalls', `${stalls} the change that ${inputText(by.input)} had seen`, by, poll);
  }

  /** A write whose revision the store had reached before it was sent. */
  fallenRevision(): Anomaly | null {
    for (const { write, revision, by } of this.changes) {
      const before = this.progress.atCallOf(write);
      if (revision > before.position) continue;
      const text = `${inputText(write.input)} got revision ${revision}, although an earlier answer shows that the store had reached revision ${before.position}`;
      return anomaly('revision falls', text, before.by, write, by);
    }
    return null;
  }

  /** A cas that has succeeded, although the change before it left another value. */
  wrongSwap(): Anomaly | null {
    for (const [key, changes] of this.changesByKey) {
      for (const [at, { write, revision, by }] of changes.entries()) {
        const { input } = write;
        const previous = changes[at - 1];
        if (input.op !== 'cas' || previous?.value === input.from) continue;
        const source = this.unnumberedSource(key, (value) => value === input.from, by);
        if (this.lowestRevisionOf(source, previous) < revision) continue;
        const text = `${inputText(input)} got revision ${revision}, although the revisions before it leave ${key} = ${previous?.value ?? null}`;
        return anomaly('revisions disagree', text, previous?.by, source, write, by);
      }
    }
    return null;
  }

  /** The revision of the earliest change that `read` can have met, or 0 for a key that was never written. */
  private lowestSourceOf(read: Access): number | undefined {
    const { key } = read.input;
    const fits = valuesMetBy(read);
    const changes = this.changesByKey.get(key) ?? [];
    for (let at = this.indexAtCallOf(read); at < changes.length; at++) {
      const change = changes[at];
      if (change !== undefined && change.write.callSeq > read.returnSeq) break;
      const { value = null, revision: written = 0 } = change ?? {};
      if (fits(value) && written >= this.progressOf(read).atCallOf(read).position) return written;
      const revision = this.lowestRevisionOf(this.unnumberedSource(key, fits, read), change);
      if (revision < (changes[at + 1]?.revision ?? Infinity)) return revision;
    }
    return undefined;
  }

  private progressOf({ input: { key } }: Access): Progress {
    if (!this.progressByKey.has(key)) this.progressByKey.set(key, new Progress(0));
    return this.progressByKey.get(key)!;
  }

  /** Among the changes of its key, the last that had certainly happened when `read` was sent, or -1. */
  private indexAtCallOf(read: Access): number {
    const changes = this.changesByKey.get(read.input.key) ?? [];
    return firstFrom(changes, this.progress.atCallOf(read).position + 1, revisionOf) - 1;
  }

  private unnumberedSource(key: string, fits: Fits, { returnSeq }: Attempt): Write | undefined {
    return this.unnumberedByKey.get(key)?.find((write) => write.callSeq <= returnSeq && fits(writtenBy(write)));
  }

  private lowestRevisionOf(write: Write | undefined, after: Change | undefined): number {
    if (write === undefined) return Infinity;
    return this.free.firstAfter(Math.max(after?.revision ?? 0, this.progress.atCallOf(write).position));
  }

  private unexplained(read: Access): Anomaly {
    const { key } = read.input;
    const fits = valuesMetBy(read);
    const { position, by } = this.progress.atCallOf(read);
    const changes = this.changesByKey.get(key) ?? [];
    const at = this.indexAtCallOf(read);
    const answer = `${inputText(read.input)} returned ${read.output}`;
    const source = this.unnumberedSource(key, fits, read);
    if (source !== undefined) {
      const text = `${answer}, although the revisions that writes and watches have shown leave no place for ${inputText(source.input)}`;
      return anomaly('revisions disagree', text, changes[at]?.by, source, read, changes[at + 1]?.by);
    }
    const newer = this.progressOf(read).atCallOf(read);
    if (newer.position > (changes[at]?.revision ?? 0)) {
      const text = `${answer}, although an earlier answer had shown a change with a higher revision`;
      return anomaly('revisions disagree', text, changes[at]?.by, newer.by, read);
    }
    const older = changes.findLast(({ revision, value }) => revision <= position && fits(value));
    const text = `${answer}, although the store had reached revision ${position}, where ${key} = ${changes[at]?.value ?? null}`;
    return anomaly('revisions disagree', text, older?.by, changes[at]?.by, by, read);
  }
}
