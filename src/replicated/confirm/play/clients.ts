/** The user's unchanged adapter on each client's host, and the history of what it has done. */

import { NEVER_RETURNED } from '../../../engine/histories/sequential-model.ts';
import { type Anomaly, type Attempt, isOk, type WorkloadInput } from '../../../engine/histories/workloads/attempt.ts';
import { checkData, checkWorkload, expectedOutput, hasOutput } from '../../../engine/histories/workloads/check.ts';
import { furtherAnomalies, isAnomaly } from '../../../engine/histories/workloads/further.ts';
import { kindOf } from '../../../engine/histories/workloads/kind-table.ts';
import { attemptText } from '../../../engine/histories/workloads/words.ts';
import { type Circumstance, writeCircumstance } from '../../../plan/circumstance.ts';
import type { ResolvedWorkload } from '../../../system/definition/defaults.ts';
import { adapterName } from '../../../system/definition/hosts.ts';
import { openBridge } from '../../adapters/bridge.ts';
import type { Perform, Result } from '../../adapters/messages.ts';
import { SETTLE_US } from '../../clients/calm-answers.ts';
import { spanOf } from '../../findings/circumstances.ts';
import { ownPart, recorded } from '../../workloads/outputs.ts';
import { Values } from '../../workloads/values.ts';
import type { Host } from '../machine/host.ts';
import { isDisturbance, type Schedule } from '../schedule.ts';
import type { HostProgram } from './config.ts';
import { type Notes, nowUs, RunProblem } from './notes.ts';

/** An action or a `fill` may take so many times as long as one operation. */
const LONG_TIMEOUTS = 4;

interface Stop {
  readonly atUs: number;
  readonly kind: 'power-loss' | 'restart' | 'exit';
}

export class Clients {
  readonly history: Attempt[] = [];
  readonly workload: ResolvedWorkload;
  lastError = 'no operation has failed';
  /** Tells the processes of a node apart. Undefined while it has none. */
  processOf: (node: string) => number | undefined = () => undefined;
  private readonly notes: Notes;
  private readonly values: Values;
  private readonly adapters = new Map<string, Perform>();
  private readonly stops: Stop[] = [];
  /** A real machine may be slow at any time, so timers are checked only to repeat such a failure, and only between stops. */
  private readonly checksTimers: boolean;
  private sequence = 0;

  constructor(workload: ResolvedWorkload, { seed, settings, steps, expected }: Schedule, notes: Notes) {
    this.workload = workload;
    this.notes = notes;
    const onlyStops = steps.filter(isDisturbance).every((step) => ['stop', 'start', 'power-on'].includes(step.do));
    this.checksTimers = onlyStops && expected.site in (kindOf(workload).occasions ?? {});
    this.values = new Values(seed, Number(settings['valueBytes'] ?? 0));
  }

  /** The names of their hosts. */
  get names(): string[] {
    return [...this.adapters.keys()];
  }

  start(host: Host, { launch, defined }: HostProgram): void {
    const bridge = openBridge(host.commandFor(launch, false), defined.command === undefined, (problem) =>
      this.reject(problem),
    );
    this.adapters.set(host.name, bridge);
  }

  /** For what is no part of the history. */
  async perform(client: string, operation: Parameters<Perform>[0]): Promise<Result> {
    const result = await this.adapters.get(client)!(operation);
    if (result.outcome === 'malformed') this.reject(result.error);
    if (result.outcome === 'wrong') this.fail('wrong answer', result.error);
    return result;
  }

  async send(client: string, node: string, input: WorkloadInput): Promise<Attempt> {
    const { workload, values, notes } = this;
    const call = { client: this.names.indexOf(client), node, input, callSeq: this.sequence++, callUs: nowUs() };
    const attempt: Attempt = {
      ...call,
      outcome: 'unknown',
      output: undefined,
      returnSeq: NEVER_RETURNED,
      returnUs: null,
    };
    if (input.op !== 'action') this.history.push(attempt);
    const process = this.processOf(node);
    const timeoutMs = workload.timeoutMs * (input.op === 'action' || input.op === 'fill' ? LONG_TIMEOUTS : 1);
    const result = await this.perform(client, { node, input: values.sent(input), timeoutMs });
    const output = result.outcome === 'ok' && hasOutput(workload, input) ? recorded(input, result.output) : null;
    const expected = result.outcome === 'ok' ? expectedOutput(workload, input, output) : '';
    if (expected !== '')
      this.fail('malformed answer', `${input.op} returned ${JSON.stringify(output)}; expected ${expected}`);
    else if (result.outcome === 'ok' || result.outcome === 'not-done') {
      attempt.outcome = result.outcome;
      attempt.output = values.received(ownPart(workload, input, output));
      attempt.returnSeq = this.sequence++;
      attempt.returnUs = nowUs();
      if (process !== undefined && process === this.processOf(node)) attempt.process = process;
      if (notes.expected.site === 'duplicated' && (this.stops.at(-1)?.atUs ?? 0) < attempt.callUs)
        attempt.epoch = this.stops.length;
      const calmSinceUs = (this.stops.at(-1)?.atUs ?? -SETTLE_US) + SETTLE_US;
      if (this.checksTimers && isOk(attempt) && calmSinceUs <= attempt.callUs) attempt.calmSinceUs = calmSinceUs;
    }
    if ('error' in result) this.lastError = `${input.op} on ${node}: ${result.error}`;
    notes.quote(client, attemptText(attempt) + ('error' in result ? `: ${result.error}` : ''));
    return attempt;
  }

  /** Whether the history would pass its checks if these reads had to lack nothing. */
  passesAsFinal(reads: readonly Attempt[]): boolean {
    const history = this.history.map((each) => (reads.includes(each) ? { ...each, isFinal: true } : each));
    return !isAnomaly(checkData(this.workload, history));
  }

  /** Reports what is wrong with the history so far, and returns whether it is valid. */
  check(): boolean {
    const { workload, history } = this;
    const first = checkWorkload(workload, history);
    if (first === 'too-large')
      throw new RunProblem(kindOf(workload).whyUndecided || 'the history is too large to check');
    if (first === null) return true;
    const further = furtherAnomalies(workload, history, first, this.stopsAmong(first)[0]?.atUs);
    for (const anomaly of [first, ...further]) {
      this.fail(anomaly.name, anomaly.text, { circumstance: writeCircumstance({ restart: this.restartIn(anomaly) }) });
    }
    return false;
  }

  /** The restart between two operations tells one bug from another. */
  onStop(kind: Stop['kind']): void {
    // The simulation takes the exit of a program for a restart only in a scenario, and a schedule does not say what it came from.
    if (kind !== 'exit' || this.notes.expected.restarts?.includes('restart')) this.stops.push({ atUs: nowUs(), kind });
  }

  private restartIn(anomaly: Anomaly): Circumstance['restart'] {
    const stops = this.stopsAmong(anomaly);
    return stops.some(({ kind }) => kind === 'power-loss') ? 'power-loss' : stops.length > 0 ? 'restart' : 'none';
  }

  private stopsAmong(anomaly: Anomaly): Stop[] {
    const { fromUs, untilUs } = spanOf(anomaly);
    return this.stops.filter(({ atUs }) => atUs >= fromUs && atUs <= untilUs);
  }

  private fail(site: string, text: string, args = {}): void {
    this.notes.fail({ property: 'INV-WORKLOAD', site, args }, text);
  }

  private reject(problem: string): never {
    throw new RunProblem(`${adapterName(this.workload)} ${problem}`);
  }
}
