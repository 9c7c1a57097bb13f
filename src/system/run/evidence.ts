import type { Engine } from '../../engine/engine.ts';
import { NEVER_RETURNED, type Operation, type SequentialModel } from '../../engine/histories/sequential-model.ts';
import type { Attempt } from '../../engine/histories/workloads/attempt.ts';
import { contradictionIn } from '../../engine/histories/workloads/linearizable.ts';
import { isDebugged } from '../../plan/debugged.ts';
import { checksIn } from '../../plan/facts/check-log.ts';
import { factsIn } from '../../plan/facts/fact-log.ts';
import { AT_END } from '../../plan/facts/facts.ts';
import { type FindingFacts, nonEmpty } from '../../plan/finding-facts.ts';
import { formerly } from '../../plan/former-names/findings.ts';
import { readableLine } from '../../plan/log-line.ts';
import { SPARES_CRASH, SPARES_INVARIANTS } from '../../plan/losses.ts';
import { quoted } from '../../plan/publishing/knowledge.ts';
import { maskedNumber } from '../../plan/secrets/masking.ts';
import { isUserError, UserError } from '../../plan/user-error.ts';
import { withoutUsage } from '../../programs/linux/usage-text.ts';
import { cut } from '../../report/explain/words.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { keyValueModel } from '../check.ts';
import type { NodeState } from '../definition/cluster.ts';
import type { Definition, Fail, Outcome, World } from '../definition/definition.ts';
import { lastErrorIn } from '../explain/last-error.ts';
import { noteAnomaly } from '../explain/notes.ts';
import { sightingsOf } from '../faults/sightings.ts';
import { Excuses } from './excuses.ts';
import { Exits } from './exits.ts';
import { Exposure } from './exposure.ts';

/** Real time for an async `atEnd`. It is below the time after which a campaign takes a worker for hung. */
const AT_END_MS = 15_000;
const LAST_LINES = 5;
const LINE_LENGTH_MAX = 240;

export interface TimedLine {
  readonly atUs: number;
  readonly text: string;
}

/** What a run leaves for the user's checks, and the way from those to findings. */
export class Evidence {
  /** By host whose disk was restored from a saved one: the files that the definition itself had put there. */
  readonly givenFiles = new Map<number, readonly string[]>();
  readonly history: Operation<unknown, unknown>[] = [];
  /** The same with all that is known of each operation, and with those that were not done. */
  readonly attempts: Attempt<unknown>[] = [];
  readonly nodes = new Map<string, NodeState>();
  readonly exposure = new Exposure();
  readonly excuses: Excuses;
  readonly exits: Exits;
  isUndecided = false;
  /** The checker's own words for that, if it has any. */
  whyUndecided = '';
  /** Why the run cannot go on, and has no verdict. */
  mistake: UserError | null = null;
  onPrint?: (host: number, line: string) => void;
  private readonly engine: Engine;
  private readonly lines: TimedLine[][] = [];
  /** By host and by the number of starts of its programs: the place of the first line that followed. */
  private readonly firstLines: Map<number, number>[] = [];
  private readonly shown = new Map<Attempt<unknown>, Operation<unknown, unknown>>();
  private sequence = 0;

  constructor(engine: Engine) {
    this.engine = engine;
    this.excuses = new Excuses(engine);
    this.exits = new Exits(engine, this.excuses, this.exposure);
    engine.lastLines = () => this.lastLines();
  }

  print(host: number, line: string, starts = 0): void {
    const count = (this.lines[host] ??= []).push({ atUs: this.engine.world.nowUs, text: line });
    quoted(line);
    const firstLines = (this.firstLines[host] ??= new Map());
    if (!firstLines.has(starts)) firstLines.set(starts, count - 1);
    sightingsOf(this.engine)?.line(host, line);
    this.onPrint?.(host, line);
  }

  logs(host: number): string[] {
    return this.timedLogs(host).map(({ text }) => text);
  }

  timedLogs(host: number): readonly TimedLine[] {
    return this.lines[host] ?? [];
  }

  /** Why a service is not at work. Its latest start may not have failed yet, so the one before counts too, but no older one. */
  complaintOf(host: number): FindingFacts {
    const log = this.logs(host);
    const recent = log.slice([...(this.firstLines[host]?.values() ?? [])].at(-2));
    const printed = lastErrorIn(withoutUsage(recent));
    // Earlier versions looked at older starts too.
    const former = formerly(() => ({
      now: { printed },
      beforeFirst: { printed: lastErrorIn(recent) },
      ...(lastErrorIn(log) !== printed && nonEmpty({ formerPrinted: lastErrorIn(log) })),
    }));
    return { ...this.exits.latestOf(host), ...nonEmpty({ printed }), ...former };
  }

  invoke(host: number, input: unknown): (output: unknown) => void {
    const attempt = this.attempt(host, input);
    return (output) => this.settle(attempt, 'ok', output);
  }

  /** Records the start of an operation. Its outcome is unknown until it is settled. */
  attempt<Input>(client: number, input: Input, node?: string): Attempt<Input> {
    const callUs = this.engine.world.nowUs;
    const operation = { input, output: undefined, callSeq: this.sequence++, returnSeq: NEVER_RETURNED };
    const attempt: Attempt<Input> = {
      ...operation,
      client,
      ...(node && { node }),
      callUs,
      returnUs: null,
      outcome: 'unknown',
    };
    this.history.push(operation);
    this.attempts.push(attempt);
    this.shown.set(attempt, operation);
    this.exposure.note(operation, { startUs: callUs, endUs: null });
    return attempt;
  }

  settle(attempt: Attempt<unknown>, outcome: 'ok' | 'not-done', output: unknown = null, isCounted = true): void {
    const operation = this.shown.get(attempt)!;
    const answer = { output, returnSeq: this.sequence++ };
    Object.assign(operation, answer);
    Object.assign(attempt, answer, { outcome, returnUs: this.engine.world.nowUs });
    this.exposure.note(operation, { startUs: attempt.callUs, endUs: attempt.returnUs });
    if (outcome !== 'ok') this.history.splice(this.history.lastIndexOf(operation), 1);
    else if (isCounted) this.engine.returns(attempt.client);
  }

  abandon(mistake: UserError): void {
    this.mistake ??= mistake;
    this.engine.failed = true;
  }

  failing(property: string): Fail {
    const text = (value: unknown) => quoted(typeof value === 'string' ? value : String(JSON.stringify(value)));
    const plain = (value: unknown) => (Number.isFinite(value) ? maskedNumber(value as number) : text(value));
    return (name, details = {}) => {
      const entries = typeof details === 'object' ? Object.entries(details ?? {}) : [['detail', details]];
      this.engine.report(
        property,
        String(name),
        Object.fromEntries(entries.map(([key, value]) => [key, plain(value)])),
      );
    };
  }

  machine(name: string): Machine {
    const { world } = this.engine;
    const machine = world.machine(name);
    if (machine === null)
      throw new UserError(
        `the system has no host ${name}`,
        `name one of ${world.machines.map((each) => each.name).join(', ')}`,
      );
    return machine;
  }

  /** Runs a check of the user's: what it throws is a failure. */
  judge(name: string, fail: Fail, check: () => unknown): void {
    try {
      const result = check();
      if (!(result instanceof Promise)) return;
      result.catch(() => {});
      throw new UserError(
        `${name} returns a promise, and a run cannot wait`,
        'make it synchronous; put code that queries a service under `auditors`',
      );
    } catch (error) {
      thrown(name, fail, error);
    }
  }

  view(nameOnDisk: (file: string) => string): World {
    const { engine } = this;
    const durableBytes: World['durableBytes'] = (host, file) => {
      const { disk } = this.machine(host);
      const size = disk.durableSizeBytes(nameOnDisk(file));
      return size < 0 ? null : disk.peekDurable(nameOnDisk(file), 0, size);
    };
    return {
      get nowUs() {
        return engine.world.nowUs;
      },
      history: this.history,
      nodes: this.nodes,
      logs: (host) => this.logs(this.machine(host).id),
      durableBytes,
      durable: (host, file) => Buffer.from(durableBytes(host, file) ?? []).toString(),
    };
  }

  /** Whether `atEnd` is content with the present state. What it finds is not reported. */
  passesAtEnd(definition: Definition<unknown>, world: World): boolean {
    let passes = true;
    const judging = this.atEnd(definition, world, () => void (passes = false));
    judging?.catch(() => {});
    return passes && judging === undefined;
  }

  /** Returns a promise only where `atEnd` does. */
  atEnd(definition: Definition<unknown>, world: World, fail = this.failing('INV-AT-END')): Promise<void> | undefined {
    const outcome: Outcome = {
      ...world,
      fail,
      touched: (subject: string | object, host?: string) => {
        const [request, name] = typeof subject === 'string' ? [undefined, subject] : [subject ?? {}, host];
        return this.exposure.touched(request, name === undefined ? undefined : this.machine(name).id);
      },
      check: (history, model) => {
        if (this.history.length === 0)
          throw new UserError(
            'the history is empty, so checking it proves nothing',
            "record the clients' requests with operation()",
          );
        const found = contradictionIn(
          (model ?? keyValueModel()) as SequentialModel<unknown, unknown, unknown>,
          history,
        );
        this.isUndecided ||= found === 'too-large';
        if (found === null || found === 'too-large') return;
        const calls = [found.change, found.witness, found.blocked].map((index) => history[index ?? -1]?.callSeq);
        noteAnomaly(
          this.engine.world,
          this.attempts.filter(({ callSeq }) => calls.includes(callSeq)),
        );
        const { input, output } = history[found.blocked]!;
        fail('not linearizable', { input, output });
      },
    };
    if (definition.atEnd !== undefined) checksIn(this.engine.world).compared('other', AT_END);
    let returned: unknown;
    const isPending = (): boolean => typeof Object(returned).then === 'function';
    this.judge('atEnd', fail, () => {
      returned = definition.atEnd?.(outcome);
      if (!isPending()) this.noteFinished();
    });
    if (!isPending()) return undefined;
    return inTime(returned).then(
      () => this.noteFinished(),
      (error) => thrown('atEnd', fail, error),
    );
  }

  private lastLines(): string[] {
    return this.engine.world.machines.flatMap(({ id, name }) =>
      withoutUsage(this.logs(id).slice([...(this.firstLines[id]?.values() ?? [])].at(-1)))
        .filter((line) => line.trim() !== '')
        .slice(-LAST_LINES)
        .map((line) => `${name} printed: ${cut(quoted(readableLine(line)), LINE_LENGTH_MAX)}`),
    );
  }

  /** An `atEnd` that calls `fail` goes on with its other checks, unlike one that throws. So does a run behind an accepted failure. */
  private noteFinished(): void {
    const { findings, world, plan } = this.engine;
    const goesOn = plan.settings?.[SPARES_CRASH] || plan.settings?.[SPARES_INVARIANTS];
    if (goesOn || findings.some(({ property }) => property === 'INV-AT-END'))
      factsIn(world).flags.add('hasFinishedAtEnd');
  }
}

function thrown(name: string, fail: Fail, error: unknown): void {
  if (isUserError(error)) throw error;
  fail(`${name} throws`, { error: String(error).replace(/\s+/g, ' ') });
}

async function inTime(promise: unknown): Promise<void> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise((_, reject) => {
    const remedy = 'simulated time stands still in atEnd: put code that queries a service under `auditors`';
    const giveUp = () => reject(new UserError(`atEnd has not ended after ${AT_END_MS / 1_000} s`, remedy));
    if (!isDebugged()) timer = setTimeout(giveUp, AT_END_MS);
  });
  await Promise.race([promise, late]).finally(() => clearTimeout(timer));
}
