import { headOf } from '../../plan/publishing/data.ts';
import { declareNames, quoted } from '../../plan/publishing/knowledge.ts';
import type { Result } from '../adapters/messages.ts';

/** No generated value looks like this, but a passphrase or a PIN does, and published output knows its words and numbers. */
const PHRASE_OR_LONG_NUMBER = /\s|^\d{6,}$/;

function quoteTextsIn(part: unknown): void {
  if (typeof part === 'string' && PHRASE_OR_LONG_NUMBER.test(part)) quoted(part);
  else if (typeof part === 'object' && part !== null) for (const each of Object.values(part)) quoteTextsIn(each);
}

/** A driver adds this to an adapter's error. */
const PLACE = / at [\w./-]+:\d+$/;

/** Notes the errors and texts that come from an adapter as a program's text. */
export function quoteResult(result: Result, timeoutMs: number): void {
  // The drivers word this error themselves.
  if (result.outcome === 'unknown') declareNames(`no answer in ${timeoutMs} ms`);
  if (result.outcome === 'ok') quoteTextsIn(result.output);
  else if (result.outcome !== 'malformed') quoted(result.error.slice(headOf(result.error).length).replace(PLACE, ''));
}
