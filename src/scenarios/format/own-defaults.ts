/** What a scenario of a user's system may leave out. This works on the file's YAML, before its form is checked. */

import type { System } from '../../engine/system.ts';
import { addedSystems } from '../../engine/systems/known.ts';
import { STRUCK_MARK } from '../../faults/triggers.ts';
import { isRecord } from '../../plan/input/json.ts';
import type { RunPlan } from '../../plan/plan.ts';

/** As the value of `resolve`, it stands for the steps under `operations.recovery` in the config. */
export const RECOVERY = '$recovery';

type Mapping = Record<string, unknown>;

const mappingsIn = (list: unknown): Mapping[] => (Array.isArray(list) ? list.filter(isRecord) : []);

function fill(mapping: Mapping, defaults: Mapping): void {
  for (const [key, value] of Object.entries(defaults)) mapping[key] ??= value;
}

/** Fills the defaults in, and leaves everything that has the wrong form to the check that follows. */
export function fillOwnDefaults(scenario: unknown): void {
  if (!isRecord(scenario)) return;
  const first = replicatedSystem();
  if (first !== undefined) fill(scenario, { system: first.id });
  if (!isUsers(String(scenario['system']))) return;
  const cluster = replicatedSystem(String(scenario['system']))?.own?.replicated;
  if (cluster !== undefined) fillReplicated(scenario, cluster.tolerates);
  if (cluster !== undefined && scenario['resolve'] === RECOVERY) {
    const within = `${cluster.tolerates['recoveryMs']}ms`;
    const steps = Object.entries(cluster.recovery.steps).map(([id, run]) => ({ id, run, timeout: within }));
    // Without a recovery this stays a string, which the check of the form rejects.
    if (steps.length > 0) Object.assign(scenario, { resolve: steps });
    fill(scenario, { recovered: { within } });
  }
  const { id } = scenario;
  fill(scenario, { title: id, why: scenario['title'] ?? id, covers: [id], severity: 'P2', cluster: { replicas: 1 } });
  fill(scenario, { signals: {}, diagnose: [], resolve: [], recovered: { within: '15m' }, variants: {} });
  const variants = isRecord(scenario['variants']) ? scenario['variants'] : {};
  if (Object.keys(variants).length === 0) variants['safe'] = {};
  const parts = [scenario, ...mappingsIn(Object.values(variants))];
  for (const part of parts) fillPart(part, String(scenario['system']));
  // An operator who only prepares has nothing to come back for.
  const hasDuties = parts.some((part) => [part['diagnose'], part['resolve']].flatMap(mappingsIn).length > 0);
  if (hasDuties) parts.forEach(fillOperator);
  const { fails, inject = scenario['inject'] } = Object(variants['literal']);
  if (isRecord(fails)) fill(fails, { adversary: mappingsIn(inject).map(({ label }) => label), seeds: 'every' });
}

/** The system of that name, or else the config's first, if it has a workload. */
export function replicatedSystem(name?: string): System | undefined {
  return addedSystems().find(({ id, own }) => own?.replicated !== undefined && id === (name ?? id));
}

/** Faults wait for a healthy cluster, and a parameter such as `-$driftPpm` gets its value from the config. */
function fillReplicated(scenario: Mapping, tolerates: Readonly<Record<string, number>>): void {
  const parts = [scenario, ...mappingsIn(Object.values(Object(scenario['variants'])))];
  if (parts.every((part) => part['resolve'] === undefined))
    fill(scenario, { recovered: { within: `${tolerates['recoveryMs']}ms` } });
  for (const fault of parts.flatMap((part) => mappingsIn(part['inject']))) {
    if (fault['at'] === undefined) fill(fault, { on: { mark: 'cluster-healthy' } });
    const params = isRecord(fault['params']) ? fault['params'] : {};
    for (const [key, value] of Object.entries(params)) {
      const [, minus, name = ''] = /^(-?)\$(\w+)$/.exec(String(value)) ?? [];
      if (Object.hasOwn(tolerates, name)) params[key] = (minus ? -1 : 1) * tolerates[name]!;
    }
  }
}

/** In a system without `state`, a host that is called `primary` keeps that name. */
function isRole(target: string, system: string): boolean {
  if (/^(any-replica|all-replicas|reacher)$/.test(target)) return true;
  const replicated = replicatedSystem(system);
  if (replicated === undefined || !/^(primary|backup|majority|half|in-line)$/.test(target)) return false;
  const hosts = replicated.hosts({ cluster: replicated.own!.cluster() as RunPlan['cluster'] });
  return replicated.own!.replicated!.caveats.length === 0 || !hosts.some(({ name }) => name === target);
}

export const isUsers = (system: string): boolean =>
  addedSystems().some(({ id, own }) => id === system && own !== undefined);

/** Without these, a run would pass in which no fault took effect, or in which an action waited in vain for an earlier one. */
function marksOfEffect(faults: readonly Mapping[]): string[] {
  const kinds = faults.map(({ fault }) => String(fault));
  const repeated = kinds.filter((kind, at) => kind.startsWith('action.') && kinds.indexOf(kind) < at);
  const labels = faults.filter((_, at) => repeated.includes(kinds[at]!)).map(({ label }) => label);
  return [...new Set(kinds.map((kind) => `fault:${kind}`)), ...labels.map((label) => `${STRUCK_MARK}${label}`)];
}

function fillPart(part: Mapping, system: string): void {
  const faults = mappingsIn(part['inject']);
  for (const fault of faults) {
    const { target, on } = fault;
    if (on === undefined) fill(fault, { at: '1m' });
    if (fault['fault'] === 'process.crash' && (fault['for'] ?? fault['until']) !== undefined) {
      fill(fault, { params: {} });
      if (isRecord(fault['params'])) fill(fault['params'], { restart: 'at-end' });
    }
    // Each host is a group of its name, which for a service also holds its further instances.
    if (typeof target === 'string' && /^[a-z][a-z0-9.-]*$/.test(target) && !isRole(target, system))
      fault['target'] = `all ${target}`;
  }
  if (faults.length > 0) fill(part, { must_reach: marksOfEffect(faults) });
  const { signals } = part;
  if (!isRecord(signals)) return;
  fill(signals, { must_fire: [] });
  fill(signals, { rules: [...new Set([...pagingIn(signals), ...[signals['may_fire'] ?? []].flat()])] });
}

const pagingIn = (signals: Mapping): unknown[] => mappingsIn(signals['must_fire']).map(({ id }) => id);

function fillOperator(part: Mapping): void {
  if (!isRecord(part['signals'])) return;
  const paging = pagingIn(part['signals']);
  fill(part, { operator: {} });
  const { operator } = part;
  if (!isRecord(operator)) return;
  if (paging.length > 0) fill(operator, { after_alert: paging, reaction: '1m' });
  else if (operator['after_fault'] === undefined) fill(operator, { start: '3m' });
}
