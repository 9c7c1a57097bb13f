import { startedAs } from '../../campaign/started-as.ts';
import { allSystems } from '../../cluster/registry/registry.ts';
import { MEANINGS } from '../../engine/meanings.ts';
import type { System } from '../../engine/system.ts';
import { nearest } from '../../plan/nearest.ts';
import { UserError } from '../../plan/user-error.ts';

/** What `firedrill explain INV-...` says of a property. */
export interface PropertyPage {
  readonly property: string;
  readonly meaning: string;
  /** When it is checked and where to look, for the properties that every system has. */
  readonly about: string;
  readonly systems: readonly {
    readonly system: string;
    readonly meaning: string;
    /** The ways in which it can fail, with the names of their checks. */
    readonly checks: readonly { readonly site: string; readonly says: string }[];
    /** The injected bugs that it has to catch. */
    readonly mutants: readonly { readonly id: string; readonly what: string }[];
  }[];
}

// biome-ignore format: a table
const ABOUT: Readonly<Record<string, string>> = {
  'INV-RECOVERS': 'In a scenario, the system must be healthy again within `recovered.within` of the first alert. In every run, firedrill ends all faults at some point. The servers must then recover, and every client must finish. The finding says what was still pending.',
  'INV-ALERT-FIRES': 'Each alert under `signals.must_fire` has a deadline, which counts from the first fault. `replay` prints the rule and what its metrics read at the deadline.',
  'INV-ALERT-CLEARS': 'After the repair, the alerts of the incident get time to resolve. `replay` prints the rule of one that did not, and what its metrics read.',
  'INV-NO-FALSE-ALERT': 'Only the alerts under `signals.must_fire` and `signals.may_fire` may fire, and those that must fire may not do so before the first fault.',
  'INV-STEP-AS-EXPECTED': 'Each step of the operator has an expected exit code, 0 by default, and may have patterns for its output. `replay --kind operator` prints every command with its output.',
  'INV-GATES-MET': 'A scenario may give deadlines for people under `gates`, such as an escalation within 15 minutes of the alert.',
  'INV-NO-EXCEPTION': 'A process must not die of an uncaught exception. In a Linux service, a panic of any thread and an exit that no fault explains count as well, unless `logLines` calls them harmless. `failOnCrash` says whether errors that an injected fault causes count, too.',
  'INV-ALWAYS': 'This is one of your own assertions: `always(name, condition)` in a program, or an invariant of a protocol. The finding has its name.',
  'INV-CHECK': 'These are the checks that `checks` turns on in a definition. They need no invariant of yours, and docs/guides/checks.md lists them.',
  'INV-AT-END': 'Your `atEnd` function called `fail`, threw, or found a history that is not linearizable. It runs after all faults have ended and all services have restarted. Pass the ids of the affected data to `fail`, and the explanation follows them.',
};

export function isPropertyId(name: string): boolean {
  return /^INV-/i.test(name);
}

/** Throws a `UserError` for an id that no system has. */
export function propertyPage(given: string): PropertyPage {
  const property = given.toUpperCase();
  const all = allSystems();
  const common = MEANINGS[property];
  const systems = all
    .map((system) => partOf(system, property))
    .filter(({ meaning, mutants }) => meaning !== '' || mutants.length > 0);
  const meaning = common ?? systems.find((each) => each.meaning !== '')?.meaning;
  if (meaning !== undefined) return { property, meaning, about: ABOUT[property] ?? '', systems };
  const ids = [...new Set([MEANINGS, ...all.map(({ meanings }) => meanings)].flatMap(Object.keys))].sort();
  const near = nearest(property, ids);
  throw new UserError(
    `there is no property ${given}`,
    near === undefined ? `use one of ${ids.join(', ')}` : `did you mean ${near}?`,
  );
}

function partOf({ id, meanings, narrator, mutants }: System, property: string): PropertyPage['systems'][number] {
  const checks = Object.entries(narrator?.violations ?? {}).flatMap(([key, template]) =>
    key.startsWith(`${property} `)
      ? [{ site: key.slice(property.length + 1), says: template.replace(/\{@?(\w+)\}/g, '<$1>') }]
      : [],
  );
  const own = mutants
    .filter((mutant) => mutant.property === property)
    .map((mutant) => ({ id: mutant.id, what: mutant.what }));
  return { system: id, meaning: meanings[property] ?? '', checks, mutants: own };
}

const MUTANTS_SHOWN = 6;

export function propertyPageText({ property, meaning, about, systems }: PropertyPage): string {
  const parts = systems.flatMap(({ system, meaning: own, checks, mutants }) => [
    '',
    own === '' || own === meaning ? `In ${system}:` : `In ${system}, it fails when ${own}.`,
    ...(checks.length === 0 ? [] : ['  Ways in which it fails:']),
    ...checks.map(({ site, says }) => `    ${site}: ${says}`),
    ...(mutants.length === 0 ? ['  No injected bug tests it.'] : ['  Injected bugs that it has to catch:']),
    ...mutants.slice(0, MUTANTS_SHOWN).map(({ id, what }) => `    ${id}: ${what}`),
    ...(mutants.length > MUTANTS_SHOWN ? [`    and ${mutants.length - MUTANTS_SHOWN} more; --json lists all`] : []),
  ]);
  const example = systems.find(({ mutants }) => mutants.length > 0)?.mutants[0]?.id;
  const lines = [
    `${property} fails when ${meaning}.`,
    ...(about === '' ? [] : ['', about]),
    ...parts,
    ...(example === undefined ? [] : ['', `To see it catch one: ${startedAs()} mutants ${example}`]),
  ];
  return `${lines.join('\n')}\n`;
}
