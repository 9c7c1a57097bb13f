/** Gives the states of real nodes to the simulation's rules on logs, matches and votes. */
import type { NodeState } from '../../../system/definition/cluster.ts';
import type { SystemDefinition } from '../../../system/definition/programs.ts';
import type { ClusterRun } from '../../../system/run/replication.ts';
import type { Membership } from '../../members/membership.ts';
import { RuleExcuses } from '../../rules/excuses.ts';
import { logOf } from '../../rules/log.ts';
import type { Breach, Report } from '../../rules/report.ts';
import { LogRules } from '../../rules/rules.ts';
import { nowUs } from './notes.ts';

export class RealRules {
  private readonly rules: LogRules;
  private readonly excuses: RuleExcuses;
  private readonly current: ReadonlyMap<string, NodeState>;

  /** `current` has the states of the nodes that run. */
  constructor(definition: SystemDefinition, members: Membership, current: RealRules['current']) {
    this.rules = new LogRules(definition.consensus);
    this.current = current;
    // A real run has no damage and no planted bug, so only the config and changes of members excuse anything.
    const run = { definition, engine: { plan: {}, nemesis: { fireListeners: [] } } } as unknown as ClusterRun;
    this.excuses = new RuleExcuses(run, members);
  }

  /** Returns the breaches that nothing may excuse. */
  take(report: Omit<Report, 'atUs' | 'log'>): Breach[] {
    const { state } = report;
    const whole = { ...report, atUs: nowUs(), log: logOf(state) };
    this.excuses.onReport(whole);
    const breaches = this.rules.take(whole, (node) => this.current.has(node));
    return breaches.filter((breach) => this.excuses.coversOf(breach).length === 0);
  }
}
