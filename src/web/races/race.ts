/** Two requests at once. Their outcome must be that of a serial order, and a refused request may count as absent. */
import type { HttpResponse } from '../../system/http/messages.ts';
import type { Act } from './acts.ts';
import { spendsToken, storesWhatItHandsOut } from './answers.ts';
import { differencesOf, type Hides, learnColumns, nearest } from './compare.ts';
import type { Effects } from './effects.ts';
import { type Grade, graded, type Verdict } from './grades.ts';
import type { Early, Interleaved } from './interleave.ts';
import type { Reading } from './reads.ts';
import {
  isFailure,
  isOk,
  type Observed,
  type Sending,
  type Serial,
  SKEW_MS,
  type State,
  type TrialOptions,
  type TrialRunner,
} from './runner.ts';

/** A serial order. Its statuses and responses are in the order of the pair, and its parts in the order of time. */
interface Order extends Serial {
  readonly first: number;
}

const reversed = (order: Order): Order => ({
  ...order,
  first: 1 - order.first,
  statuses: order.statuses.toReversed(),
  responses: order.responses.toReversed(),
});

/** The serial orders of one pair of requests in one state, and the judging of concurrent trials against them. */
export class Race {
  readonly state: State;
  readonly sent: readonly Sending[];
  /** The two requests are the same bytes. */
  readonly isDouble: boolean;
  readonly options: TrialOptions;
  private readonly runner: TrialRunner;
  private readonly orders: Order[] = [];
  private isThorough = false;
  private nothing: Reading | undefined;

  constructor(runner: TrialRunner, state: State, sent: readonly Sending[], isCold: boolean) {
    this.runner = runner;
    this.state = state;
    this.sent = sent;
    this.isDouble = sent[0]!.request === sent[1]!.request;
    this.options = { isCold };
  }

  /** The order in which this request comes first. */
  beginningWith(who: number): Order {
    if (this.orders.length === 0) this.runOrders({});
    return this.orders[who]!;
  }

  /** Runs both orders once more. Whatever differs from their first run is generated or arbitrary. */
  runOrders(options: TrialOptions): void {
    const { runner, state, sent } = this;
    const run = (first: number): Order => {
      runner.driver.note(`for comparison, the requests run one after the other, with ${'AB'[first]} first`);
      const serial = runner.serial(state, first === 0 ? sent : sent.toReversed(), { ...this.options, ...options });
      return first === 0 ? { ...serial, first } : reversed({ ...serial, first: 0 });
    };
    const forth = run(0);
    const both = [forth, this.isDouble ? reversed(forth) : run(1)];
    for (const [at, order] of this.orders.length === 0 || options.isHasty ? [] : both.entries())
      learnColumns(runner.profile, this.orders[at]!.effects, order.effects);
    this.orders.push(...both);
  }

  /** Before a suspicion counts, the orders run with other clocks and with all background work, and without waiting for it. */
  beThorough(): void {
    if (this.isThorough) return;
    this.isThorough = true;
    const hasLateWork = [0, 1].some((who) => this.beginningWith(who).parts[0]!.acts.some(({ isLate }) => isLate));
    this.runOrders({ isThorough: true, skewMs: SKEW_MS });
    if (hasLateWork) this.runOrders({ isThorough: true, isHasty: true });
  }

  /** Whether a trial has the statuses and the data of a serial order, but for the work that `polled` hides. */
  awaitsOnlyPollers({ statuses, effects }: Early, first: number, polled: Hides): boolean {
    const { runner } = this;
    const { digest } = runner.outcome(effects);
    const inOrder = `${first === 0 ? statuses : statuses.toReversed()}`;
    return this.orders.some(
      (order) => `${order.statuses}` === inOrder && runner.outcome(order.effects, polled).digest === digest,
    );
  }

  /** `first` is the request that the trial has sent first and held. The verdict calls that one A. */
  judge(trial: Interleaved, first: number): Verdict | null {
    const { runner, state } = this;
    this.beginningWith(0);
    if (trial.held === undefined) return null;
    const orders = first === 0 ? this.orders : this.orders.map(reversed);
    const sent = first === 0 ? this.sent : this.sent.toReversed();
    const judged = (hides?: Hides, effects = trial.effects): Verdict | null =>
      judge(runner, sent, { ...trial, effects, held: trial.held! }, orders, hides);
    return graded(runner.profile, judged, {
      routes: sent.map(({ step }) => step.route),
      later: trial.later,
      reading: trial.reading,
      allowed: orders.flatMap(({ reading }) => reading ?? []),
      nothing: () => (this.nothing ??= runner.serial(state, [], { isThorough: true }).reading!),
    });
  }
}

function judge(
  runner: TrialRunner,
  sent: readonly Sending[],
  trial: Interleaved & { held: Act },
  orders: readonly Order[],
  hides?: Hides,
): Verdict | null {
  const { statuses, death, effects } = trial;
  const got = runner.outcome(effects, hides);
  const all = orders.map((order) => ({
    ...order,
    label: order.first === 0 ? 'A then B' : 'B then A',
    outcome: runner.outcome(order.effects, hides),
  }));
  const same = all.filter(({ outcome }) => outcome.digest === got.digest);
  const oks = statuses.map(isOk);
  const isLeftOf = (alone: Effects): boolean => runner.outcome(alone, hides).digest === got.digest;
  const isRefusal =
    !oks.every(Boolean) &&
    (oks.includes(true)
      ? all.some(({ first, parts }) => oks[first] && isLeftOf(parts[0]!.effects))
      : got.entries.length === 0);
  const gradeOf = (): Grade | undefined => {
    if (same.length === 0 && !isRefusal) return 'data';
    if (death !== '' && all.every((each) => each.death === '')) return 'dies';
    if (statuses.some(isFailure) && trial.acts.some(({ statement }) => statement.isDeadlocked)) return 'deadlock';
    if (same.some((each) => `${each.statuses}` === `${statuses}`)) return undefined;
    const isLost = (who: number): boolean => {
      const confirming = same.filter((each) => isOk(each.statuses[who]));
      const stores = ({ responses, effects }: Observed): boolean =>
        storesWhatItHandsOut(responses[who]!, effects.changes);
      return confirming.every(stores) && (confirming.length === 0 || !stores(trial));
    };
    if (!isRefusal && oks.some((ok, who) => ok && sent[who]!.step.isWrite && isLost(who))) return 'lost';
    if (statuses.some((status, who) => isFailure(status) && all.every((each) => each.statuses[who] !== status)))
      return 'error';
    if (oks.every(Boolean) && isSpentTwice(sent, trial, orders)) return 'reused';
    return isRefusal ? undefined : 'answers';
  };
  const grade = gradeOf();
  if (grade === undefined) return null;
  const allowed = [0, 1].map(
    (first) =>
      all.findLast((each) => each.first === first && each.reading !== undefined) ??
      all.find((each) => each.first === first)!,
  );
  const differences = isRefusal ? [] : differencesOf(got, nearest(got, all).outcome);
  const blamed = grade === 'lost' || grade === 'reused' ? blamedTable(trial, orders) : undefined;
  const acts = attributed(trial.acts, all);
  return { grade, got, statuses, allowed, differences, blamed, acts, at: trial.held, death };
}

/**
 * A request may write many tables, and can be held at any of them. The race is on the one that lacks a value which was
 * handed out, or else on the last one that the second request of a serial order reads before it is refused.
 */
function blamedTable(trial: Observed, orders: readonly Order[]): string | undefined {
  const storing = (response: HttpResponse, { changes }: Effects): string[] =>
    changes.filter((change) => storesWhatItHandsOut(response, [change])).map(({ table }) => table);
  const lacking = orders.flatMap(({ first, responses, parts }) => {
    const kept = storing(trial.responses[first]!, trial.effects);
    return storing(responses[first]!, parts[0]!.effects).filter((table) => !kept.includes(table));
  });
  const refusing = orders
    .filter(({ first, statuses }) => !isOk(statuses[1 - first]))
    .flatMap(({ parts: [earlier, refused] }) =>
      refused!.acts
        .flatMap(({ statement }) => statement.access().reads)
        .filter((table) => earlier!.effects.changes.some((change) => change.table === table)),
    );
  return lacking[0] ?? refusing.at(-1);
}

/** Every serial order refuses the second use of a token, but here both requests have got as far as their writes. */
function isSpentTwice(sent: readonly Sending[], { acts, effects }: Interleaved, orders: readonly Order[]): boolean {
  const refusesSecond = ({ first, statuses }: Order): boolean => {
    const [{ step, request }, status] = [sent[1 - first]!, statuses[1 - first]!];
    return !isOk(status) && spendsToken(step, request, status);
  };
  const writes = (who: number): boolean =>
    acts.some((act) => act.who !== 1 - who && act.statement.access().writes.length > 0);
  return orders.every(refusesSecond) && [0, 1].every(writes) && effects.changes.some(({ sign }) => sign !== 'new');
}

/** When both requests move at once, a statement goes to the one that sends it next in a serial order and has waited longer. */
function attributed(acts: readonly Act[], orders: readonly Order[]): Act[] {
  const expected = [0, 1].map((who) =>
    orders
      .find(({ first }) => first === who)!
      .parts[0]!.acts.flatMap(({ isLate, place }) => (isLate ? [] : [place.shape])),
  );
  let last = 0;
  return acts.map((act) => {
    const senders = [1 - last, last].filter((each) => expected[each]!.includes(act.place.shape));
    const isNextOf = (each: number): boolean => expected[each]![0] === act.place.shape;
    const who = act.who >= 0 ? act.who : (senders.find(isNextOf) ?? senders[0] ?? -1);
    if (who < 0) return act;
    const at = expected[who]!.indexOf(act.place.shape);
    if (at >= 0) expected[who]!.splice(at, 1);
    last = who;
    return Object.assign(act, { who });
  });
}
