/** Which rules a definition and its nodes turn on, for `boot`. */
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

/** `reported` has the fields that any node has reported. */
export function ruleListing(definition: Definition<unknown>, reported: readonly string[]): RuleListing {
  const rows = STATE_RULES.filter(({ name }) => definition.properties?.[name] !== false).map((rule) => ({
    name: rule.name,
    needs: isOnInMemory(rule, definition.state, reported) ? [] : lacksOf(rule, definition, reported),
  }));
  const [nearest] = rows.filter(({ needs }) => needs.length > 0).sort((a, b) => a.needs.length - b.needs.length);
  const namesWith = (wanted: readonly string[]): string[] =>
    rows.flatMap(({ name, needs }) => (needs.join() === wanted.join() ? name : []));
  return { on: namesWith([]), next: nearest ? { needs: nearest.needs, rules: namesWith(nearest.needs) } : null };
}

export function ruleLines({ on, next }: RuleListing): string[] {
  const quoted = (names: readonly string[]): string => names.map((name) => `"${name}"`).join(', ');
  return [
    ...(on.length === 0 ? [] : [`The states are checked for ${quoted(on)}.`]),
    ...(next === null ? [] : [`With ${listText(next.needs)}, they would also be checked for ${quoted(next.rules)}.`]),
  ];
}
