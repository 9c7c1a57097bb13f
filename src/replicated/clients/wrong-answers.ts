/** Answers that are wrong by themselves, whatever else the history has. */

import { inspect } from 'node:util';
import type { Engine } from '../../engine/engine.ts';
import { type Attempt, isOk } from '../../engine/histories/workloads/attempt.ts';
import { expectedOutput, hasOutput, type WorkloadKind } from '../../engine/histories/workloads/check.ts';
import { inputText } from '../../engine/histories/workloads/words.ts';
import { kindOfLine } from '../../plan/line-kinds.ts';
import { quoted } from '../../plan/publishing/knowledge.ts';
import { cut } from '../../report/explain/words.ts';
import type { Result } from '../adapters/messages.ts';
import { recorded } from '../workloads/outputs.ts';

const LENGTH_MAX = 200;
export const REMEDY = 'docs/reference/adapters.md and workloads.md say what an adapter takes and returns';
export const CAS_REMEDY = `if the store has no compare-and-set, set \`cas: false\` in the workload; ${REMEDY}`;

interface WrongAnswer {
  readonly op: string;
  /** Who answered what. */
  readonly problem: string;
  /** The adapter's own words, if it has rejected the answer. Otherwise the answer has the wrong shape. */
  readonly reason?: string;
}

/**
 * Whether the system, and not the adapter, is to blame for an answer of the wrong shape. The first run tries every
 * operation, so in each later run it has worked before. Only the plan and the run itself decide, so a replay agrees.
 */
export const isOfSystem = ({ plan }: Engine, hasWorked: boolean): boolean => hasWorked || plan.isBaseline !== true;

export function reportWrongAnswer(engine: Engine, { op, problem, reason }: WrongAnswer): void {
  if (!engine.running) return;
  const said = reason === undefined ? undefined : cut(quoted(reason), LENGTH_MAX);
  const needs = [`a wrong answer to a ${op}`, ...(said ? [`the reason ${kindOfLine(said)}`] : [])];
  engine.report('INV-WORKLOAD', said === undefined ? 'malformed answer' : 'wrong answer', {
    problem: said === undefined ? problem : `${problem}: ${said}`,
    needs,
    conditions: needs,
  });
}

/** Returns the result with its output as a history has it. A wrong answer is reported, and its outcome is unknown. */
export function checkedResult(
  engine: Engine,
  workload: WorkloadKind,
  history: readonly Attempt[],
  { input, node }: Attempt,
  result: Result,
): Result {
  const { op } = input;
  if (result.outcome === 'wrong') {
    const problem = `the adapter calls the answer of ${node} to ${inputText(input)} wrong`;
    reportWrongAnswer(engine, { op, problem, reason: result.error });
  }
  if (result.outcome !== 'ok') return result;
  const output = hasOutput(workload, input) ? recorded(input, result.output) : null;
  const expected = expectedOutput(workload, input, output);
  if (expected === '') return { outcome: 'ok', output };
  const shown = cut(quoted(inspect(output, { breakLength: Infinity, compact: true })), LENGTH_MAX);
  const error = `returned ${shown} for ${inputText(input)}; expected ${expected}`;
  const hasWorked = history.some((each) => each.input.op === op && isOk(each));
  if (!isOfSystem(engine, hasWorked)) return { outcome: 'malformed', error };
  reportWrongAnswer(engine, { op, problem: `the adapter, which asked ${node}, ${error}` });
  return { outcome: 'wrong', error };
}
