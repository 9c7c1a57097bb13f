/** What a request says and what its answer says, apart from the status line. */

import type { HttpRequest, HttpResponse } from '../../system/http/messages.ts';
import { changedCells, isDistinct, leavesOf } from './compare.ts';
import type { Change } from './effects.ts';
import { fieldsOf } from './journeys/fields.ts';
import { jsonOf, type Step } from './journeys/journey.ts';
import { isSecret } from './reads.ts';

/** Errors that lie deeper in an answer are data, such as those of an import that the answer lists. */
const ERROR_CODE_DEPTH_MAX = 3;

function reportsError(body: string): boolean {
  const answer = body.startsWith('{') ? Object(jsonOf(body)) : {};
  const hasCode = ([path, value]: [string, unknown]): boolean =>
    /(^|\.)error_?code$/i.test(path) && path.split('.').length <= ERROR_CODE_DEPTH_MAX && Boolean(value);
  return (
    [answer.errors, answer.error].some((each) => each === true || Object.keys(each || {}).length > 0) ||
    [answer.success, answer.ok, answer.status].includes(false) ||
    /^(error|fail|failed|failure)$/i.test(answer.status) ||
    (/error_?code/i.test(body) && leavesOf(answer).some(hasCode))
  );
}

/** GraphQL and some other APIs report an error with the status 200. The search takes that for a refusal, and writes it -200. */
export function withRefusal(response: HttpResponse): HttpResponse {
  const { status, body } = response;
  return status >= 200 && status < 300 && reportsError(body) ? { ...response, status: -status } : response;
}

export const asReceived = (response: HttpResponse): HttpResponse => ({
  ...response,
  status: Math.abs(response.status),
});

/** The texts in the body of a request. Short ones and numbers are left out, because they equal other values by chance. */
export function textsOf({ body }: HttpRequest): string[] {
  const text = body.toString();
  const content = jsonOf(text) ?? Object.fromEntries(new URLSearchParams(text));
  return leavesOf(content).flatMap(([, value]) => (typeof value === 'string' && /\D{3}/.test(value) ? [value] : []));
}

const cookiesOf = ({ headers }: HttpResponse): string =>
  `${headers.filter(([name]) => name === 'set-cookie').map(([, value]) => value)}`;

/** The body and the cookies. A signed token counts by its content too. */
function handedOutIn(response: HttpResponse): string {
  const text = `${response.body} ${cookiesOf(response)}`;
  const signed = [...text.matchAll(/\beyJ[\w-]+\.([\w-]+)\./g)].map(([, payload]) =>
    Buffer.from(payload!, 'base64url').toString(),
  );
  return [text, ...signed.flatMap((each) => leavesOf(jsonOf(each)).map(([, value]) => String(value)))].join(' ');
}

const isIn = (text: string, value: unknown): boolean =>
  isDistinct(value) && !/^\d{4}-\d\d-/.test(String(value)) && text.includes(String(value));

/** Whether a value in the answer, such as a new token or id, is in the data. */
export function storesWhatItHandsOut(response: HttpResponse, changes: readonly Change[]): boolean {
  const handedOut = handedOutIn(response);
  return changes.flatMap(changedCells).some(({ value }) => isIn(handedOut, value));
}

/** The tables and the columns in which a request stores the login that it hands out. A session's token may be stored as a hash. */
export function loginsOf(response: HttpResponse, changes: readonly Change[]): Set<string> {
  const [handedOut, cookies] = [handedOutIn(response), cookiesOf(response)];
  const placesOf = (change: Change): string[] => {
    const { table, sign } = change;
    const cells = changedCells(change);
    const tokens = cells.filter(({ path, value }) => isSecret(path) && isIn(handedOut, value));
    const isLogin = /sess|refresh/i.test(table)
      ? cells.some(({ path, value }) => isSecret(path) || isIn(cookies, value))
      : /token/i.test(table) && tokens.length > 0;
    return isLogin && sign === 'new' ? [table] : tokens.map(({ path }) => `${table}.${path}`);
  };
  return new Set(changes.filter(({ of }) => of === 'row').flatMap(placesOf));
}

/**
 * Whether a request that is refused with this status, when it comes second, has presented something that works only once.
 * Two logouts that both succeed do no harm.
 */
export function spendsToken({ route, url }: Step, request: HttpRequest, refusal: number): boolean {
  if (/^DELETE |log_?-?out|sign_?-?out|revoke/i.test(route)) return false;
  const names = fieldsOf(request).flatMap(({ place, key }) => (place.startsWith('header') ? [] : key));
  const hasToken = [...names, ...(url.match(/[\w$]+(?=\}\})/g) ?? [])].some((name) =>
    /(token|otp|nonce|^code|(backup|recovery|invite|reset|auth)_?code)$/i.test(name),
  );
  return refusal === 401 || refusal === 403 || (hasToken && refusal !== 0 && refusal < 500);
}
