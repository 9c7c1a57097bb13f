/** How `accept` asks for a witness, and what it says about the answer. */

import { type NoWitness, type Witnessed, witnessOf } from '../../campaign/known-failures/witness/witness.ts';
import type { RetestLimits } from '../../campaign/reduce/retest/setting.ts';
import { defaultJobs } from '../../campaign/workers/default-jobs.ts';
import type { Engine } from '../../commands/runner/engine.ts';
import { withWorkers } from '../../commands/runner/retest-workers.ts';
import { countText } from '../../plan/count-text.ts';
import { UserError } from '../../plan/user-error.ts';
import type { CommandOutput } from '../terminal/output.ts';
import type { Chosen } from './failure.ts';

export interface WitnessOptions extends Pick<RetestLimits, 'runs' | 'forMs'> {
  /** The text of the sign that the user names. */
  readonly witness: string | undefined;
  readonly quick: boolean;
  /** null: as many as there are cores. */
  readonly jobs: number | null;
}

/** Undefined if the failure needs no witness, or if it cannot have one because its system has no workload. */
export async function witnessFor(
  { replayed }: Chosen,
  isSymptom: boolean,
  { witness, quick, jobs, runs, forMs }: WitnessOptions,
  out: CommandOutput,
  engine: Engine,
): Promise<Witnessed | NoWitness | undefined> {
  if (!quick && isSymptom && replayed?.failure.signs?.length) {
    const setting = {
      width: jobs ?? defaultJobs(),
      runs,
      forMs,
      say: (text: string) => out.stderr(`accept: ${text}\n`),
    };
    return withWorkers(setting, engine, (runner) => witnessOf(replayed.result, replayed.failure, witness, runner));
  }
  if (witness === undefined) return undefined;
  const why = isSymptom ? 'has no signs' : 'is identified without one';
  throw new UserError(`--witness ${witness}: this failure ${why}`, 'leave the option out');
}

export function witnessLines(found: Witnessed | NoWitness): string[] {
  if ('why' in found)
    return [
      `No witness was found, because ${found.why}.`,
      ...(found.candidates.length === 0
        ? []
        : ['If one of these signs belongs to the bug, name it with --witness TEXT:']),
      ...found.candidates.map((sign) => `  ${sign}`),
    ];
  const { variations, passing, rate, unmatched } = found;
  const failing = variations === 0 ? '' : `all ${variations} failing variations, and in `;
  return [
    `Its witness is in ${failing}${passing.withWitness} of ${countText(passing.runs, 'passing run')}.`,
    `The failure came in ${rate.failed} of ${countText(rate.runs, 'run')}. A search or a gate fails if it comes far more often.`,
    ...(unmatched === 0
      ? []
      : [`${countText(unmatched, 'further run')} had the same symptom, which stays a new failure there.`]),
  ];
}
