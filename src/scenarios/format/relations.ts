import type { Mistake, Path } from '../../plan/input/diagnostics.ts';
import { suggestion } from '../../plan/input/issues.ts';
import { nearest } from '../../plan/nearest.ts';
import { notKnown } from '../../plan/unknown-name.ts';
import type { RefusedRule } from '../../platform/alerts/rule.ts';
import { groundsMistakes } from './grounds.ts';
import { isUsers } from './own-defaults.ts';
import type { Scenario, ScenarioFault, ScenarioStep, ScenarioVariant } from './schema.ts';

/** The script of a step with the place in a runbook of each of its lines, or why it has none. */
export type StepText =
  { readonly run: string; readonly places: readonly string[] } | Pick<Mistake, 'problem' | 'remedy'>;

/** Names that stand elsewhere. What is left out is not checked. */
export interface Known {
  readonly systems: readonly string[];
  readonly faults: readonly string[];
  readonly alerts?: (system: string) => readonly string[];
  readonly refused?: (system: string) => readonly RefusedRule[];
  /** What shows only in its plans. */
  readonly expanded?: (scenario: Scenario) => readonly Mistake[];
  /** A script with the commands of the Markdown files that it points at. */
  readonly published?: (script: string, folder: string, values: Readonly<Record<string, string>>) => StepText;
  readonly properties?: readonly string[];
  readonly profiles?: (system: string) => readonly string[];
  readonly guards?: readonly string[];
}

/** What the scenario and each of its variants may say. */
type Part = Pick<ScenarioVariant, 'inject' | 'diagnose' | 'resolve' | 'signals' | 'properties' | 'gates'>;

/** What of a well-formed scenario contradicts itself or names what there is not. */
export function relationMistakes(scenario: Scenario, known: Known): Mistake[] {
  const found: Mistake[] = [];
  const say = (path: Path, problem: string, remedy: string): void => {
    found.push({ path, problem, remedy });
  };
  const among = (path: Path, what: string, name: string, names: readonly string[] | undefined): void => {
    if (names !== undefined && !names.includes(name)) say(path, notKnown(what, name), suggestion(name, names));
  };
  among(['system'], 'system', scenario.system, known.systems);
  const { safe, literal } = scenario.variants;
  if (safe === undefined && literal === undefined) say(['variants'], 'has no variant', 'add safe: {}');
  // A file may add a word to the id that it covers, for the same incident in another setting.
  if (!scenario.covers.some((id) => `${scenario.id}-`.startsWith(`${id}-`)))
    say(['covers'], `does not name ${scenario.id}`, 'add the id of the file');
  const parts: [Path, Part][] = [[[], scenario]];
  if (safe !== undefined) parts.push([['variants', 'safe'], safe]);
  if (literal !== undefined) parts.push([['variants', 'literal'], literal]);
  for (const [base, part] of parts) {
    judgeFaults(base, part.inject ?? [], known, say);
    judgeSteps(base, [...(part.diagnose ?? []).map(at('diagnose')), ...(part.resolve ?? []).map(at('resolve'))], say);
    for (const [index, name] of (part.properties ?? []).entries()) {
      among([...base, 'properties', index], 'property', name, known.properties);
    }
    judgeSignals(base, part.signals, among);
    for (const [index, { after_step }] of (part.gates ?? []).entries()) {
      if (after_step !== undefined)
        among([...base, 'gates', index, 'after_step'], 'step', after_step, stepIds(scenario));
    }
    for (const [index, name] of (part.signals?.rules ?? []).entries()) {
      if (known.systems.includes(scenario.system))
        judgeRule(placeOfRule(scenario, base, part.signals!, index), name, scenario.system, known, say);
    }
  }
  for (const [kind, variant] of [
    ['safe', safe],
    ['literal', literal],
  ] as const) {
    for (const [index, name] of (variant?.guards_off ?? []).entries()) {
      among(['variants', kind, 'guards_off', index], 'guard', name, known.guards);
    }
    for (const [profile, outcome] of Object.entries(variant?.in ?? {})) {
      const path = ['variants', kind, 'in', profile];
      if (known.systems.includes(scenario.system)) among(path, 'profile', profile, known.profiles?.(scenario.system));
      for (const name of outcome === 'passes' ? [] : outcome.fails) among(path, 'property', name, known.properties);
    }
    const { rules = [], blind_in: blind = [] } = variant?.signals ?? scenario.signals ?? {};
    for (const profile of variant !== undefined && known.systems.includes(scenario.system) ? blind : []) {
      const path: Path = variant?.signals === undefined ? [] : ['variants', kind];
      among([...path, 'signals', 'blind_in'], 'profile', profile, known.profiles?.(scenario.system));
    }
    const own = variant?.operator;
    const path: Path = own === undefined ? ['operator'] : ['variants', kind, 'operator'];
    const { after_alert = [], after_fault } = (variant && (own ?? scenario.operator)) ?? {};
    for (const [index, name] of after_alert.entries()) among([...path, 'after_alert', index], 'alert', name, rules);
    if (after_fault !== undefined) among([...path, 'after_fault'], 'fault', after_fault, labelsOf(variant, scenario));
  }
  if (literal !== undefined) judgeLiteral(scenario, say);
  return [...found, ...lossMistakes(scenario)];
}

const labelsOf = (variant: Partial<Part> | undefined, { inject }: Scenario): string[] =>
  (variant?.inject ?? inject).map(({ label }) => label);

function* lossMistakes(scenario: Scenario): Generator<Mistake> {
  const faults = [scenario, ...Object.values(scenario.variants)].flatMap((part) => part?.inject ?? []);
  if (scenario.loses_data === 'unreplicated' && !faults.some(({ fault }) => fault === 'host.replaced'))
    yield {
      path: ['loses_data'],
      problem: 'unreplicated needs a fault host.replaced',
      remedy: 'add one, or write true',
    };
  if (typeof scenario.loses_data !== 'object') return;
  const { backup, restore, last } = scenario.loses_data;
  const path = ['loses_data'];
  const steps = stepIds(scenario);
  if (!isUsers(scenario.system))
    yield { path, problem: 'has keys that a built-in model does not take', remedy: 'write true' };
  if (backup !== undefined && last !== undefined)
    yield { path, problem: 'has both backup and last', remedy: 'leave one out' };
  for (const [key, step] of Object.entries({ backup, restore }))
    if (step !== undefined && !steps.includes(step))
      yield { path: [...path, key], problem: `step ${step} is not known`, remedy: suggestion(step, steps) };
}

type Say = (path: Path, problem: string, remedy: string) => void;

const at =
  (list: 'diagnose' | 'resolve') =>
  (step: ScenarioStep, index: number): [Path, ScenarioStep] => [[list, index], step];

function judgeFaults(base: Path, faults: readonly ScenarioFault[], known: Known, say: Say): void {
  const labels = new Set<string>();
  for (const [index, fault] of faults.entries()) {
    const path = [...base, 'inject', index];
    if (labels.has(fault.label))
      say([...path, 'label'], `label ${fault.label} stands twice`, 'give each fault a label of its own');
    labels.add(fault.label);
    if (!known.faults.includes(fault.fault)) {
      say([...path, 'fault'], `fault ${fault.fault} is not known`, suggestion(fault.fault, known.faults));
    }
    for (const [at, kind] of (fault.only_with ?? []).entries())
      if (!known.faults.includes(kind))
        say([...path, 'only_with', at], `fault ${kind} is not known`, suggestion(kind, known.faults));
    if ((fault.at === undefined) === (fault.on === undefined)) {
      say(
        path,
        'needs exactly one of at and on',
        'write at: 5s, or on: {mark: ...} to inject it when that state is reached',
      );
    }
  }
}

/** A user's scenario may leave `rules` out, so its error is reported where the alert has been named. */
function placeOfRule({ system }: Scenario, base: Path, signals: NonNullable<Scenario['signals']>, index: number): Path {
  const name = signals.rules[index]!;
  const [must, may] = [signals.must_fire.findIndex(({ id }) => id === name), signals.may_fire?.indexOf(name) ?? -1];
  if (!isUsers(system) || (must < 0 && may < 0)) return [...base, 'signals', 'rules', index];
  return [...base, 'signals', ...(must < 0 ? ['may_fire', may] : ['must_fire', must, 'id'])];
}

function judgeRule(path: Path, id: string, system: string, known: Known, say: Say): void {
  const ids = known.alerts?.(system);
  const refused = known.refused?.(system).find((rule) => rule.id === id);
  if (refused !== undefined) {
    say(
      path,
      `alert ${id} (${refused.file}:${refused.line}) cannot be evaluated: ${refused.reason}`,
      'rewrite the rule, or leave it out',
    );
  } else if (ids?.includes(id) === false) {
    const near = nearest(id, ids);
    say(
      path,
      `alert ${id} is not known`,
      near === undefined ? 'put a rule file that has it beside the scenario' : `did you mean ${near}?`,
    );
  }
}

function stepIds({ prepare, diagnose, resolve, variants }: Scenario): string[] {
  const lists = [
    prepare,
    variants.safe?.prepare,
    variants.literal?.prepare,
    diagnose,
    resolve,
    variants.safe?.diagnose,
    variants.safe?.resolve,
    variants.literal?.diagnose,
    variants.literal?.resolve,
  ];
  return lists.flatMap((list) => (list ?? []).map(({ id }) => id));
}

function judgeSteps(base: Path, steps: readonly [Path, ScenarioStep][], say: Say): void {
  const ids = new Set<string>();
  for (const [path, { id }] of steps) {
    if (ids.has(id)) say([...base, ...path, 'id'], `step ${id} stands twice`, 'give each step an id of its own');
    ids.add(id);
  }
}

function judgeSignals(
  base: Path,
  signals: Scenario['signals'],
  among: (path: Path, what: string, name: string, names: readonly string[]) => void,
): void {
  if (signals === undefined) return;
  const path = [...base, 'signals'];
  for (const [index, { id }] of signals.must_fire.entries())
    among([...path, 'must_fire', index, 'id'], 'rule', id, signals.rules);
  for (const [index, id] of (signals.may_fire ?? []).entries())
    among([...path, 'may_fire', index], 'rule', id, signals.rules);
}

/** R18: the adversary is named among the faults; `some` needs a pinned seed and a reason. */
function judgeLiteral(scenario: Scenario, say: Say): void {
  const { literal } = scenario.variants;
  if (literal === undefined) return;
  const path = ['variants', 'literal', 'fails'];
  const labels = labelsOf(literal, scenario);
  for (const [index, label] of literal.fails.adversary.entries()) {
    if (!labels.includes(label))
      say([...path, 'adversary', index], `fault ${label} is not injected`, suggestion(label, labels));
  }
  const {
    grounds = {},
    signals = scenario.signals,
    diagnose = scenario.diagnose,
    resolve = scenario.resolve,
  } = literal;
  const ids = (steps: readonly ScenarioStep[]): string[] => steps.map(({ id }) => id);
  const names = { alerts: signals?.rules ?? [], diagnose: ids(diagnose), resolve: ids(resolve) };
  for (const mistake of groundsMistakes(grounds, names)) say(mistake.path, mistake.problem, mistake.remedy);
  const { seeds, pinned, reason } = literal.fails;
  if (seeds === 'every' && pinned !== undefined)
    say([...path, 'pinned'], 'has no meaning when every seed fails', 'leave it out');
  if (seeds === 'some' && pinned === undefined) say(path, 'needs a pinned seed', 'add pinned: N, a seed that fails');
  if (seeds === 'some' && reason === undefined) say(path, 'needs a reason', 'say why timing forbids seeds: every');
}
