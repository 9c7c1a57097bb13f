/** Finds the few operations that explain a wrong reply, by asking the model which small change of the history would make it right. */
import { type Anomaly, anomaly, isOk, type OwnInput } from '../../engine/histories/workloads/attempt.ts';
import { relatedWrites } from './related.ts';
import { type Merged, type ModelSteps, withinBudget } from './steps.ts';

/** To leave each of these operations out costs about half the square of this number in steps. */
const LOOKED_BACK = 50;
const STEPS_MAX = 10_000;
/** Without a write that numbers its objects, all later ones get other ids. A reply then fits only by chance. */
const UPSET_MAX = 2;

interface Suspect {
  readonly operation: Merged;
  /** What would have to be so for the reply to be right. */
  readonly condition: string;
}

const isWrite = ({ attempt }: Merged): boolean => attempt.input.op === 'write';
const tokensIn = (text: string): string[] => text.match(/\bv\d{3,}\b/g) ?? [];

/** It has no data of the operation, so that the failures of one bug read alike. The steps show that. */
export function briefName(input: OwnInput, article: string): string {
  const hasToken = input.op === 'write' && tokensIn(JSON.stringify(input.input)).includes(input.value);
  return hasToken ? `${input.name} ${input.value}` : `${article} operation ${input.name}`;
}

/** `path` has the states before each operation of `order`. */
function suspectIn(steps: ModelSteps, order: readonly Merged[], path: number[][], wrong: Merged): Suspect | undefined {
  const fitsAfter = (first: number[], rest: readonly Merged[]): boolean => {
    let [states, upset] = [first, 0];
    for (const each of rest) {
      if (isWrite(each) && steps.after(states, each).length === 0 && ++upset > UPSET_MAX) return false;
      states = steps.afterAnyway(states, each);
    }
    return steps.after(states, wrong).length > 0;
  };
  const writes = [...order.keys()].filter((at) => isWrite(order[at]!) && isOk(order[at]!.attempt)).reverse();
  const recent = writes.filter((at) => at >= order.length - LOOKED_BACK);
  const suspect = (at: number | undefined, words: string): Suspect | undefined =>
    at === undefined
      ? undefined
      : { operation: order[at]!, condition: `${briefName(order[at]!.attempt.input, 'an earlier')} ${words}` };
  return (
    suspect(
      recent.find((at) => fitsAfter(path[at]!, order.slice(at + 1))),
      'had been lost',
    ) ??
    suspect(
      recent.find((at) => fitsAfter(path[at + 1]!, order.slice(at))),
      'had taken effect twice',
    ) ??
    suspect(
      writes.find((at) => fitsAfter(path[at]!, [])),
      'and all later writes had been lost',
    )
  );
}

/** `order` is a legal order of the operations of its partition that had been answered before the wrong one. */
export function wrongReply(steps: ModelSteps, order: readonly Merged[], wrong: Merged): Anomaly {
  const { input, output } = wrong.attempt;
  const path = [steps.initial];
  const { budget } = steps;
  steps.budget = Infinity;
  for (const operation of order) path.push(steps.afterAnyway(path.at(-1)!, operation));
  const wanted = steps.wanted(path.at(-1)!, wrong);
  const [got, want] = [steps.textOf(output), wanted.join(' or ')];
  steps.budget = STEPS_MAX;
  const suspect = withinBudget(() => suspectIn(steps, order, path, wrong));
  steps.budget = budget;
  const writes = order.filter(isWrite).map(({ attempt }) => attempt);
  const related = relatedWrites(writes, wrong.attempt, JSON.parse(wanted[0]!));
  const named = [...new Set([...related, ...(suspect ? [suspect.operation.attempt] : [])])];
  // Without a suspect, the problem has arisen since the last read that was right.
  const shown = named.length > 0 ? named : [order.findLast((each) => !isWrite(each))?.attempt, writes.at(-1)];
  const text = `no order of the operations explains the reply to ${briefName(input, 'an')}`;
  return {
    ...anomaly(
      `wrong reply to ${input.name}`,
      suspect ? `${text}; it would be right if ${suspect.condition}` : text,
      ...shown,
      wrong.attempt,
    ),
    op: input.name,
    replies: { got, want },
  };
}
