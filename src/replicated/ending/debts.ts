import type { Excuse, ExcusedItem, ReadBack } from '../../plan/read-back.ts';
import { isNoMember } from '../../plan/read-back.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { MS, SECOND } from '../../sim/time.ts';
import type { ClusterRun } from '../../system/run/replication.ts';
import { type Duty, isOpen, type Open, type Outcome, type Outcomes } from './duty.ts';

const PAUSE_US = 250 * MS;
const PAUSE_US_MAX = 2 * SECOND;

interface Creditor {
  /** The fact about a node that excuses it from everything. */
  excuseOf(node: Machine): Excuse | undefined;
  /** Fails the run, unless a quorum is damaged and the item shows no wrong data. */
  fail(item: Open): void;
}

/** The list of what each node still owes. Each item ends as proved, as excused by a named fact, or as the run's failure. */
export class Debts {
  private readonly run: ClusterRun;
  private readonly creditor: Creditor;
  private readonly outcomes: ReadonlyMap<Duty, Outcomes>;
  /** The nodes that had an excuse when they were last looked at. */
  private readonly excused = new Set<Machine>();

  /** The duties are collected in their order, so the first that fails names the finding. */
  constructor(run: ClusterRun, creditor: Creditor, duties: readonly Duty[]) {
    this.run = run;
    this.creditor = creditor;
    this.outcomes = new Map(duties.map((duty) => [duty, new Map()]));
  }

  collect(): this {
    while (this.run.engine.running) {
      const duty = [...this.outcomes.keys()].find((each) => this.owing(each).length > 0);
      if (duty === undefined) break;
      this.closeSome(duty);
    }
    return this;
  }

  outcomeOf(item: Duty['item'], node: Machine): Outcome | undefined {
    for (const [duty, outcomes] of this.outcomes) if (duty.item === item) return outcomes.get(node);
    return undefined;
  }

  /** To be called when everything has been collected. A dump proves the data of a node that serves no reads. */
  readBack(nodes: readonly Machine[]): ReadBack {
    const excused: ExcusedItem[] = [];
    let members = 0;
    let proved = 0;
    for (const node of nodes) {
      const absence = this.creditor.excuseOf(node);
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

  /** Retries a duty until one of its items has ended. The others then have their whole time again. */
  private closeSome(duty: Duty): void {
    const { engine, waitFor } = this.run;
    const { world } = engine;
    const outcomes = this.outcomes.get(duty)!;
    const untilUs = world.nowUs + engine.subject.restUsMax + (duty.extraMs ?? 0) * MS;
    const owedAtFirst = this.owing(duty).length;
    for (let round = 1; engine.running; round++) {
      const isLast = world.nowUs >= untilUs;
      for (const [node, outcome] of duty.attempt(this.owing(duty), isLast)) outcomes.set(node, outcome);
      const owing = this.owing(duty);
      if (owing.length === 0 || !engine.running) return;
      const items = owing.map((node) => outcomes.get(node)).filter(isOpen);
      if (isLast && items.length >= owedAtFirst) {
        // Missing data is the graver finding.
        this.creditor.fail(items.find(({ lacking }) => lacking !== undefined) ?? items[0]!);
        for (const node of owing) outcomes.set(node, 'damaged-quorum');
        return;
      }
      const pauseUs = Math.min(round * PAUSE_US, PAUSE_US_MAX);
      waitFor(() => duty.isMet?.() === true, Math.min(untilUs, world.nowUs + pauseUs));
      if (this.owing(duty).length !== owedAtFirst) return;
    }
  }

  /** Applies the present excuses, and returns the nodes whose item is open. One that is a member again owes everything. */
  private owing(duty: Duty): Machine[] {
    const outcomes = this.outcomes.get(duty)!;
    return duty.nodes.filter((node) => {
      const excuse = this.creditor.excuseOf(node);
      if (excuse !== undefined) this.excused.add(node);
      else if (this.excused.delete(node)) for (const each of this.outcomes.values()) each.delete(node);
      if (outcomes.has(node) && !isOpen(outcomes.get(node))) return false;
      if (excuse === undefined || duty.triesExcused) return true;
      outcomes.set(node, excuse);
      return false;
    });
  }
}
