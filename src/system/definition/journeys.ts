/** What firedrill knows about a system's journeys without loading the code that plays them. */

import { z } from 'zod';
import { UserError } from '../../plan/user-error.ts';
import type { SystemDefinition } from './programs.ts';

/** The form of `races` in a definition. */
export const RACES = z.strictObject({ ignore: z.array(z.string().min(1)), isolate: z.boolean() }).partial();

const USERS = 3;
/** A property of the system, so that it survives when the system is wrapped. */
export const JOURNEYS = Symbol('journeys');

export const hasJourneys = (system: object): boolean => JOURNEYS in system;

export const usersOf = ({ users = USERS }: SystemDefinition): number => users;

/** Two users are needed to learn the fresh values, even where seeds have only one. */
export const userHostsOf = (definition: SystemDefinition): string[] =>
  Array.from({ length: Math.max(2, usersOf(definition)) }, (_, index) => `user-${index + 1}`);

/** The definition with a client host for each user. These hosts run no program. */
export function withUserHosts(definition: SystemDefinition): SystemDefinition {
  const names = userHostsOf(definition);
  const { services, clients, auditors, outside } = definition;
  const taken = names.find((name) => Object.hasOwn({ ...services, ...clients, ...auditors, ...outside }, name));
  if (taken !== undefined)
    throw new UserError(`defineSystem: the host name ${taken} belongs to a user of the journeys`, 'rename your host');
  return { ...definition, clients: { ...clients, ...Object.fromEntries(names.map((name) => [name, []])) } };
}
