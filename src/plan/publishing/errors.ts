import { maskedBesidePlans, publishedData } from './data.ts';
import { IS_CI, WITHHELD_NOTICE } from './mode.ts';
import { hasWithheld } from './text.ts';

/** Changes all fields of an error, and those of its cause, to what may stand on the terminal. */
export function printableError(error: Error): Error {
  const fields = Object.fromEntries(Object.getOwnPropertyNames(error).map((key) => [key, Reflect.get(error, key)]));
  // The field `stack` of published data is a list of functions, but here it repeats the message.
  const { stack: trace, ...others } = fields;
  const { trace: stack, ...shown } = (IS_CI ? publishedData : maskedBesidePlans)({ ...others, trace });
  for (const [key, value] of Object.entries({ ...shown, stack }))
    Reflect.set(error, key, value instanceof Error && value !== error ? printableError(value) : value);
  if (IS_CI && hasWithheld(error.message)) error.message += `\n${WITHHELD_NOTICE}`;
  return error;
}
