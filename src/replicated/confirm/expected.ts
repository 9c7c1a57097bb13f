/**
 * Which failures a real run can show, and when it has shown the same one. A real run words its findings as the simulation
 * does, and one of them must be equal at each level of src/plan/same-failure.ts that needs no further runs.
 */

import { keysOf, type Origin, originOf } from '../../campaign/known-failures/identity/origin.ts';
import { type Circumstance, readCircumstance } from '../../plan/circumstance.ts';
import { isOfErrors } from '../../plan/facts/facts.ts';
import { type FindingFacts, writeFacts } from '../../plan/finding-facts.ts';
import { areOneMessage, messageDigest, tagOf } from '../../plan/message-digest.ts';
import { failureAt } from '../../plan/same-failure.ts';
import { MASK } from '../../plan/secrets/masking.ts';
import type { SystemDefinition } from '../../system/definition/programs.ts';
import { STATE_RULES } from '../../system/definition/state-rules.ts';
import { CLUSTER_CHECKS, isOfStates, MEMBER_CHECKS } from '../checks/table.ts';
import type { Expected } from './schedule.ts';

export interface RealFinding {
  readonly property: string;
  readonly site: string;
  readonly args: FindingFacts;
}

export const STAYS_DOWN = 'service-stays-down';

/** A real run cannot read states from memory, nor those of `exposeState`. */
export const hasReadableStates = ({ state }: SystemDefinition): boolean =>
  state === 'adapter' || state === 'hook' || (typeof state === 'object' && 'port' in state);

/** What a program has printed at its end, or as a fatal line, if the finding is about that. */
function endOf({ property, site, args }: RealFinding, hostNames: readonly string[]): Origin | undefined {
  const lastWords = args.lastWords ?? (site === STAYS_DOWN ? args.printed : undefined);
  if (property !== 'INV-NO-EXCEPTION' && (property !== 'INV-RECOVERS' || lastWords === undefined)) return undefined;
  return originOf({ property, site, atUs: 0, args: writeFacts({ ...args, lastWords }) }, hostNames);
}

/** A colon begins the words of a client library or of Linux, which real ones choose differently. */
function reasonOf({ property, site, args: { circumstance: _, ...args } }: RealFinding): string {
  return failureAt({ property, site, args: writeFacts(args) }).reason?.split(': ')[0] ?? '';
}

/** The simulation does not say which kind of restart has met an action. Its last kill is played as a power loss that loses nothing. */
function restartsOf({ args }: RealFinding): Circumstance['restart'][] {
  const { restart, action } = readCircumstance(args.circumstance) ?? {};
  if (restart === 'restart' && (action !== undefined || args.acrossLastKill === 1)) return [restart, 'power-loss'];
  return restart === undefined ? [] : [restart];
}

/** Stands for a mask. It is a word, because those outlast the reduction of a message. */
const ANY_TEXT = 'MASKEDTEXT';

function withMasksAsWords({ args, ...finding }: RealFinding): RealFinding {
  return { ...finding, args: JSON.parse(JSON.stringify(args).replace(MASK, ` ${ANY_TEXT} `)) };
}

const lettersOf = (text: string): string => text.replace(/\P{L}/gu, '');

/** A reproduction may be published. Of a text with masks, it has the length and the digest of each part between them. */
function digestOf(expected: string): string {
  const parts = expected.split(ANY_TEXT).map(lettersOf);
  return parts.length === 1 ? messageDigest(expected) : parts.map((part) => part.length + tagOf(part)).join(ANY_TEXT);
}

/** Whether the letters begin with the first of these parts and end with the last, and have the others between them. */
function hasParts([first = '', ...others]: readonly string[], letters: string): boolean {
  const length = Number.parseInt(first, 10);
  if (length > letters.length || length + tagOf(letters.slice(0, length)) !== first) return false;
  if (others.length === 0) return length === letters.length;
  for (let at = length; at <= letters.length; at++) if (hasParts(others, letters.slice(at))) return true;
  return false;
}

/** A real run knows no secrets, so it has the value where the simulation has a mask. */
function isSameText(expected: string, real: string): boolean {
  const parts = expected.split(ANY_TEXT);
  if (parts.length === 1) return areOneMessage(expected, real);
  return parts.some((part) => !part.startsWith('0')) && hasParts(parts, lettersOf(real));
}

export function expectedOf(given: RealFinding, hostNames: readonly string[]): Expected {
  const finding = withMasksAsWords(given);
  const { property, site } = finding;
  const end = endOf(finding, hostNames);
  if (end !== undefined) {
    const { message = '', lines = [] } = keysOf(end, site);
    return {
      property,
      site,
      end: { message: digestOf(message), lines: lines.map(digestOf), inFunction: end.stack[0] ?? '' },
    };
  }
  const [reason, restarts] = [digestOf(reasonOf(finding)), restartsOf(finding)];
  return { property, site, ...(reason && { reason }), ...(restarts.length > 0 && { restarts }) };
}

/** Whether a real run makes the check that has failed. */
export function isCheckable({ property, site, end }: Expected, definition: SystemDefinition): boolean {
  if (end !== undefined) return end.message !== '';
  // A real run cannot know when its cluster is calm.
  if (property === 'INV-WORKLOAD') return !isOfErrors(site);
  const hasStates = hasReadableStates(definition);
  if (property === 'INV-RECOVERS') {
    const made = [...MEMBER_CHECKS, ...CLUSTER_CHECKS].filter((check) => (isOfStates(check) ? hasStates : check.real));
    return site === STAYS_DOWN || made.some(({ failures }) => failures.some((each) => each.site === site));
  }
  const isRule = STATE_RULES.some(({ name }) => name === site);
  return property === 'INV-ALWAYS' && hasStates && (isRule || Object(definition.properties?.[site]).when === 'always');
}

export function isSame(expected: Expected, finding: RealFinding, hostNames: readonly string[]): boolean {
  const { property, site, reason = '', restarts, end } = expected;
  const real = endOf(finding, hostNames);
  if (finding.property !== property || (real === undefined) !== (end === undefined)) return false;
  if (real === undefined || end === undefined) {
    const isAlike = restarts === undefined || restartsOf(finding).some((each) => restarts.includes(each));
    return finding.site === site && isSameText(reason, reasonOf(finding)) && isAlike;
  }
  // The site of an end names a place in the code. A real run knows only the functions that the program prints itself.
  const isThere = end.inFunction === '' || real.stack.length === 0 || real.stack.includes(end.inFunction);
  const hasLines = end.lines.every((line) => real.lines.some((each) => isSameText(line, each)));
  return isSameText(end.message, real.message) && hasLines && isThere;
}
