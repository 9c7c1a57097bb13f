import { UserError } from '../../plan/user-error.ts';
import type { SystemDefinition } from './programs.ts';

/** By service, the host of its second instance. The definition's form has not been checked yet. */
export function secondsOf(definition: SystemDefinition): Map<string, string> {
  const several = Object.entries(Object(definition?.services)).filter(([, part]) =>
    [part].flat().some((each) => Object(each).instances > 1),
  );
  return new Map(several.map(([name]) => [name, `${name}-2`]));
}

/** Two instances show whatever more of them would: that the memory of one protects nothing. */
export function withInstances(definition: SystemDefinition): SystemDefinition {
  const seconds = [...secondsOf(definition)];
  if (seconds.length === 0) return definition;
  const { services } = definition;
  const [first, taken] = seconds.find(([, second]) => Object.hasOwn(services, second)) ?? [];
  if (taken !== undefined)
    throw new UserError(
      `defineSystem: the host name ${taken} belongs to the second instance of ${first}`,
      'rename your host',
    );
  return {
    ...definition,
    services: { ...services, ...Object.fromEntries(seconds.map(([name, second]) => [second, services[name]!])) },
  };
}
