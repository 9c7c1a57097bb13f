import { UserError } from '../plan/user-error.ts';
import { SYSTEMS } from './registry.ts';

export function profilesOf(system: string): readonly string[] {
  return SYSTEMS.find(({ id }) => id === system)?.profiles ?? ['intended', 'as_built'];
}

/** Throws a `UserError` unless one of the systems has the profile. */
export function checkProfile(profile: string, systems: readonly string[]): void {
  const known = [...new Set(systems.flatMap(profilesOf))];
  if (known.includes(profile)) return;
  const whose = [...new Set(systems)].join(', ');
  throw new UserError(`--profile ${profile} is no profile of ${whose}`, `use one of ${known.join(', ')}`);
}
