/** Gives the rules the states of a run, and ends the run at a breach that nothing excuses. */
import { nonEmpty } from '../../plan/finding-facts.ts';
import type { CodeStack } from '../../sim/events.ts';
import type { Machine } from '../../sim/host/machine.ts';
import type { Us } from '../../sim/time.ts';
import type { NodeState } from '../../system/definition/cluster.ts';
import { STATE_RULES } from '../../system/definition/state-rules.ts';
import type { ClusterRun } from '../../system/run/replication.ts';
import { notice } from '../checks/switches.ts';
import type { Membership } from '../members/membership.ts';
import type { StateInvariants } from '../states/state-invariants.ts';
import { RuleExcuses } from './excuses.ts';
import { logOf } from './log.ts';
import type { Breach, Report } from './report.ts';
import { LogRules } from './rules.ts';
import { logsAround, standingText } from './side-by-side.ts';

const IF_NOT_RAFT = "if your protocol is not Raft, set consensus: 'other'";

/** How a state was read. */
export interface Reading {
  /** When it was asked for. Undefined if the node reports each change. */
  readonly askedUs?: Us | undefined;
  /** The stack of the thread that reports it. */
  readonly stack?: () => CodeStack;
}

export class RuleWatch {
  readonly excuses: RuleExcuses;
  private readonly run: ClusterRun;
  private readonly invariants: StateInvariants;
  private rules: LogRules;
  /** A breach may come again with every state, and the trace needs its excuse only once. */
  private readonly excused = new Set<string>();
  /** A run goes on behind an accepted failure. */
  private readonly broken = new Set<string>();

  constructor(run: ClusterRun, members: Membership, invariants: StateInvariants) {
    this.run = run;
    this.invariants = invariants;
    this.excuses = new RuleExcuses(run, members);
    this.rules = this.newRules();
  }

  take({ name }: Machine, life: number, state: NodeState, { askedUs, stack }: Reading): void {
    const { engine, definition } = this.run;
    if (!engine.running) return;
    const report = { node: name, life, atUs: engine.world.nowUs, askedUs, state, log: logOf(state) };
    this.excuses.onReport(report);
    const breaches = this.rules.take(report, (node) => this.isRunning(node));
    for (const breach of breaches.filter(({ rule }) => this.invariants.isOn(rule))) {
      if (this.broken.has(breach.rule) || this.isExcused(breach)) continue;
      this.broken.add(breach.rule);
      const frames = stack?.() ?? [];
      if (engine.world.trace.recording) this.note(breach, report, frames);
      // The stack of one node says nothing about a rule that another has broken.
      const where = nonEmpty({ hookStack: breach.node === name ? frames.map((frame) => frame.name) : [] });
      const { hint, isOfRaft } = STATE_RULES.find((rule) => rule.name === breach.rule)!;
      const hints = [hint ?? [], isOfRaft && definition.consensus === undefined ? IF_NOT_RAFT : []].flat();
      const args = { breach: breach.sentence, hint: hints.join('; ') || undefined, ...where };
      this.invariants.fail(this.machine(breach.node), breach.rule, args);
      if (!engine.running) return;
    }
  }

  private isExcused(breach: Breach): boolean {
    const { rule, node, sentence, earlier, sinceUs = earlier?.atUs } = breach;
    const key = [rule, node, breach.forgetful, breach.support].join();
    const covers = this.excuses.coversOf(breach);
    if (this.excused.has(key) && covers.some(({ endsHistory }) => !endsHistory)) return true;
    const { excuses } = this.run.evidence;
    const now = excuses.now(this.machine(node).id);
    const suspicion = { ...now, fromUs: sinceUs ?? now.fromUs, finding: `"${rule}": ${sentence}` };
    const cover = excuses.coverOf(suspicion, covers);
    if (cover?.endsHistory) this.rules = this.newRules();
    else if (cover !== undefined) this.excused.add(key);
    return cover !== undefined;
  }

  private note({ rule, node, index, earlier, promisedTo, sinceUs }: Breach, report: Report, stack: CodeStack): void {
    const { trace, nowUs } = this.run.engine.world;
    const latest = [...this.rules.latest.values()];
    const reports = [...new Set([earlier ?? [], latest].flat())].sort(
      (one, other) => this.machine(one.node).id - this.machine(other.node).id,
    );
    const isPresent = (each: Report): boolean =>
      each === report || (latest.includes(each) && each.askedUs === undefined && this.isRunning(each.node));
    const seen = (each: Report) => ({ host: this.machine(each.node).id, atUs: each.atUs, words: standingText(each) });
    trace.note(nowUs, this.machine(node).id, `breaks the rule "${rule}"`, {
      type: 'broken-rule',
      rule,
      stack,
      last: seen(report),
      earlier: earlier && seen(earlier),
      promise: promisedTo === undefined ? undefined : { to: this.machine(promisedTo).id, byUs: sinceUs ?? nowUs },
      logs: logsAround(reports, index ?? report.log?.last ?? 0, isPresent),
    });
  }

  private newRules(): LogRules {
    const { definition, engine } = this.run;
    return new LogRules(
      definition.consensus,
      (name, rule) => this.invariants.compared({ name }, rule),
      (text) => notice(engine, text),
    );
  }

  private isRunning(node: string): boolean {
    return this.run.evidence.nodes.has(node);
  }

  private machine(name: string): Machine {
    return this.run.engine.world.machine(name)!;
  }
}
