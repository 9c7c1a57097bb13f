/**
 * Mistakes that show only in the plans of a scenario, where defaults are filled in and ranges are drawn. They are found
 * by the reader of plans, and told in the scenario's own keys.
 */

import { findSystem } from '../../cluster/registry/registry.ts';
import { awaitedCall, NEW_FUNCTION } from '../../faults/call-marks.ts';
import { faultKindNames } from '../../faults/kinds.ts';
import type { PlanMistake } from '../../plan/contradictions.ts';
import { DISK_OPTIONS, LINK_OPTIONS } from '../../plan/form/hardware.ts';
import { type Mistake, type Path, pathOf } from '../../plan/input/diagnostics.ts';
import { callMistakes } from '../../plan/own-code.ts';
import type { RunPlan, Variant } from '../../plan/plan.ts';
import { readPlan } from '../../plan/plan-file.ts';
import { NO_PLACE, sleepMistakes, THREAD_SLEEP } from '../../plan/sleeps.ts';
import { faultOf, groupsOf, toPlan } from './expand.ts';
import { marksOf, nameMistakes, unknownHost, unknownName } from './plan-names.ts';
import type { Scenario, ScenarioFault } from './schema.ts';

/** Fields of a plan whose key in a scenario is not their name in snake case without the unit. */
const KEYS: ReadonlyMap<string, string> = new Map([
  ...Object.entries({ ...LINK_OPTIONS, ...DISK_OPTIONS }).map(([name, { key }]) => [name, key] as const),
  ...Object.entries({
    workload: 'load',
    faults: 'inject',
    kind: 'fault',
    trigger: 'on',
    endsOn: 'until',
    durationUs: 'for',
  }),
  ...Object.entries({
    alerts: 'signals',
    script: 'run',
    streamCount: 'streams',
    pipelineMax: 'pipeline',
    sessionsMax: 'sessions',
  }),
]);

/** `marks`: those of the system; undefined where its code may set any. */
export function expandedMistakes(scenario: Scenario, marks: readonly string[] | undefined): Mistake[] {
  return (['safe', 'literal'] as const).flatMap((variant) => {
    if (scenario.variants[variant] === undefined) return [];
    const groups = groupMistakes(scenario, variant);
    if (groups.length > 0) return groups;
    return extremePlans(scenario, variant).flatMap((plan) => {
      const reading = readPlan(plan);
      const found = [
        ...(reading.kind === 'plan' ? [] : reading.mistakes),
        ...nameMistakes(plan),
        ...ownNames(scenario, plan, marks),
      ];
      return found.map(({ path, problem, remedy }) => {
        const own = (text: string): string => {
          if (path.startsWith('settings')) return text;
          if (path.startsWith('faults'))
            return text.replace(/\bdurationUs\b/, '`for`').replace(/\bendsOn\b/, '`until`');
          return text.replace(/\b[a-z][A-Za-z]*(Us|Bytes)(Min|Max|Mean)?\b/g, keyOf);
        };
        return {
          path: scenarioPath(scenario, variant, plan, pathOf(path)),
          problem: own(problem),
          remedy: own(remedy),
        };
      });
    });
  });
}

/** A plan has hosts in the place of a group, so its name is looked up before. */
function groupMistakes(scenario: Scenario, variant: Variant): Mistake[] {
  const own = scenario.variants[variant]?.inject;
  const within = own === undefined ? [] : ['variants', variant];
  return (own ?? scenario.inject).flatMap(({ target }, index) => {
    if (target.kind !== 'group') return [];
    const found = target.groups.flatMap((group) => unknownName('', 'group', group, [...new Set(groupsOf(scenario))]));
    return found.map((mistake) => ({ ...mistake, path: [...within, 'inject', index, 'target'] }));
  });
}

/** Plans that have between them both ends of every range of a parameter and each of its words. */
function extremePlans(scenario: Scenario, variant: Variant): RunPlan[] {
  const inject = scenario.variants[variant]?.inject ?? scenario.inject;
  // The faults that this config leaves out are checked too.
  const plan = { ...toPlan(scenario, variant, 1), faults: inject.map((fault) => faultOf(fault, 1, scenario)) };
  const choicesOf = ({ params = {} }: ScenarioFault) =>
    Object.entries(params).map(([name, value]) => {
      const values =
        typeof value === 'string' ? [value] : 'words' in value ? value.words : [...new Set([value.min, value.max])];
      return { name, values };
    });
  const choices = inject.map(choicesOf);
  return Array.from({ length: Math.max(1, ...choices.flat().map(({ values }) => values.length)) }, (_, nth) => ({
    ...plan,
    faults: plan.faults.map((fault, index) => ({
      ...fault,
      params: Object.fromEntries(choices[index]!.map(({ name, values }) => [name, values[nth % values.length]!])),
    })),
  }));
}

/** Only a run shows which scripts and libraries are loaded, so without one a missing place proves nothing. */
function sleepPlaces(plan: RunPlan): PlanMistake[] {
  const system = findSystem(plan);
  return plan.faults.flatMap(({ kind, params }, index) => {
    const wanted = { function: String(params['function'] ?? ''), place: String(params['place'] ?? '') };
    if (kind !== THREAD_SLEEP || wanted.place === NO_PLACE || system?.firstRun === undefined) return [];
    return sleepMistakes(wanted, system.binaries?.() ?? []).map((each) => ({ path: `faults[${index}]`, ...each }));
  });
}

/** Names that a shrunk plan may have lost, and a scenario must have. */
function ownNames(scenario: Scenario, plan: RunPlan, marks: readonly string[] | undefined): PlanMistake[] {
  const parts = [scenario, scenario.variants.safe ?? {}, scenario.variants.literal ?? {}];
  const steps = parts.flatMap(({ prepare = [], diagnose = [], resolve = [] }) => [...prepare, ...diagnose, ...resolve]);
  const labels = parts.flatMap(({ inject = [] }) => inject.map(({ label }) => label));
  const system = findSystem(plan);
  const families = new Map([
    ['operator', { what: 'step', names: steps.map(({ id }) => id) }],
    ['alert', { what: 'alert', names: parts.flatMap(({ signals }) => signals?.rules ?? []) }],
    ['write', { what: 'zone', names: ['any', ...(system?.zones ?? []).map(({ name }) => name)] }],
    ['struck', { what: 'label', names: labels }],
    ['fault', { what: 'fault', names: faultKindNames(system?.faults) }],
  ]);
  const ofMarks = marksOf(plan).flatMap(({ path, mark }) => {
    const { name = NEW_FUNCTION } = awaitedCall(mark) ?? {};
    if (name !== NEW_FUNCTION)
      return callMistakes(name, system?.binaries?.(), system?.firstRun !== undefined).map((each) => ({
        path,
        ...each,
      }));
    const [head = '', ...rest] = mark.split(':');
    const family = families.get(head);
    if (family !== undefined) return unknownName(path, family.what, rest.join(':'), family.names);
    return marks === undefined ? [] : unknownName(path, 'mark', mark, marks);
  });
  const mended = (plan.operator?.steps ?? []).flatMap(({ script }, index) =>
    [...script.matchAll(/^\s*mend ([\w][\w-]*)(?=\s|$)/gm)].flatMap(([, label]) =>
      unknownName(`operator.steps[${index}].script`, 'label', label!, labels),
    ),
  );
  const awaited = plan.faults.flatMap((fault, index) =>
    (['trigger', 'endsOn'] as const).flatMap((key) => {
      const on = fault[key];
      if (on?.kind !== 'on' || on.after === undefined) return [];
      return unknownName(`faults[${index}].${key}`, 'label', on.after, labels);
    }),
  );
  const hosts = system?.hosts(plan);
  const clocks = Object.entries(scenario.clock ?? {}).flatMap(([key, byHost = {}]) =>
    Object.keys(byHost).flatMap((host) =>
      hosts === undefined ? [] : unknownHost(`clock.${key}.${host}`, Number(host), hosts),
    ),
  );
  const unheard = {
    path: 'alerts',
    problem: 'is missing, and without it no step runs',
    remedy: 'name a rule; must_fire may be []',
  };
  return [
    ...ofMarks,
    ...sleepPlaces(plan),
    ...mended,
    ...awaited,
    ...clocks,
    ...(plan.operator !== null && plan.alerts === null ? [unheard] : []),
  ];
}

function scenarioPath(scenario: Scenario, variant: Variant, plan: RunPlan, ofPlan: Path): Path {
  let path: Path = ofPlan.map((part, at) =>
    typeof part !== 'string' || ofPlan[at - 1] === 'params' || ofPlan[0] === 'settings' ? part : keyOf(part),
  );
  if (path[0] === 'per_host') path = ['per_host', String(plan.perHost![Number(path[1])]!.host), ...path.slice(2)];
  if (path[1] === 'steps') {
    const { steps } = plan.operator!;
    const { phase } = steps[Number(path[2])]!;
    path = [phase, Number(path[2]) - steps.findIndex((step) => step.phase === phase), ...path.slice(3)];
  }
  return path[0] !== undefined && path[0] in scenario.variants[variant]! ? ['variants', variant, ...path] : path;
}

function keyOf(field: string): string {
  return KEYS.get(field) ?? field.replace(/Us|Bytes/, '').replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
}
