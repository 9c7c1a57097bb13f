/** Checks a history against a team's model, with the search for a linearizable order that the ready kinds use too. */
import { shortestIllegalPrefix } from '../../engine/histories/search/illegal-prefix.ts';
import { checkLinearizability } from '../../engine/histories/search/linearizability.ts';
import type { Operation, SequentialModel } from '../../engine/histories/sequential-model.ts';
import {
  type Anomaly,
  type Attempt,
  anomaly,
  answersOf,
  isOk,
  type Judgement,
  type OwnInput,
  only,
} from '../../engine/histories/workloads/attempt.ts';
import type { OwnChecker } from '../../engine/histories/workloads/kinds.ts';
import { MS, type Us } from '../../sim/time.ts';
import { ModelError } from './connection.ts';
import { Model } from './model.ts';
import { soleOwnerOf } from './related.ts';
import { type Merged, ModelSteps, withinBudget } from './steps.ts';
import { briefName, wrongReply } from './suspects.ts';

/**
 * Each write without an answer doubles the orders to try, for the rest of the history. Most take effect soon or never, so
 * the search first allows them only these delays. An order that it finds in that way is valid without any limit too.
 */
const DELAYS_MS = [100, 3_000, 15_000];
/** The steps of the model that a run may ask for: a few seconds' worth, and more for each operation. */
const [STEPS_FIRST, STEPS_EACH] = [30_000, 30];
/** The search repeats most steps, which then cost it little. */
const SEARCH_BUDGET = { stepsMax: 2_000_000 };

interface Position {
  readonly states: readonly number[];
  /** The latest time at which one of the answered operations so far was sent. */
  readonly sentUs: Us;
}

type Step = Operation<Merged, true>;

function sequentialModel(steps: ModelSteps, delayUs: Us): SequentialModel<Position, Merged, true> {
  return {
    init: () => ({ states: steps.initial, sentUs: 0 }),
    step(position, operation, isAnswered) {
      if (!isOk(operation.attempt) && position.sentUs > operation.lastCallUs + delayUs)
        return { ok: false, state: position };
      const states = steps.after(position.states, operation, isAnswered === true);
      const sentUs = isAnswered ? Math.max(position.sentUs, operation.first.callUs) : position.sentUs;
      return { ok: states.length > 0, state: { states, sentUs } };
    },
    stateKey: ({ states, sentUs }) => `${states} ${sentUs}`,
    partition: (operation) => steps.partitionOf(operation),
  };
}

/** An operation lasts from its first attempt to its first answer. */
function stepOf(attempts: readonly Attempt<OwnInput>[]): Step {
  const [first, attempt = first] = [attempts[0]!, answersOf(attempts)[0]];
  const input = { attempt, first, lastCallUs: attempts.at(-1)!.callUs };
  return { input, output: isOk(attempt) || undefined, callSeq: first.callSeq, returnSeq: attempt.returnSeq };
}

export class Checker implements OwnChecker {
  readonly model = new Model();
  doubt = '';
  private readonly steps = new ModelSteps(this.model);
  /** The delays that are still to be tried, from the least that has been enough so far. The last is the promised one. */
  private delaysMs: number[];
  private operationsSeen = 0;
  private hasFailed = false;

  constructor(lateMs = Infinity) {
    this.delaysMs = [...DELAYS_MS.filter((each) => each < lateMs), lateMs];
    this.steps.budget = STEPS_FIRST;
  }

  /** The adapter names them when the first client begins. */
  get operations(): string[] {
    const { writes, reads } = this.model.described ?? { writes: ['write'], reads: {} };
    return [...writes, ...Object.keys(reads)];
  }

  check(whole: readonly Attempt[]): Judgement {
    const history = only(whole, 'write', 'query');
    if (history.length === 0) return null;
    if (this.hasFailed) return 'too-large';
    const effective = history.filter((each) => isOk(each) || (each.input.op === 'write' && each.outcome === 'unknown'));
    const operations = [
      ...Map.groupBy(effective, (each) => ('value' in each.input ? each.input.value : each)).values(),
    ];
    try {
      const found = this.changedReply(operations) ?? this.search(operations.map(stepOf));
      return found === null || found === 'too-large' ? (this.complaint(history) ?? found) : found;
    } catch (error) {
      if (!(error instanceof ModelError)) throw error;
      this.hasFailed = true;
      this.doubt = `the history was not checked, because the model ${error.message}`;
      return 'too-large';
    }
  }

  private changedReply(operations: readonly Attempt<OwnInput>[][]): Anomaly | null {
    const { steps } = this;
    for (const attempts of operations) {
      const [first, ...later] = answersOf(attempts);
      const other = later.find(({ output }) => steps.textOf(output) !== steps.textOf(first!.output));
      if (first === undefined || other === undefined) continue;
      const owner = soleOwnerOf(operations.flatMap(answersOf), other);
      const whose = owner ? `; it is the reply that ${briefName(owner.input, 'another')} got` : '';
      const text = `${briefName(first.input, 'an')} got another reply when it was sent again with the same id${whose}`;
      // The steps end with the wrong reply.
      const earlier = owner && owner.returnSeq < other.returnSeq ? owner : undefined;
      const replies = { got: steps.textOf(other.output), want: steps.textOf(first.output) };
      return { ...anomaly('repeated write has another reply', text, first, earlier, other), replies };
    }
    return null;
  }

  private search(operations: readonly Step[]): Judgement {
    const { steps } = this;
    const unanswered = operations.filter(({ output }) => output === undefined).length;
    steps.budget = Math.max(0, steps.budget) + STEPS_EACH * Math.max(0, operations.length - this.operationsSeen);
    this.operationsSeen = Math.max(this.operationsSeen, operations.length);
    let likely: { readonly delayMs: number; readonly found: Anomaly } | undefined;
    for (const delayMs of unanswered === 0 ? this.delaysMs.slice(-1) : this.delaysMs) {
      const found = this.searchWith(operations, delayMs);
      if (found === 'too-large') break;
      if (found !== null) likely = { delayMs, found };
      else if (unanswered > 0) this.delaysMs = this.delaysMs.filter((each) => each >= delayMs);
      if (found === null || delayMs === this.delaysMs.at(-1)) return found;
    }
    const remedy = 'make the writes idempotent, partition the model, or set lateMs in the workload';
    const suspicion =
      likely &&
      `; if none took effect more than ${likely.delayMs} ms late, then ${likely.found.text} (got ${likely.found.replies!.got}, want ${likely.found.replies!.want})`;
    this.doubt ||= `the history is too large to check, with ${unanswered} writes that have no answer (${remedy})${suspicion ?? ''}`;
    return 'too-large';
  }

  private searchWith(operations: readonly Step[], delayMs: number): Judgement {
    const model = sequentialModel(this.steps, delayMs * MS);
    const result = withinBudget(() => checkLinearizability(model, operations, SEARCH_BUDGET));
    if (result?.verdict !== 'illegal') return result?.verdict === 'linearizable' ? null : 'too-large';
    // The verdict stands, also if no steps are left to make its history shorter.
    const shortest = withinBudget(() => shortestIllegalPrefix(model, operations, result, SEARCH_BUDGET));
    const { order, blocked } = shortest ?? { order: result.prefix, blocked: result.blocked };
    const before = order.filter((at) => at !== blocked).map((at) => operations[at]!.input);
    return wrongReply(this.steps, before, operations[blocked]!.input);
  }

  private complaint(history: readonly Attempt[]): Anomaly | null {
    const found = this.model.check(history);
    return found && anomaly(found.name, found.text, ...found.operations.map((at) => history[at]));
  }
}
