/** The shape that the state of a node must have, and what another shape suggests. */
import { inspect } from 'node:util';
import { z } from 'zod';
import { masked } from '../plan/secrets/masking.ts';
import { NODE_ROLES, type NodeState } from '../system/definition/cluster.ts';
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
    extra: z.record(z.string(), z.unknown()),
  })
  .partial()
  .refine((state) => Object.values(state).some((value) => value !== undefined), 'all fields are undefined')
  .refine(({ term, ballot }) => !ballot || (term ?? ballot.number) === ballot.number, 'ballot takes the place of term')
  .refine((state) => state.digest === undefined || (state.applied_number ?? state.commit_number) !== undefined, {
    path: ['digest'],
    error: 'it needs commit_number or applied_number',
  })
  .nullable();

const REMEDY = 'return { role, term, commit_number, op_number }, or null while the node cannot say';
const BALLOT_REMEDY =
  'return ballot: { number, node } in place of term, with the id or the name of the node that made it';
const DIGEST_REMEDY = 'return the digest as a string or a number beside its position, or leave it out';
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

const NUMBERS: readonly unknown[] = ['term', 'commit_number', 'op_number', 'applied_number'];

function malformed(state: unknown, issues: readonly z.core.$ZodIssue[]): MalformedState {
  const problems = issues.map(({ path, message }) => [...path, message].join(': '));
  const shown = masked(inspect(state, { breakLength: Infinity, maxArrayLength: 10 }));
  const problem = [...problems, `the state was ${shown}`].join('; ');
  const fields = issues.map(({ path }) => path[0]);
  if (fields.every((field) => field === 'role')) return new MalformedState(problem, 'name', ROLE_REMEDY);
  if (fields.includes('ballot')) return new MalformedState(problem, 'unclear', BALLOT_REMEDY);
  if (fields.every((field) => field === 'digest'))
    return new MalformedState(problem, Object(state).digest ? 'name' : 'unclear', DIGEST_REMEDY);
  if (issues.some(({ code }) => code === 'unrecognized_keys')) return new MalformedState(problem, 'name');
  // Null, NaN and '' come from a field that the node has left out.
  const hasValues = fields.every((field) => NUMBERS.includes(field) && Boolean(Object(state)[field!]));
  return new MalformedState(problem, hasValues ? 'value' : 'unclear');
}

/** Calls the user's function. */
export function readState(read: () => unknown): NodeState | MissingSample | null {
  try {
    const state = read();
    const { data, error } = STATE.safeParse(state);
    if (error === undefined) return (data?.ballot ? { ...data, term: data.ballot.number } : data) as NodeState | null;
    if (!(state instanceof Promise)) return malformed(state, error.issues);
    state.catch(() => {});
    return new MalformedState('the function returns a promise, but must be synchronous', 'promise');
  } catch (error) {
    if (error instanceof MissingSample) return error;
    const place = /\n +at (?!.*status-requests).*?([^/\\]+:\d+):\d+/.exec(Object(error).stack)?.[1];
    return new MalformedState(masked(`${error}${place === undefined ? '' : ` at ${place}`}`), 'unclear');
  }
}
