/** The shape that the state of a node must have, and what another shape suggests. */

import { inspect } from 'node:util';
import { z } from 'zod';
import { masked } from '../../plan/secrets/masking.ts';
import { broken } from '../../sim/invariant.ts';
import { NODE_ROLES, type NodeState } from '../../system/definition/cluster.ts';
import { MissingSample } from './status-requests.ts';

export const STATE = z
  .strictObject({
    role: z.enum(NODE_ROLES),
    voters: z.array(z.string()),
    learners: z.array(z.string()),
    term: z.int(),
    ballot: z.strictObject({ number: z.int(), node: z.union([z.string(), z.number()]) }),
    commit_number: z.int(),
    op_number: z.int(),
    digest: z.union([z.string().min(1), z.number()], 'expected a string or a number'),
    applied_number: z.int(),
    log_terms: z
      .array(z.tuple([z.int(), z.int()]))
      .refine(
        (pairs) => pairs.every(([index], at) => index > (pairs[at - 1]?.[0] ?? -Infinity)),
        'the indexes must rise',
      ),
    synced_number: z.int(),
    vote: z.string('expected a host name or null').nullable(),
    matches: z.record(z.string(), z.int()),
    extra: z.record(z.string(), z.unknown()),
  })
  .partial()
  .refine((state) => Object.values(state).some((value) => value !== undefined), 'all fields are undefined')
  .refine(({ term, ballot }) => !ballot || (term ?? ballot.number) === ballot.number, 'ballot takes the place of term')
  .refine((state) => state.digest === undefined || (state.applied_number ?? state.commit_number) !== undefined, {
    path: ['digest'],
    error: 'it needs commit_number or applied_number',
  })
  .refine((state) => state.log_terms === undefined || state.op_number !== undefined, {
    path: ['log_terms'],
    error: 'it needs op_number',
  })
  .nullable();

const REMEDY = 'return { role, term, commit_number, op_number }, or null while the node cannot say';
const BALLOT_REMEDY =
  'return ballot: { number, node } in place of term, with the id or the name of the node that made it';
const DIGEST_REMEDY = 'return the digest as a string or a number beside its position, or leave it out';
const LOG_REMEDY = 'docs/reference/state-rules.md describes this field';
const ROLE_REMEDY =
  "translate each role of your server to one of these, such as 'follower' for any voter that does not lead";

/**
 * `promise`: the user's function is asynchronous. `name`: a role or a field is unknown, or a digest has the wrong type. `value`: a number is not one that a
 * log can have. `unclear`: something is missing or the function throws, as when a node answers with an error.
 */
type Cause = 'promise' | 'name' | 'value' | 'unclear';

export class MalformedState extends MissingSample {
  readonly remedy: string;
  override readonly cause: Cause;

  constructor(problem: string, cause: Cause, remedy = REMEDY) {
    super(problem);
    this.cause = cause;
    this.remedy = remedy;
  }
}

const NUMBERS: readonly unknown[] = ['term', 'commit_number', 'op_number', 'applied_number', 'synced_number'];
const OF_RULES: readonly unknown[] = ['log_terms', 'vote', 'matches'];

const problemsOf = (issues: readonly z.core.$ZodIssue[]): string[] =>
  issues.map(({ path, message }) => [...path, message].join(': '));

function malformed(state: unknown, issues: readonly z.core.$ZodIssue[]): MalformedState {
  const shown = masked(inspect(state, { breakLength: Infinity, maxArrayLength: 10 }));
  const problem = [...problemsOf(issues), `the state was ${shown}`].join('; ');
  const fields = issues.map(({ path }) => path[0]);
  if (fields.every((field) => field === 'role')) return new MalformedState(problem, 'name', ROLE_REMEDY);
  if (fields.includes('ballot')) return new MalformedState(problem, 'unclear', BALLOT_REMEDY);
  if (fields.every((field) => field === 'digest'))
    return new MalformedState(problem, Object(state).digest ? 'name' : 'unclear', DIGEST_REMEDY);
  if (fields.every((field) => OF_RULES.includes(field))) return new MalformedState(problem, 'name', LOG_REMEDY);
  if (issues.some(({ code }) => code === 'unrecognized_keys')) return new MalformedState(problem, 'name');
  // Null, NaN and '' come from a field that the node has left out.
  const hasValues = fields.every((field) => NUMBERS.includes(field) && Boolean(Object(state)[String(field)]));
  return new MalformedState(problem, hasValues ? 'value' : 'unclear');
}

/** `names` has the hosts of all nodes. */
function parsed(given: unknown, names: readonly string[]): NodeState | null | z.core.$ZodIssue[] {
  const { data, error } = STATE.safeParse(given);
  if (error !== undefined) return error.issues;
  const { vote, matches = {}, ballot } = data ?? {};
  const unknown = [vote ?? [], Object.keys(matches)].flat().find((name) => !names.includes(name));
  if (unknown === undefined) return (ballot ? { ...data, term: ballot.number } : data) as NodeState | null;
  const message = `${masked(JSON.stringify(unknown))} is none of the nodes ${names.join(', ')}`;
  return [{ code: 'custom', path: [unknown === vote ? 'vote' : 'matches'], message }];
}

/** A text says what is wrong with which field. */
export function checkedState(given: object, names: readonly string[]): NodeState | string {
  const state = parsed(given, names) ?? broken('an object is no state');
  return Array.isArray(state) ? problemsOf(state).join('; ') : state;
}

/** Calls the user's function. */
export function readState(read: () => unknown, names: readonly string[]): NodeState | MissingSample | null {
  try {
    const state = read();
    const checked = parsed(state, names);
    if (!Array.isArray(checked)) return checked;
    if (!(state instanceof Promise)) return malformed(state, checked);
    state.catch(() => {});
    return new MalformedState('the function returns a promise, but must be synchronous', 'promise');
  } catch (error) {
    if (error instanceof MissingSample) return error;
    const place = /\n +at (?!.*status-requests).*?([^/\\]+:\d+):\d+/.exec(Object(error).stack)?.[1];
    return new MalformedState(masked(`${error}${place === undefined ? '' : ` at ${place}`}`), 'unclear');
  }
}
