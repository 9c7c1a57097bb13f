/** Measures what the start of a system and its work cost in `firedrill boot`, and finds the changes that would save most. */

import { cpuSecondsOfRuns } from '../../campaign/workers/run-clock.ts';
import type { FactLog } from '../../plan/facts/fact-log.ts';
import { factsIn } from '../../plan/facts/fact-log.ts';
import { masked } from '../../plan/secrets/masking.ts';
import { countText } from '../../report/explain/words.ts';
import { CALL_ROW } from '../../sim/call-results.ts';
import { MS, SECOND } from '../../sim/time.ts';
import { resolved } from '../../system/definition/defaults.ts';
import { clientNames } from '../../system/definition/hosts.ts';
import { companionsOf, type Pod } from '../../system/definition/pods.ts';
import type { SystemDefinition } from '../../system/definition/programs.ts';
import type { ProgramsSubject } from '../../system/run/programs-subject.ts';

/** A shorter run has hardly room for a fault and the recovery from it. */
const SHORT_MS = 2_000;
const CHANGES_MAX = 3;
/** A change is named only if it concerns at least this share of a run. */
const SHARE_MIN = 0.05;
/** These only put the changes in order: the part of a JVM's start that an archive saves, and the calls for a printed line. */
const [ARCHIVE_SHARE, CALLS_PER_LINE] = [0.4, 2];
/** No setting of the user's program gives these threads of a JVM less to do. */
const OF_RUNTIME = /^(C\d CompilerThre|VM |Sweeper)/;
const PROBES = ['startupProbe', 'readinessProbe', 'livenessProbe'] as const;
/** Most clusters need a few seconds to start anyway. */
const DELAY_SECONDS_MIN = 5;

interface Phase {
  readonly cpuSeconds: number;
  readonly simulatedSeconds: number;
  readonly systemCalls: number;
}

interface Change {
  readonly kind: 'duration' | 'last-restart' | 'threads' | 'clients' | 'output' | 'class-archive' | 'probes';
  readonly text: string;
}

export interface Cost {
  /** Until the system was up. */
  readonly start: Phase;
  /** The workload after that. Null without one, because the clients then decide how long a run is. */
  readonly work: Phase | null;
  /** Computed from these two, for a run without faults. */
  readonly run: { readonly cpuSeconds: number; readonly starts: number; readonly workSeconds: number } | null;
  /** What a run costs in addition if it waits for `timeoutMs`, because the cluster does not recover. */
  readonly stall: { readonly cpuSeconds: number; readonly timeoutMs: number } | null;
  /** Those that concern most of that time come first. */
  readonly changes: readonly Change[];
}

/** The totals at a moment of the boot. */
interface Moment extends Phase {
  readonly lines: number;
}

/** `seconds` is the time of a run that the change concerns. */
type Weighed = Change & { readonly seconds: number };

const percent = (share: number): string => `${Math.round(100 * share)} %`;

export const cpuText = (seconds: number): string => `${seconds.toFixed(seconds < 10 ? 1 : 0)} CPU s`;

function between(from: Moment, to: Moment): Phase {
  return {
    cpuSeconds: Math.max(0, Number((to.cpuSeconds - from.cpuSeconds).toFixed(2))),
    simulatedSeconds: Number((to.simulatedSeconds - from.simulatedSeconds).toFixed(6)),
    systemCalls: to.systemCalls - from.systemCalls,
  };
}

function commonest(names: readonly string[]): [name: string, count: number] {
  const counts = [...Map.groupBy(names, (name) => name)].map(([name, all]): [string, number] => [name, all.length]);
  return counts.sort(([, one], [, other]) => other - one)[0] ?? ['', 0];
}

/** The initial delays of the probes of all containers. */
function delaysOf(pod: Pod): { readonly probe: string; readonly seconds: number }[] {
  return [pod, ...companionsOf(pod)].flatMap((container) =>
    PROBES.map((kind) => ({
      probe: `the ${kind} of ${container.name}`,
      seconds: container[kind]?.initialDelaySeconds ?? 0,
    })),
  );
}

/** What firedrill has added to the commands of JVMs, as sentences. */
export function jvmNotesIn(facts: FactLog): string[] {
  return facts.list('jvms').map(({ sentence }) => masked(sentence));
}

export class CostMeter {
  private readonly subject: ProgramsSubject;
  private readonly definition: SystemDefinition;
  private readonly began: Moment;
  private up: Moment | undefined;
  private lines = 0;

  /** To be made before the first event of the run. */
  constructor(subject: ProgramsSubject, definition: SystemDefinition) {
    const { evidence } = subject;
    const { onPrint } = evidence;
    this.subject = subject;
    this.definition = definition;
    evidence.onPrint = (host, line) => {
      this.lines++;
      onPrint?.(host, line);
    };
    this.began = this.now();
  }

  isUp(): void {
    this.up ??= this.now();
  }

  /** To be called while the programs still run, and after {@link isUp}. */
  cost(): Cost {
    const { workload, finalRestart, durationMs } = resolved(this.definition);
    const [up, end] = [this.up!, this.now()];
    const start = between(this.began, up);
    const work = workload === undefined ? null : between(up, end);
    const [starts, workSeconds] = [finalRestart === false ? 1 : 2, (durationMs * MS) / SECOND];
    const ofStarts = starts * start.cpuSeconds;
    const ofWork = work === null ? 0 : (workSeconds * work.cpuSeconds) / work.simulatedSeconds;
    const all = [
      ...this.ofStart(start, ofStarts),
      ...this.ofProbes(start, ofStarts),
      ...(work === null ? [] : this.ofWork(up, end, ofWork, durationMs)),
      ...this.ofOutput(end, ofStarts + ofWork),
    ];
    const changes = all
      .filter(({ seconds }) => seconds >= SHARE_MIN * (ofStarts + ofWork))
      .sort((one, other) => other.seconds - one.seconds)
      .slice(0, CHANGES_MAX)
      .map(({ kind, text }) => ({ kind, text }));
    const run = work && { cpuSeconds: Number((ofStarts + ofWork).toFixed(1)), starts, workSeconds };
    const stall = work && stallOf(work, this.subject.restUsMax / MS);
    return { start, work, run, stall, changes };
  }

  private now(): Moment {
    const { nowUs, callResults } = this.subject.world;
    const systemCalls = callResults.rows.length / CALL_ROW.words;
    return { cpuSeconds: cpuSecondsOfRuns(), simulatedSeconds: nowUs / SECOND, systemCalls, lines: this.lines };
  }

  /** One column of the system calls with these numbers. */
  private column(name: keyof typeof CALL_ROW, from: number, to: number): number[] {
    const { rows } = this.subject.world.callResults;
    return Array.from({ length: to - from }, (_, at) => rows[(from + at) * CALL_ROW.words + CALL_ROW[name]]!);
  }

  private *ofStart({ cpuSeconds, systemCalls }: Phase, ofStarts: number): Generator<Weighed> {
    const { definition, subject } = this;
    const [lacking] = factsIn(subject.world).list('missingArchives');
    if (lacking !== undefined) {
      const text = `Let the JVM have a class archive. It has none, because ${masked(lacking.reason)}.`;
      yield { kind: 'class-archive', text, seconds: ARCHIVE_SHARE * ofStarts };
    }
    const clients = definition.workload === undefined ? [] : clientNames(definition.workload);
    const isClient = (host: number): boolean => clients.includes(subject.world.machines[host]!.name);
    const ofClients = this.column('host', 0, systemCalls).filter(isClient);
    const [count, share] = [new Set(ofClients).size, ofClients.length / systemCalls];
    if (count > 1) {
      const text = `Lower workload.clients. The ${count} adapters made ${percent(share)} of the system calls of the start.`;
      yield { kind: 'clients', text, seconds: cpuSeconds * share * (1 - 1 / count) };
    }
    if (definition.finalRestart === false) return;
    const text =
      'Set finalRestart: false while you write the config. That saves a start, but hides writes that were never synced.';
    // It weakens the test, so it comes after changes of a like size.
    yield { kind: 'last-restart', text, seconds: cpuSeconds / 4 };
  }

  /** Idle programs cost time too. A delay that is longer than the start was not waited for. */
  private *ofProbes({ simulatedSeconds }: Phase, ofStarts: number): Generator<Weighed> {
    const pods = Object.values(this.definition.services).flatMap(
      (each) => (typeof each === 'object' && 'pod' in each && each.pod) || [],
    );
    const delays = pods
      .flatMap(delaysOf)
      .filter(({ seconds }) => seconds >= DELAY_SECONDS_MIN && seconds <= simulatedSeconds);
    const longest = Math.max(...delays.map(({ seconds }) => seconds));
    const probes = delays.flatMap(({ probe, seconds }) => (seconds === longest ? probe : []));
    if (probes.length === 0) return;
    const counted = `It is ${longest} in ${[...new Set(probes)].join(', ')}, and the start took ${Math.round(simulatedSeconds)} simulated seconds.`;
    const text = `Lower initialDelaySeconds in the manifests that you test. ${counted}`;
    yield { kind: 'probes', text, seconds: ofStarts * Math.min(1, (probes.length * longest) / simulatedSeconds) };
  }

  private *ofWork(from: Moment, to: Moment, seconds: number, durationMs: number): Generator<Weighed> {
    const { world, faults, servers } = this.subject;
    if (durationMs >= 2 * SHORT_MS) {
      const text = `Halve durationMs, which is ${durationMs}. At the measured rate that saves ${cpuText(seconds / 2)}, and leaves less time for faults.`;
      yield { kind: 'duration', text, seconds: seconds / 2 };
    }
    const names = new Map<string, string>();
    for (const host of servers)
      for (const { threads } of faults.code.processesOn(host))
        for (const { tid, name } of threads)
          if (!OF_RUNTIME.test(name)) names.set(`${host} ${tid}`, name.replace(/\d+/g, '#'));
    const [hosts, tids, calls] = (['host', 'thread', 'call'] as const).map((name) =>
      this.column(name, from.systemCalls, to.systemCalls),
    ) as [number[], number[], number[]];
    const callers = hosts.map((host, at) => names.get(`${host} ${tids[at]}`));
    const [name, count] = commonest(callers.filter((each) => each !== undefined));
    const [call, ofCall] = commonest(calls.filter((_, at) => callers[at] === name).map(world.callResults.nameOf));
    if (count === 0) return;
    const share = count / callers.length;
    const counted = `They made ${percent(share)} of the system calls of the work, and ${percent(ofCall / count)} of theirs were ${call}.`;
    const text = `Give the threads "${masked(name)}" less to do, with slower timers, or with rarer requests (a higher workload.everyMs). ${counted}`;
    yield { kind: 'threads', text, seconds: (seconds * share) / 2 };
  }

  private *ofOutput({ lines, systemCalls }: Moment, seconds: number): Generator<Weighed> {
    const text = `Lower the log level. The programs printed ${countText(lines, 'line')}, and made ${countText(systemCalls, 'system call')} in all.`;
    yield { kind: 'output', text, seconds: seconds * Math.min(1, (CALLS_PER_LINE * lines) / systemCalls) };
  }
}

function stallOf({ cpuSeconds, simulatedSeconds }: NonNullable<Cost['work']>, timeoutMs: number): Cost['stall'] {
  return { cpuSeconds: Number(((cpuSeconds * timeoutMs * MS) / SECOND / simulatedSeconds).toFixed(1)), timeoutMs };
}

/** The cost for runs whose `timeoutMs` is so much higher than that of the measured boot. */
export function withLongerStall(cost: Cost, moreMs: number): Cost {
  const { work, stall } = cost;
  return { ...cost, stall: work && stall && stallOf(work, stall.timeoutMs + moreMs) };
}
