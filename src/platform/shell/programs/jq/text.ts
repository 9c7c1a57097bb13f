import { toBytes, toText } from '../../../../sim/byte-strings.ts';
import { JqError, type Json, jsonText, typeOf } from './json.ts';

/** Strings as they are, everything else as JSON. */
export function textOf(value: Json): string {
  return typeof value === 'string' ? value : jsonText(value);
}

const HTML: Readonly<Record<string, string>> = { '<': '&lt;', '>': '&gt;', '&': '&amp;', "'": '&apos;', '"': '&quot;' };

function row(value: Json, name: string, cell: (item: Json) => string, separator: string): string {
  if (!Array.isArray(value))
    throw new JqError(`${typeOf(value)} (${jsonText(value)}) cannot be ${name}-formatted, only an array can be`);
  const cells = value.map((item) => {
    if (typeof item === 'object' && item !== null)
      throw new JqError(`${typeOf(item)} (${jsonText(item)}) is not valid in a ${name} row`);
    return item === null ? '' : typeof item === 'string' ? cell(item) : jsonText(item);
  });
  return cells.join(separator);
}

function shellWord(value: Json): string {
  if (typeof value === 'string') return `'${value.replaceAll("'", "'\\''")}'`;
  if (typeof value === 'object' && value !== null)
    throw new JqError(`${typeOf(value)} (${jsonText(value)}) can not be escaped for shell`);
  return jsonText(value);
}

/** `@csv` and its kin. @throws JqError */
export function formatted(name: string, value: Json): string {
  switch (name) {
    case '@text':
      return textOf(value);
    case '@json':
      return jsonText(value);
    case '@html':
      return textOf(value).replace(/[<>&'"]/g, (letter) => HTML[letter] as string);
    case '@uri':
      return encodeURIComponent(textOf(value).toWellFormed());
    case '@csv':
      return row(value, 'csv', (item) => `"${(item as string).replaceAll('"', '""')}"`, ',');
    case '@tsv':
      return row(
        value,
        'tsv',
        (item) =>
          (item as string).replace(
            /[\t\n\r\\]/g,
            (letter) => ({ '\t': '\\t', '\n': '\\n', '\r': '\\r', '\\': '\\\\' })[letter] as string,
          ),
        '\t',
      );
    case '@sh':
      return Array.isArray(value) ? value.map(shellWord).join(' ') : shellWord(value);
    case '@base64':
      return btoa(toBytes(textOf(value)));
    case '@base64d': {
      const text = textOf(value).replace(/=.*/s, '');
      if (!/^[A-Za-z0-9+/]*$/.test(text) || text.length % 4 === 1)
        throw new JqError(`${typeOf(value)} (${jsonText(value)}) is not valid base64 data`);
      return toText(atob(text));
    }
    default:
      throw new JqError(`${name.slice(1)} is not a valid format`);
  }
}
