import type { Engine } from '../../engine/engine.ts';
import type { Attempt } from '../../engine/histories/workloads/attempt.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { itemAt } from '../../sim/invariant.ts';
import { type Stream, stream } from '../../sim/random.ts';
import type { Workload } from '../../system/definition/cluster.ts';
import { ADMIN, clientNames, lanesOf, WATCHER } from '../../system/definition/hosts.ts';
import type { Steps } from '../workloads/script.ts';

export interface Client {
  readonly machine: Machine;
  /** With `inFlight` a host has several clients, which this tells apart. */
  readonly lane: number;
  readonly draw: Stream;
  /** What it has to do before its usual work. */
  readonly tasks: Steps[];
  steps?: Steps;
  node: Machine;
  open?: Attempt | undefined;
  /** The number of the node's process at the call of that operation, if it was up. */
  process?: number | undefined;
  isIdle: boolean;
  /** The plan has asked for it, and it does nothing but its tasks. */
  readonly isFurther?: true;
  wasRefused?: boolean;
  /** It gives its next operation up after this time, instead of the workload's `timeoutMs`. */
  nextTimeoutMs?: number | undefined;
}

export function laneOf(seed: number, machine: Machine, lane: number, node: Machine): Client {
  const draw = stream(seed, lane === 0 ? machine.name : `${machine.name}/${lane}`);
  return { machine, lane, draw, tasks: [], node, isIdle: true };
}

export function clientsOf({ plan, world }: Engine, workload: Workload<unknown>, nodes: readonly Machine[]): Client[] {
  return [...clientNames(workload), WATCHER, ADMIN]
    .flatMap((name) => world.machine(name) ?? [])
    .flatMap((machine, at) =>
      Array.from({ length: lanesOf(workload, machine.name) }, (_, lane) =>
        laneOf(plan.seed, machine, lane, itemAt(nodes, (at + lane) % nodes.length)),
      ),
    );
}
