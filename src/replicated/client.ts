import type { Engine } from '../engine/engine.ts';
import type { Attempt } from '../engine/histories/workloads/attempt.ts';
import type { Machine } from '../sim/host/machine.ts';
import { type Stream, stream } from '../sim/random.ts';
import type { Workload } from '../system/definition/cluster.ts';
import { ADMIN, clientNames, lanesOf, WATCHER } from '../system/definition/hosts.ts';
import type { Steps } from './workloads/script.ts';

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
  isIdle: boolean;
  wasRefused?: boolean;
  /** It gives its next operation up after this time, instead of the workload's `timeoutMs`. */
  nextTimeoutMs?: number | undefined;
}

export function clientsOf({ plan, world }: Engine, workload: Workload<unknown>, nodes: readonly Machine[]): Client[] {
  return [...clientNames(workload), WATCHER, ADMIN]
    .flatMap((name) => world.machine(name) ?? [])
    .flatMap((machine, at) =>
      Array.from({ length: lanesOf(workload, machine.name) }, (_, lane) => ({
        machine,
        lane,
        draw: stream(plan.seed, lane === 0 ? machine.name : `${machine.name}/${lane}`),
        tasks: [],
        node: nodes[(at + lane) % nodes.length]!,
        isIdle: true,
      })),
    );
}
