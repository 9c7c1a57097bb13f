import { JSONPath } from 'jsonpath-plus';
import { unescaped } from '../../../programs/servers/smtp/entities.ts';
import { type HttpRequest, type HttpResponse, headerOf } from '../../../system/http/messages.ts';
import { pairOf } from './cookies.ts';
import { ATTRIBUTE_PATH, patternOf } from './references.ts';

/** The value at a path in the `headers`, `cookies` or `body` of a message; undefined if there is none. */
export function valueIn({ headers, body }: HttpRequest | HttpResponse, part: string, path: string): string | undefined {
  if (part === 'headers') return headerOf(headers, path.toLowerCase());
  if (part === 'cookies') {
    const set = headers.flatMap(([name, text]) => (name === 'set-cookie' ? [pairOf(text.split(';')[0]!)] : []));
    return set.findLast(([name]) => name === path)?.[1];
  }
  const text = body.toString();
  if (path === '*') return text;
  const match = patternOf(path)?.exec(text);
  if (match !== undefined) return match?.[1] ?? match?.[0];
  const attribute = ATTRIBUTE_PATH.exec(path.replace(/^asXml\./, ''));
  if (attribute !== null) return attributeIn(text, attribute.slice(1));
  try {
    const [found] = JSONPath({
      path: path.replace(/^asJson\./, ''),
      json: JSON.parse(text, keepDigits),
    }) as unknown as unknown[];
    return typeof found === 'string' ? found : JSON.stringify(found);
  } catch {
    return undefined;
  }
}

/** An id of 64 bits would be rounded as a number. */
function keepDigits(_: string, value: unknown, context?: { source?: string }): unknown {
  return Number.isInteger(value) && !Number.isSafeInteger(value) ? (context?.source ?? value) : value;
}

function attributeIn(page: string, [tag, key = '', value, wanted = '']: readonly string[]): string | undefined {
  for (const [, name = '', rest = ''] of page.matchAll(/<([\w-]+)\s((?:"[^"]*"|'[^']*'|[^"'>])*)>/g)) {
    const pairs = [...rest.matchAll(/([\w:-]+)\s*=\s*(?:"([^"]*)"|'([^']*)'|(\S+))/g)];
    const attributes = new Map(pairs.map(([, each, ...texts]) => [each, unescaped(texts.join(''))]));
    if ((tag === '*' || name.toLowerCase() === tag) && attributes.get(key) === value) return attributes.get(wanted);
  }
  return undefined;
}
