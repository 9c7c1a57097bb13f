/** Collects the signs of a cluster's failures. A run that passes can list the same signs, for comparison. */

import type { Anomaly, Attempt } from '../../engine/histories/workloads/attempt.ts';
import { isAtFileCall, pointsOf } from '../../plan/crash-points.ts';
import { factsIn } from '../../plan/facts/fact-log.ts';
import { type FindingFacts, nonEmpty } from '../../plan/finding-facts.ts';
import { firstIndex } from '../../plan/first-index.ts';
import { kindOfLine } from '../../plan/line-kinds.ts';
import { readableLine } from '../../plan/log-line.ts';
import { isSite } from '../../plan/rare-steps.ts';
import { ROUND } from '../../plan/rounds.ts';
import { masked, withPlainMasks } from '../../plan/secrets/masking.ts';
import { digestedSign, LISTS_SIGNS, type SignKind, writeSign } from '../../plan/signs.ts';
import { withInnermost } from '../../plan/site-words.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { MS, type Us } from '../../sim/time.ts';
import type { TimedLine } from '../../system/run/evidence.ts';
import type { ClusterRun } from '../../system/run/replication.ts';
import { CALLERS_KEPT } from './conditions.ts';

/** A line keeps coming if it comes in each of so many parts of a stall. */
const PARTS = 3;
/** A node needs a moment to get over a fault. */
const AFTERMATH_US: Us = 1_000 * MS;
/** A finding keeps only the latest kinds of lines, and looks only at the latest lines of each node. */
const KINDS_MAX = 40;
const LINES_MAX = 2_000;
/** An error that comes so late is the client's own timeout, which every stall has. */
const TIMEOUT_SHARE = 0.9;

interface Fired {
  readonly label: string;
  readonly kind: string;
  readonly site: string | undefined;
  readonly atUs: Us;
  endedUs: Us;
}

const signsOf = (kind: SignKind, texts: Iterable<string>): string[] =>
  [...new Set(texts)].flatMap((text) => (text === '' ? [] : writeSign(kind, text)));

function between(lines: readonly TimedLine[], fromUs: Us, untilUs: Us): readonly TimedLine[] {
  const indexOf = (us: Us): number => firstIndex(0, lines.length, (at) => lines[at]!.atUs >= us);
  return lines.slice(indexOf(fromUs), indexOf(untilUs + 1));
}

export class Signs {
  private readonly run: ClusterRun;
  private readonly nodes: readonly Machine[];
  private readonly fired: Fired[] = [];
  private readonly errors: TimedLine[] = [];
  /** Whether the leader has given the answer. An answer at a time without a known leader is missing here. */
  private readonly isOfLeader = new Map<Attempt<unknown>, boolean>();

  constructor(run: ClusterRun, nodes: readonly Machine[]) {
    const { world, nemesis } = run.engine;
    this.run = run;
    this.nodes = nodes;
    nemesis.fireListeners.push((fault) => {
      const { label, kind, params } = fault;
      if (kind === ROUND || nemesis.kindOf(fault).ordinary === 'load') return;
      const site = isAtFileCall(fault) ? String(params['site']) : undefined;
      const endedUs = nemesis.activeLabels.includes(label) ? Infinity : world.nowUs;
      this.fired.push({ label, kind, site, atUs: world.nowUs, endedUs });
    });
    nemesis.endListeners.push(({ label }) => {
      const ended = this.fired.findLast((each) => each.label === label);
      if (ended !== undefined) ended.endedUs = world.nowUs;
    });
  }

  /** `leader` is the host that leads now, or -1. */
  onOutcome(attempt: Attempt, node: Machine, error: string | undefined, leader: number): void {
    const atUs = this.run.engine.world.nowUs;
    const hasTimedOut = atUs - attempt.callUs >= TIMEOUT_SHARE * this.run.definition.workload!.timeoutMs * MS;
    if (error === undefined && leader >= 0) this.isOfLeader.set(attempt, node.id === leader);
    if (error !== undefined && !hasTimedOut) this.errors.push({ atUs, text: error });
  }

  ofStall(waitedUs = this.run.engine.patienceUs): FindingFacts {
    const { nowUs } = this.run.engine.world;
    const keptUp = (lines: readonly TimedLine[]): string[] => {
      const parts = Array.from({ length: PARTS }, (_, at) => {
        const untilUs = nowUs - (at * waitedUs) / PARTS;
        return new Set(this.kindsIn(between(lines, untilUs - waitedUs / PARTS, untilUs).slice(-LINES_MAX)));
      });
      return [...parts.reduce((common, part) => common.intersection(part))].slice(0, KINDS_MAX);
    };
    return this.factsOf([
      ...signsOf('keepsPrinting', this.logs().flatMap(keptUp)),
      ...signsOf('keepsAnswering', keptUp(this.errors)),
      ...this.before(nowUs),
    ]);
  }

  /** The last operation of an anomaly is the one that has revealed it. */
  ofAnomaly({ attempts }: Anomaly): FindingFacts {
    const last = attempts.at(-1);
    if (last === undefined || last.returnUs === null) return this.ofMoment();
    return this.factsOf([...this.ofAnswer(last), ...this.before(last.returnUs)]);
  }

  /** For a failure that belongs to no answer, such as a broken invariant. */
  ofMoment(): FindingFacts {
    return this.factsOf(this.before(this.run.engine.world.nowUs));
  }

  /**
   * A passing run has no stall, so a line counts as one that keeps coming if it has come a few times anywhere. That errs
   * towards finding no witness.
   */
  listAll(history: readonly Attempt[]): void {
    const { plan, world } = this.run.engine;
    if (plan.settings?.[LISTS_SIGNS] !== 1) return;
    const logs = this.logs().map((log) => this.kindsIn(log));
    const repeated = logs.flatMap((kinds) =>
      [...Map.groupBy(kinds, String)].flatMap(([kind, { length }]) => (length >= PARTS ? kind : [])),
    );
    const signs = new Set([
      ...signsOf('keepsPrinting', repeated),
      ...signsOf('keepsAnswering', this.kindsIn(this.errors)),
      ...signsOf('printedBefore', logs.flat()),
      ...this.faultsAtPlaces(Infinity),
      ...history.flatMap((attempt) => (attempt.outcome === 'ok' ? this.ofAnswer(attempt) : [])),
    ]);
    for (const sign of signs) factsIn(world).note('signs', { signDigest: digestedSign(sign) });
  }

  private ofAnswer(attempt: Attempt<unknown>): string[] {
    const { callUs, returnUs, node: name } = attempt;
    const node = this.nodes.find((each) => each.name === name);
    if (node === undefined || returnUs === null) return [];
    const isOfLeader = this.isOfLeader.get(attempt);
    const lines = between(this.run.evidence.timedLogs(node.id), callUs, returnUs);
    const faults = this.fired.filter(({ atUs, endedUs }) => atUs <= returnUs && endedUs >= callUs - AFTERMATH_US);
    const kinds = faults.map(({ kind }) => kind);
    return [
      ...signsOf('printsMeanwhile', this.kindsIn(lines.slice(-KINDS_MAX))),
      ...signsOf('faultMeanwhile', kinds),
      ...signsOf('role', isOfLeader === undefined ? [] : [isOfLeader ? 'the leader' : 'a follower']),
    ];
  }

  private before(untilUs: Us): string[] {
    const lines = this.logs().flatMap((log) => between(log, 0, untilUs).slice(-LINES_MAX));
    const latest = new Set(this.kindsIn(lines.toSorted((one, other) => other.atUs - one.atUs)));
    return [...signsOf('printedBefore', [...latest].slice(0, KINDS_MAX)), ...this.faultsAtPlaces(untilUs)];
  }

  /** The kind of a fault alone would say little here, because many bugs need a crash or a partition at some time. */
  private faultsAtPlaces(untilUs: Us): string[] {
    const facts = factsIn(this.run.engine.world);
    const { sites } = pointsOf({ facts: { sites: facts.list('sites') } });
    const hits = this.fired.filter(({ site = '', atUs }) => sites.has(site) && atUs <= untilUs);
    const steps = facts.list('stepFaults').filter(({ outcome, place }) => outcome === 'met' && !isSite(place));
    return signsOf('faultAtPlace', [
      ...hits.map(({ kind, site }) => withInnermost(`${kind} at the ${sites.get(site!)}`, CALLERS_KEPT)),
      ...steps.map(({ reaction, place }) => `the reaction ${reaction} at ${place}`),
      ...facts.list('sleeps').map(({ place }) => `a sleep of the ${place}`),
    ]);
  }

  private logs(): (readonly TimedLine[])[] {
    return this.nodes.map(({ id }) => this.run.evidence.timedLogs(id));
  }

  /** Which node a line names differs between the runs of one bug. */
  private kindsIn(lines: readonly TimedLine[]): string[] {
    const names = new Set(this.nodes.map(({ name }) => name));
    const withoutNames = (line: string): string => line.replace(/[\w-]+/g, (word) => (names.has(word) ? '' : word));
    return lines.map(({ text }) => kindOfLine(withoutNames(readableLine(withPlainMasks(masked(text))))));
  }

  private factsOf(signs: readonly string[]): FindingFacts {
    return nonEmpty({ signs, signDigests: signs.map(digestedSign) });
  }
}
