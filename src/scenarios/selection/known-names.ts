import { createRequire } from 'node:module';
import { extname } from 'node:path';
import { profilesOf } from '../../cluster/registry/profiles.ts';
import { allSystems, findSystem, systemIds } from '../../cluster/registry/registry.ts';
import { MEANINGS } from '../../engine/meanings.ts';
import type { System } from '../../engine/system.ts';
import { faultKindNames } from '../../faults/kinds.ts';
import type { RuleSet } from '../../platform/alerts/rule.ts';
import { loadRuleSet } from '../../platform/alerts/rule-file.ts';
import { expandedMistakes } from '../format/expanded-mistakes.ts';
import { readAlertRules } from '../format/files.ts';
import type { Known } from '../format/relations.ts';
import type { withPublishedCommands } from '../runbook/published-steps.ts';

/** Loaded only for a step that points at a runbook, because it brings the shell and the Markdown parser. */
const published: typeof withPublishedCommands = (...args) =>
  createRequire(import.meta.url)(`../runbook/published-steps${extname(import.meta.url)}`).withPublishedCommands(
    ...args,
  );

/** Every name that a scenario may use and that stands elsewhere. `own`: the rule files that lie beside it. */
export function knownNames(own: readonly RuleSet[] = [], systems: () => System[] = allSystems): Known {
  const shipped = new Map<string, RuleSet>();
  const rulesOf = (system: string): RuleSet[] => {
    if (!shipped.has(system)) shipped.set(system, loadRuleSet(readAlertRules(system)));
    return [...own, shipped.get(system)!];
  };
  return {
    systems: systemIds(),
    // These two load systems, and a scenario that the build has checked needs neither.
    get faults() {
      return faultKindNames(systems().flatMap(({ faults = [] }) => faults));
    },
    get properties() {
      return [MEANINGS, ...systems().map(({ meanings }) => meanings)].flatMap((table) => Object.keys(table));
    },
    profiles: profilesOf,
    published,
    alerts: (system) => rulesOf(system).flatMap(alertIds),
    refused: (system) => rulesOf(system).flatMap(({ refused }) => refused),
    expanded: (scenario) => expandedMistakes(scenario, knownMarks(scenario.system)),
  };
}

export function alertIds({ groups }: RuleSet): string[] {
  return groups.flatMap(({ rules }) => rules.map(({ id }) => id));
}

/** Undefined for a system that does not list its marks. */
export function knownMarks(system: string): readonly string[] | undefined {
  const { marks, otherMarks = [] } = findSystem(system) ?? {};
  return marks && [...marks.map(({ mark }) => mark), ...otherMarks];
}
