/** Finds the values that an answer hands out, and that may be different in another run: tokens, cookies and ids. */
import { jsonOf } from '../races/journeys/journey.ts';
import type { Exchange } from './recording.ts';

export interface Handout {
  readonly from: Exchange;
  readonly text: string;
  /** Where a journey finds it, such as `body.$.token`. */
  readonly place: string;
  /** The name of its field. */
  readonly key: string;
  /** A small number, which can equal another by chance. */
  readonly isSerial: boolean;
  /** The address of the mail that brings it. The place is then in the answer of the mail server. */
  readonly mailTo?: string;
}

const ID_NAME = /(^id|Id|_id|ID)s?$/;
const GENERATED_NAME = /token|slug|code|key|secret|csrf|xsrf|nonce|session|uid|ref/i;
const DATE = /^\d{4}-\d\d-\d\d([T ][\d:.+Z-]+)?$/;
/** Of a long list, later requests rarely use more. */
const LEAVES_MAX = 500;

function* leaves(value: unknown, path: string, key: string): Generator<{ text: string; path: string; key: string }> {
  if (Array.isArray(value)) for (const [at, each] of value.entries()) yield* leaves(each, `${path}[${at}]`, key);
  else if (typeof value === 'string' || Number.isSafeInteger(value)) yield { text: String(value), path, key };
  else if (typeof value === 'object' && value !== null)
    for (const [name, each] of Object.entries(value))
      if (/^[\w-]+$/.test(name)) yield* leaves(each, `${path}.${name}`, name);
}

/** The JSONPath at which a body has this value. */
export const pathOfValue = (body: string, value: string): string | undefined =>
  [...leaves(jsonOf(body), '$', '')].find(({ text }) => text === value)?.path;

function looksGenerated(text: string, key: string): boolean {
  if (DATE.test(text) || /[\n"\\]/.test(text)) return false;
  if (GENERATED_NAME.test(key) || ID_NAME.test(key)) return text.length >= 4 && !/^[A-Z_]+$/.test(text);
  return text.length >= 8 && /\d|[a-z][A-Z]/.test(text) && !text.includes(' ');
}

type Found = Omit<Handout, 'from' | 'isSerial'>;

function inBody({ answer }: Exchange): Found[] {
  const json = jsonOf(answer);
  if (json !== undefined)
    return [...leaves(json, '$', '')]
      .slice(0, LEAVES_MAX)
      .map(({ path, ...rest }) => ({ ...rest, place: `body.${path}` }));
  if (/^\S{8,4000}$/.test(answer) && !answer.startsWith('<')) return [{ text: answer, place: 'body.*', key: '' }];
  return [...answer.matchAll(/<(input|meta)\s[^>]*>/g)].flatMap(([tag, element]) => {
    const attribute = element === 'meta' ? 'content' : 'value';
    const [key, text] = ['name', attribute].map((name) => new RegExp(`\\s${name}=["']([^"']+)`).exec(tag)?.[1]);
    return key && text ? [{ text, key, place: `body.//${element}[@name='${key}']/@${attribute}` }] : [];
  });
}

function inHeaders({ answerHeaders }: Exchange): Found[] {
  return answerHeaders.flatMap(([name, text]): Found[] => {
    const [, cookie, value = ''] = (name === 'set-cookie' && /^([^=]+)=([^;]*)/.exec(text)) || [];
    if (cookie !== undefined) return [{ text: value, key: 'session', place: `cookies.${cookie}` }];
    const isWanted = /^etag$|token|auth|csrf|xsrf|session/.test(name) || (name === 'location' && /\d/.test(text));
    return isWanted ? [{ text, key: name === 'location' ? 'ref' : name, place: `headers.${name}` }] : [];
  });
}

/** The parts of links, and codes. The places are those of the stand-in for SMTP. */
function inMail(message: string): Found[] {
  const mailTo = /^To:.*?([^\s<>",]+@[^\s<>",]+)/im.exec(message)?.[1];
  if (mailTo === undefined) return [];
  const text = message
    .replace(/(?<=base64\r\n(?:.+\r\n)*\r\n)[\w+/=\r\n]+/gi, (part) => `${Buffer.from(part, 'base64')}\r\n`)
    .replace(/=\r\n/g, '')
    .replace(/=([\dA-F]{2})/g, (whole, hex) =>
      /quoted-printable/i.test(message) ? String.fromCharCode(Number(`0x${hex}`)) : whole,
    )
    .replace(/&#x3D;/gi, '=')
    .replaceAll('&amp;', '&');
  const links = (text.match(/https?:\/\/[^\s"'<>\]]+/g) ?? []).flatMap((each) => URL.parse(each) ?? []);
  const found = links.flatMap(({ pathname, searchParams }) => {
    const segments = pathname.split('/').filter(Boolean);
    return [
      ...[...searchParams].map(([key, value]) => ({ text: value, key, place: `body.$.links[*].query.${key}` })),
      ...segments.map((value, at) => ({ text: value, key: '', place: `body.$.links[*].segments[${at}]` })),
    ];
  });
  const codes = text.slice(text.indexOf('\r\n\r\n')).match(/(?<![\w#=/-])\d{4,8}(?![\w-])/g) ?? [];
  return [...found, ...codes.slice(0, 1).map((code) => ({ text: code, key: 'code', place: 'body.$.codes[0]' }))].map(
    (each) => ({ ...each, mailTo }),
  );
}

const known = new WeakMap<Exchange, Handout[]>();

const sentText = ({ url, headers, body }: Exchange): string =>
  [url, ...headers.map(([, value]) => value), Buffer.from(body, 'base64')].join('\n');

export function handoutsOf(from: Exchange): Handout[] {
  if (from.status >= 400) return [];
  if (known.has(from)) return known.get(from)!;
  const inserts = from.writes.some((write) => !/^(UPDATE|DEL)/.test(write));
  const sent = sentText(from);
  const handouts = [...inBody(from), ...inHeaders(from), ...from.mails.flatMap(inMail)].flatMap((found) => {
    const isSerial = /^\d{1,7}$/.test(found.text) && !/code|otp|pin|token/i.test(found.key);
    // What the client has chosen itself is the same in every run.
    const isNew = isSerial
      ? inserts && ID_NAME.test(found.key)
      : looksGenerated(found.text, found.key) && !sent.includes(found.text);
    return isNew ? [{ ...found, from, isSerial }] : [];
  });
  known.set(from, handouts);
  return handouts;
}

/** Whether a small number that follows `word`, as in `/orders/7` or `"orderId": 7`, is this id. */
export function isNamedBy({ from, place, key }: Handout, word: string): boolean {
  const stemOf = (text: string): string =>
    text
      .replace(ID_NAME, '')
      .toLowerCase()
      .replace(/[\W_]/g, '')
      .replace(/(ie)?s$|y$/, '');
  const stem = stemOf(word);
  if (stemOf(key) !== '') return stemOf(key) === stem;
  // An id inside a named object, as in `author.id`, belongs to that object.
  const owner = /\.(\w+)(\[\d+\])?\.\w+$/.exec(place.replace('body.$', ''))?.[1] ?? '';
  if (owner !== '' && !/^(data|result|body|payload|added\w*|created\w*)$/.test(owner)) return stemOf(owner) === stem;
  const inserted = from.writes.filter((write) => !/^(UPDATE|DEL)/.test(write));
  const [tables, resource] = [
    inserted.map((write) => stemOf(write.replace(/.*[ .]/, ''))),
    stemOf(from.route.replace(/.*\//, '')),
  ];
  // A request may insert into several tables. Its id is then that of the one which its path names.
  const names = tables.some((table) => table.endsWith(resource)) ? [resource] : [resource, ...tables];
  return stem === '' || names.some((name) => name.endsWith(stem));
}
