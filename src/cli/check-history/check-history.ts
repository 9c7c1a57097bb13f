/** `firedrill check-history`: judges a recorded history file by the linearizability search. */

import { performance } from 'node:perf_hooks';
import { noteWork } from '../../campaign/workers/tasks.ts';
import { ednForms } from '../../engine/histories/formats/edn.ts';
import type { Reading, RecordedHistory, RecordedOperation } from '../../engine/histories/formats/history-record.ts';
import { registerValue } from '../../engine/histories/formats/jepsen-dialects.ts';
import { appendLogModel, chainStep } from '../../engine/histories/models/append-log.ts';
import { kvModel } from '../../engine/histories/models/kv.ts';
import { multiRegisterModel } from '../../engine/histories/models/multi-register.ts';
import { mutexModel } from '../../engine/histories/models/mutex.ts';
import { type RegisterValue, registerModel } from '../../engine/histories/models/register.ts';
import { shortestIllegalPrefix } from '../../engine/histories/search/illegal-prefix.ts';
import {
  checkLinearizability,
  type LinearizabilityResult,
  type SearchBudget,
} from '../../engine/histories/search/linearizability.ts';
import type { SequentialModel } from '../../engine/histories/sequential-model.ts';
import { isUserError, UserError } from '../../plan/user-error.ts';
import { isWorkloadHeader } from '../../replicated/history/history-file.ts';
import { type Judged, jsonReport, textReport } from '../../report/histories/report.ts';
import {
  KV_WORDS,
  LOG_WORDS,
  MULTI_REGISTER_WORDS,
  MUTEX_WORDS,
  REGISTER_WORDS,
  type Words,
} from '../../report/histories/words.ts';
import type { TextOutput } from '../../report/text-output.ts';
import { peekLines, readHistoryFile } from '../read-history.ts';
import { checkWorkloadFile } from './workloads.ts';

export interface CheckHistoryOptions extends Partial<Reading> {
  readonly file: string;
  /** What registers hold at first, in EDN. */
  readonly initial?: string;
  /** What the history must be of; without it, the file says. */
  readonly model?: string;
  readonly json: boolean;
  /** Wall time of the search before the answer is `unknown`; without it only the other limits hold. */
  readonly seconds?: number;
  /** Calls of the model. */
  readonly steps?: number;
  /** Modelled size of what the search remembers. */
  readonly memoryMb?: number;
}

const EXIT_LINEARIZABLE = 0;
const EXIT_ILLEGAL = 1;
const EXIT_UNKNOWN = 2;
const EXIT_BAD_INPUT = 64;

/** Around a minute of search; the memory limit of the search usually ends a hopeless one earlier. */
const STEPS_MAX = 200_000_000;
/** Steps of each attempt at a shorter counterexample: the verdict stands already. */
const PREFIX_STEPS_MAX = 10_000_000;

/**
 * Reads the file, judges it and prints the answer: as text, or with `json` as one document on stdout. Returns the exit
 * code: 0 linearizable, 1 not linearizable, 2 unknown (a limit was reached), 64 bad input (explained on stderr, nothing
 * on stdout).
 */
export function checkHistory(options: CheckHistoryOptions, out: TextOutput): number {
  let judged: Judged;
  try {
    const [first, lines] = peekLines(options.file);
    if (isWorkloadHeader(first)) {
      checkModel(options, { model: 'workload' });
      return checkWorkloadFile(options.file, lines, options.json, out);
    }
    const history = readHistoryFile(options.file, { failedCas: options.failedCas ?? 'no-effect' }, lines);
    checkModel(options, history);
    const initial = initialOf(options, history);
    judged = { ...judge(options, history, initial ?? null), ...(initial === undefined ? {} : { initial }) };
  } catch (error) {
    if (!isUserError(error)) throw error;
    out.stderr(`firedrill check-history: ${error.message}\n`);
    return EXIT_BAD_INPUT;
  }
  if (options.json) out.stdout(`${JSON.stringify(jsonReport(judged))}\n`);
  else out.stdout(`${textReport(judged).join('\n')}\n`);
  switch (judged.verdict) {
    case 'linearizable':
      return EXIT_LINEARIZABLE;
    case 'illegal':
      return EXIT_ILLEGAL;
    case 'unknown':
      return EXIT_UNKNOWN;
  }
}

function initialOf({ initial }: CheckHistoryOptions, history: RecordedHistory): RegisterValue | undefined {
  if (initial === undefined) {
    if (history.model !== 'multi-register') return undefined;
    // A history does not say how its registers began. Jepsen's tests leave them empty, Knossos' own begin at 0.
    return history.operations.some(({ output }) => output?.includes(null)) ? null : 0;
  }
  if (!history.model.endsWith('register'))
    throw new UserError(`--initial is for registers, not for a ${history.model}`, 'leave it out');
  const forms = ednForms(initial);
  const value = forms.length === 1 ? registerValue(forms[0]!) : undefined;
  if (value === undefined)
    throw new UserError(`--initial ${initial} is not a value of a register`, `write 0, nil or '"text"'`);
  return value;
}

function checkModel({ file, model }: CheckHistoryOptions, history: { readonly model: string }): void {
  if (model === undefined || (model === 'cas-register' ? 'register' : model) === history.model) return;
  throw new UserError(
    `${file}: this is a history of model ${history.model}, not ${model}`,
    `use --model ${history.model}, or leave it out: the file says what it is of`,
  );
}

function judge(options: CheckHistoryOptions, history: RecordedHistory, initial: RegisterValue): Judged {
  switch (history.model) {
    case 'register':
      return search(options, history, history.operations, registerModel(initial), REGISTER_WORDS);
    case 'multi-register':
      return search(options, history, history.operations, multiRegisterModel(initial), MULTI_REGISTER_WORDS);
    case 'mutex':
      return search(options, history, history.operations, mutexModel(), MUTEX_WORDS);
    case 'kv':
      return search(options, history, history.operations, kvModel(history.absent), KV_WORDS);
    case 'log': {
      const model = { ...appendLogModel<number>(chainStep), partition: ({ key }: { readonly key: string }) => key };
      return search(options, history, history.operations, model, LOG_WORDS);
    }
  }
}

function search<State, Input, Output>(
  options: CheckHistoryOptions,
  { format, positions, model: name }: RecordedHistory,
  operations: readonly RecordedOperation<Input, Output>[],
  model: SequentialModel<State, Input, Output>,
  words: Words<State, Input, Output>,
): Judged {
  const budget = budgetOf(options);
  const result: LinearizabilityResult<State> = checkLinearizability(model, operations, budget);
  const stepsMax = Math.min(budget.stepsMax, PREFIX_STEPS_MAX);
  const prefix =
    result.verdict === 'illegal'
      ? shortestIllegalPrefix(model, operations, result, { ...budget, stepsMax })
      : undefined;
  return {
    file: options.file,
    format,
    positions,
    model: name,
    operations,
    verdict: result.verdict,
    reason: result.verdict === 'unknown' ? result.reason : '',
    stepsUsed: result.stepsUsed,
    key: result.verdict === 'illegal' ? result.partition : undefined,
    prefix,
    // The report hands back only operations and states of this very history.
    words: words as Words<unknown, unknown, unknown>,
  };
}

function budgetOf({ seconds, steps, memoryMb }: CheckHistoryOptions): SearchBudget {
  const memory = memoryMb === undefined ? {} : { memoBytesMax: memoryMb * 1024 * 1024 };
  const endMs = performance.now() + (seconds ?? Infinity) * 1_000;
  const shouldStop = (): boolean => {
    noteWork();
    return performance.now() >= endMs;
  };
  return { stepsMax: steps ?? STEPS_MAX, ...memory, shouldStop };
}
