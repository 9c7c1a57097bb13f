/** Which rules a definition and its nodes turn on, for `boot` and for the reasons of what a run leaves out. */
import { listText } from '../../report/explain/words.ts';
import type { StateInMemory } from '../../system/definition/cluster.ts';
import type { Definition } from '../../system/definition/definition.ts';
import { lacksOf, STATE_RULES, type StateRule } from '../../system/definition/state-rules.ts';
import { PRESETS } from '../memory/presets.ts';

export interface RuleListing {
  readonly on: readonly string[];
  /** The smallest change that turns on further rules. Null if all are on or switched off. */
  readonly next: { readonly needs: readonly string[]; readonly rules: readonly string[] } | null;
}

/** State from memory has its own checks of terms and votes, whose `vote` is a variable and no field of a state. */
function isOnInMemory({ isOfBallots }: StateRule, state: unknown, reported: readonly string[]): boolean {
  const { memory } = Object(state) as Partial<StateInMemory>;
  if (!isOfBallots || memory === undefined) return false;
  const { vote } = typeof memory === 'string' ? PRESETS[memory] : memory;
  return reported.includes('term') && (vote !== undefined || (isOfBallots === 'term' && reported.includes('role')));
}

/** What a rule still needs to be on. `reported` has the fields that any node has reported. */
export function needsOf(rule: StateRule, definition: Definition<unknown>, reported: readonly string[]): string[] {
  return isOnInMemory(rule, definition.state, reported) ? [] : lacksOf(rule, definition, reported);
}

/** The first of these needs as a reason, or '' if there is none. */
export function whyOff({ state }: Definition<unknown>, [need]: readonly string[]): string {
  if (state === undefined) return 'the config has no "state"';
  if (need === undefined) return '';
  if (need.startsWith('state:')) return 'the states are polled';
  return need.startsWith('consensus:') ? `the config has no ${need}` : `no node reports ${need}`;
}

/** `reported` has the fields that any node has reported. */
export function ruleListing(definition: Definition<unknown>, reported: readonly string[]): RuleListing {
  const rows = STATE_RULES.filter(({ name }) => definition.properties?.[name] !== false).map((rule) => ({
    name: rule.name,
    needs: needsOf(rule, definition, reported),
  }));
  const [nearest] = rows.filter(({ needs }) => needs.length > 0).sort((a, b) => a.needs.length - b.needs.length);
  const namesWith = (wanted: readonly string[]): string[] =>
    rows.flatMap(({ name, needs }) => (needs.join() === wanted.join() ? name : []));
  return { on: namesWith([]), next: nearest ? { needs: nearest.needs, rules: namesWith(nearest.needs) } : null };
}

export function rulesLeftOut(definition: Definition<unknown>, reported: readonly string[]): string {
  const { state, workload, services } = definition;
  const isCluster = workload !== undefined && Object.keys(services).length > 1;
  if (state === undefined) return isCluster ? `all rules on the nodes' states, because ${whyOff(definition, [])}` : '';
  const count = STATE_RULES.length - ruleListing(definition, reported).on.length;
  return count === 0 || reported.length === 0 ? '' : `${count} of the ${STATE_RULES.length} rules on the nodes' states`;
}

export function ruleLines({ on, next }: RuleListing): string[] {
  const quoted = (names: readonly string[]): string => names.map((name) => `"${name}"`).join(', ');
  return [
    ...(on.length === 0 ? [] : [`The states are checked for ${quoted(on)}.`]),
    ...(next === null ? [] : [`With ${listText(next.needs)}, they would also be checked for ${quoted(next.rules)}.`]),
  ];
}
