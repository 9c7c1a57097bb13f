/**
 * Checks gets that may lag. They do not say where in the order of the writes they stand, so a value counts as older than
 * another only if it had taken effect before the write of the other was sent.
 */
import {
  type Anomaly,
  type Attempt,
  anomaly,
  answersOf,
  type InputOf,
  isOk,
  only,
  processOf,
  unwritten,
  writtenValue,
} from './attempt.ts';
import { behind, type Scope } from './going-back.ts';
import { Progress } from './positions.ts';
import { inputText } from './words.ts';

type Get = Attempt<InputOf<'get'>>;
type Access = Attempt<InputOf<'get' | 'put' | 'cas' | 'delete' | 'lease'>>;

function keysIn(history: readonly Attempt[]): Access[][] {
  const accesses = only(history, 'get', 'put', 'cas', 'delete', 'lease');
  const keys = [...Map.groupBy(accesses, ({ input }) => input.key).values()];
  // A key with a lease also ends by itself, and no level reads one.
  return keys.filter((key) => key.every(({ input }) => input.op !== 'lease'));
}

export function unwrittenGet(history: readonly Attempt[]): Anomaly | null {
  for (const accesses of keysIn(history)) {
    const writes = new Map(accesses.map((each) => [writtenValue(each), each]));
    for (const get of answersOf(only(accesses, 'get'))) {
      if (typeof get.output !== 'string') continue;
      const write = writes.get(get.output);
      const found = unwritten(get.output, write, get);
      if (found !== null) return found;
      if (write?.input.op === 'cas' && write.output === false)
        return anomaly('rejected write', `a read returned ${get.output}, whose cas was refused`, write, get);
    }
  }
  return null;
}

/** What the history says about the order of the changes of one key. */
class Versions {
  private readonly writes: ReadonlyMap<unknown, Access>;
  private readonly deletes: readonly Access[];
  /** For each value, the first answer that has shown it. */
  private readonly shownSeq = new Map<unknown, number>();

  constructor(accesses: readonly Access[]) {
    this.writes = new Map(accesses.map((each) => [writtenValue(each), each]));
    this.deletes = only(accesses, 'delete').filter(({ outcome, output }) => outcome !== 'not-done' && output !== false);
    for (const answer of answersOf(accesses).toReversed())
      this.shownSeq.set(answer.input.op === 'get' ? answer.output : writtenValue(answer), answer.returnSeq);
  }

  writeOf({ output }: Get): Access | undefined {
    return output === null ? undefined : this.writes.get(output);
  }

  /** What this get has returned had taken effect by then. A key is without a value from the start. */
  settledSeq(get: Get): number {
    if (get.output !== null) return this.shownSeq.get(get.output) ?? get.returnSeq;
    return Math.max(-1, ...this.deletes.filter(({ callSeq }) => callSeq < get.returnSeq).map((each) => each.returnSeq));
  }

  /** The change that this get has met was sent no sooner than this, if it is not older than one sent at `leastSeq`. */
  sentSeq(get: Get, leastSeq: number): number {
    if (get.output !== null) return this.writeOf(get)?.callSeq ?? -1;
    return leastSeq < 0 ? -1 : (this.deletes.find(({ returnSeq }) => returnSeq > leastSeq)?.callSeq ?? -1);
  }
}

export function keysGoBack(history: readonly Attempt[], scope: Scope): Anomaly | null {
  for (const accesses of keysIn(history)) {
    const versions = new Versions(accesses);
    const answers = answersOf(scope === 'cluster' ? accesses : only(accesses, 'get'));
    const groups = Map.groupBy(answers, (each) => (scope === 'cluster' ? 'all' : processOf(each)));
    groups.delete(undefined);
    for (const group of groups.values()) {
      const found = firstBehind(group, versions, scope);
      if (found !== null) return found;
    }
  }
  return null;
}

function firstBehind(answers: readonly Access[], versions: Versions, scope: Scope): Anomaly | null {
  const newest = new Progress(-1);
  for (const answer of answers) {
    if (answer.input.op !== 'get') {
      if (isOk(answer) && answer.output !== false) newest.note(answer.callSeq, answer);
      continue;
    }
    const get = answer as Get;
    const { position, by } = newest.atCallOf(get);
    if (by !== undefined && versions.settledSeq(get) < position) {
      const newer = by.input.op === 'get' ? `the value ${by.output}` : inputText(by.input);
      const found = behind(scope, `${inputText(get.input)} returned ${get.output} and missed ${newer}`, by, get);
      return { ...anomaly(found.name, found.text, versions.writeOf(get), by, get), op: 'get' };
    }
    newest.note(versions.sentSeq(get, position), get);
  }
  return null;
}
