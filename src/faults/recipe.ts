import type { FaultPlan } from '../plan/plan.ts';
import type { Stream } from '../sim/random.ts';
import { MS, SECOND, type Us } from '../sim/time.ts';

export interface Range {
  readonly min: number;
  readonly max: number;
}

/** What a parameter is drawn from: a value, a range, or any of several, each as likely as the next. */
export type Values = number | string | Range | readonly (number | string | Range)[];
export type ParamValues = Readonly<Partial<Record<string, Values>>>;

/** One way to draw a fault of a kind. It is data, so that every generator of plans reads the same. */
export interface Recipe {
  readonly weight: number;
  readonly params?: ParamValues;
  /** Parameters that belong together: one group is drawn beside `params`. */
  readonly oneOf?: readonly ParamValues[];
  /** False where it may find nothing to hit. */
  readonly sure?: false;
  /**
   * Whom it strikes, where that is not any replica. Damage that a companion is to reveal strikes a replica by number, so
   * that both hit the same one; `some-minority` is chosen by the strike itself.
   */
  readonly victims?: 'one-by-number' | 'one-or-all' | 'some-minority' | 'clocks' | 'clients';
  /** Given where its victims are out of action while it lasts: for how much longer. */
  readonly outOfAction?: (restartDelayUs: Us) => Us;
  /** Without it the generator chooses for a lasting fault, up to `durationUsMax`. */
  readonly durationUs?: Us | Range;
  readonly durationUsMax?: Us;
  /** A fault that follows on the same replica, so that it reads what was done to its disk. */
  readonly companion?: 'process.crash' | 'host.power-loss';
}

export const SOON = (): Us => 500 * MS;
export const RESTART = (restartDelayUs: Us): Us => restartDelayUs + 1_500 * MS;
export const REBUILD = (restartDelayUs: Us): Us => restartDelayUs + 5 * SECOND;

/** Faults of a disk's content and answers, found at the restart that the companion brings about up to 1.5 s later. */
export const REVEALED = {
  victims: 'one-by-number',
  companion: 'process.crash',
  outOfAction: (restartDelayUs: Us): Us => RESTART(restartDelayUs) + 1_500 * MS,
} as const;

/** The usual reason why a kind is never drawn. */
export const ALIKE = 'only scenarios have it; runs with random faults use faults with the same effect';

export function between(min: number, max: number): Range {
  return { min, max };
}

export function drawValue(draw: Stream, values: Values): FaultPlan['params'][string] {
  if (typeof values !== 'object') return values;
  return 'min' in values ? draw.int(values.min, values.max) : drawValue(draw, draw.pick(values));
}
