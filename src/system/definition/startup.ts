/** The keys of a definition that bring a system up. docs/reference/linux-programs.md describes them. */
import type { World } from './definition.ts';

/** A port on which every node listens, a line that every node has printed, or a condition on the whole world. */
export type Readiness =
  'first-write' | { readonly port: number } | { readonly line: RegExp } | ((world: World) => boolean);

/** How a system comes up. Each `Step` is a program on the host `setup`, and is repeated until it exits with 0. */
export interface Startup<Step> {
  /** Runs once after the first start of the services, for example to initiate the cluster. Several steps run in order. */
  readonly setup?: Step | readonly Step[];
  /** Runs after every start of a node, for example to unseal it. The variable `NODE` names the node. */
  readonly afterStart?: Step;
  /** No fault comes before this holds, and the times of faults count from then. A program must succeed for each `NODE`. */
  readonly ready?: Readiness | Step;
  /** Whether seven of eight seeds start from the disks of a cluster that was set up once. The default is true with `setup` or a costly first boot. */
  readonly saveDisks?: boolean;
}

export const SETUP_HOST = 'setup';

export function hasStartup({ setup, afterStart, ready, jobs }: Startup<unknown> & { readonly jobs?: object }): boolean {
  return (setup ?? afterStart ?? ready ?? jobs) !== undefined;
}

export function isReadiness(ready: unknown): ready is Readiness {
  if (ready === 'first-write' || typeof ready === 'function') return true;
  return Object.hasOwn(Object(ready), 'port') || Object.hasOwn(Object(ready), 'line');
}

/** The programs of the host `setup` in their order, each with the key that names it. */
export function stepsOf<Step>({ setup = [], afterStart, ready }: Startup<Step>): [key: string, step: Step][] {
  const given = { setup, afterStart, ready: isReadiness(ready) ? undefined : ready };
  return Object.entries(given).flatMap(([key, steps = []]) =>
    ([steps].flat() as Step[]).map((step): [string, Step] => [key, step]),
  );
}
