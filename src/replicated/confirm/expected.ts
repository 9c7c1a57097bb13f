/** Which failures a real run can show, and when it has shown the same one. */

import { readFacts } from '../../plan/finding-facts.ts';
import { messageOf, saysWhy } from '../../plan/messages.ts';
import type { Finding } from '../../plan/result.ts';
import { READY } from '../../system/definition/cluster.ts';
import type { SystemDefinition } from '../../system/definition/programs.ts';
import type { Expected } from './schedule.ts';

/** The checks of a real run that fail when something does not happen in time. Their names are those of the simulation. */
export const STALLS = {
  down: 'service-stays-down',
  write: 'no-progress',
  converge: READY.converge,
  read: 'no-final-read',
  member: 'node-does-not-answer',
} as const;

const STALL_SITES: readonly string[] = Object.values(STALLS);
/** A scenario has this one name for all of them. */
const ANY_STALL = 'not-healthy';
const OF_STATES: readonly string[] = [READY.bounded, READY.commit_number, READY.term, READY.oneLeader, READY.digest];
/** A finding may have only the beginning of a long line. */
const COMPARED_LENGTH = 70;

/** A real run can read states only through a socket. */
export const hasReadableStates = ({ state }: SystemDefinition): boolean =>
  state === 'adapter' || (typeof state === 'object' && 'port' in state);

export function expectedOf({ property, site, args }: Finding, hostNames: readonly string[]): Expected {
  const { lastWords, printed, error } = readFacts(args);
  const ofStall = lastWords ?? (site === STALLS.down ? printed : undefined);
  const line = { 'INV-NO-EXCEPTION': error, 'INV-RECOVERS': ofStall }[property];
  if (line === undefined) return { property, site };
  const message = messageOf(line.replace(/(…|\.\.\.)$/, ''), hostNames);
  return { property, site, message: message.slice(0, COMPARED_LENGTH) };
}

/** Whether a real run makes the check that has failed. */
export function isCheckable({ property, site, message }: Expected, definition: SystemDefinition): boolean {
  const hasStates = hasReadableStates(definition);
  switch (property) {
    case 'INV-WORKLOAD':
      return true;
    case 'INV-NO-EXCEPTION':
      return Boolean(message) || site.startsWith('fatal-line');
    case 'INV-ALWAYS':
      return hasStates && (OF_STATES.includes(site) || Object(definition.properties?.[site]).when === 'always');
    case 'INV-RECOVERS':
      return site === STALLS.converge ? hasStates : [...STALL_SITES, ANY_STALL].includes(site) || Boolean(message);
    default:
      return false;
  }
}

/** Whether one of the lines with which a real program has ended is the expected one. */
export function hasMessage({ message }: Expected, lines: readonly string[], hostNames: readonly string[]): boolean {
  if (message === undefined) return false;
  // A word such as `error` is in too many lines.
  const matches = (own: string): boolean => (saysWhy(message) ? own.includes(message) : own === message);
  return lines.some((line) => matches(messageOf(line, hostNames)));
}

/** The same check must have failed. If the failure is about the end of a program, one must have ended with the same message. */
export function isSame({ property, site, message }: Expected, failed: readonly string[], hasEnded: boolean): boolean {
  if (message !== undefined && !hasEnded) return false;
  if (property !== 'INV-RECOVERS') return message !== undefined || failed.includes(site);
  if (site === ANY_STALL) return failed.some((each) => STALL_SITES.includes(each));
  // A service that nothing restarts has its exit code in the name of its finding.
  return failed.includes(STALL_SITES.includes(site) ? site : STALLS.down);
}
