/**
 * Which keys of `promises` a run is held to. The config decides where it names a key. Otherwise the plan does, which has
 * the defaults with their bounds, so that a replay needs no run without faults and an older plan gets none of them.
 */

import { kindOf } from '../../engine/histories/workloads/kind-table.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { MS, type Us } from '../../sim/time.ts';
import type { Resolved } from '../../system/definition/defaults.ts';
import type { Definition } from '../../system/definition/definition.ts';
import { nodeHostsOf } from '../../system/definition/hosts.ts';
import { placeOf } from '../../system/definition/settings.ts';
import type { ClusterRun } from '../../system/run/replication.ts';
import type { PromiseKey } from './check.ts';
import { CONVERGENCE } from './convergence.ts';
import { isOnByDefault } from './switches.ts';

type Bound<Key extends PromiseKey> = Exclude<NonNullable<Resolved['promises']>[Key], false | undefined>;
type Defaults = NonNullable<RunPlan['promises']>;

/** The writes of correct stores have been up to about three times as slow after a fault. */
export const USUAL_SLOWDOWN = 10;
/** A few elections with split votes fit into this time, at the usual timeouts of about a second. */
export const OUTAGE_MS_MIN = 4_000;
/** A member may have to start, to wait for an election, and to fetch what it has missed. */
const OUTAGES_IN_CATCH_UP = 3;

/** The first write has waited for a start and an election. Typical elections are no measure, because the slowest take many times as long. */
export function defaultsAfter(firstWriteUs: Us): Defaults {
  const outageMs = Math.max(OUTAGE_MS_MIN, 100 * Math.ceil((2 * firstWriteUs) / (100 * MS)));
  return { idleCatchUp: true, slowdownMax: USUAL_SLOWDOWN, outageMs, catchUpMs: OUTAGES_IN_CATCH_UP * outageMs };
}

const nodesMinOf = (key: string): number => (key === 'slowdownMax' ? 1 : key === 'catchUpMs' ? 2 : 3);

/** In a config with several clusters, a promise holds for those that are large enough. */
export function withFittingPromises<Given extends Definition<unknown>>(definition: Given): Given {
  const nodes = placeOf(Object(definition)) === undefined ? Infinity : nodeHostsOf(definition).length;
  if (nodes >= 3) return definition;
  const fitting = Object.entries(definition.promises ?? {}).filter(
    ([key, bound]) => !bound || nodes >= nodesMinOf(key),
  );
  return { ...definition, promises: Object.fromEntries(fitting), healQuorum: false };
}

/** Why no run could break this promise. The words follow its name. */
export function obstacleTo(key: PromiseKey, bound: number | true, definition: Resolved): string | undefined {
  const { workload, state, properties, faultMsMax, timeoutMs, faults, groups } = definition;
  const isAmong = (...keys: PromiseKey[]): boolean => keys.includes(key);
  if (workload === undefined) return 'needs a `workload`';
  const nodesMin = nodesMinOf(key);
  if (nodeHostsOf(definition).length < nodesMin) return `needs at least ${nodesMin === 2 ? 'two' : 'three'} nodes`;
  if (isAmong('stableLeader', 'idleCatchUp', 'catchUpMs') && state === undefined) return 'needs `state`';
  if (isAmong('idleCatchUp', 'catchUpMs') && properties?.[CONVERGENCE.name] === false)
    return `needs the property "${CONVERGENCE.name}"`;
  const { hasData, mayRefuse } = kindOf(workload);
  if (key === 'outageMs' ? mayRefuse : isAmong('slowdownMax', 'partialOutageMs', 'nodeOutageMs') && !hasData)
    return `cannot be checked with the workload ${workload.kind}`;
  if (isAmong('outageMs', 'partialOutageMs', 'nodeOutageMs') && Number(bound) >= faultMsMax)
    return `must be below faultMsMax, which is ${faultMsMax}`;
  if (key === 'catchUpMs' && Number(bound) >= timeoutMs) return `must be below timeoutMs, which is ${timeoutMs}`;
  if (key === 'partialOutageMs' && (groups !== undefined || !faults.includes('net.partition')))
    return 'needs the fault net.partition, and cannot be checked with `groups`';
  if (key === 'nodeOutageMs' && (workload.burstMax === 0 || !faults.includes('net.partition')))
    return 'needs the fault net.partition, and a burstMax above 0';
  return undefined;
}

/** Why a default does not hold. Only some designs let a quorum go on as soon as it has elected a leader. */
function obstacleToDefault(key: PromiseKey, bound: number | true, definition: Resolved): string | undefined {
  const obstacle = obstacleTo(key, bound, definition);
  if (obstacle !== undefined || key !== 'outageMs') return obstacle;
  if (definition.state === undefined) return 'needs `state`, or a time of your own';
  if (definition.groups !== undefined) return 'needs a time of your own with `groups`';
  return definition.writesNeedQuorum === false ? 'needs a time of your own without a quorum' : undefined;
}

const defaultOf = ({ engine }: ClusterRun, key: PromiseKey): number | true | undefined =>
  isOnByDefault(key) ? engine.plan.promises?.[key] : undefined;

/** Undefined if this run is not held to that promise. */
export function promised<Key extends PromiseKey>(run: ClusterRun, key: Key): Bound<Key> | undefined {
  const given = run.definition.promises?.[key];
  const bound = given ?? defaultOf(run, key);
  if (bound === undefined || bound === false) return undefined;
  const holds = given !== undefined || obstacleToDefault(key, bound, run.definition) === undefined;
  return holds ? (bound as Bound<Key>) : undefined;
}

/** The reason to list under `Left out`, unless some run makes the check. Nothing is listed for a promise that nobody has made. */
export function whyUnchecked(run: ClusterRun, key: PromiseKey): string | undefined {
  if (promised(run, key) !== undefined) return 'no run had an occasion';
  const bound = defaultOf(run, key);
  if (bound === undefined) return undefined;
  if (run.definition.promises?.[key] === false) return 'the config has false under "promises"';
  return `it ${obstacleToDefault(key, bound, run.definition)}`;
}
