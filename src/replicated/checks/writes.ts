/**
 * One acknowledged write shows that some node leads. These checks demand more: each kind of write must work again, in
 * each partition and size, and through each member unless only a leader takes it.
 */

import {
  type Attempt,
  isOk,
  nameOf,
  partitionOf,
  type WorkloadInput,
} from '../../engine/histories/workloads/attempt.ts';
import { kindOf } from '../../engine/histories/workloads/kind-table.ts';
import { checksIn } from '../../plan/facts/check-log.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { broken } from '../../sim/invariant.ts';
import { kindOfWrite, ServingPattern } from '../clients/serving-pattern.ts';
import type { Steps, Trial } from '../workloads/script.ts';
import type { Values } from '../workloads/values.ts';
import { answerCount } from './answers.ts';
import type { Attempts, CheckResult, CheckResults, Failure, Open } from './check.ts';
import type { CheckContext, ClientCheck } from './context.ts';
import { isActiveVoter } from './state-check.ts';
import { hintOf, isOff } from './switches.ts';

/** What one node has done with a trial. */
interface Tried {
  readonly attempts: readonly Attempt[];
  readonly failed: Attempt | undefined;
}

const STALLED: Failure = {
  site: 'operation-makes-no-progress',
  words: '{pending}, although all faults have ended and other writes succeed',
  unserved: 'cluster',
};

const REJECTED: Failure = {
  site: 'node rejects writes',
  words: '{pending}, although all faults have ended and followers have served it',
  switch: 'allow',
  unserved: 'node',
  isAfterWrites: true,
};

/** A write may hide a loss, so this follows the other checks. */
export const WRITES: ClientCheck = {
  meaning:
    'Each kind and size of write succeeds. That includes every partition, the keys whose writes had failed, and the followers that had accepted writes before.',
  failures: [STALLED, REJECTED],
  moments: ['last'],
  begin(context) {
    const { script, first, values, workload } = context.reader.clients;
    const all: WriteAttempts[] = [];
    if (context.cluster.mayBeUnavailable) return all;
    const trials = script.trials(first.draw, context.endsRun);
    const plain = (): Steps<unknown> => trials[0]?.() ?? broken('a workload with large values has no write');
    const large = values.hasLarge ? [() => withLargeValues(plain(), values, workload.valueBytesMax)] : [];
    for (const trial of [...trials, ...large]) all.push(new WriteAttempts(context, trial, all[0]));
    return all;
  },
  /** Repeats the latest write of each kind through each voter. Followers may reject those that they have never served. */
  async real({ clients, states, expectedSite, asked, isWrite, repeat }) {
    if (expectedSite !== STALLED.site && expectedSite !== REJECTED.site) return undefined;
    const voters = asked().filter((node) => isActiveVoter(states, node));
    const pattern = new ServingPattern([], clients.history);
    const writes = clients.history.filter(({ input }) => isWrite(input) && input.op !== 'fill');
    for (const write of new Map(writes.map((each) => [kindOfWrite(each), each])).values()) {
      const failing: Machine[] = [];
      for (const node of voters) if (!isOk(await repeat(node, write.input))) failing.push(node);
      const served = voters.length - failing.length;
      if (served === 0) return stalledWrite(write.input, clients.lastError);
      if (failing[0] !== undefined && (served > 1 || pattern.followersWrite(write)))
        return rejectsWrites(failing[0], write.input, clients.lastError);
    }
    return undefined;
  },
};

function stalledWrite(input: WorkloadInput, last: string): Open {
  const where = 'partition' in input ? ` in partition ${input.partition}` : '';
  return { site: STALLED.site, args: { pending: `no node acknowledges the operation ${nameOf(input)}${where}`, last } };
}

function rejectsWrites({ name }: Machine, input: WorkloadInput, last: string): Open {
  const pending = `${name} fails the operation ${nameOf(input)}`;
  return { site: REJECTED.site, args: { on: name, pending, last, ...hintOf(REJECTED) } };
}

/** Most values are small, so a write that is merely repeated would get through with one of those. */
function* withLargeValues(steps: Steps<unknown>, values: Values, bytes: number): Steps {
  for (let next = steps.next(); !next.done; next = steps.next(yield next.value))
    if (typeof next.value !== 'number') values.enlarge(next.value, bytes);
}

class WriteAttempts implements Attempts {
  readonly item = 'writes';
  readonly count = answerCount(this.item);
  readonly triesExcused = true;
  readonly nodes: readonly Machine[];
  readonly extraMs: number;
  private readonly context: CheckContext;
  private readonly trial: Trial;
  /** The check of the plainest write. Followers that reject that one are not bothered with the others. */
  private readonly plain: WriteAttempts | undefined;
  private readonly tried = new Map<Machine, Tried>();
  private hasWorked = false;
  private haveSeveralWorked = false;

  constructor(context: CheckContext, trial: Trial, plain: WriteAttempts | undefined) {
    this.context = context;
    this.trial = trial;
    this.plain = plain;
    this.nodes = context.cluster.members.serving;
    this.extraMs = kindOf(context.workload).heldMs ?? 0;
  }

  attempt(open: readonly Machine[]): CheckResults {
    const { cluster, reader, run } = this.context;
    const asksAll = !isOff(REJECTED, run.definition) && this.plain?.doFollowersWrite !== false;
    const latest = reader.clients.writes.at(-1)?.node;
    const rankOf = (node: Machine): number => (node.name === latest ? 0 : this.isDue(node) ? 1 : 2);
    const asked = open.filter((node) => cluster.members.asked.includes(node));
    const served: Machine[] = [];
    for (const node of asked.toSorted((one, other) => rankOf(one) - rankOf(other))) {
      if (!run.engine.running || (this.hasWorked && !(asksAll && this.isDue(node)))) continue;
      if (this.send(node)) served.push(node);
    }
    this.learnFrom(served.filter((node) => this.isVoter(node)));
    return new Map(open.map((node) => [node, this.judge(node, asksAll)]));
  }

  private get doFollowersWrite(): boolean {
    const attempts = [...this.tried.values()].flatMap((each) => each.attempts);
    return attempts.some((attempt) => this.context.pattern.followersWrite(attempt));
  }

  private isVoter(node: Machine): boolean {
    const { members } = this.context.cluster;
    return !members.isLearner(node) && !members.isPassive(node);
  }

  /** A learner or a passive node must take writes only if it has done so as such. */
  private isDue(node: Machine): boolean {
    const { cluster, reader } = this.context;
    if (cluster.excuseOf(node) !== undefined) return false;
    if (this.isVoter(node)) return true;
    const hasHadOtherRole = cluster.members.isLearner(node) && cluster.members.hasVoted(node);
    return !hasHadOtherRole && reader.clients.writes.some((write) => write.node === node.name);
  }

  /** Two nodes may have led one after the other, so the first must then work once more. */
  private learnFrom([first, ...others]: readonly Machine[]): void {
    if (this.haveSeveralWorked || first === undefined || others.length === 0) return;
    if (others.length === 1 && !this.send(first)) return;
    this.haveSeveralWorked = true;
    const { attempts } = this.tried.get(first) ?? broken(`${first.name} has served without a trial`);
    for (const attempt of attempts) this.context.pattern.followersTake.add(kindOfWrite(attempt));
  }

  private send(node: Machine): boolean {
    const { reader } = this.context;
    const tried = reader.perform(this.stepsOn(node));
    if (tried === undefined) return false;
    this.tried.set(node, tried);
    this.hasWorked ||= tried.failed === undefined;
    return tried.failed === undefined;
  }

  /** After a failure the steps may go to any node, as the release of a lock must. */
  private *stepsOn(node: Machine): Steps<Tried> {
    const { first, script } = this.context.reader.clients;
    const steps = this.trial();
    const attempts: Attempt[] = [];
    let failed: Attempt | undefined;
    for (let next = steps.next(); !next.done;) {
      if (failed === undefined) first.node = node;
      const answer = yield next.value;
      // A node that takes writes need not serve reads.
      if (failed === undefined && typeof next.value !== 'number' && next.value.op !== 'get') {
        attempts.push(answer);
        if (!isOk(answer) || (answer.input.op === 'acquire' && !script.isProgress(answer))) failed = answer;
      }
      next = steps.next(answer);
    }
    return { attempts, failed };
  }

  private judge(node: Machine, asksAll: boolean): CheckResult {
    const { cluster, pattern } = this.context;
    const tried = this.tried.get(node);
    if (!this.hasWorked) return this.stalled();
    if (tried !== undefined && tried.failed === undefined) return this.prove(node, tried, asksAll);
    const failed = tried?.failed;
    if (failed === undefined || !asksAll || !this.isDue(node)) return cluster.excuseOf(node) ?? 'not-asked';
    if (this.isVoter(node) && !pattern.followersWrite(failed)) return 'leader-only';
    return rejectsWrites(node, failed.input, this.errorOf(failed));
  }

  private prove(node: Machine, { attempts }: Tried, asksAll: boolean): CheckResult {
    const { run, pattern } = this.context;
    const checks = checksIn(run.engine.world);
    for (const attempt of attempts) {
      const where = { partition: partitionOf(attempt), operation: nameOf(attempt.input) };
      checks.compared('member', STALLED.site, where);
      if (asksAll && pattern.followersWrite(attempt))
        checks.compared('member', REJECTED.site, { ...where, member: node.name });
    }
    return 'proved';
  }

  /** The node that has got furthest says most, because the others may only be followers. */
  private stalled(): Open {
    const [furthest] = [...this.tried.values()].sort((one, other) => other.attempts.length - one.attempts.length);
    const failed =
      furthest?.failed ?? this.context.reader.clients.history.at(-1) ?? broken('writes stall without any request');
    return stalledWrite(failed.input, this.errorOf(failed));
  }

  private errorOf(failed: Attempt): string {
    return isOk(failed) ? 'the lock is taken' : this.context.reader.clients.errorOf(nameOf(failed.input));
  }
}
