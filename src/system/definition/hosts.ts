import { hasWatches } from '../../engine/histories/workloads/check.ts';
import type { Workload } from './cluster.ts';
import { resolvedWorkload } from './defaults.ts';
import type { Definition } from './definition.ts';

/** The client that runs the adapter's actions, and reads the states through it. */
export const ADMIN = 'workload-admin';
/** The client that holds the watches. */
export const WATCHER = 'workload-watcher';
/** What the name of a fault begins with that runs an action. */
export const ACTION = 'action.';
/** The action that takes its node out of the cluster. Such a node often exits, so it cannot report that itself. */
export const REMOVE = 'remove';
/** The actions that make their node a member, and a learner a voter. */
export const ADD = 'add';
export const PROMOTE = 'promote';
/** The step under `rejoin` that starts the node's service. All others are actions. */
export const START = 'start';

export function clientNames(workload: Workload<unknown>): string[] {
  return Array.from({ length: resolvedWorkload(workload).clients }, (_, at) => `workload-${at + 1}`);
}

/** For messages: the adapter with its file or executable. */
export function adapterName({ adapter }: Workload<unknown>): string {
  if (typeof adapter === 'function') return 'the adapter';
  const { entry = adapter, command, image } = Object(adapter);
  return `the adapter ${String(image ?? command?.[0] ?? entry)
    .split('/')
    .at(-1)}`;
}

export const changesMembers = (action: string): boolean => [ADD, PROMOTE, REMOVE].includes(action);

/** The names about which two lists of members disagree. */
export const inOnlyOne = (one: readonly string[], other: readonly string[]): string[] =>
  [...one, ...other].filter((name) => one.includes(name) !== other.includes(name));

/** The faults of a definition that run actions. */
export function actionFaultsOf({ faults = [], strikes = [] }: Definition<unknown>): string[] {
  return [...new Set([...faults, ...strikes.map(({ fault }) => fault)])].filter((kind) => kind.startsWith(ACTION));
}

/** The numbers of the hosts that make up the cluster. */
export function nodeHostsOf(definition: Definition<unknown>): number[] {
  const { services, groups } = definition;
  const nodes = groups === undefined ? definition.nodes : Object.values(groups).flatMap((group) => group.nodes);
  return Object.keys(services).flatMap((name, host) => (nodes === undefined || nodes.includes(name) ? [host] : []));
}

export function workloadHostsOf(definition: Definition<unknown>): string[] {
  if (definition.workload === undefined) return [];
  const hasActions = actionFaultsOf(definition).length > 0 || definition.rejoin?.steps.some((step) => step !== START);
  return [
    ...clientNames(definition.workload),
    ...(hasWatches(definition.workload) ? [WATCHER] : []),
    ...(hasActions || definition.state === 'adapter' ? [ADMIN] : []),
  ];
}

/** The definition with a host for each client of its workload, which runs the adapter. */
export function withWorkloadHosts<Given extends Definition<unknown>>(
  definition: Given,
  adapter: unknown = definition.workload?.adapter,
): Given {
  const { workload, clients } = definition;
  if (workload === undefined) return definition;
  const added = workloadHostsOf(definition).map((name) => [name, adapter]);
  return { ...definition, clients: { ...clients, ...Object.fromEntries(added) } };
}

/** How many operations a host of the workload has under way at once. */
export function lanesOf(workload: Workload<unknown>, host: string): number {
  return clientNames(workload).includes(host) ? resolvedWorkload(workload).inFlight : 1;
}

/** All hosts of a definition in the order of their numbers. */
export function partsOf<Part>({ services, clients, auditors }: Definition<Part>): [name: string, part: Part][] {
  return Object.entries({ ...services, ...clients, ...auditors });
}

/** The names of the actions that may run at any time. */
export function maintenanceOf({ faults = [] }: Definition<unknown>): string[] {
  return faults.flatMap((kind) =>
    kind.startsWith(ACTION) && kind !== ACTION + REMOVE ? kind.slice(ACTION.length) : [],
  );
}
