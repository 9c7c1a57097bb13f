import { checksIn } from '../../plan/facts/check-log.ts';
import { type Excuse, type ExcusedItem, isNoMember, type ReadBack } from '../../plan/read-back.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { broken } from '../../sim/invariant.ts';
import { MS, SECOND } from '../../sim/time.ts';
import type { ClusterRun } from '../../system/run/replication.ts';
import { type Attempts, type CheckResult, type CheckResults, isOpen, type Open } from '../checks/check.ts';

const PAUSE_US = 250 * MS;
const PAUSE_US_MAX = 2 * SECOND;

interface FailurePolicy {
  /** The fact about a node that excuses it from everything. */
  excuseOf(node: Machine): Excuse | undefined;
  /** Fails the run, unless a quorum is damaged and the item shows no wrong data. */
  fail(item: Open): void;
}

/** Runs the last checks on each node. Each ends as proved, as excused by a named fact, or as the run's failure. */
export class FinalChecks {
  private readonly run: ClusterRun;
  private readonly policy: FailurePolicy;
  private readonly outcomes: ReadonlyMap<Attempts, CheckResults>;
  /** The nodes that had an excuse when they were last looked at. */
  private readonly excused = new Set<Machine>();

  /** The checks are made in their order, so the first that fails names the finding. */
  constructor(run: ClusterRun, policy: FailurePolicy, checks: readonly Attempts[]) {
    this.run = run;
    this.policy = policy;
    this.outcomes = new Map(checks.map((check) => [check, new Map()]));
  }

  runAll(): this {
    const { engine } = this.run;
    while (engine.running) {
      const check = [...this.outcomes.keys()].find((each) => this.pending(each).length > 0);
      if (check === undefined) break;
      engine.recoveries.await(() => {
        this.retry(check);
        return engine.running;
      });
    }
    return this;
  }

  private resultsOf(check: Attempts): CheckResults {
    return this.outcomes.get(check) ?? broken(`the check of the ${check.item} has not begun`);
  }

  outcomeOf(item: string, node: Machine): CheckResult | undefined {
    for (const [check, outcomes] of this.outcomes) if (check.item === item) return outcomes.get(node);
    return undefined;
  }

  /** To be called after `runAll`. A dump proves the data of a node that serves no reads. */
  readBack(nodes: readonly Machine[]): ReadBack {
    const excused: ExcusedItem[] = [];
    let members = 0;
    let proved = 0;
    for (const node of nodes) {
      const absence = this.policy.excuseOf(node);
      const shown = this.outcomeOf('dump', node) === 'proved' ? 'proved' : this.outcomeOf('data', node);
      const data = isNoMember(absence) ? absence : shown;
      const watch = this.outcomeOf('watch', node) ?? 'proved';
      if (!isNoMember(absence)) members++;
      if (data === 'proved') proved++;
      else excused.push({ node: node.name, item: 'data', excuse: data as Excuse });
      if (data !== 'proved' && this.outcomeOf('dump', node) === 'blind-dump')
        excused.push({ node: node.name, item: 'dump', excuse: 'blind-dump' });
      if (data === 'proved' && watch !== 'proved')
        excused.push({ node: node.name, item: 'watch', excuse: watch as Excuse });
    }
    return { proved, members, excused };
  }

  /** Retries a check until it has ended for one node. The others then have their whole time again. */
  private retry(check: Attempts): void {
    const { engine, evidence, waitFor } = this.run;
    const { world } = engine;
    const outcomes = this.resultsOf(check);
    const [fromUs, forUs] = [world.nowUs, engine.patienceUs + (check.extraMs ?? 0) * MS];
    const pendingAtFirst = this.pending(check).length;
    for (let attempt = 1; engine.running; attempt++) {
      const untilUs = Math.max(fromUs, evidence.exits.putOff.restartedUs) + forUs;
      const isLast = world.nowUs >= untilUs;
      for (const [node, outcome] of check.attempt(this.pending(check), isLast)) {
        outcomes.set(node, outcome);
        if (outcome === 'proved' && engine.running) check.count(checksIn(world), node.name);
      }
      const pending = this.pending(check);
      if (pending.length === 0 || !engine.running) return;
      const items = pending.map((node) => outcomes.get(node)).filter(isOpen);
      if (isLast && items.length >= pendingAtFirst) {
        // Missing data is the graver finding.
        this.policy.fail(
          items.find(({ lacking }) => lacking !== undefined) ?? items[0] ?? broken('a check fails without a finding'),
        );
        for (const node of pending) outcomes.set(node, 'damaged-quorum');
        return;
      }
      const pauseUs = Math.min(attempt * PAUSE_US, PAUSE_US_MAX);
      waitFor(() => check.isMet?.() === true, Math.min(untilUs, world.nowUs + pauseUs));
      if (world.nowUs >= untilUs) engine.losePatience();
      if (this.pending(check).length !== pendingAtFirst) return;
    }
  }

  /** Applies the present excuses, and returns the nodes that have yet to pass. One that rejoins repeats every check. */
  private pending(check: Attempts): Machine[] {
    const outcomes = this.resultsOf(check);
    return check.nodes.filter((node) => {
      const excuse = this.policy.excuseOf(node);
      if (excuse !== undefined) this.excused.add(node);
      else if (this.excused.delete(node)) for (const each of this.outcomes.values()) each.delete(node);
      if (outcomes.has(node) && !isOpen(outcomes.get(node))) return false;
      if (excuse === undefined || check.triesExcused) return true;
      outcomes.set(node, excuse);
      return false;
    });
  }
}
