/**
 * The specification of reads at levels, for any plain one. It keeps the recent states of the single copy, so that a read
 * can choose among them, and it remembers which one each level has served last.
 */
import type { ReadLevel } from '../../../src/engine/histories/workloads/kinds.ts';
import type { Json } from '../stores.ts';
import { isRead, type May, type Op, type Specification, same } from './search.ts';

/** A state, with the latest time at which the next one can have replaced it. */
interface Version {
  readonly state: Json;
  readonly untilUs: number;
}

interface Versions {
  readonly now: Json;
  readonly past: readonly Version[];
  /** By level and process: the number of the version that it has served last. */
  readonly served: Readonly<Record<string, number>>;
}

const isWithin = (part: string[], whole: string[]): boolean =>
  new Set(part).size === part.length && part.every((each) => whole.includes(each));

export function withLevels(plain: Specification, levels: Readonly<Record<string, ReadLevel>>): Specification<Versions> {
  function readAt(versions: Versions, op: Op, may: May, history: readonly Op[]): Versions[] {
    const { now, past, served } = versions;
    const { linearizable, staleMs = Infinity, allow = [] } = levels[op.input.level]!;
    const place = `${op.input.level} ${op.process}`;
    const all = [...past, { state: now, untilUs: Infinity }];
    const mayHaveGap = op.input.op === 'list' && !linearizable && may('a lagging list with a gap');
    const isBetween = (state: Json): boolean => isWithin(state, op.output) && isWithin(op.output, now);
    const at = all.findIndex(
      ({ state, untilUs }, number) =>
        number >= (linearizable ? past.length : (served[place] ?? 0)) &&
        untilUs >= op.callUs - staleMs * 1_000 &&
        (mayHaveGap ? isBetween(state) : plain.step(state, op, may, history).length > 0),
    );
    if (at < 0) return [];
    return [linearizable || allow.length > 0 ? versions : { ...versions, served: { ...served, [place]: at } }];
  }
  return {
    initial: { now: plain.initial, past: [], served: {} },
    partOf: (op) => plain.partOf?.(op) ?? '',
    step(versions, op, may, history) {
      if (op.input.level !== undefined) return readAt(versions, op, may, history);
      const past = [...versions.past, { state: versions.now, untilUs: op.returnUs ?? Infinity }];
      return plain
        .step(versions.now, op, may, history)
        .map((now) => (isRead(op) || same(now, versions.now) ? versions : { ...versions, now, past }));
    },
  };
}
