/** One request is interrupted. Its data must be "not done" or "done", and after the client's retry "done once" or "done twice". */

import type { Stop } from '../../programs/servers/data.ts';
import type { HttpResponse } from '../../system/http/messages.ts';
import { type Act, isSamePlace, type Place, Watch } from './acts.ts';
import { loginsOf } from './answers.ts';
import { differencesOf, type Entry, type Hides, learnColumns, nearest } from './compare.ts';
import type { Footprint } from './conflicts.ts';
import type { Effects } from './effects.ts';
import { type Grade, graded, recordsFailure, type Verdict } from './grades.ts';
import { lackingOnlyCopy } from './only-copy.ts';
import type { Reading } from './reads.ts';
import {
  ANSWER_MS,
  isFailure,
  isOk,
  LATER_MS,
  type Observed,
  PAUSE_MS,
  type RunningTrial,
  type Sending,
  type Serial,
  SKEW_MS,
  type State,
  type TrialOptions,
  type TrialRunner,
} from './runner.ts';

export interface Fault {
  readonly action: 'reset-before' | 'reset-after' | 'crash-after' | 'lose-answer';
  readonly at: Place;
}

interface Interrupted extends Observed {
  /** The acts of the request have `who` 0, and those of its first retry 1. */
  readonly acts: readonly Act[];
  /** Undefined if the place never came. */
  readonly hit: Act | undefined;
  /** The effects after each retry. `effects` are those before the first. */
  readonly retried: readonly Effects[];
}

/** Lost answers come first, because they show which calls are best effort. Crashes cost a boot, and come last. */
export function faultsOf(prints: readonly Footprint[]): (Fault & { readonly isLate: boolean })[] {
  const where = (action: Fault['action'], isWanted: (print: Footprint) => boolean) =>
    prints.filter(isWanted).map(({ place, isLate }) => ({ action, at: place, isLate }));
  return [
    ...where('lose-answer', ({ isCall }) => isCall),
    ...where('reset-before', ({ isCall, embedded }) => !isCall && embedded !== 'pause'),
    ...where('reset-after', ({ commits, embedded }) => commits && !embedded),
    ...where('crash-after', ({ isCall, commits }) => isCall || commits),
  ];
}

/** "Done once" and "done twice" for one request in one state, and the judging of interrupted trials against them. */
export class Interruption {
  private readonly runner: TrialRunner;
  private readonly state: State;
  private readonly sending: Sending;
  private readonly options: TrialOptions;
  /** Each has the request twice, so its first part is "done once". */
  private readonly twice: Serial[] = [];
  private once: Serial | undefined;
  private nothing: Reading | undefined;

  constructor(runner: TrialRunner, state: State, sending: Sending, isCold: boolean) {
    this.runner = runner;
    this.state = state;
    this.sending = sending;
    this.options = { isCold };
  }

  get reference(): Serial {
    return this.twice[0] ?? this.runTwice({});
  }

  runTwice(options: TrialOptions): Serial {
    const { runner, sending } = this;
    runner.driver.note('for comparison, the request is sent twice without a fault');
    const serial = runner.serial(this.state, [sending, sending], { ...this.options, ...options });
    if (this.twice.length > 0) learnColumns(runner.profile, this.twice[0]!.effects, serial.effects);
    this.twice.push(serial);
    return serial;
  }

  beThorough(): void {
    if (this.once !== undefined) return;
    const { parts } = this.reference;
    this.runTwice({ isThorough: true, skewMs: SKEW_MS });
    this.runner.driver.note('for comparison, the request is sent once without a fault');
    this.once = this.runner.serial(this.state, [this.sending], {
      ...this.options,
      isThorough: true,
      skewMs: 2 * SKEW_MS,
    });
    learnColumns(this.runner.profile, parts[0]!.effects, this.once.effects);
  }

  /** With `recovers` it waits until background work that the fault has broken off is taken up again. */
  try(fault: Fault, options: TrialOptions, recovers: boolean): Interrupted {
    const { runner, sending } = this;
    const { driver, profile } = runner;
    const waitMs = runner.waitMsOf([sending], options);
    return runner.trial(this.state, { ...this.options, ...options }, (running) => {
      const { watch, hit, response } = this.interrupt(fault, waitMs);
      const effects = running.look(recovers || options.isThorough ? Math.max(waitMs, profile.recoveryMs) : waitMs);
      for (const act of watch.acts) act.who = 0;
      const retries = isOk(response.status) ? [] : [this.retry(running, waitMs)];
      const acts = watch.end();
      for (const act of acts) if (act.who < 0) act.who = 1;
      // A service may never get over a lost connection. That is no half-done work, and it must not spoil the next trial.
      const isBroken =
        retries.some(({ response }) => isFailure(response.status)) && !isFailure(this.twice[0]?.statuses[1] ?? 200);
      if (isBroken) driver.restart();
      if (options.isThorough) this.retryLater(running, waitMs, retries, isBroken);
      const responses = [response, ...retries.map((each) => each.response)];
      return {
        ...running.end(
          responses.map(() => sending),
          responses,
          effects,
        ),
        acts,
        hit,
        retried: retries.map((each) => each.effects),
      };
    });
  }

  judge(trial: Interrupted, { action }: Fault): Verdict | null {
    const { runner } = this;
    const { hit } = trial;
    if (hit === undefined) return null;
    const whole = this.compare(trial, hit, action);
    const isLacking = (table: string): boolean =>
      whole?.differences.some((each) => each.table === table && each.got !== undefined) === false;
    const { responses, parts } = this.reference;
    const logins = isOk(trial.statuses[0]) ? undefined : loginsOf(responses[0]!, parts[0]!.effects.changes);
    const onlyCopies = whole ? lackingOnlyCopy(whole.got, whole.differences, trial.effects.before) : [];
    const excuse = (entry: Omit<Entry, 'cells'>, path?: string): string => {
      const { of, table } = entry;
      const name = path === undefined ? table : `${table}.${path}`;
      if (logins?.has(name)) return `${name} holds a login that the client never got, so it logs in again`;
      if (path !== undefined) return recordsFailure(entry, path);
      if (of === 'mail') return 'no service can send a mail exactly once';
      return of === 'call' && runner.profile.bestEffort.has(table) && isLacking(table)
        ? `the service also goes on when ${table} fails`
        : '';
    };
    const judged = (hides?: Hides, effects?: Effects): Verdict | null => {
      const late = effects && (trial.retried.length === 0 ? { effects } : { retried: [effects] });
      return hides === undefined ? whole : this.compare({ ...trial, ...late }, hit, action, hides);
    };
    return graded(runner.profile, judged, {
      routes: [this.sending.step.route],
      later: trial.later,
      reading: trial.reading,
      allowed: [this.once, ...(trial.retried.length > 0 ? this.twice : [])].flatMap((each) => each?.reading ?? []),
      nothing: () => (this.nothing ??= runner.serial(this.state, [], { isThorough: true }).reading!),
      excuse,
      insists: ({ table }) => onlyCopies.includes(table),
    });
  }

  private interrupt(
    { action, at }: Fault,
    waitMs: number,
  ): { watch: Watch; hit: Act | undefined; response: HttpResponse } {
    const { runner, sending } = this;
    const { driver } = runner;
    let hit: Act | undefined;
    let held: Stop | undefined;
    const takes = (act: Act): boolean => hit === undefined && isSamePlace(act.place, at) && (hit = act) === act;
    const watch = new Watch(driver, runner.profile, {
      stop(act, stop) {
        if (stop.when === (action === 'reset-before' ? 'before' : 'after') && takes(act)) held = stop;
        else stop.go();
        if (held === stop) stop.interrupt?.();
      },
      call: takes,
    });
    const call = runner.send(sending);
    driver.wait(ANSWER_MS, () => hit !== undefined || call.response !== undefined);
    const answeredMs = call.response === undefined ? Infinity : driver.nowMs;
    if (driver.wait(waitMs, () => hit !== undefined)) {
      const { client } = hit!.statement;
      hit!.isLate = client !== runner.hostOf(sending) || driver.nowMs > answeredMs + PAUSE_MS;
      driver.note(`${faultText(action, hit!.statement)} ${action === 'reset-before' ? 'before' : 'after'} ${at.shape}`);
      if (action === 'crash-after') driver.crash(client);
      held?.cut();
    }
    const response = runner.answerTo(call);
    driver.wait(PAUSE_MS);
    driver.awaitServices();
    return { watch, hit, response };
  }

  private retry({ look }: RunningTrial, waitMs: number): { response: HttpResponse; effects: Effects } {
    const { runner } = this;
    runner.driver.note('the client sends its request again');
    runner.driver.awaitServices();
    const response = runner.answerTo(runner.send(this.sending));
    return { response, effects: look(waitMs) };
  }

  /** A lease or a lock that keeps the retry out may end by itself. */
  private retryLater(
    running: RunningTrial,
    waitMs: number,
    retries: ReturnType<Interruption['retry']>[],
    isRestarted: boolean,
  ): void {
    const { driver } = this.runner;
    let aheadMs = 0;
    for (const laterMs of isRestarted ? [0, ...LATER_MS] : LATER_MS) {
      if (retries.length === 0 || isOk(retries.at(-1)!.response.status)) break;
      driver.note(`the clocks are now ${laterMs / 60_000} minutes ahead`);
      driver.unixMs += laterMs - aheadMs;
      aheadMs = laterMs;
      retries.push(this.retry(running, waitMs));
    }
    // The reads that follow need logins that have not expired.
    driver.unixMs -= aheadMs;
  }

  private compare(trial: Interrupted, at: Act, action: Fault['action'], hides?: Hides): Verdict | null {
    const { runner, reference } = this;
    const { statuses, acts, death } = trial;
    const allowedAs = (label: string, effects: Effects, given: readonly number[]) => ({
      label,
      outcome: runner.outcome(effects, hides),
      statuses: given,
    });
    const once = [this.once?.effects ?? [], ...this.twice.map(({ parts }) => parts[0]!.effects)]
      .flat()
      .map((each) => allowedAs('done once', each, reference.statuses.slice(0, 1)));
    const twice = this.twice.toReversed().map((each) => allowedAs('done twice', each.effects, each.statuses));
    const first = runner.outcome(trial.effects, hides);
    const retried = trial.retried.map((each) => runner.outcome(each, hides));
    const isAmong =
      (all: typeof once) =>
      ({ digest }: typeof first): boolean =>
        all.some(({ outcome }) => outcome.digest === digest);
    const isWhole = isAmong(once)(first) || first.entries.length === 0;
    const verdict = (grade: Grade, got: typeof first, among: typeof once, reason?: string): Verdict => {
      const allowed = among === once ? [once[0]!] : [once[0]!, twice[0]!];
      const differences = differencesOf(got, nearest(got, among).outcome);
      return {
        grade,
        got,
        statuses: statuses.slice(0, 2),
        allowed,
        differences,
        acts,
        at,
        death,
        ...(reason && { reason }),
      };
    };
    if (retried.length === 0)
      return isAmong(once)(first) ? null : verdict(first.entries.length === 0 ? 'lost' : 'half', first, once);
    if (retried.some(isAmong([...once, ...twice]))) return isWhole ? null : verdict('mended', first, once);
    const isLoggedOut =
      action === 'crash-after' && [401, 403].includes(statuses[1]!) && statuses[1] !== reference.statuses[1];
    if (isLoggedOut)
      return isWhole
        ? null
        : verdict('mended', first, once, 'the crash ends the login, so the retry could not be tried');
    if (retried.every(({ entries }) => entries.length === 0) && !statuses.some(isOk))
      return verdict('error', retried[0]!, once);
    const shown = statuses.slice(1).findIndex(isOk);
    return verdict('half', retried[Math.max(0, shown)]!, [...once, ...twice]);
  }
}

export function faultText(action: Fault['action'], { client, embedded }: Act['statement'], shape = ''): string {
  if (action === 'lose-answer') return `the answer${shape && ` of ${shape}`} is lost`;
  if (action === 'reset-before' && embedded) return `${client} gets a disk I/O error`;
  return action === 'crash-after' ? `${client} crashes` : `${client} loses its connection`;
}
