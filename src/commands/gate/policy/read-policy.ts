import { activeConfig } from '../../../campaign/active-config.ts';
import { profilesOf } from '../../../cluster/registry/profiles.ts';
import { addedSystems } from '../../../engine/systems/known.ts';
import { noteVersion } from '../../../plan/former-names/wanted.ts';
import type { Diagnostic, Mistake, Parsed, Path } from '../../../plan/input/diagnostics.ts';
import type { FormerKey } from '../../../plan/input/former-keys.ts';
import { suggestion } from '../../../plan/input/issues.ts';
import { readForm } from '../../../plan/input/yaml.ts';
import { nearest } from '../../../plan/nearest.ts';
import { presentStrategy } from '../../../plan/older-files/names.ts';
import { functionMistakes } from '../../../plan/own-code.ts';
import { replicatedSystem } from '../../../scenarios/format/own-defaults.ts';
import { UPGRADE_SCENARIOS } from '../upgrade-plans.ts';
import { type GatePolicy, policySchema } from './policy.ts';

/** A policy is a stored file, so those of earlier releases still open. */
const FORMER_KEYS: readonly FormerKey[] = [
  { within: [], former: 'rehearsals', key: 'scenarios' },
  { within: [], former: 'drawn', key: 'random' },
  { within: [], former: 'accepted', key: 'baseline' },
  { within: ['scenarios'], former: 'scenarios', key: 'names' },
];

/** Every name that a policy may use and that stands elsewhere. */
export interface PolicyNames {
  readonly systems: readonly string[];
  /** The scenarios that have a file. Runs with random faults are asked for by `random`. */
  readonly written: readonly { readonly id: string; readonly system: string; readonly variants: readonly string[] }[];
  /** Whose failures can be accepted: those of random plans, too. */
  readonly scenarios: readonly string[];
  readonly marks: readonly string[];
  readonly mutants: readonly string[];
  readonly severities: readonly string[];
}

/** Reads a policy. Throws an `InputError` with the place of each mistake. */
export function readPolicy(content: string, file: string, names: PolicyNames): GatePolicy {
  const policy = parsePolicy(content, file, (each) => relationMistakes(each, names)).value;
  if (policy.waivers.length > 0) noteVersion(policy.version);
  return policy;
}

function parsePolicy(content: string, file: string, relations?: (policy: GatePolicy) => Mistake[]): Parsed<GatePolicy> {
  const standIns = { version: 1, name: '-' };
  return readForm(content, file, policySchema, relations, standIns, normalise, FORMER_KEYS);
}

/** `scenarios: [a, b]` is short for `scenarios: {names: [a, b]}`. An older policy may have a former name of a strategy. */
function normalise(value: unknown): void {
  const policy: { scenarios?: unknown; random?: { strategies?: unknown } } = Object(value);
  if (Array.isArray(policy.random?.strategies))
    policy.random.strategies = policy.random.strategies.map(presentStrategy);
  if (Array.isArray(policy.scenarios)) policy.scenarios = { names: policy.scenarios };
}

/** What `lint` says about a policy that has no errors. */
export function policyWarnings(content: string, file: string): Diagnostic[] {
  const { value, located } = parsePolicy(content, file);
  if (value.random?.time === undefined) return [];
  const problem = 'a slower machine makes fewer runs in this time, so the same commit can fail once and then pass';
  return [located.at(['random', 'time'], problem, 'write a number of runs instead, such as "runs: 100"')];
}

function unknownFunctions({ coverage }: GatePolicy): Mistake[] {
  return (coverage?.functions ?? []).flatMap((name, index) => {
    const binaries = addedSystems().flatMap((system) => system.binaries?.() ?? []);
    return functionMistakes(name, binaries).map((each) => ({ path: ['coverage', 'functions', index], ...each }));
  });
}

function scenarioRemedy(id: string, ids: readonly string[]): string {
  return nearest(id, ids) === undefined
    ? 'firedrill list shows all; --scenarios names the folder of your own'
    : suggestion(id, ids);
}

function mistake(path: Path, problem: string, remedy: string): Mistake {
  return { path, problem, remedy };
}

function relationMistakes(policy: GatePolicy, names: PolicyNames): Mistake[] {
  const mistakes: Mistake[] = [];
  const check = (path: Path, what: string, name: string, known: readonly string[]): void => {
    if (!known.includes(name)) mistakes.push(mistake(path, `there is no ${what} ${name}`, suggestion(name, known)));
  };
  for (const [index, system] of (policy.scenarios?.systems ?? []).entries())
    check(['scenarios', 'systems', index], 'system', system, names.systems);
  if (policy.random?.system !== undefined) check(['random', 'system'], 'system', policy.random.system, names.systems);
  mistakes.push(
    ...emptyScenarios(policy, names),
    ...missingProfiles(policy, names),
    ...upgradeMistakes(policy),
    ...unknownFunctions(policy),
  );
  for (const [index, mark] of (policy.coverage?.marks ?? []).entries())
    check(['coverage', 'marks', index], 'mark', mark, names.marks);
  for (const [index, mutant] of (policy.canaries?.mutants ?? []).entries())
    check(['canaries', 'mutants', index], 'mutant', mutant, names.mutants);
  mistakes.push(...canaryMistakes(policy));
  for (const [index, { scenario }] of policy.waivers.entries()) {
    if (names.scenarios.includes(scenario) || (policy.upgrade && UPGRADE_SCENARIOS.includes(scenario))) continue;
    mistakes.push(
      mistake(
        ['waivers', index, 'scenario'],
        `there is no scenario ${scenario}`,
        scenarioRemedy(scenario, names.scenarios),
      ),
    );
  }
  for (const [index, { severity }] of (policy.bounds ?? []).entries())
    check(['bounds', index, 'severity'], 'severity', severity, names.severities);
  return [...mistakes, ...missingRuns(policy)];
}

function missingRuns(policy: GatePolicy): Mistake[] {
  const mistakes: Mistake[] = [];
  if (policy.scenarios === undefined && policy.random === undefined && policy.upgrade === undefined) {
    mistakes.push(mistake([], 'requires nothing to run', 'add the key scenarios, the key random, or both'));
  }
  if (policy.coverage?.features !== undefined && policy.random === undefined) {
    mistakes.push(
      mistake(
        ['coverage', 'features'],
        'counts features of runs with random faults, and there are none',
        'add the key random',
      ),
    );
  }
  return mistakes;
}

function canaryMistakes({ canaries }: GatePolicy): Mistake[] {
  const tags = addedSystems().flatMap(({ own }) => own?.releases ?? []);
  return (canaries?.releases ?? []).flatMap((tag, index) => {
    if (tags.includes(tag)) return [];
    const cause = activeConfig()?.problem;
    if (cause !== undefined) throw cause;
    const remedy = `add it to the config, as in operations: { releases: { '${tag}': { args: ['--no-sync'] } } }`;
    return [mistake(['canaries', 'releases', index], `no system has a release ${tag}`, remedy)];
  });
}

function upgradeMistakes({ upgrade, random }: GatePolicy): Mistake[] {
  if (upgrade === undefined) return [];
  const system = replicatedSystem(upgrade.system);
  if (system === undefined) {
    // The policy is not to blame if the config could not be loaded, as when a release is missing.
    const cause = activeConfig()?.problem;
    if (cause !== undefined) throw cause;
    const problem = `the config has no system ${upgrade.system ? `${upgrade.system} ` : ''}with a workload`;
    return [mistake(['upgrade'], problem, 'add one to the system (docs/reference/workloads.md)')];
  }
  const { release, releases } = system.own!.replicated!;
  const { from, to = release } = upgrade;
  const missing = Object.entries({ from, to }).filter(([, tag]) => !releases.includes(tag));
  const remedy = `add it to operations.releases, or use one of ${releases.join(', ')}`;
  if (missing.length > 0)
    return missing.map(([key, tag]) => mistake(['upgrade', key], `${system.id} has no release ${tag}`, remedy));
  if (from === to) return [mistake(['upgrade', 'from'], 'is the candidate itself', 'name the last release')];
  if (random === undefined || to === release) return [];
  const problem = `runs with random faults would test ${release}, and not ${to}`;
  return [
    mistake(['upgrade', 'to'], problem, 'put the candidate under services, or leave out the runs with random faults'),
  ];
}

/** Every required scenario runs in every profile, so each of their systems must have them all. */
function missingProfiles({ scenarios }: GatePolicy, names: PolicyNames): Mistake[] {
  const { systems = [], names: ids = [], profiles = [] } = scenarios ?? {};
  const required = names.written.filter(({ id, system }) => systems.includes(system) || ids.includes(id));
  return profiles.flatMap((profile, index) => {
    const system = required.find((each) => !profilesOf(each.system).includes(profile))?.system;
    if (system === undefined) return [];
    const remedy = suggestion(profile, profilesOf(system));
    return [mistake(['scenarios', 'profiles', index], `${system} has no profile ${profile}`, remedy)];
  });
}

/** Entries that stand for no run at all: a gate must not open on them. Unknown systems are told elsewhere. */
function emptyScenarios({ scenarios }: GatePolicy, names: PolicyNames): Mistake[] {
  if (scenarios === undefined) return [];
  const { systems = [], names: ids = [], variants } = scenarios;
  const runs = (own: readonly string[]): boolean => variants.some((each) => own.includes(each));
  const wanted = variants.join(' or ');
  const known = names.written.map(({ id }) => id);
  const ofScenarios = ids.flatMap((id, index): Mistake[] => {
    const wrong = (problem: string, remedy: string): Mistake[] => [
      mistake(['scenarios', 'names', index], problem, remedy),
    ];
    const found = names.written.find((each) => each.id === id);
    if (found !== undefined) {
      const own = found.variants.join(' and ');
      return runs(found.variants) ? [] : wrong(`${id} has no variant ${wanted}`, `it has ${own}: correct variants`);
    }
    return names.scenarios.includes(id)
      ? wrong(`${id} stands for runs with random faults and is not a scenario`, 'leave it out and add the key random')
      : wrong(`there is no scenario ${id}`, scenarioRemedy(id, known));
  });
  const ofSystems = systems.flatMap((system, index) => {
    const own = names.written.filter((each) => each.system === system);
    if (!names.systems.includes(system) || own.some((each) => runs(each.variants))) return [];
    const problem = `no scenario of ${system} has a variant ${wanted}`;
    return [mistake(['scenarios', 'systems', index], problem, 'correct variants, or leave the system out')];
  });
  return [...ofScenarios, ...ofSystems];
}
