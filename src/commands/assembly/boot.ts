/** The run of `firedrill boot`: one start without faults, until each kind of operation has succeeded, and the last restart. */

import { addToProgress, announceWait } from '../../campaign/workers/run-progress.ts';
import type { Engine } from '../../engine/engine.ts';
import { type Attempt, isOk, nameOf } from '../../engine/histories/workloads/attempt.ts';
import { operationsOf } from '../../engine/histories/workloads/check.ts';
import { attemptText } from '../../engine/histories/workloads/words.ts';
import { factsIn } from '../../plan/facts/fact-log.ts';
import { masked } from '../../plan/secrets/masking.ts';
import { ignoreUserError, UserError } from '../../plan/user-error.ts';
import { requireLoadableAdapter } from '../../replicated/adapters/load-check.ts';
import { onFittingRuntime } from '../../replicated/adapters/runtime.ts';
import { withFittingPromises } from '../../replicated/checks/promises.ts';
import { REPLICATION } from '../../replicated/replication.ts';
import { type RuleListing, ruleListing, rulesLeftOut } from '../../replicated/rules/listing.ts';
import { clusterOf } from '../../replicated/run/cluster.ts';
import { wholeParts } from '../../replicated/run/whole-parts.ts';
import { cut } from '../../report/explain/words.ts';
import { findingText } from '../../report/findings.ts';
import { MS, SECOND, type Us } from '../../sim/time.ts';
import type { NodeState } from '../../system/definition/cluster.ts';
import { resolved } from '../../system/definition/defaults.ts';
import type { SystemDefinition } from '../../system/definition/programs.ts';
import { declareTextsOf } from '../../system/definition/secrets.ts';
import { withStartup } from '../../system/definition/startup-form.ts';
import { kindOfFile } from '../../system/faults/crash-points/sites.ts';
import { obstaclesIn } from '../../system/pods/obstacles.ts';
import { certificateError } from '../../system/prepare/certificates.ts';
import { type Parts, runnableOf } from '../../system/prepare/prepare.ts';
import { type Builder, runBaseline } from '../../system/prepare/system.ts';
import type { UnsupportedUse } from '../../system/results.ts';
import { type HostDiagnosis, watchHosts } from '../../system/run/diagnosis.ts';
import type { ProgramsSubject } from '../../system/run/programs-subject.ts';
import { WEB_PARTS } from '../../web/parts.ts';
import { type Cost, CostMeter, jvmNotesIn } from './boot-cost.ts';
import { findLeaderGauge, type LeaderGauge } from './boot-leader.ts';
import { watchBoot } from './boot-wait.ts';

const LOOK_US = 50 * MS;
const TRY_US = 500 * MS;
/** The workload goes on for at least so long after the system is up, which shows what it costs. */
const MEASURED_US = SECOND;
/** A service that has been started so often will not do better the next time, and each start costs real time. */
const STARTS_MAX = 10;
const OPERATION_LENGTH_MAX = 160;
/** Linux has written a file back after 35 s at most. */
const WRITTEN_BACK_MS = 40_000;
/** The further boots wait so much longer than that. The second meets the periodic work of a server at another phase. */
const FURTHER_BOOTS_MS = [0, 3_700];

/** The checks and the restart of all services with which every run ends. */
export interface BootEnding {
  /** Null if a check has failed before the restart. */
  readonly restart: 'power loss' | 'kill' | null;
  /** '' if the system has come back. */
  readonly problem: string;
  /** The kinds of files whose unsynced changes the power loss has taken. */
  readonly lostFiles: readonly string[];
  /** What the nodes had last reported when a check failed. Missing after a crash, which may come before any new state. */
  readonly last?: { readonly atUs: Us; readonly site: string; readonly states: Booted['states'] };
  /** With this `bootMs`, and with a longer one, further boots have not had the problem. */
  readonly passesWithBootMs?: number;
  /** Those of `lostFiles` that the further boots have kept whole. */
  readonly firstBootFiles?: readonly string[];
}

export interface Booted {
  /** Why the system has not come up; '' if it has. */
  readonly problem: string;
  /** What the checks could not decide, or ''. */
  readonly doubt: string;
  /** The problem is an answer of the wrong form, or an adapter that has ended. */
  readonly isBadInput: boolean;
  readonly atUs: Us;
  /** A successful operation of each kind. */
  readonly operations: readonly string[];
  readonly states: Readonly<Record<string, NodeState>>;
  /** The time of `states`, which is before the last restart. */
  readonly statesAtUs: Us;
  readonly hosts: readonly HostDiagnosis[];
  readonly unsupported: readonly UnsupportedUse[];
  /** What firedrill has added to the command of each JVM. */
  readonly jvms: readonly string[];
  /** Null unless a system of Linux programs has come up. */
  readonly cost: Cost | null;
  /** Null unless the system has come up, and for one that passes with `finalRestart: false`. */
  readonly ending: BootEnding | null;
  /** The rules for which the nodes report too little, in words, or ''. */
  readonly unchecked: string;
  /** The rules that runs check on the states. Null if no state was read. */
  readonly rules: RuleListing | null;
  /** Only for a definition without `state`. */
  readonly leaderGauge: LeaderGauge | null;
}

/** The first reads find nothing, which does not show that the adapter can read. */
function exampleOf(attempts: readonly Attempt[]): string {
  const withData = attempts.find(({ output }) => (Array.isArray(output) ? output.length > 0 : output != null));
  return cut(masked(attemptText(withData ?? attempts[0]!)), OPERATION_LENGTH_MAX);
}

function firstSuccesses({ world }: Engine): Map<string, string> {
  const byKind = Map.groupBy(clusterOf(world).clients?.history.filter(isOk) ?? [], ({ input }) => nameOf(input));
  return new Map([...byKind].map(([op, attempts]) => [op, exampleOf(attempts)]));
}

function missingOperation(engine: Engine): string | undefined {
  const workload = clusterOf(engine.world).clients?.workload;
  const succeeded = firstSuccesses(engine);
  return workload && operationsOf(workload).find((each) => !succeeded.has(each));
}

/** The usual work has neither of these, so the clients are asked for them. */
function tryRareOperations(engine: Engine): void {
  engine.repeat(TRY_US, () => {
    const { clients } = clusterOf(engine.world);
    const op = missingOperation(engine);
    if (op === 'dump') clients?.tryDump();
    if (op === 'unwatch') clients?.tryUnwatch();
    return TRY_US;
  });
}

function pendingOf(engine: Engine, subject: ProgramsSubject, definition: SystemDefinition): string {
  const cluster = clusterOf(engine.world);
  const { clients, states } = cluster;
  const nodes = cluster.nodes.filter(({ id }) => !cluster.isExcused(id));
  const op = missingOperation(engine);
  const clientHosts = subject.surface.clientHosts.slice(0, Object.keys(definition.clients ?? {}).length);
  const ended = nodes.find(({ id }) => subject.installations[id]!.units[0]?.exitCode === 0);
  return (
    subject.pending(subject.servers) ||
    (clients && ended && `${ended.name} has exited`) ||
    (op && `no ${op} has succeeded: ${clients!.errorOf(op)}`) ||
    states?.disagreement(nodes, -1) ||
    subject.pending(clientHosts)
  );
}

/** Why the run has ended early. */
function failureOf({ findings: [finding], world, limitReached, exhausted }: Engine, subject: ProgramsSubject): string {
  const { mistake } = subject.evidence;
  if (mistake !== null) return mistake.diagnosis?.code === 'not-ready' ? mistake.problem : mistake.message;
  return finding ? findingText(finding, (host) => world.machines[host]!.name) : limitReached || exhausted;
}

const statesOf = ({ evidence }: ProgramsSubject): Booted['states'] => Object.fromEntries([...evidence.nodes].sort());

function comeUp(engine: Engine, subject: ProgramsSubject, parts: Parts, forUs: Us): Omit<Booted, 'hosts'> {
  const { world, plan } = engine;
  const { workload } = parts.definition;
  const hasBinaries = subject.servers.some((id) => parts.hosts[id]!.some(({ command }) => command));
  const meter = hasBinaries ? new CostMeter(subject, parts.definition) : undefined;
  const pending = (): string => pendingOf(engine, subject, parts.definition);
  engine.repeat(LOOK_US, () => {
    const host = subject.servers.find((id) =>
      subject.installations[id]!.units.some(({ lives, exitCode }) => lives >= STARTS_MAX && exitCode),
    );
    if (host !== undefined) engine.giveUp(`${world.machines[host]!.name} fails again and again`);
    return LOOK_US;
  });
  tryRareOperations(engine);
  subject.comeUp();
  // A service that fails at once needs a moment to show it.
  engine.advance(Math.max(SECOND, subject.bootUs));
  const untilUs = subject.bootUs + subject.restUsMax;
  const isUp = engine.advanceUntil(() => pending() === '', LOOK_US, untilUs);
  // Without operations only an open port shows anything, and a JVM takes its time to open one.
  const hasPort = (): boolean =>
    subject.servers.some((id) => subject.installations[id]!.kernel?.sockets.listeningAddresses.length);
  if (isUp && workload === undefined) engine.advanceUntil(hasPort, LOOK_US, untilUs);
  const atUs = world.nowUs;
  meter?.isUp();
  const laterUs = meter && workload ? Math.max(forUs, MEASURED_US) : forUs;
  if (isUp && engine.advance(atUs + laterUs)) clusterOf(world).clients?.check();
  const problem = engine.running ? (isUp ? subject.pending(subject.servers) : pending()) : failureOf(engine, subject);
  const reported = subject.cluster?.states?.reported ?? [];
  const lines = [problem, ...world.machines.flatMap(({ id }) => subject.evidence.logs(id))];
  const cause = problem === '' ? undefined : certificateError(parts.hosts.flat(), lines, plan.startWallMs);
  return {
    problem: problem && [problem, cause?.message ?? [], obstaclesIn(factsIn(world))].flat().join('\n'),
    doubt: '',
    isBadInput: subject.evidence.mistake?.diagnosis?.code === 'wrong-answer',
    atUs,
    operations: [...firstSuccesses(engine).values()],
    unchecked: rulesLeftOut(parts.definition, reported),
    rules: reported.length === 0 ? null : ruleListing(parts.definition, reported),
    states: statesOf(subject),
    statesAtUs: world.nowUs,
    unsupported: subject.uses.list,
    jvms: jvmNotesIn(factsIn(world)),
    cost: meter && problem === '' ? meter.cost() : null,
    ending: null,
    leaderGauge: null,
  };
}

/** Running programs show little. Without an operation that has succeeded, it takes an open port. */
export function isShownUp({ problem, operations, hosts, ending }: Booted): boolean {
  const hasPort = hosts.some(({ isService, listens }) => isService && listens.length > 0);
  return problem === '' && (operations.length > 0 || hasPort || ending !== null);
}

function end(engine: Engine, subject: ProgramsSubject): BootEnding {
  const { world } = engine;
  const cluster = clusterOf(world);
  const listens = (id: number): boolean => Boolean(subject.installations[id]!.kernel?.sockets.ports.length);
  const listening = subject.servers.filter((id) => listens(id) && !cluster.isExcused(id));
  const names = new Set(cluster.nodes.map(({ name }) => name));
  const lost = new Set<string>();
  for (const id of subject.servers)
    world.machines[id]!.disk.watchLosses(({ path, to = path }) => lost.add(kindOfFile(masked(to), names)));
  // There is only one power loss, so no luck may keep what was not synced.
  if (cluster.recovers() && subject.phases.restart([], { kind: 'all-lost' }) && cluster.survives())
    engine.advanceUntil(() => listening.every(listens), LOOK_US, world.nowUs + subject.restUsMax);
  if (engine.running) subject.evidence.exits.report();
  const silent = world.machines[listening.find((id) => !listens(id)) ?? -1];
  const problem = engine.running ? silent && `${silent.name} listens on no TCP port` : failureOf(engine, subject);
  const [finding] = engine.findings;
  const isOfCheck = finding !== undefined && finding.property !== 'INV-NO-EXCEPTION';
  const last = isOfCheck && { last: { atUs: world.nowUs, site: finding.site, states: statesOf(subject) } };
  return { restart: subject.lastRestart ?? null, problem: problem ?? '', lostFiles: [...lost].sort(), ...last };
}

/** Null unless a program has ended in a way that fails every run. */
const endWithoutRestart = (engine: Engine, subject: ProgramsSubject): BootEnding | null =>
  subject.evidence.exits.report() ? null : { restart: null, problem: failureOf(engine, subject), lostFiles: [] };

function drive(engine: Engine, subject: ProgramsSubject, parts: Parts, forUs: Us): Booted {
  const { finalRestart, state } = parts.definition;
  const diagnose = watchHosts(subject);
  const started = { ...comeUp(engine, subject, parts, forUs), hosts: diagnose() };
  if (!isShownUp(started)) return started;
  const ending = finalRestart === false ? endWithoutRestart(engine, subject) : end(engine, subject);
  const booted = { ...started, doubt: engine.doubt };
  if (ending?.problem) return { ...booted, ending, hosts: diagnose(), isBadInput: subject.evidence.mistake !== null };
  // A node's complaints about these requests would only confuse.
  subject.evidence.onPrint = () => {};
  return { ...booted, ending, leaderGauge: state === undefined ? findLeaderGauge(engine, subject) : null };
}

type Print = (atUs: Us, host: string, line: string) => void;

async function attempt(name: string, definition: SystemDefinition, forUs: Us, print: Print): Promise<Booted> {
  const parts = await wholeParts(name, definition, false, WEB_PARTS);
  await requireLoadableAdapter(parts);
  let booted: Booted | undefined;
  const runnable = runnableOf(parts, REPLICATION);
  const build: Builder = (engine, ...rest) => {
    if (booted !== undefined) print(booted.atUs, 'firedrill', 'starting again, so that a spinning thread gives way');
    const subject = runnable.build(engine, ...rest);
    const { world } = subject;
    addToProgress(engine, watchBoot(subject));
    let hasToldRestart = false;
    subject.evidence.onPrint = (host, line) => {
      const { lastRestart } = subject;
      if (lastRestart && !hasToldRestart) print(world.nowUs, 'boot', `all services start again after a ${lastRestart}`);
      hasToldRestart = lastRestart !== undefined;
      print(world.nowUs, world.machines[host]!.name, line);
    };
    subject.drive = () => {
      booted = subject.guarded(() => drive(engine, subject, parts, forUs));
      return '';
    };
    return subject;
  };
  await runBaseline({ ...runnable, build });
  return booted!;
}

/**
 * Many servers do not sync a file that they write only once. That is the whole problem if further boots, which give the
 * kernel time to write it back, no longer lose that file and all pass.
 */
async function withRemedy(name: string, definition: SystemDefinition, booted: Booted): Promise<Booted> {
  const { ending, atUs, isBadInput } = booted;
  const hasWaited = resolved(definition).bootMs >= WRITTEN_BACK_MS;
  if (!ending?.problem || ending.restart !== 'power loss' || isBadInput || hasWaited) return booted;
  if (ending.lostFiles.length === 0) return booted;
  const bootMs = WRITTEN_BACK_MS + Math.floor(atUs / (5 * SECOND)) * 5_000;
  announceWait(`${name} fails after a power loss: ${ending.problem}`);
  announceWait(`it boots at most ${FURTHER_BOOTS_MS.length} more times, to see whether bootMs: ${bootMs} helps`);
  let firstBootFiles = ending.lostFiles;
  for (const extraMs of FURTHER_BOOTS_MS) {
    const later = await attempt(name, { ...definition, bootMs: bootMs + extraMs }, 0, () => {}).catch(ignoreUserError);
    firstBootFiles = firstBootFiles.filter((file) => !later?.ending?.lostFiles.includes(file));
    if (later?.ending?.problem !== '' || firstBootFiles.length === 0) return booted;
  }
  return { ...booted, ending: { ...ending, passesWithBootMs: bootMs, firstBootFiles } };
}

export async function bootOnce(name: string, given: SystemDefinition, forUs: Us, print: Print): Promise<Booted> {
  declareTextsOf(name, given);
  let booted: Booted | undefined;
  await onFittingRuntime(withStartup(withFittingPromises(given)), async (definition) => {
    if (booted !== undefined) print(booted.atUs, 'firedrill', 'starting again, with the adapter on the real node');
    booted = undefined;
    booted = await withRemedy(name, definition, await attempt(name, definition, forUs, print));
    // Only an error leads to another attempt.
    if (booted.problem !== '') throw new UserError(booted.problem, '');
  }).catch((error) => {
    if (booted === undefined) throw error;
  });
  return booted!;
}
