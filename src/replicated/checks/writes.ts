/**
 * One acknowledged write shows that some node leads. These checks demand more: each kind of write must work again, in
 * each partition and size, and through each member unless only a leader takes it.
 */

import { allows } from '../../engine/histories/workloads/allowances.ts';
import { type Attempt, isOk, nameOf, partitionOf } from '../../engine/histories/workloads/attempt.ts';
import { kindOf } from '../../engine/histories/workloads/kind-table.ts';
import { checksIn } from '../../plan/facts/check-log.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { kindOfWrite } from '../clients/serving-pattern.ts';
import type { Steps, Trial } from '../workloads/script.ts';
import type { Values } from '../workloads/values.ts';
import {
  type Check,
  type CheckResult,
  type CheckResults,
  type Open,
  REJECTS_WRITES,
  rejectsWrites,
  STALLED_WRITE,
  stalledWrite,
} from './check.ts';
import type { CheckContext } from './context.ts';

/** What one node has done with a trial. */
interface Tried {
  readonly attempts: readonly Attempt[];
  readonly failed: Attempt | undefined;
}

export function writeChecks(context: CheckContext, isLast: boolean): Check[] {
  const { script, first, values, workload } = context.reader.clients;
  const checks: WriteCheck[] = [];
  if (context.cluster.mayBeUnavailable) return checks;
  const trials = script.trials(first.draw, isLast);
  const large = values.hasLarge ? [() => withLargeValues(trials[0]!(), values, workload.valueBytesMax)] : [];
  for (const trial of [...trials, ...large]) checks.push(new WriteCheck(context, trial, checks[0]));
  return checks;
}

/** Most values are small, so a write that is merely repeated would get through with one of those. */
function* withLargeValues(steps: Steps<unknown>, values: Values, bytes: number): Steps {
  for (let next = steps.next(); !next.done; next = steps.next(yield next.value))
    if (typeof next.value !== 'number') values.enlarge(next.value, bytes);
}

class WriteCheck implements Check {
  readonly item = 'writes';
  readonly triesExcused = true;
  readonly nodes: readonly Machine[];
  readonly extraMs: number;
  private readonly context: CheckContext;
  private readonly trial: Trial;
  /** The check of the plainest write. Followers that reject that one are not bothered with the others. */
  private readonly plain: WriteCheck | undefined;
  private readonly tried = new Map<Machine, Tried>();
  private hasWorked = false;
  private haveSeveralWorked = false;

  constructor(context: CheckContext, trial: Trial, plain: WriteCheck | undefined) {
    const workload = context.run.definition.workload!;
    this.context = context;
    this.trial = trial;
    this.plain = plain;
    this.nodes = context.cluster.members.serving;
    this.extraMs = kindOf(workload).heldMs ?? 0;
  }

  attempt(open: readonly Machine[]): CheckResults {
    const { cluster, reader, run } = this.context;
    const asksAll = !allows(run.definition.workload!, REJECTS_WRITES) && this.plain?.doFollowersWrite !== false;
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
  private learnFrom(served: readonly Machine[]): void {
    if (this.haveSeveralWorked || served.length < 2 || (served.length === 2 && !this.send(served[0]!))) return;
    this.haveSeveralWorked = true;
    for (const attempt of this.tried.get(served[0]!)!.attempts)
      this.context.pattern.followersTake.add(kindOfWrite(attempt));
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
    if (tried === undefined || !asksAll || !this.isDue(node)) return cluster.excuseOf(node) ?? 'not-asked';
    const failed = tried.failed!;
    if (this.isVoter(node) && !pattern.followersWrite(failed)) return 'leader-only';
    return rejectsWrites(node, failed.input, this.errorOf(failed));
  }

  private prove(node: Machine, { attempts }: Tried, asksAll: boolean): CheckResult {
    const { run, pattern } = this.context;
    const checks = checksIn(run.engine.world);
    for (const attempt of attempts) {
      const where = { partition: partitionOf(attempt), operation: nameOf(attempt.input) };
      checks.compared('member', STALLED_WRITE, where);
      if (asksAll && pattern.followersWrite(attempt))
        checks.compared('member', REJECTS_WRITES, { ...where, member: node.name });
    }
    return 'proved';
  }

  /** The node that has got furthest says most, because the others may only be followers. */
  private stalled(): Open {
    const [furthest] = [...this.tried.values()].sort((one, other) => other.attempts.length - one.attempts.length);
    const failed = furthest?.failed ?? this.context.reader.clients.history.at(-1)!;
    return stalledWrite(failed.input, this.errorOf(failed));
  }

  private errorOf(failed: Attempt): string {
    return isOk(failed) ? 'the lock is taken' : this.context.reader.clients.errorOf(nameOf(failed.input));
  }
}
