/** What the plans of a system with pods have: settings for addresses and names, and a strategy that replaces pods. */

import { endOf, next } from '../../faults/script.ts';
import { SEEDS_OF } from '../../faults/search/weights.ts';
import type { RunPlan, Trigger } from '../../plan/plan.ts';
import { stream } from '../../sim/random.ts';
import { MS, SECOND, type Us } from '../../sim/time.ts';
import { GRACE_SECONDS, POD_REPLACED, type Pod, podsOf } from '../definition/pods.ts';
import type { Moves, Script } from './moves.ts';
import type { Ground, Strategy } from './strategy.ts';

type Settings = NonNullable<RunPlan['settings']>;
type Defined = Parameters<typeof podsOf>[0];

/** Whether a replaced pod's address is `kept`, `new`, or `reused` from another pod where one is vacant. */
export const POD_ADDRESSES = 'podAddresses';
export const ADDRESS_CHOICES = ['kept', 'new', 'reused'];
/** For how long the cluster's name server keeps an answer. */
export const DNS_CACHE = 'dnsCacheMs';

const DELETION = 'process.terminate';
/** What a new pod gets to become ready, beside the delays of its probes, before the plan goes on. */
const START_SECONDS = 60;

/** These hold in plans that were stored without such settings. */
export function usualPodSettings(definition: Defined): Settings {
  return podsOf(definition).some(Boolean) ? { [POD_ADDRESSES]: 'kept', [DNS_CACHE]: 0 } : {};
}

/** Kubernetes' documentation gives 30 s for the cache. Most runs have less, because waiting for it is dear. */
export function podSettings(seed: number, definition: Defined): Settings {
  if (!podsOf(definition).some(Boolean)) return {};
  const draw = stream(seed, 'pods');
  return {
    [POD_ADDRESSES]: draw.pick(['new', 'new', 'reused']),
    [DNS_CACHE]: draw.pick([1_000, 5_000, 5_000, 30_000]),
  };
}

export function withPodSettings(plan: RunPlan, definition: Defined): RunPlan {
  return { ...plan, settings: { ...podSettings(plan.seed, definition), ...plan.settings } };
}

function replacementUs({ graceSeconds = GRACE_SECONDS, startupProbe, readinessProbe }: Pod): Us {
  const delays = [startupProbe, readinessProbe].map((probe) => probe?.initialDelaySeconds ?? 0);
  return (graceSeconds + Math.max(...delays) + START_SECONDS) * SECOND;
}

/** Deletes the pods of each group together, when those of the group before it are ready again. */
function replaceInTurn(script: Script, groups: readonly number[][], first: Trigger, eachUs: Us): void {
  let trigger = first;
  for (const hosts of groups) {
    const label = script.add(DELETION, trigger, { kind: 'hosts', hosts }, {}, eachUs);
    script.end([label], next(POD_REPLACED, label, 0, hosts.length));
    trigger = endOf(label, script.draw.int(0, SECOND));
  }
}

/** Its plans take turns: all pods together, and then some of them one at a time, as when nodes are drained. */
export function podStrategies({ definition, baseline }: Ground, moves: Moves): Strategy[] {
  const pods = podsOf(definition);
  const hosts = moves.nodes.filter((host) => pods[host] !== undefined);
  if (hosts.length === 0 || !moves.kinds.includes(DELETION)) return [];
  const eachUs = Math.max(...hosts.map((host) => replacementUs(pods[host]!)));
  // The nodes must have some data, and the clients must still be at work.
  const workUs = Math.min(baseline.untilUs - baseline.fromUs, (definition.given.durationMs ?? Infinity) * MS);
  const earlyUs = Math.floor(Math.min(2 * SECOND, 0.8 * workUs));
  const name = 'replacement';
  const plan: Strategy['plan'] = (blank, turn) => {
    const write = (script: Script): void => {
      const { draw } = script;
      const some = draw.shuffle(hosts).slice(0, draw.int((hosts.length >> 1) + 1, hosts.length));
      const groups = turn % 2 === 0 ? [hosts] : some.map((host) => [host]);
      replaceInTurn(script, groups, { kind: 'at', atUs: baseline.fromUs + draw.int(earlyUs >> 1, earlyUs) }, eachUs);
    };
    const written = moves.strategy(name, 0, write).plan(blank, turn);
    return { ...written, faultPhaseUs: written.faultPhaseUs + written.faults.length * eachUs };
  };
  return [{ name, share: SEEDS_OF[name], isLong: true, plan }];
}
