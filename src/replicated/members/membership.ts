/** Who belongs to the cluster, from the definition, the adapter's actions and what the nodes report. */

import type { Attempt } from '../../engine/histories/workloads/attempt.ts';
import type { Excuse } from '../../plan/read-back.ts';
import type { Kernel } from '../../programs/supervisor/kernel.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { broken, firstItem } from '../../sim/invariant.ts';
import type { NodeState } from '../../system/definition/cluster.ts';
import type { Definition } from '../../system/definition/definition.ts';
import { ACTION, ADD, actionFaultsOf, changesMembers, PROMOTE, REMOVE } from '../../system/definition/hosts.ts';
import type { Change } from './absences.ts';
import { type Listing, MemberChanges } from './member-changes.ts';
import {
  doubtAbout,
  type Entry,
  isInside,
  learnEffect,
  listingFor,
  markRemoved,
  type Standing,
} from './member-entry.ts';

interface Action {
  readonly name: string;
  readonly node: Machine;
  /** Another action has been under way at the same time. */
  hasMet: boolean;
}

/** An exit with 0 is no failure of a service, and by default no restart follows it. */
export function hasExited({ process }: Machine): boolean {
  const units = (process as Partial<Kernel> | null)?.units ?? [];
  return units.length > 0 && units.every(({ exitCode }) => exitCode === 0);
}

export class Membership {
  /** The group that holds the quorum. Without `groups` it has all nodes. */
  readonly quorumGroup: readonly Machine[];
  /** The nodes of the groups that serve clients. */
  readonly serving: readonly Machine[];
  /** Undefined where an operator can change the members unseen. */
  private readonly changes: MemberChanges | undefined;
  private readonly groups: readonly (readonly Machine[])[];
  private readonly definition: Definition<unknown>;
  readonly hasOperator: boolean;
  private readonly entries = new Map<Machine, Entry>();
  /** By group: the most voters that it has had before a removal. */
  private readonly peaks = new Map<readonly Machine[], number>();
  private readonly actions: Action[] = [];
  private hasActed = false;
  private hasLists = false;
  private listedVoters: readonly string[] = [];
  private namesLearners = false;

  constructor(nodes: readonly Machine[], definition: Definition<unknown>, hasOperator: boolean) {
    const whole = { nodes: nodes.map(({ name }) => name), quorum: true, clients: true };
    const groups = definition.groups === undefined ? [whole] : Object.values(definition.groups);
    this.definition = definition;
    this.hasOperator = hasOperator;
    this.changes = hasOperator ? undefined : new MemberChanges();
    this.groups = groups.map((group) => nodes.filter(({ name }) => group.nodes.includes(name)));
    this.quorumGroup = this.groups[groups.findIndex(({ quorum }) => quorum)] ?? broken('no group holds the quorum');
    this.serving = nodes.filter(({ name }) =>
      groups.some((each) => each.clients !== false && each.nodes.includes(name)),
    );
    for (const node of nodes) {
      const isSpare = definition.spares?.includes(node.name) === true;
      this.entries.set(node, {
        standing: isSpare ? 'spare' : this.firstStandingOf(node),
        isHeldOut: isSpare,
        wasReportedOut: false,
        isInDoubt: false,
        wasActedOn: false,
        mustStay: false,
        awaitsStart: false,
      });
    }
  }

  /** The nodes that certainly vote. */
  get voters(): Machine[] {
    return this.votersOf(this.quorumGroup);
  }

  /** Each group without its learners, spares and removed nodes. */
  get activeGroups(): Machine[][] {
    return this.groups.map((group) => this.votersOf(group));
  }

  /** Each set of nodes that may be the voters now. There are several while the outcome of a change is not known. */
  get electorates(): Machine[][] {
    let electorates = [this.voters];
    for (const node of this.quorumGroup.filter((each) => this.mayVoteUnseen(each)))
      electorates = electorates.flatMap((voters) => [voters, [...voters, node]]);
    return electorates;
  }

  /** The nodes that clients ask. A removed node is among them, because real clients may not have heard of its removal. */
  get asked(): readonly Machine[] {
    const joined = this.serving.filter((node) => this.entryOf(node).standing !== 'spare');
    return joined.length > 0 ? joined : this.serving;
  }

  /** The nodes that count as outside, but may be members. Only their states can settle that. */
  get unsettled(): Machine[] {
    return this.quorumGroup.filter((node) => {
      const entry = this.entryOf(node);
      const { isUnsettled } = doubtAbout(entry);
      const mayBeMember = isUnsettled === 'always' || (isUnsettled === 'with-operator' && this.hasOperator);
      return mayBeMember && isInside(entry.reported ?? 'voter');
    });
  }

  /** Says how the leader's list contradicts a change that has overlapped another, or is ''. */
  get undoneChange(): string {
    const listingOf = (name: string): Listing =>
      listingFor([...this.entries].find(([node]) => node.name === name)?.[1].reported);
    return (this.hasLists && this.actions.length === 0 && this.changes?.undoneChange(listingOf)) || '';
  }

  /** It is outside or may be, and may have data of the cluster. */
  isFormer(node: Machine): boolean {
    const absence = this.absenceOf(node);
    return absence === 'spare' ? this.mayBeRenewed(node) : absence !== undefined;
  }

  isSurelyRemoved(node: Machine): boolean {
    const { isSurelyRemoved = false, standing, reported } = this.entryOf(node);
    return isSurelyRemoved && !isInside(standing) && !(this.hasLists && isInside(reported));
  }

  isLearner(node: Machine): boolean {
    return this.entries.get(node)?.standing === 'learner';
  }

  mayJoinAsLearner(node: Machine): boolean {
    const { definition } = this;
    const promotes =
      actionFaultsOf(definition).includes(ACTION + PROMOTE) || definition.rejoin?.steps.includes(PROMOTE);
    return this.firstStandingOf(node) === 'learner' || promotes === true;
  }

  hasVoted(node: Machine): boolean {
    return this.entryOf(node).hasVoted === true;
  }

  mayBeRenewed(node: Machine): boolean {
    return this.entryOf(node).mayBeRenewed === true;
  }

  latestChangeOf(node: Machine): Change | undefined {
    return this.entries.get(node)?.change;
  }

  /** It may have begun to join, even if the cluster has then turned it away. A new request to remove it comes first. */
  wasAskedToJoin(node: Machine): boolean {
    return this.entries.get(node)?.failedAdd !== undefined && !this.isUnderWay(REMOVE, node);
  }

  /** It counts as outside, but an addition has ended with an unknown outcome, and no list of the leader rules it out. */
  mayBeAdded(node: Machine): boolean {
    const entry = this.entries.get(node);
    if (entry?.failedAdd !== 'unknown' || isInside(entry.standing)) return false;
    return !this.hasLists || !this.quorumGroup.includes(node) || isInside(entry.reported);
  }

  isPassive({ name }: Machine): boolean {
    return this.definition.passive?.includes(name) === true;
  }

  /** Why a node is not checked as a member now. */
  absenceOf(node: Machine): Excuse | undefined {
    const entry = this.entries.get(node);
    if (entry === undefined) return undefined;
    if (entry.standing === 'spare') return 'spare';
    if (entry.standing === 'removed') return this.mayHaveBeenChanged ? 'removed' : 'says-removed';
    if (entry.awaitsStart && hasExited(node)) return 'removed';
    return entry.isInDoubt || this.isUnderWay(REMOVE, node) ? 'maybe-removed' : undefined;
  }

  /**
   * A quorum may shrink to one voter. A group without one may need several copies, so a majority of its largest size stays.
   * The same holds with `wipeBeforeAdd`, or a wiped node could give its vote to one that has missed its removal.
   */
  mayRemove(node: Machine): boolean {
    return this.groups.every((group) => {
      const voters = this.votersOf(group);
      const peak = Math.max(voters.length, this.peaks.get(group) ?? 0);
      this.peaks.set(group, peak);
      const keepsMajority = group !== this.quorumGroup || this.definition.wipeBeforeAdd;
      return !voters.includes(node) || voters.length - 1 > (keepsMajority ? peak >> 1 : this.exitedVoters);
    });
  }

  /** A node that has exited for good counts in the quorum from its addition on, so the others must outnumber such nodes. */
  mayAdd(node: Machine): boolean {
    const isCounted = !hasExited(node) || this.definition.wipeBeforeAdd || this.mayVoteAfterExit(node);
    return isCounted || this.voters.length > this.exitedVoters + 1;
  }

  /** An action that adds, promotes or removes it is under way. */
  isChanging(node: Machine): boolean {
    return this.actions.some((each) => each.node === node && changesMembers(each.name));
  }

  /** Its place in the leader's latest lists. Undefined if no leader reports any. */
  listingOf(node: Machine): Listing | undefined {
    return this.hasLists && this.quorumGroup.includes(node) ? listingFor(this.entryOf(node).reported) : undefined;
  }

  /** Whether an action would only confirm what a node is known to be. */
  changesNothing(name: string, node: Machine): boolean {
    const absence = this.absenceOf(node);
    if (name === REMOVE) return absence === 'removed' || absence === 'spare';
    return absence === undefined && (name === ADD || (name === PROMOTE && !this.isLearner(node)));
  }

  /** The reason why the lists cannot give a node this place. An action that is under way may already have changed them. */
  objection({ name }: Machine, listing: Listing): string | undefined {
    return this.actions.length === 0 ? this.changes?.objection(name, listing) : undefined;
  }

  onActionBegin(name: string, node: Machine): void {
    const entry = this.entries.get(node);
    this.actions.push({ name, node, hasMet: false });
    for (const each of this.actions) each.hasMet ||= this.actions.length > 1;
    this.hasActed = true;
    this.changes?.onBegin(name, this.listedVoters);
    if (entry !== undefined && name !== ADD) entry.mustStay = false;
    if (entry !== undefined && name !== REMOVE) entry.isSurelyRemoved = false;
    if (entry === undefined || (name !== ADD && name !== REMOVE)) return;
    if (isInside(entry.standing) && !entry.isInDoubt) entry.failedAdd = undefined;
    entry.mayBeRenewed = true;
    entry.change = { name, before: entry.change };
  }

  /**
   * An adapter or a system may write a whole list of members, and so undo a change that is under way beside its own.
   * An action with another name may change any member too. So a change that has met another action has an unknown outcome.
   */
  onActionEnd(name: string, node: Machine, answer: Attempt['outcome']): void {
    const at = this.actions.findIndex((each) => each.name === name && each.node === node);
    const { hasMet } = firstItem(this.actions.splice(at, 1));
    const isContested = answer === 'ok' && changesMembers(name) && hasMet;
    const outcome = isContested ? 'unknown' : answer;
    const entry = this.entries.get(node);
    if (isContested) this.changes?.onContested(name, node.name);
    else this.changes?.onEnd(name, node.name, outcome);
    if (entry?.change?.name === name && outcome !== 'unknown') learnEffect(entry, name, outcome === 'ok');
    if (entry === undefined) return;
    if (name === ADD && outcome !== 'ok' && entry.failedAdd !== 'unknown' && this.absenceOf(node) !== undefined)
      entry.failedAdd = outcome;
    else if ((name === ADD || name === REMOVE) && outcome === 'ok') entry.failedAdd = undefined;
    if (outcome === 'not-done') return;
    if (name === REMOVE && outcome === 'ok') markRemoved(entry);
    else if (name === REMOVE) entry.isInDoubt = isInside(entry.standing);
    else if (name === ADD && outcome === 'ok') this.add(node, entry);
    else if (name === PROMOTE && outcome === 'ok' && entry.standing === 'learner') entry.standing = 'voter';
    else entry.wasActedOn = true;
    entry.mayBePromoted ||= name === PROMOTE && outcome !== 'ok';
  }

  /** Takes the state of a node. `isSameLife` says that the same process has reported before. */
  onState(node: Machine, { role, commit_number }: NodeState, isSameLife: boolean): void {
    if (this.hasLists) return;
    const entry = this.entryOf(node);
    const hasJoined = commit_number === undefined ? role === 'leader' || role === 'follower' : commit_number > 0;
    if (role === 'removed' || role === 'spare') this.reportOutside(entry, role);
    else if (role === 'learner') this.reportInside(entry, role, isSameLife, hasJoined);
    else {
      // A learner that looks for its leader may call itself a candidate, and some systems have no word for learners.
      const standing = entry.standing === 'spare' ? this.firstStandingOf(node) : entry.standing;
      const staysLearner = standing === 'learner' && role !== 'leader' && (role !== 'follower' || !this.namesLearners);
      this.reportInside(entry, staysLearner ? 'learner' : 'voter', isSameLife, hasJoined);
    }
    this.namesLearners ||= role === 'learner';
  }

  /** Takes the lists of the leader. From then on they count instead of what each node says about itself. */
  onLists(voters: readonly string[], learners: readonly string[]): void {
    this.hasLists = true;
    this.listedVoters = voters;
    for (const node of this.quorumGroup) {
      const entry = this.entryOf(node);
      if (voters.includes(node.name)) this.reportInside(entry, 'voter', true, true);
      else if (learners.includes(node.name)) this.reportInside(entry, 'learner', true, true);
      else this.reportOutside(entry, 'removed');
    }
  }

  /**
   * Takes an unsettled node for a member if the evidence is enough. It has `committed` a write that was sent after the
   * last action, or it has no commit number and `claims` to follow the leader.
   */
  settle(node: Machine, evidence: 'committed' | 'claims' | undefined): void {
    const entry = this.entryOf(node);
    const isCredible = evidence === 'claims' && doubtAbout(entry).trustsClaim;
    if (!this.hasLists && evidence !== 'committed' && !isCredible) return;
    if (entry.isInDoubt) learnEffect(entry, REMOVE, false);
    entry.standing = entry.reported ?? 'voter';
    entry.isHeldOut = false;
    entry.isInDoubt = false;
  }

  /**
   * Nothing removes a member after the faults, so one that then says so has forgotten its cluster. Without commit numbers,
   * though, a node may only seem to be a member because it has not yet heard what an action has done.
   */
  freeze(hasCommitNumbers: boolean): void {
    this.changes?.keep(this.listedVoters);
    for (const [node, entry] of this.entries) {
      entry.awaitsStart = false;
      entry.mustStay ||= this.absenceOf(node) === undefined && (hasCommitNumbers || !entry.wasActedOn);
    }
  }

  private entryOf(node: Machine): Entry {
    return this.entries.get(node) ?? broken(`${node.name} is none of the nodes`);
  }

  private get mayHaveBeenChanged(): boolean {
    return this.hasActed || this.hasOperator;
  }

  private firstStandingOf({ name }: Machine): Standing {
    return this.definition.learners?.includes(name) ? 'learner' : 'voter';
  }

  private votersOf(group: readonly Machine[]): Machine[] {
    return group.filter((node) => !this.isLearner(node) && this.absenceOf(node) === undefined);
  }

  private get exitedVoters(): number {
    return this.quorumGroup.filter((node) => hasExited(node) && this.mayVoteAfterExit(node)).length;
  }

  private mayVoteAfterExit(node: Machine): boolean {
    const { awaitsStart, standing } = this.entryOf(node);
    return (awaitsStart && isInside(standing)) || this.mayBeAdded(node) || this.isUnderWay(ADD, node);
  }

  private isUnderWay(name: string, node: Machine): boolean {
    return this.actions.some((each) => each.name === name && each.node === node);
  }

  private mayVoteUnseen(node: Machine): boolean {
    const entry = this.entryOf(node);
    const { standing, mayBePromoted } = entry;
    if (standing === 'voter') return this.absenceOf(node) !== undefined;
    if (standing === 'learner' && mayBePromoted && !this.hasLists && !this.namesLearners) return true;
    return this.actions.some((each) => each.node === node) || (!isInside(standing) && entry.wasActedOn);
  }

  private add(node: Machine, entry: Entry): void {
    entry.awaitsStart = this.absenceOf(node) !== undefined && hasExited(node);
    if (!isInside(entry.standing)) entry.standing = this.firstStandingOf(node);
    // A removal without an answer may still take effect after this.
    entry.mustStay = !entry.isInDoubt && !this.hasOperator;
    entry.isHeldOut = false;
    entry.isInDoubt = false;
    entry.wasActedOn = false;
  }

  private reportInside(entry: Entry, standing: Standing, isSameLife: boolean, hasJoined: boolean): void {
    // A removed node that starts again passes through its earlier roles while it replays its log.
    const mayBeAdded =
      entry.standing === 'spare' || entry.wasActedOn || this.actions.length > 0 || this.hasOperator || this.hasLists;
    const hasReturned = mayBeAdded && isSameLife && entry.reported !== undefined && !isInside(entry.reported);
    if (hasReturned || (entry.standing === 'spare' && hasJoined)) entry.isHeldOut = false;
    entry.hasVoted ||= standing === 'voter' && hasJoined;
    if (!entry.isHeldOut) entry.standing = standing;
    entry.reported = standing;
  }

  private reportOutside(entry: Entry, standing: Standing): void {
    const isFirst = entry.reported === undefined;
    const hasForgotten = standing === 'spare' && !isFirst && !entry.wasActedOn && !entry.isInDoubt && !this.hasOperator;
    entry.reported = standing;
    entry.wasReportedOut = true;
    if (entry.mustStay || hasForgotten || !isInside(entry.standing)) return;
    entry.standing = isFirst ? 'spare' : standing;
    entry.isHeldOut = entry.isInDoubt;
    if (!entry.isInDoubt) entry.failedAdd = undefined;
    learnEffect(entry, REMOVE, true);
    entry.isInDoubt = false;
  }
}
