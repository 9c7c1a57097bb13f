import { isOk } from '../../engine/histories/workloads/attempt.ts';
import { kindOf } from '../../engine/histories/workloads/kind-table.ts';
import { isNoMember } from '../../plan/read-back.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { broken } from '../../sim/invariant.ts';
import { MS, SECOND } from '../../sim/time.ts';
import type { Reading } from '../clients/reader.ts';
import { answerCount, NO_ANSWER, NO_FINAL_READ, unanswered, unread } from './answers.ts';
import type { Attempts, CheckResult, CheckResults, Open } from './check.ts';
import { type CheckContext, type ClientCheck, downtimeOf } from './context.ts';
import { isActiveVoter } from './state-check.ts';

/** Until a node has run for so long, its refusal may only mean that it is still starting. */
const START_US = 5 * SECOND;

/** What a member does wrong that has not returned its data, while another one has. */
const UNHEARD = 'answers no client';
const REFUSING = 'serves no client, although other nodes do';

export const DATA: ClientCheck = {
  meaning: "Each member serves a client's reads, and those return everything that was acknowledged.",
  failures: [NO_FINAL_READ, NO_ANSWER],
  moments: ['after-restart', 'end'],
  begin(context, moment) {
    const isPreliminary = moment === 'after-restart';
    return isPreliminary && !kindOf(context.workload).hasData ? [] : [new DataAttempts(context, isPreliminary)];
  },
  /** Some node must return all data, and none may return less. If several voters serve, all must. */
  async real({ clients, states, asked, readAll }) {
    const readings = await Promise.all(asked().map(async (node) => ({ node, reads: await readAll(node) })));
    const served = readings.filter(({ reads }) => reads.every(isOk));
    const lacking = served.find(({ reads }) => !clients.passesAsFinal(reads));
    if (lacking !== undefined || served.length === 0) return unread(clients.lastError, lacking?.reads);
    const silent = readings.find((each) => isActiveVoter(states, each.node) && !served.includes(each))?.node;
    if (silent === undefined || served.length === 1) return undefined;
    return unanswered(silent, `${silent.name} ${states.current.has(silent.name) ? REFUSING : UNHEARD}`);
  },
};

class DataAttempts implements Attempts {
  readonly item = 'data';
  readonly count = answerCount(this.item, NO_FINAL_READ);
  readonly triesExcused = true;
  readonly nodes: readonly Machine[];
  readonly extraMs: number;
  private readonly context: CheckContext;
  /** Another reading follows after the next write, and will demand the answers that are missing in this one. */
  private readonly isPreliminary: boolean;
  private readonly readings = new Map<Machine, Reading>();
  /** By node: how many readings in a row have failed. The first may only have met a stale connection. */
  private readonly failures = new Map<Machine, number>();
  /** Whether any node has returned all data. Before that nobody is excused, because the data may be gone. */
  private isDataThere = false;

  constructor(context: CheckContext, isPreliminary: boolean) {
    this.context = context;
    this.isPreliminary = isPreliminary;
    this.extraMs = kindOf(context.workload).hiddenMs ?? 0;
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
      asked.includes(node) && servers.includes(node) && !this.readingOf(node).lacking;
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

  private readingOf(node: Machine): Reading {
    return this.readings.get(node) ?? broken(`${node.name} is judged before it was read`);
  }

  private mayRefuse(node: Machine): boolean {
    const { members } = this.context.cluster;
    return members.isPassive(node) || members.isLearner(node);
  }

  private read(node: Machine, isBrief = this.context.haveShownData.includes(node)): void {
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
    const { failed, lacking, part } = this.readingOf(node);
    const excuse = cluster.excuseOf(node);
    const { lastError } = reader.clients;
    if (!this.isDataThere) return unread(lastError, isNoMember(cluster.members.absenceOf(node)) ? undefined : lacking);
    if (!failed && !lacking && part === 'answered') return reader.clients.script.readAll ? 'proved' : 'no-data';
    if (excuse === 'maybe-added' && lacking && !this.isPreliminary)
      return isLast ? this.leaveUndecided(node) : unread(lastError);
    if (excuse !== undefined) return excuse;
    if (lacking) return unread(lastError, lacking);
    if (cluster.mayBeUnavailable) return 'damaged-quorum';
    if (isLast && this.isPreliminary) return 'not-asked';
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
    const { failed, part, error } = this.readingOf(node);
    const open = (what: string): Open => unanswered(node, downtimeOf(run, node) || `${node.name} ${what}`, error);
    const hasState = states?.current.has(node.name) === true;
    // Without a state, only the definition's own timeout says how long a start may take.
    const startUs = Math.max(START_US, hasState ? 0 : (run.definition.given.timeoutMs ?? 0) * MS);
    const hasRunLong = run.engine.world.nowUs - node.startedUs >= startUs;
    const isSteady = isLast || (this.failures.get(node) ?? 0) > 1;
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
