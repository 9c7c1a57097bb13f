/** What the keys of a replicated system's definition ask of each other. */
import { z } from 'zod';
import { kindOf } from '../../engine/histories/workloads/kind-table.ts';
import { READY } from '../../system/definition/cluster.ts';
import { resolved } from '../../system/definition/defaults.ts';
import type { Definition } from '../../system/definition/definition.ts';
import {
  ACTION,
  ADD,
  actionFaultsOf,
  nodeHostsOf,
  REMOVE,
  START,
  workloadHostsOf,
} from '../../system/definition/hosts.ts';
import { programsOf } from '../../system/definition/programs-form.ts';
import type { PromiseKey } from '../checks/check.ts';
import { obstacleTo } from '../checks/promises.ts';
import { REJOINING } from '../checks/rejoining.ts';
import { REPEATED_ACTIONS } from '../checks/repeated-actions.ts';
import { FAILURES, isOfStates, MEMBER_CHECKS } from '../checks/table.ts';

/** The failures of the checks that need no states. */
const OF_CLIENTS = [...MEMBER_CHECKS, REJOINING, REPEATED_ACTIONS].flatMap((check) =>
  isOfStates(check) ? [] : check.failures.map(({ site }) => site),
);

/** This form is for the definition as the user gave it, once each key is valid. */
export function clusterRules(isOfPrograms: boolean): z.ZodType {
  return z.custom<Definition<unknown>>().superRefine((definition, context) => {
    for (const mistake of mistakesOf(definition, isOfPrograms)) context.addIssue(mistake);
  });
}

function* mistakesOfMembers(definition: Definition<unknown>): Generator<string> {
  const { services, nodes, groups, passive, learners = [], spares = [] } = definition;
  const lists = Object.entries({ nodes, passive });
  for (const [name, group] of Object.entries(groups ?? {})) lists.push([`groups.${name}.nodes`, group.nodes]);
  for (const [key, names = []] of lists)
    for (const name of names) if (!Object.hasOwn(services, name)) yield `${key}: ${name} is not a service`;
  const all = nodeHostsOf(definition).map((host) => Object.keys(services)[host]!);
  for (const [key, names] of Object.entries({ learners, spares }))
    for (const name of names) if (!all.includes(name)) yield `${key}: ${name} is none of the nodes: ${all.join(', ')}`;
  const holders = Object.values(groups ?? {}).filter(({ quorum }) => quorum);
  const candidates = holders[0]?.nodes ?? all;
  if (candidates.length > 0 && candidates.every((name) => learners.includes(name) || spares.includes(name)))
    yield 'learners and spares: at least one node must be a voter';
  if (groups === undefined) return;
  if (nodes !== undefined) yield 'groups takes the place of `nodes`, so leave one of them out';
  if (holders.length !== 1) yield 'groups: exactly one group must have `quorum: true`';
  if (Object.values(groups).every(({ clients }) => clients === false))
    yield 'groups: at least one group must serve clients';
}

/** A promise that no run could break would look as if it had been checked. */
function* mistakesOfPromises(definition: Definition<unknown>): Generator<string> {
  for (const [key, bound] of Object.entries(definition.promises ?? {})) {
    const obstacle = bound && obstacleTo(key as PromiseKey, bound, resolved(definition));
    if (obstacle) yield `promises: ${key} ${obstacle}`;
  }
}

function* mistakesOfRejoin(definition: Definition<unknown>, isOfPrograms: boolean): Generator<string> {
  const { rejoin, workload, finalRestart, services } = definition;
  if (rejoin === undefined) return;
  const { steps, args, env } = rejoin;
  if (workload === undefined) yield 'rejoin needs a `workload`';
  if (isOfPrograms && Object.values(services).some((part) => programsOf(part)[0]?.pod !== undefined))
    yield 'rejoin cannot replace the machine of a pod, so leave it out';
  if (finalRestart === false) yield 'rejoin needs nodes that keep their data, so remove `finalRestart: false`';
  if (steps.filter((step) => step === START).length !== 1) yield `rejoin: steps must have '${START}' exactly once`;
  if (steps.lastIndexOf(REMOVE) > steps.lastIndexOf(ADD)) yield `rejoin: steps must have '${ADD}' after '${REMOVE}'`;
  if ((args ?? env) !== undefined && !isOfPrograms) yield 'rejoin: a protocol has no `args` or `env`';
}

function* mistakesOf(definition: Definition<unknown>, isOfPrograms: boolean): Generator<string> {
  const { services, clients = {}, workload, state, strikes = [], properties = {}, healQuorum } = definition;
  const switched = FAILURES.filter((failure) => failure.switch === 'properties');
  const ready = [...Object.values(READY), ...switched.map(({ site }) => site)];
  yield* mistakesOfMembers(definition);
  yield* mistakesOfPromises(definition);
  yield* mistakesOfRejoin(definition, isOfPrograms);
  for (const [name, property] of Object.entries(properties)) {
    if (property === false && !ready.includes(name)) yield `properties: ${name} is none of: ${ready.join(', ')}`;
    if (isOfPrograms && state === undefined && !OF_CLIENTS.includes(name)) yield `properties: ${name} needs \`state\``;
  }
  if (definition.consensus !== undefined && state === undefined) yield 'consensus needs `state`';
  for (const { host, after } of strikes) {
    const needsLeader = /^(leader|follower)$/.test(host) && !Object.hasOwn({ ...services, ...clients }, host);
    if (state === undefined && (needsLeader || after === 'election'))
      yield `strikes: ${needsLeader ? host : after} needs \`state\``;
    if (workload === undefined && after === 'acknowledgement') yield `strikes: ${after} needs a \`workload\``;
  }
  if (healQuorum && nodeHostsOf(definition).length < 3) yield 'healQuorum needs at least three nodes';
  if (definition.wipeBeforeAdd && ![ADD, REMOVE].every((name) => actionFaultsOf(definition).includes(ACTION + name)))
    yield 'wipeBeforeAdd needs the faults action.remove and action.add';
  if (workload === undefined) {
    if (state === 'adapter') yield "state: 'adapter' needs a `workload`";
    for (const name of [...actionFaultsOf(definition), ...(healQuorum ? ['healQuorum'] : [])])
      yield `${name} needs a \`workload\``;
    return;
  }
  const { watch, revisions, renew, leaseMs } = Object(workload);
  if (watch && !kindOf(workload).hasOffsets && !revisions) yield 'workload: watch needs `revisions: true`';
  if (kindOf(workload).hasModel && (!isOfPrograms || 'image' in Object(workload.adapter)))
    yield 'workload: the kind own also runs its adapter outside the simulation, so that must be a command or a file of JavaScript';
  const { inFlight, inFlightMax } = workload;
  if ((inFlight ?? inFlightMax) !== undefined && !isOfPrograms)
    yield 'workload: a protocol has no inFlight; use `clients`';
  if (inFlightMax !== undefined && inFlightMax < (inFlight ?? 1))
    yield 'workload: inFlightMax must be at least inFlight';
  if (renew && leaseMs === undefined) yield 'workload: renew needs `leaseMs`';
  for (const name of workloadHostsOf(definition))
    if (Object.hasOwn({ ...services, ...clients, ...definition.auditors }, name))
      yield `the host name ${name} belongs to the workload`;
  for (const key of ['journeys', 'shareBoots'])
    if (Reflect.get(definition, key)) yield `${key} cannot be combined with a \`workload\``;
  if (Reflect.get(definition, 'episodes') > 1 && strikes.length > 0)
    yield 'a `workload` with `strikes` has only one episode; remove `episodes`';
}
