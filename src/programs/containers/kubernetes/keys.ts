/** The parts from which the forms of manifests are made. A key that a form does not list is refused by name. */
import { z } from 'zod';

export const OUT_OF_SCOPE = "operators and programs that call Kubernetes' API are out of scope";

export const TEXT = z.string('expected a text');
export const FLAG = z.stringbool('expected true or false');
export const COUNT = TEXT.regex(/^\d{1,10}$/, 'expected a whole number')
  .transform(Number)
  .refine((count) => count < 2 ** 31, 'expected a smaller number');
export const PORT = COUNT.refine((port) => port >= 1 && port <= 65_535, 'expected a port');
export const TEXTS = z.record(TEXT, TEXT);
export const LABEL = TEXT.regex(
  /^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/,
  'expected at most 63 lower-case letters, digits and dashes',
);
export const INNER_PATH = TEXT.refine(
  (path) => !/^\/|(^|\/)\.\.(\/|$)/.test(path),
  'expected a relative path without ..',
);

const FACTORS = 'kMGTPE';
const AMOUNT = /^\+?(\d+\.?\d*|\.\d+)(?:(m)|([KMGTPE])i|([kMGTPE])|[eE]([+-]?\d+))?$/;

/** A quantity such as `500m`, `10Gi` or `1e9`. */
export const QUANTITY = TEXT.regex(AMOUNT, 'expected a quantity such as 10Gi').transform((text) => {
  const [, digits, milli, binary, decimal, exponent = '0'] = AMOUNT.exec(text)!;
  if (binary !== undefined) return Number(digits) * 1_024 ** ('KMGTPE'.indexOf(binary) + 1);
  return Number(`${digits}e${milli ? -3 : decimal ? 3 * (FACTORS.indexOf(decimal) + 1) : exponent}`);
});

/** What a form says about a key beside its type. */
export interface Rules {
  /** These change nothing that a run could show. */
  readonly withoutEffect?: readonly string[];
  /** With these values, a key asks for what the simulation does anyway. */
  readonly usual?: Readonly<Record<string, RegExp>>;
  /** Why a key is refused, where there is more to say than that it is not simulated. */
  readonly reasons?: Readonly<Record<string, string>>;
}

export const ignoring = (key: string): string => `add '${key}' to \`ignore\` of kubernetes() in the config`;

/** An empty table or list, and a switch that is off, ask for nothing. */
const asksForNothing = (value: unknown): boolean =>
  typeof value === 'string' ? /^(false|)$/.test(value) : Object.keys(Object(value)).length === 0;

/** Makes the forms of tables. `ignore` lists the refused keys that the user does without, and `onIgnored` hears of each use. */
export function tablesFor(ignore: readonly string[], onIgnored: (word: string, value: unknown) => void) {
  /** For a key that is simulated unless the user lists it. */
  function isIgnored(word: string, value: unknown): boolean {
    if (ignore.includes(word)) onIgnored(word, value);
    return ignore.includes(word);
  }
  /** `word` accepts the refusal under `ignore`. */
  function refuse(context: z.RefinementCtx, key: string, problem: string, word = key): void {
    const remedy = `remove it, or run without it: ${ignoring(word)}`;
    if (!isIgnored(word, word === key ? Object(context.value)[key] : context.value))
      context.addIssue({ code: 'custom', path: [key], message: problem, params: { remedy }, continue: true });
  }
  function unlessIgnored<Value>(word: string, form: z.ZodType<Value>) {
    return form.transform((value) => (isIgnored(word, value) ? undefined : value)).optional();
  }
  function keys<Shape extends z.ZodRawShape>(
    shape: Shape,
    { withoutEffect = [], usual = {}, reasons = {} }: Rules = {},
  ) {
    return z.looseObject(shape, 'expected a table').superRefine((table, context) => {
      for (const [key, value] of Object.entries(table)) {
        const isUsual = Object.hasOwn(usual, key) && [value].flat().every((each) => usual[key]!.test(String(each)));
        if (Object.hasOwn(shape, key) || withoutEffect.includes(key) || isUsual || asksForNothing(value)) continue;
        const plain = `${key} is not simulated${Object.hasOwn(usual, key) ? ' with this value' : ''}`;
        refuse(context, key, Object.hasOwn(reasons, key) ? `${plain}: ${reasons[key]}` : plain);
      }
    });
  }
  return { keys, refuse, isIgnored, unlessIgnored };
}

export type Tables = ReturnType<typeof tablesFor>;
