import { FIRST_SYSTEM_ID, findSystem } from '../cluster/registry/registry.ts';

/** What ran. A document that names no system is of the first. */
export interface Simulated {
  readonly system?: string;
  readonly profile: string;
}

/** R30: the first sentence of every report, in the words of each system that ran. */
export function subjectOf(ran: readonly Simulated[]): string {
  const all: readonly Simulated[] = ran.length === 0 ? [{ profile: 'intended' }] : ran;
  const sentences = [...Map.groupBy(all, ({ system }) => system ?? FIRST_SYSTEM_ID)].map(([id, own]) => {
    const named = [...new Set(own.map(({ profile }) => profile))].sort();
    const profiles = `${named.length > 1 ? 'profiles' : 'profile'} ${named.join(' and ')}`;
    return findSystem(id)?.subject(profiles) ?? `a model of ${id}, ${profiles}`;
  });
  return sentences.sort().join('; and ');
}
