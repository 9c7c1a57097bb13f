import { systemOf } from '../../cluster/registry/registry.ts';
import type { Engine } from '../../engine/engine.ts';
import type { Operations } from '../../engine/operations.ts';
import type { Reach } from '../../engine/reach.ts';
import { startTimeDaemons } from '../../engine/time-daemons.ts';
import type { CommandRecord } from '../../plan/result.ts';
import { UserError } from '../../plan/user-error.ts';
import type { RuleSet } from '../../platform/alerts/rule.ts';
import { loadRuleSet, type RuleFileText } from '../../platform/alerts/rule-file.ts';
import { SCRAPE_INTERVAL_US } from '../../platform/alerts/scrape.ts';
import { HOUR } from '../../sim/time.ts';
import { ruleFiles } from '../format/files.ts';
import { Operator } from '../operator/operator.ts';
import { type Watcher, watchedCommands } from '../watcher.ts';
import { alertClears, alertFires, noFalseAlert } from './alert-properties.ts';
import { Gates } from './gates.ts';
import { Monitor } from './monitor.ts';
import { recoversInTime } from './recovers.ts';
import { ruleNotes } from './rule-notes.ts';
import { RuleSources } from './rule-sources.ts';

/** A user's runbook may ask Prometheus for a longer range than any rule reads. */
const QUERIED_US = 6 * HOUR;

/** What stands around a system in a scenario. */
export interface Stage {
  readonly engine: Engine;
  readonly operations: Operations;
  readonly monitor: Monitor;
  /** null in a plan without steps. */
  readonly operator: Operator<unknown> | null;
  /** Alerts that must fire. */
  readonly paging: readonly string[];
}

/** Sets up monitoring, time daemons, the operator and the properties of a scenario, and starts system and faults. */
export function stage(engine: Engine, watcher: Watcher | null): Stage {
  const { plan, subject } = engine;
  const commands = (): readonly CommandRecord[] => operator?.records ?? [];
  const operations = subject.operate?.({
    alerts: () => shown.records(),
    pending: () => shown.engine.states().flatMap(({ id, phase }) => (phase === 'pending' ? [id] : [])),
    commands,
    rules: () => ({ files, metrics: rules.metrics }),
    query: (text, atUs) => shown.query(text, atUs),
  });
  if (operations === undefined) {
    throw new UserError(`system ${plan.system} has neither metrics nor commands`, 'leave out signals and steps');
  }
  const hosts = systemOf(plan).hosts(plan);
  const monitorHost = hosts.findIndex(({ role }) => role === 'monitor');
  const files: RuleFileText[] = ruleFiles(plan.system, plan.alerts?.files, operations.rulesFolder);
  const rules: RuleSet = loadRuleSet(files, new Set(plan.alerts?.rules));
  const monitor: Monitor = new Monitor(engine, monitorHost, rules);
  // The operator of a user's system sees all of the team's rules at work. Only those that the scenario lists are judged.
  const shown: Monitor = operations.offered
    ? new Monitor(engine, monitorHost, loadRuleSet(files), QUERIED_US)
    : monitor;
  const sources =
    operations.offered &&
    new RuleSources(rules, operations.offered, (expr) => shown.history(expr, engine.nemesis.firstFiredUs));
  engine.repeat(SCRAPE_INTERVAL_US, () => {
    const targets = operations.targets();
    if (shown !== monitor) shown.tick(targets);
    for (const id of monitor.tick(targets)) engine.world.mark(`alert:${id}`, -1);
    engine.tell({ kind: 'scraped' });
    return SCRAPE_INTERVAL_US;
  });
  watcher?.monitored(monitor);
  startTimeDaemons(engine);
  const operator = plan.operator === null ? null : hire(engine, operations.reach, watcher);
  const paging = plan.alerts?.mustFire.map(({ id }) => id) ?? [];
  engine.properties.push(
    alertFires(engine, monitor, sources),
    ...(sources === undefined ? [] : [sources.deadRules(engine)]),
    noFalseAlert(engine, monitor),
    alertClears(engine, monitor),
    ruleNotes(engine, monitor, rules),
    recoversInTime(engine),
    new Gates(engine, { pagedUs: () => monitor.firstFiringUs(paging), commands, acts: operations.acts ?? [] }),
    ...(operations.properties ?? []),
  );
  subject.start();
  operations.start?.();
  if (subject.isBooting) subject.comeUp!();
  else engine.nemesis.start();
  return { engine, operations, monitor, operator, paging };
}

function hire(engine: Engine, reach: Reach<unknown>, watcher: Watcher | null): Operator<unknown> {
  const table = watcher === null ? reach.table : watchedCommands(reach.table, watcher);
  const operator = new Operator(engine, { ...reach, table });
  watcher?.hired(operator.records);
  return operator;
}
