/**
 * Visits each single value in JSON, XML, GraphQL, forms and URLs, also where one is inside another. A parser would reject
 * the `{{...}}` of a journey and lose the layout, so these functions work on tokens and leave all other bytes alone.
 */

import { isSecretName } from '../../plan/secrets/names.ts';
import { unescaped } from '../../programs/servers/smtp/entities.ts';
import { jsonOf } from '../races/journeys/journey.ts';
import { isTelling, UNINSPECTED } from './sensitive.ts';

export interface Place {
  readonly origin: 'environment' | 'request' | 'row' | 'outside answer' | 'schema';
  /** The name of the variable, header or field. A column has its table before it, as in `users.email`. */
  readonly key: string;
  /** How a text is written in this place, such as with the escapes of JSON. */
  encode(text: string): string;
}

export type Visit = (value: string, place: Place) => string;

/** What a journey fills in. It is the same in every encoding. */
export const VARIABLE = /(\{\{[^{}]+\}\})/;

const around = (encode: Place['encode']) => (text: string) =>
  text
    .split(VARIABLE)
    .map((part, at) => (at % 2 === 1 ? part : encode(part)))
    .join('');

/** Visits a value that is written in an encoding. It stays byte for byte as it is unless the visitor changes it. */
export function within(raw: string, value: string, encode: Place['encode'], place: Place, visit: Visit): string {
  const changed = text(value, { ...place, encode: (each) => place.encode(encode(each)) }, visit);
  return changed === value ? raw : around(encode)(changed);
}

type Format = (value: string, place: Place, visit: Visit) => string;

/** All that lies below a field such as `credentials` is as secret as the field, so a key has the whole path. */
const below = (place: Place, ...names: readonly string[]): Place => ({
  ...place,
  key: [place.key, ...names].filter(Boolean).join('>'),
});

function formatOf(value: string, key: string): Format | undefined {
  // A password may begin like any format.
  const isSecret = (): boolean => isSecretName(key);
  if (/^\s*(\{\s*"|\[\s*["{[\d]|"[{[]\\)/.test(value) && (/[\]}]"?\s*$/.test(value) || !isSecret())) return json;
  if (/^\s*<[\w?!].*(<\/[\w:.-]+|\/)>\s*$/s.test(value)) return xml;
  if (/^\s*(#.*\n\s*)*((query|mutation|subscription|fragment)\b[^{]*\{|\{\s*\w+\s*[({:])/.test(value) && !isSecret())
    return json;
  return /^[\w.%[\]-]+=[^\s&;]*(&[^\s&]*)+$|^%(7B|5B)%\S*$/i.test(value) && !isSecret() ? pairs : undefined;
}

/** Whether a body has a format whose values have names. */
export const isUnderstood = (value: string, type: string): boolean =>
  /urlencoded/.test(type) ||
  (/json/.test(type) && !/^\s*["\d]/.test(value)) ||
  /^\W*$/.test(value) ||
  formatOf(value, '') !== undefined;

const LINK = /(\bhttps?:\/\/[^\s"<>]+|^\/\S*\?\S+$)/;

export function text(value: string, place: Place, visit: Visit): string {
  const format = formatOf(value, place.key);
  if (format !== undefined) return format(value, place, visit);
  const isWhole =
    !LINK.test(value) || place.origin === 'environment' || place.key === UNINSPECTED || isSecretName(place.key);
  if (isWhole) return visit(value, place);
  const link = (whole: string): string =>
    whole
      .replace(/^[^?#]*/, (address) => visit(address, place))
      .replace(/^(\w+:\/\/[^/?#]*)?(.*)/, (_, origin = '', rest) => origin + url(rest, place, visit));
  return value
    .split(LINK)
    .map((part, at) => (at % 2 === 1 ? link(part) : visit(part, place)))
    .join('');
}

export const inJson = (value: string): string => JSON.stringify(value).slice(1, -1);

const fromJson = (raw: string): string => String(jsonOf(`"${raw}"`) ?? raw);

const JSON_TOKEN =
  /\{\{[^{}]+\}\}|"""([\s\S]*?)"""|(?:"([^"\\]*(?:\\.[^"\\]*)*)"|'([^'\n]*)'|([\w.+-]+|#.*))(\s*:)?|[{}()]/g;
/** The ids, dates and patterns of MongoDB's Extended JSON. */
const OF_BSON = /^(\$(oid|date|timestamp|uuid|regularExpression)|subType)$/;
const FIRST_OF_PAIR = /[[,]\s*\[\s*"([A-Za-z_-]+)"\s*,\s*$/;

/** In `{"name": "password", "value": "..."}` and in a JSON Patch, another field of the object says what the value is. */
function labelAround(value: string, at: number): string | undefined {
  const before = value.slice(Math.max(0, at - 200), at).replace(/^.*[{}]/s, '');
  const fields = before + value.slice(at, at + 2_000).replace(/\}.*/s, '');
  const labels = fields.matchAll(/(?:name|key|field|type|path)["']?\s*:\s*["']?([a-z_./-]+)\b/gi);
  return [...labels].map(([, label]) => label!).find(isTelling);
}

/** The arguments of GraphQL are read here too: they are JSON with bare names. `prefix` goes before each key. */
export function json(value: string, place: Place, visit: Visit, prefix = ''): string {
  const path = [''];
  // In `login(password: $p)`, the argument says what the variable `p` is.
  const uses = [...value.matchAll(/\b(\w+) ?: ?\$(\w+)/g)].filter(([, argument]) => isTelling(argument!));
  const meanings = new Map(uses.map(([, argument, variable]) => [variable, argument]));
  return value.replace(
    JSON_TOKEN,
    (token, block?: string, quoted?: string, single?: string, word?: string, colon?: string, at = 0) => {
      if (token === '{' || token === '(') path.push('');
      else if ((token === '}' || token === ')') && path.length > 1) path.pop();
      const raw = block ?? quoted ?? single ?? word;
      if (raw === undefined) return token;
      if (colon !== undefined) {
        const label = /^value$/i.test(raw) ? labelAround(value, at) : meanings.get(raw);
        path[path.length - 1] = (label ?? fromJson(raw)).replaceAll('.', '>');
        // A map may have tokens or addresses as its keys.
        return /@|^(?=.*\d).{16}/.test(raw) ? token.replace(raw, () => visit(raw, { ...place, key: '' })) : token;
      }
      if (path.some((name) => OF_BSON.test(name)) || /^[A-Za-z_.]+$/.test(word ?? '')) return token;
      const [, first = ''] = FIRST_OF_PAIR.exec(value.slice(Math.max(0, at - 60), at)) ?? [];
      const { key } = below(place, ...path.filter((name) => !name.startsWith('$number')), first);
      const inner = { ...place, key: prefix + key };
      if (quoted === undefined) return token.replace(raw, () => visit(raw, inner));
      return `"${within(raw, fromJson(raw), inJson, inner, visit)}"`;
    },
  );
}

const XML_TOKEN = /<!\[CDATA\[(.*?)\]\]>|<!--(.*?)-->|<([/?!]?)([\w:.-]+)((?:"[^"]*"|'[^']*'|[^"'>])*)>|[^<]+/gs;
const inXml = (value: string): string => value.replace(/[&<>"']/g, (sign) => `&#${sign.charCodeAt(0)};`);

function xml(value: string, place: Place, visit: Visit): string {
  const path: string[] = [];
  const content = (raw: string, ...names: string[]): string =>
    within(raw, unescaped(raw), inXml, below(place, ...path, ...names), visit);
  return value.replace(
    XML_TOKEN,
    (token, data?: string, comment?: string, sign?: string, tag?: string, rest = '', at = 0) => {
      if (data !== undefined) return `<![CDATA[${text(data, below(place, ...path), visit)}]]>`;
      if (comment !== undefined) return `<!--${text(comment, place, visit)}-->`;
      if (tag === undefined) return token.replace(/\S(.*\S)?/s, (raw) => content(raw));
      if (sign === '/') path.pop();
      if (sign !== '') return token;
      // In <field name="password">, or after <name>password</name>, the name says what the element holds.
      const label =
        /\s(?:name|key)=["']([A-Za-z_.-]+)["']/.exec(rest)?.[1] ??
        (/^value$/i.test(tag)
          ? /(\w+)<\/(?:name|key)>\s*$/i.exec(value.slice(Math.max(0, at - 100), at))?.[1]
          : undefined);
      path.push(tag.replace(/.*:/, '') + (label === undefined ? '' : `>${label}`));
      const changed = token.replace(/(\s([\w:.-]+)\s*=\s*(["']))(.*?)\3/gs, (whole, head, name, quote, raw) =>
        name.startsWith('xmlns') || raw === label ? whole : head + content(raw, name) + quote,
      );
      if (rest.endsWith('/') || (/^(input|meta|link|img|br|hr)$/.test(tag) && !value.includes(`</${tag}>`))) path.pop();
      return changed;
    },
  );
}

const fromUrl = (raw: string): string => new URLSearchParams(`a=${raw.replaceAll('&', '%26')}`).get('a')!;
const inUrl = (value: string): string => encodeURIComponent(value.toWellFormed());
/** Forms write nested fields as `user[password]` or `user.password`. */
const fieldPath = (name: string): string[] => name.split(/[.[\]]+/).filter((each) => /\D/.test(each));

export function pairs(value: string, place: Place, visit: Visit, separators = '&'): string {
  const pair = new RegExp(String.raw`([^={${separators}]+=)?((?:\{\{[^{}]+\}\}|[^${separators}])*)`, 'g');
  return value.replace(pair, (_, head = '', raw: string) => {
    const inner = below(place, ...fieldPath(fromUrl(head.slice(0, -1).trim())));
    return head + within(raw, fromUrl(raw), inUrl, inner, visit);
  });
}

export function url(value: string, place: Place, visit: Visit): string {
  const [, path = '', query = ''] = /^((?:\{\{[^{}]+\}\}|[^?#])*)(.*)$/s.exec(value)!;
  let previous = '';
  const visited = path.replace(/(?:\{\{[^{}]+\}\}|[^/])+/g, (raw) => {
    // The word before a long segment says what it is, as in /tokens/VALUE.
    const key = raw.length >= 16 ? previous : '';
    previous = raw;
    return within(raw, fromUrl(raw.replaceAll('+', '%2B')), inUrl, { ...place, key }, visit);
  });
  return visited + query.slice(0, 1) + pairs(query.slice(1), { ...place, key: '' }, visit, '&#');
}

/** A multipart body with each part's content changed. Undefined for any other body. */
export function mapParts(
  value: string,
  type: string,
  change: (content: string, head: string) => string,
): string | undefined {
  const boundary = /^multipart.*boundary="?([^";]+)/i.exec(type)?.[1];
  if (boundary === undefined || !value.includes(`--${boundary}`)) return undefined;
  const part = (whole: string): string =>
    whole.replace(/^(.*?\n\r?\n)(.*?)(?=\r?\n$)/s, (_, head, content) => head + change(content, head));
  return value.split(`--${boundary}`).map(part).join(`--${boundary}`);
}

export function body(value: string, type: string, place: Place, visit: Visit): string {
  // Some clients send JSON under the type of a form.
  if (/urlencoded/i.test(type)) return (formatOf(value, '') ?? pairs)(value, place, visit);
  const part = (content: string, head: string): string =>
    text(content, below(place, ...fieldPath(/\bname="?([^";\r\n]*)/i.exec(head)?.[1] ?? '')), visit);
  return mapParts(value, type, part) ?? text(value, place, visit);
}
