/** What a well-formed plan names that there is not. A run would either ignore such a name or break on it. */

import { profilesOf } from '../../cluster/registry/profiles.ts';
import { findSystem, systemIds } from '../../cluster/registry/registry.ts';
import type { HostEntry, System } from '../../engine/system.ts';
import { faultKind, faultKindNames, validateFault, validateParam, validateZone } from '../../faults/kinds.ts';
import { asSettings } from '../../plan/chosen-values.ts';
import type { PlanMistake } from '../../plan/contradictions.ts';
import { suggestion } from '../../plan/input/issues.ts';
import { DROPPED_SETTINGS } from '../../plan/older-files/names.ts';
import type { FaultPlan, RunPlan } from '../../plan/plan.ts';
import { notKnown } from '../../plan/unknown-name.ts';
import { UserError } from '../../plan/user-error.ts';

export function unknownName(path: string, what: string, name: string, names: readonly string[]): PlanMistake[] {
  return names.includes(name) ? [] : [{ path, problem: notKnown(what, name), remedy: suggestion(name, names) }];
}

function missingSystemRemedy(id: string): string {
  return `${suggestion(id, systemIds()).replace(/[^?]$/, '$&.')} If it is your own system, add --config FILE with the module that exports it`;
}

/** Throws a `UserError` for the system of a stored campaign that this command does not have. */
export function requireSystem(id: string, place: string): void {
  if (!systemIds().includes(id)) throw new UserError(`${place}: ${notKnown('system', id)}`, missingSystemRemedy(id));
}

/** All but marks and alerts, which depend on where the plan comes from. */
export function nameMistakes(plan: RunPlan): PlanMistake[] {
  const system = findSystem(plan);
  if (system === undefined)
    return [{ path: 'system', problem: notKnown('system', plan.system), remedy: missingSystemRemedy(plan.system) }];
  const hosts = system.hosts(plan);
  return [
    ...unknownName('profile', 'profile', plan.profile, profilesOf(system.id)),
    ...(system.limits?.(plan) ?? []),
    ...plan.faults.flatMap((fault, index) => faultMistakes(`faults[${index}]`, fault, hosts, system)),
    ...(plan.perHost ?? []).flatMap(({ host }, index) => unknownHost(`perHost[${index}].host`, host, hosts)),
    ...unknownHost('deployment.joining', plan.deployment?.joining ?? -1, hosts, SERVERS),
    ...stepMistakes(plan, system),
    ...settingMistakes(plan, system),
    ...plan.guardsOff.flatMap((guard, index) => unknownName(`guardsOff[${index}]`, 'guard', guard, system.guards)),
    ...(plan.mutant === null
      ? []
      : unknownName(
          'mutant',
          'mutant',
          plan.mutant,
          system.mutants.map(({ id }) => id),
        )),
  ];
}

/** The marks that a plan waits for, each with its place. */
export function marksOf({ faults, mustReach }: RunPlan): { readonly path: string; readonly mark: string }[] {
  const awaited = faults.flatMap((fault, index) =>
    (['trigger', 'endsOn'] as const).flatMap((key) => {
      const on = fault[key];
      return on?.kind === 'on' ? [{ path: `faults[${index}].${key}.mark`, mark: on.mark }] : [];
    }),
  );
  return [...awaited, ...mustReach.map((mark, index) => ({ path: `mustReach[${index}]`, mark }))];
}

const SERVERS = ['replica', 'standby'] as const;
const ROLES = { replicas: SERVERS, clients: ['client'], hosts: undefined } as const;

/** -1 stands for any host, or none. */
export function unknownHost(
  path: string,
  host: number,
  hosts: readonly HostEntry[],
  roles?: readonly string[],
): PlanMistake[] {
  const fit = hosts.flatMap(({ name, role }, id) =>
    roles?.includes(role) === false ? [] : [{ id, text: `${id} (${name})` }],
  );
  if (host === -1 || fit.some(({ id }) => id === host)) return [];
  const problem =
    host >= hosts.length ? `there is no host ${host}` : `host ${host} (${hosts[host]?.name}) is no ${roles?.[0]}`;
  return [{ path, problem, remedy: fit.length === 0 ? 'add one' : `give ${fit[0]!.text} to ${fit.at(-1)!.text}` }];
}

function faultMistakes(
  path: string,
  fault: FaultPlan,
  hosts: readonly HostEntry[],
  { id, zones = [], faults: own, own: users }: System,
): PlanMistake[] {
  const kind = faultKind(fault.kind, own);
  if (kind === null) return unknownName(`${path}.kind`, 'fault', fault.kind, faultKindNames(own));
  if (users?.faultKinds.includes(fault.kind) === false && hosts.some(({ role }) => role === 'operator')) {
    const remedy = '`firedrill reference faults` lists those that do';
    return [{ path: `${path}.kind`, problem: `fault ${fault.kind} does not apply to ${id}`, remedy }];
  }
  const place = `fault ${fault.label}`;
  /** The layer of faults says `place: problem; remedy`. */
  const told = (at: string, sentence: string | null): PlanMistake[] => {
    if (sentence === null) return [];
    const [problem = '', ...remedy] = sentence.slice(place.length + 2).split('; ');
    return [{ path: at, problem, remedy: remedy.join('; ') || 'correct the fault' }];
  };
  const ofParams = Object.entries(fault.params).flatMap(([name, value]) => {
    const at = `${path}.params.${name}`;
    const spec = kind.params.find((each) => each.name === name);
    return spec === undefined
      ? unknownName(
          at,
          'parameter',
          name,
          kind.params.map((each) => each.name),
        )
      : told(at, validateParam(place, spec, value));
  });
  const { target, trigger, endsOn } = fault;
  return [
    ...told(path, ofParams.length === 0 ? validateFault(fault, own) : null),
    ...(trigger.kind === 'on' ? unknownHost(`${path}.trigger.host`, trigger.host, hosts) : []),
    ...unknownHost(`${path}.endsOn.host`, endsOn?.host ?? -1, hosts),
    ...(target.kind === 'hosts' ? target.hosts : []).flatMap((host) =>
      unknownHost(`${path}.target`, host, hosts, ROLES[kind.targets]),
    ),
    ...told(`${path}.params.zone`, validateZone(fault, zones)),
    ...ofParams,
  ];
}

function settingMistakes(plan: RunPlan, { id, settings, clusters }: System): PlanMistake[] {
  const ofCluster = asSettings(plan.cluster.chosen ?? {});
  return Object.entries(plan.settings ?? {}).flatMap(([name, value]) => {
    if (DROPPED_SETTINGS.includes(name)) return [];
    const path = `settings.${name}`;
    if (settings === undefined) return [{ path, problem: `system ${id} has no settings`, remedy: 'leave it out' }];
    if (!Object.hasOwn(settings, name)) return unknownName(path, 'setting', name, Object.keys(settings));
    if (value !== (ofCluster[name] ?? value)) {
      const names = clusters?.all.map((each) => each.name).join(', ');
      const remedy = `name one of its clusters for the whole scenario, and not for a variant: ${names}`;
      return [{ path, problem: `selects no cluster of ${id}`, remedy }];
    }
    const usual = settings[name];
    return typeof value === typeof usual
      ? []
      : [{ path, problem: `is no ${typeof usual}`, remedy: `write it like ${usual}` }];
  });
}

function stepMistakes(plan: RunPlan, system: System): PlanMistake[] {
  const names = [...new Set([...system.hosts(plan).map(({ name }) => name), ...(system.aliases?.(plan) ?? [])])];
  return (plan.operator?.steps ?? []).flatMap(({ on }, index) =>
    unknownName(`operator.steps[${index}].on`, 'host', on, names),
  );
}
