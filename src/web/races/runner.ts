import type { TrialPlan } from '../../plan/plan.ts';
import type { ServerData } from '../../programs/servers/data.ts';
import type { HttpRequest, HttpResponse } from '../../system/http/messages.ts';
import { type Act, Watch } from './acts.ts';
import { asReceived, textsOf, withRefusal } from './answers.ts';
import { type Hides, type ObservedState, outcomeOf } from './compare.ts';
import type { RunDriver } from './driver.ts';
import { callsAsChanges, changesBetween, type Effects, mailAsChanges } from './effects.ts';
import { type Isolation, type Saved, SharedSystem } from './isolation.ts';
import type { Step } from './journeys/journey.ts';
import { MissingValue, type Player } from './journeys/player.ts';
import type { SystemProfile } from './profile.ts';
import { linesOf, type Reading } from './reads.ts';
import { reordered } from './reorder.ts';

export type Move = TrialPlan['before'][number];

const READS_MAX = 16;
/** A client gives up after so long. */
export const ANSWER_MS = 60_000;
/** After so long without a statement, a request that has answered or waits for a lock has nothing left to do. */
export const PAUSE_MS = 50;
/** Most requests have done all their work so long after their answer. */
export const PROMPT_MS = 200;
/** More than a second, so that timestamps in whole seconds differ too. */
export const SKEW_MS = 1_500;
/** Leases end and failed jobs are tried again within these times. */
export const LATER_MS = [11 * 60_000, 61 * 60_000];
/** Waiting is free except for what the pollers send. After so many statements the clocks are set forward instead. */
const POLLS_MAX = 300;

export const isOk = (status: number | undefined): boolean => status !== undefined && status >= 200 && status < 400;
export const isFailure = (status: number): boolean => status === 0 || status >= 500;

/** The system after some requests, and what its users know then. */
export interface State {
  readonly saved: Saved;
  readonly players: readonly Player[];
}

/** A move with its bytes. */
export interface Sending {
  readonly move: Move;
  readonly step: Step;
  readonly request: HttpRequest;
}

/** What every kind of trial ends with. */
export interface Observed {
  readonly responses: readonly HttpResponse[];
  readonly statuses: readonly number[];
  readonly effects: Effects;
  /** The uncaught error of a program during the trial, or ''. */
  readonly death: string;
  /** What the journey's reads returned afterwards, in a thorough trial. */
  readonly reading: Reading | undefined;
  /** The effects at each of `LATER_MS`, in a patient trial. */
  readonly later: readonly Effects[];
}

export interface Serial extends Observed {
  /** Request by request. The effects are those up to then. */
  readonly parts: readonly Part[];
}

interface Part {
  readonly acts: readonly Act[];
  readonly effects: Effects;
  /** The effects just after the answer, where they were asked for. */
  readonly early: Effects | undefined;
  /** In true time. */
  readonly answeredMs: number;
  readonly durationMs: number;
}

export interface TrialOptions {
  /** It waits until every poller has had its turn, and then sends the journey's reads. */
  readonly isThorough?: boolean;
  /** At last it waits for slow timers. */
  readonly isPatient?: boolean;
  /** The next request does not wait for the background work of the last. */
  readonly isHasty?: boolean;
  readonly skewMs?: number;
  readonly looksEarly?: boolean;
  /** The services are restarted first. */
  readonly isCold?: boolean;
  /** They are restarted after the data and the clocks are put back, so that their timers and cursors begin from those. */
  readonly restarts?: boolean;
  /** What the wall clocks show when each request is sent. A further entry is for the end of a serial trial. */
  readonly clocks?: readonly number[];
  /** The keys go on as they would in the journey itself. */
  readonly keepsKeys?: boolean;
}

/** What a trial can do while it runs. */
export interface RunningTrial {
  /** Lets time pass, and returns the effects so far. */
  look(ms: number): Effects;
  /** Ends the trial, whose answers belong to these requests. */
  end(sent: readonly Sending[], responses: readonly HttpResponse[], effects: Effects): Observed;
}

/** Runs trials from saved states. */
export class TrialRunner {
  trials = 0;
  /** The last trial got the status 401. */
  wasLoggedOut = false;
  /** The system just after its start, before the search has watched it idle. */
  readonly booted: Saved;
  readonly driver: RunDriver;
  readonly profile: SystemProfile;
  readonly isolation: Isolation;
  private readonly ignored: readonly RegExp[];
  private readonly first: State;
  /** By the moves that lead to them. */
  private readonly states = new Map<string, State>();
  private readonly created = new Set<string>();
  /** The state in which the system still is. */
  private current: State | null;
  /** The texts that the requests of the present trial have sent. */
  private given = new Set<string>();
  private timeouts = 0;

  /** The system must have started. `ignored` matches the tables and columns that the user does not want compared. */
  constructor(driver: RunDriver, profile: SystemProfile, ignored: readonly RegExp[], booted?: Saved) {
    this.driver = driver;
    this.profile = profile;
    this.ignored = ignored;
    this.isolation = new SharedSystem(driver);
    this.first = this.current = {
      saved: this.isolation.save(),
      players: [0, 1].map((user) => driver.run.journeys.player(user)),
    };
    this.booted = booted ?? this.first.saved;
  }

  /** A runner whose first state is that of this one, with a change to the stores. This one must not be used again. */
  startingOver(change: (data: ServerData) => void): TrialRunner {
    this.first.saved.restore('same', 0);
    this.driver.run.servers.withData(change);
    return new TrialRunner(this.driver, this.profile, this.ignored);
  }

  outcome(effects: Effects, hides?: Hides, profile = this.profile): ObservedState {
    return outcomeOf(effects, profile, (entry, path) => {
      const name = path === undefined ? entry.table : `${entry.table}.${path}`;
      return this.ignored.some((pattern) => pattern.test(name)) || hides?.(entry, path) === true;
    });
  }

  /** A move that needs a value which nobody has got is left out. `onPlayed` hears the moves that were not played before. */
  stateAfter(moves: readonly Move[], onPlayed?: (sending: Sending, serial: Serial) => void): State {
    let [state, key, isUnbroken] = [this.first, '', true];
    for (const move of moves) {
      key += `${move.user}.${move.step} `;
      if (this.states.has(key)) isUnbroken = false;
      else if (!isUnbroken && this.prepare(state, [move])?.some((each) => !this.isForService(each))) {
        // The mail server is not restored, so its latest message may be that of another trial.
        this.forgetStates();
        return this.stateAfter(moves, onPlayed);
      } else this.states.set(key, this.play(state, move, onPlayed));
      state = this.states.get(key)!;
    }
    return state;
  }

  isForService(sending: Sending): boolean {
    const { programs, engine } = this.driver.run;
    return programs.includes(engine.world.machine(this.hostOf(sending))?.id ?? -1);
  }

  /** Whether some request has created a table that the state does not have. */
  lacksTables({ saved }: State): boolean {
    return [...this.created].some((table) => !saved.contents.has(table));
  }

  /** The system is no longer in the state that was played last. */
  leaveState(): void {
    this.current = null;
  }

  /** States rely on the memory of the services if that holds the logins. After this, they are played again. */
  forgetStates(): void {
    this.states.clear();
  }

  stepOf({ step, route }: Move): Step | undefined {
    const { steps } = this.driver.run.journeys.journey;
    return steps[step]?.route === route ? steps[step] : steps.find((each) => each.route === route);
  }

  /** Equal moves get equal bytes, as from a double click. Undefined if a move needs a value that the state lacks. */
  prepare(state: State, moves: readonly Move[]): Sending[] | undefined {
    const players = state.players.map((player) => player.copy());
    const all: Sending[] = [];
    for (const move of moves) {
      const [step, player] = [this.stepOf(move), players[move.user]];
      if (step === undefined || player === undefined) return undefined;
      const same = all.find((each) => each.step === step && each.move.user === move.user && each.move.as === move.as);
      try {
        all.push({ move, step, request: same?.request ?? player.request(step, players[move.as ?? move.user]) });
      } catch (error) {
        if (error instanceof MissingValue) return undefined;
        throw error;
      }
    }
    return all.map((each) =>
      each.move.reorder ? { ...each, request: reordered(each.request, each.move.reorder) } : each,
    );
  }

  send({ move: { user, as = user, to }, step, request }: Sending) {
    for (const text of textsOf(request)) this.given.add(text);
    return this.driver.run.journeys.send(request, { user: as, step, ...(to !== undefined && { to }) });
  }

  /** The answer to a request that is under way. */
  answerTo(call: ReturnType<TrialRunner['send']>, ms = ANSWER_MS): HttpResponse {
    if (!this.driver.wait(ms, () => call.response !== undefined)) {
      this.timeouts++;
      call.abort();
    }
    return withRefusal(call.response!);
  }

  /** The host that a request goes to. */
  hostOf({ move, request }: Sending): string {
    const { journeys, engine } = this.driver.run;
    const { hostname, port, protocol } = new URL(request.url);
    const listener = journeys.known.listeners.get(Number(port || (protocol === 'https:' ? 443 : 80)));
    return move.to ?? engine.world.machine(hostname)?.name ?? engine.world.machines[listener ?? -1]?.name ?? '';
  }

  waitMsOf(sent: readonly Sending[], { isThorough }: TrialOptions): number {
    return Math.max(isThorough ? this.profile.patientMs : 0, ...sent.map(({ move }) => move.waitMs));
  }

  trial<Result extends Observed>(
    state: State,
    options: TrialOptions,
    action: (running: RunningTrial) => Result,
  ): Result {
    const { driver } = this;
    if (options.isCold) driver.restart();
    else driver.awaitServices();
    const isUntouched = state === this.current;
    if (!isUntouched) driver.note('the data and the clocks are put back');
    // Where nothing has happened since the state was saved, this only makes the keys fresh ones.
    if (!isUntouched || !options.keepsKeys)
      state.saved.restore(options.keepsKeys ? 'same' : 'fresh', options.skewMs ?? 0);
    this.current = null;
    this.trials++;
    if (options.restarts) driver.restart();
    const { timeouts } = this;
    const result = action(this.begin(state, options));
    this.wasLoggedOut = result.statuses.includes(401);
    // A rate limiter in memory has counted the earlier trials, or they have used up a pool that leaks its connections.
    const isWornOut = result.statuses.includes(429) || this.timeouts > timeouts;
    return isWornOut && !options.isCold && !isUntouched
      ? this.trial(state, { ...options, isCold: true }, action)
      : result;
  }

  /** One request after the other. */
  serial(state: State, sent: readonly Sending[], options: TrialOptions = {}): Serial {
    const { driver } = this;
    return this.trial(state, options, ({ look, end }) => {
      const responses: HttpResponse[] = [];
      const parts = sent.map((sending, at) => {
        if (options.clocks) driver.unixMs = options.clocks[at]!;
        const [watch, sentMs, host] = [new Watch(driver, this.profile), driver.nowMs, this.hostOf(sending)];
        responses.push(this.answerTo(this.send(sending)));
        const answeredMs = driver.nowMs;
        const early = options.looksEarly ? look(PROMPT_MS) : undefined;
        const effects = look(options.isHasty && at < sent.length - 1 ? 0 : this.waitMsOf(sent, options));
        const acts = watch.end();
        for (const act of acts)
          act.isLate = act.statement.client !== host || act.atUs > (answeredMs + PAUSE_MS) * 1_000;
        return { acts, effects, early, answeredMs, durationMs: answeredMs - sentMs };
      });
      if (options.clocks) driver.unixMs = Math.max(driver.unixMs, options.clocks.at(-1)!);
      const last = options.clocks ? undefined : parts.at(-1);
      return { ...end(sent, responses, last?.effects ?? look(0)), parts };
    });
  }

  private begin(state: State, options: TrialOptions): RunningTrial {
    const { driver } = this;
    const { run } = driver;
    const [fromMs, calls, mail, deaths] = [
      driver.unixMs,
      driver.calls.map(({ length }) => length),
      run.mail().length,
      run.deaths.length,
    ];
    this.given = new Set();
    const look: RunningTrial['look'] = (ms) => {
      driver.wait(ms);
      const before = state.saved.contents;
      const now = this.isolation.read();
      for (const [name, { isDeclared }] of now) if (isDeclared && !before.has(name)) this.created.add(name);
      const changes = [
        ...changesBetween(before, now),
        ...callsAsChanges(driver.calls.flatMap((each, api) => each.slice(calls[api]))),
        ...mailAsChanges(run.mail().slice(mail)),
      ];
      return { changes, before, fromMs, untilMs: driver.unixMs, given: new Set(this.given) };
    };
    const end: RunningTrial['end'] = (sent, responses, effects) => ({
      responses,
      statuses: responses.map(({ status }) => status),
      effects,
      death: run.deaths[deaths] ?? '',
      reading: options.isThorough ? this.readBack(state, sent, responses) : undefined,
      later: options.isPatient ? this.lookLater(look) : [],
    });
    return { look, end };
  }

  /** A timer in memory needs the time to pass. For a time that is stored with a job, it is enough that the clocks show it. */
  private lookLater(look: RunningTrial['look']): Effects[] {
    const { driver } = this;
    const fromMs = driver.unixMs;
    let polls = 0;
    driver.onStop = ({ when, go }) => {
      polls += Number(when === 'before');
      go();
    };
    const all = LATER_MS.map((laterMs) => {
      driver.wait(fromMs + laterMs - driver.unixMs, () => polls >= POLLS_MAX);
      driver.unixMs = Math.max(driver.unixMs, fromMs + laterMs);
      driver.note(`${laterMs / 60_000} minutes have passed`);
      return look(this.profile.patientMs);
    });
    driver.onStop = null;
    return all;
  }

  /** Each user who took part sends all reads for which that user has the values. */
  private readBack(state: State, sent: readonly Sending[], responses: readonly HttpResponse[]): Reading {
    const { driver } = this;
    const players = state.players.map((player) => player.copy());
    for (const [at, { move, step, request }] of sent.entries())
      if (isOk(responses[at]?.status) && move.as === undefined)
        players[move.user]!.accept(step, request, responses[at]!);
    const reads = new Map<string, Sending>();
    for (const user of new Set([0, ...sent.map(({ move }) => move.as ?? move.user)]))
      for (const { index, route } of driver.run.journeys.journey.steps.filter(({ isWrite }) => !isWrite)) {
        const [read] = this.prepare({ ...state, players }, [{ step: index, route, user, waitMs: 0 }]) ?? [];
        if (read !== undefined && this.isForService(read))
          reads.set(JSON.stringify([read.request.url, read.request.headers]), read);
      }
    if (reads.size > 0) driver.note("the journey's reads are sent");
    driver.awaitServices();
    const watch = new Watch(driver, this.profile);
    const lines = [...reads.values()]
      .slice(0, READS_MAX)
      .flatMap((read) =>
        linesOf(`${read.move.user} ${read.move.step}`, read.step.route, this.answerTo(this.send(read))),
      );
    return { lines, tables: new Set(watch.end().flatMap(({ statement }) => statement.access().reads)) };
  }

  private play(state: State, move: Move, onPlayed?: (sending: Sending, serial: Serial) => void): State {
    const players = state.players.map((player) => player.copy());
    const [sending] = this.prepare(state, [move]) ?? [];
    if (sending === undefined) return state;
    // The user's generated values go on from here, as they do in the journey.
    players[move.user]!.request(sending.step);
    const isFirst = state === this.current;
    let serial = this.serial(state, [sending], { keepsKeys: true });
    // The service may remember that it has created a table, which this state does not have.
    if (!isFirst && isFailure(serial.statuses[0]!) && this.lacksTables(state))
      serial = this.serial(state, [sending], { keepsKeys: true, isCold: true });
    players[move.user]!.accept(sending.step, sending.request, asReceived(serial.responses[0]!));
    onPlayed?.(sending, serial);
    this.current = { saved: this.isolation.save(), players };
    return this.current;
  }
}
