import { kindOf } from '../../engine/histories/workloads/kind-table.ts';
import { isNoMember } from '../../plan/read-back.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { MS, SECOND } from '../../sim/time.ts';
import type { Reading } from '../clients/reader.ts';
import {
  type Check,
  type CheckResult,
  type CheckResults,
  type Open,
  REFUSING,
  UNHEARD,
  unanswered,
  unread,
} from './check.ts';
import { type CheckContext, downtimeOf } from './context.ts';

/** Until a node has run for so long, its refusal may only mean that it is still starting. */
const START_US = 5 * SECOND;

interface Options {
  /** Another reading follows after the next write, and will demand the answers that are missing in this one. */
  readonly isPreliminary?: boolean;
  /** Whether the node has just shown its old data, so that the data in use is enough. */
  isBrief?(node: Machine): boolean;
}

/** Each member must answer a client, and that answer must hold all acknowledged data. */
export class DataCheck implements Check {
  readonly item = 'data';
  readonly triesExcused = true;
  readonly nodes: readonly Machine[];
  readonly extraMs: number;
  private readonly context: CheckContext;
  private readonly options: Options;
  private readonly readings = new Map<Machine, Reading>();
  /** By node: how many readings in a row have failed. The first may only have met a stale connection. */
  private readonly failures = new Map<Machine, number>();
  /** Whether any node has returned all data. Before that nobody is excused, because the data may be gone. */
  private isDataThere = false;

  constructor(context: CheckContext, options: Options = {}) {
    this.context = context;
    this.options = options;
    this.extraMs = kindOf(context.reader.clients.workload).hiddenMs ?? 0;
    this.nodes = context.cluster.members.serving;
  }

  attempt(open: readonly Machine[], isLast: boolean): CheckResults {
    const { cluster, pattern } = this.context;
    const { members } = cluster;
    const asked = open.filter((node) => members.asked.includes(node) || members.mayBeAdded(node));
    for (const node of asked) this.read(node);
    const { voters, servers } = this;
    const due = voters.filter((node) => cluster.excuseOf(node) === undefined);
    const hasServed = (node: Machine): boolean =>
      asked.includes(node) && servers.includes(node) && !this.readings.get(node)!.lacking;
    if (due.length > 1 && due.every(hasServed)) pattern.noteAllServe();
    // Nodes that have served one after the other may each have led at the time.
    if (!pattern.allServe && servers.length > 1 && servers.length < voters.length)
      for (const node of servers.filter((each) => !asked.includes(each))) this.read(node, true);
    return new Map(open.map((node) => [node, asked.includes(node) ? this.judge(node, isLast) : 'spare']));
  }

  private get voters(): Machine[] {
    const { members } = this.context.cluster;
    return this.nodes.filter((node) => members.absenceOf(node) === undefined && !this.mayRefuse(node));
  }

  private get servers(): Machine[] {
    return this.voters.filter((node) => this.failures.get(node) === 0);
  }

  private mayRefuse(node: Machine): boolean {
    const { members } = this.context.cluster;
    return members.isPassive(node) || members.isLearner(node);
  }

  private read(node: Machine, isBrief = this.options.isBrief?.(node) === true): void {
    const { reader, sinceUs, pattern, cluster } = this.context;
    const reading = reader.read(node, sinceUs, isBrief);
    this.readings.set(node, reading);
    this.failures.set(node, reading.failed ? (this.failures.get(node) ?? 0) + 1 : 0);
    if (reading.failed) return;
    this.isDataThere ||= reading.lacking === undefined && !isNoMember(cluster.members.absenceOf(node));
    if (this.mayRefuse(node)) pattern.servingNonVoters.add(node);
  }

  private judge(node: Machine, isLast: boolean): CheckResult {
    const { cluster, reader } = this.context;
    const { failed, lacking, part } = this.readings.get(node)!;
    const excuse = cluster.excuseOf(node);
    const { lastError } = reader.clients;
    if (!this.isDataThere) return unread(lastError, isNoMember(cluster.members.absenceOf(node)) ? undefined : lacking);
    if (!failed && !lacking && part === 'answered') return reader.clients.script.readAll ? 'proved' : 'no-data';
    if (excuse === 'maybe-added' && lacking && !this.options.isPreliminary)
      return isLast ? this.leaveUndecided(node) : unread(lastError);
    if (excuse !== undefined) return excuse;
    if (lacking) return unread(lastError, lacking);
    if (cluster.mayBeUnavailable) return 'damaged-quorum';
    if (isLast && this.options.isPreliminary) return 'not-asked';
    return this.judgeUnread(node, isLast);
  }

  /** A member must not lack data, but a node whose addition has had no effect may. */
  private leaveUndecided({ id, name }: Machine): CheckResult {
    const { excuses } = this.context.run.evidence;
    const scope = excuses.waited([id]);
    const cover = {
      ...scope,
      evidence: `${name} may be no member`,
      doubt: `whether the action add has made ${name} a member`,
    };
    excuses.coverOf({ ...scope, finding: `${name} serves reads that lack acknowledged data` }, [cover]);
    return 'maybe-added';
  }

  /** For a member that has not served, while another one has. */
  private judgeUnread(node: Machine, isLast: boolean): CheckResult {
    const { run, cluster, pattern } = this.context;
    const { members, states } = cluster;
    const { failed, part, error } = this.readings.get(node)!;
    const open = (what: string): Open => unanswered(node, downtimeOf(run, node) || `${node.name} ${what}`, error);
    const hasState = states?.current.has(node.name) === true;
    // Without a state, only the definition's own timeout says how long a start may take.
    const startUs = Math.max(START_US, hasState ? 0 : (run.definition.given.timeoutMs ?? 0) * MS);
    const hasRunLong = run.engine.world.nowUs - node.startedUs >= startUs;
    const isSteady = isLast || this.failures.get(node)! > 1;
    if (members.isPassive(node))
      return isLast || !failed || !pattern.servingNonVoters.has(node) ? 'passive' : open(UNHEARD);
    if (!failed) return part === 'bypassed' || hasState ? 'not-asked' : open(UNHEARD);
    // A client library may fail at once for a while after it has found a node down.
    const isThere = hasState || part === 'answered' || (part === 'bypassed' && isLast);
    if (!isThere) return open(UNHEARD);
    if (members.isLearner(node) && !pattern.servingNonVoters.has(node))
      return isLast || (isSteady && hasRunLong) ? 'learner' : open('serves no client');
    if (this.servers.length > 1 || members.isLearner(node) || pattern.followersServe(failed.input.op))
      return open(REFUSING);
    pattern.onlyOneServes ||= isLast || (isSteady && hasRunLong);
    return pattern.onlyOneServes && isSteady ? 'leader-only' : open('serves no client');
  }
}
