/**
 * The kind `own` has a team's operations and model. Inside the simulation its adapter only carries operations out. A
 * second copy of it, outside (connection.ts), answers the questions in this file, none of which involves a node.
 * script.ts chooses the operations, check.ts searches for an order of them that the model accepts, and suspects.ts finds
 * the few that explain a wrong reply. docs/reference/own-workload.md describes the lines of JSON.
 */
import { z } from 'zod';
import { type Attempt, hasRoundedNumber } from '../../engine/histories/workloads/attempt.ts';
import { type Connection, ModelError, UNSUPPORTED } from './connection.ts';

/** The name of the writes that come before all others. */
export const SETUP = 'setup';
const RESERVED = [SETUP, 'dump', 'fill', 'action', 'watch', 'poll', 'unwatch'];

const NAME = z
  .string()
  .regex(/^[A-Za-z][\w-]*$/, 'a name has only letters, digits, - and _')
  .refine((name) => !RESERVED.includes(name), `firedrill uses the names ${RESERVED.join(', ')} itself`);
const JSON_VALUE = z.custom<unknown>((value) => value !== undefined, 'it is missing');
/** Many languages write an empty list as null. */
const listOf = <Item extends z.ZodType>(item: Item) => z.preprocess((list) => list ?? [], z.array(item));

const DESCRIPTION = z
  .strictObject({
    initial: JSON_VALUE,
    setup: listOf(JSON_VALUE),
    writes: z.array(NAME).min(1),
    reads: z.record(NAME, z.array(JSON_VALUE).min(1)),
    idempotent: z.boolean().default(false),
    timeoutsMs: listOf(z.int().min(1)),
  })
  .refine(({ reads }) => Object.keys(reads).length > 0, 'reads must have at least one read')
  .refine(({ writes, reads }) => writes.every((name) => !Object.hasOwn(reads, name)), 'a read has the name of a write');
const OUTCOMES = z.array(z.strictObject({ state: JSON_VALUE, reply: JSON_VALUE })).min(1);
const COMPLAINT = z.strictObject({ name: z.string().min(1), text: z.string(), operations: listOf(z.int().min(0)) });

export type Description = z.infer<typeof DESCRIPTION>;

/** Both are canonical JSON. */
export interface Outcome {
  readonly state: string;
  readonly reply: string;
}

const byKey = ([one]: [string, unknown], [other]: [string, unknown]): number => (one < other ? -1 : 1);

/** Equal values get equal texts, in whatever order a language writes the keys of its maps. */
export function canonical(value: unknown): string {
  return JSON.stringify(value ?? null, (_, each) =>
    typeof each === 'object' && each !== null && !Array.isArray(each)
      ? Object.fromEntries(Object.entries(each).sort(byKey))
      : each,
  );
}

const fieldsOf = (fields: object): string => `,${JSON.stringify(fields).slice(1, -1)}`;

/** Each method throws a `ModelError` if the adapter fails or gives an answer of the wrong form. */
export class Model {
  connection: Pick<Connection, 'ask'> | undefined;
  /** It is unset until the first operation of a run. */
  described: Description | undefined;
  private readonly lacking = new Set<string>();

  get description(): Description {
    if (this.described !== undefined) return this.described;
    const { writes, reads, ...rest } = this.demand('describe', '', DESCRIPTION);
    this.described = { ...rest, writes: writes.toSorted(), reads: JSON.parse(canonical(reads)) };
    return this.described;
  }

  /** Returns null if no such write makes sense now. It asks twice, because a replay needs the same answer. */
  generate(name: string, seed: number, token: string, recent: readonly Attempt[]): unknown {
    const fields = fieldsOf({ name, seed, token, recent: recent.map(shown) });
    const [first, second] = [0, 1].map(() => canonical(this.demand('generate', fields, JSON_VALUE)));
    if (first === second) return JSON.parse(first!);
    throw new ModelError(
      `generates ${first} and then ${second} for the same seed; the write ${name} must take all its choices from the seed, and use no clock, counter or other random source`,
    );
  }

  /** `output` is undefined if nobody saw the reply. */
  step(state: string, input: string, output: string | undefined): Outcome[] {
    const fields = `,"state":${state},"input":${input}${output === undefined ? '' : `,"output":${output}`}`;
    return this.demand('step', fields, OUTCOMES).map((each) => ({
      state: canonical(each.state),
      reply: canonical(each.reply),
    }));
  }

  partitionOf(input: string): string {
    return this.offer('partition', () => `,"input":${input}`, z.string().nullable()) ?? '';
  }

  /** The team's own check of a whole history. */
  check(history: readonly Attempt[]): z.infer<typeof COMPLAINT> | null {
    const lineOf = (attempt: Attempt): object => {
      const { outcome, callUs, returnUs, isFinal = false } = attempt;
      return { ...shown(attempt), outcome, callUs, returnUs, final: isFinal };
    };
    return this.offer('check', () => fieldsOf({ history: history.map(lineOf) }), COMPLAINT.nullable()) ?? null;
  }

  private offer<Result>(op: string, fields: () => string, form: z.ZodType<Result>): Result | undefined {
    const result = this.lacking.has(op) ? UNSUPPORTED : this.connection!.ask(op, fields());
    if (result !== UNSUPPORTED) return checked(op, result, form);
    this.lacking.add(op);
    return undefined;
  }

  private demand<Result>(op: string, fields: string, form: z.ZodType<Result>): Result {
    const result = this.connection!.ask(op, fields);
    if (result === UNSUPPORTED) throw new ModelError(`has no function ${op}`);
    return checked(op, result, form);
  }
}

function shown({ input, output, outcome }: Attempt): object {
  const { name, input: own } = Object(input);
  return { name, input: own, output: outcome === 'ok' ? output : null };
}

function checked<Result>(op: string, result: unknown, form: z.ZodType<Result>): Result {
  if (hasRoundedNumber(result))
    throw new ModelError(`answers ${op} with a number beyond 2^53, which JSON rounds; write it as a string`);
  const { data, error } = form.safeParse(result);
  if (error === undefined) return data;
  const { path, message } = error.issues[0]!;
  throw new ModelError(`gives a wrong answer to ${op}: ${[...path, message].join(': ')}`);
}
