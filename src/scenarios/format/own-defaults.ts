/** What a scenario of a user's system may leave out. This works on the file's YAML, before its form is checked. */

import { addedSystems } from '../../engine/systems/known.ts';
import { isRecord } from '../../plan/input/json.ts';

type Mapping = Record<string, unknown>;

const mappingsIn = (list: unknown): Mapping[] => (Array.isArray(list) ? list.filter(isRecord) : []);

function fill(mapping: Mapping, defaults: Mapping): void {
  for (const [key, value] of Object.entries(defaults)) mapping[key] ??= value;
}

/** Fills the defaults in, and leaves everything that has the wrong form to the check that follows. */
export function fillOwnDefaults(scenario: unknown): void {
  if (!isRecord(scenario) || !isUsers(String(scenario['system']))) return;
  const { id } = scenario;
  fill(scenario, { title: id, why: scenario['title'] ?? id, covers: [id], severity: 'P2', cluster: { replicas: 1 } });
  fill(scenario, { signals: {}, diagnose: [], resolve: [], recovered: { within: '15m' }, variants: {} });
  const variants = isRecord(scenario['variants']) ? scenario['variants'] : {};
  if (Object.keys(variants).length === 0) variants['safe'] = {};
  for (const part of [scenario, ...mappingsIn(Object.values(variants))]) fillPart(part);
  const { fails, inject = scenario['inject'] } = Object(variants['literal']);
  if (isRecord(fails)) fill(fails, { adversary: mappingsIn(inject).map(({ label }) => label), seeds: 'every' });
}

export const isUsers = (system: string): boolean =>
  addedSystems().some(({ id, own }) => id === system && own !== undefined);

function fillPart(part: Mapping): void {
  const faults = mappingsIn(part['inject']);
  for (const fault of faults) {
    const { target, on } = fault;
    if (on === undefined) fill(fault, { at: '1m' });
    // Each host is a group of its name, which for a service also holds its further instances.
    if (typeof target === 'string' && /^(?!(any-replica|all-replicas|reacher)$)[a-z][a-z0-9.-]*$/.test(target))
      fault['target'] = `all ${target}`;
  }
  // Without this, a run in which no fault took effect would pass.
  if (faults.length > 0) fill(part, { must_reach: [...new Set(faults.map(({ fault }) => `fault:${fault}`))] });
  const { signals } = part;
  if (!isRecord(signals)) return;
  fill(signals, { must_fire: [] });
  const paging = mappingsIn(signals['must_fire']).map(({ id }) => id);
  fill(signals, { rules: [...new Set([...paging, ...[signals['may_fire'] ?? []].flat()])] });
  fill(part, { operator: {} });
  if (isRecord(part['operator']))
    fill(part['operator'], paging.length > 0 ? { after_alert: paging, reaction: '1m' } : { start: '3m' });
}
