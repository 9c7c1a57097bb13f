import { fixedText, generalText, scientificText, shortText } from '../number-text.ts';
import { type GoValue, isList, isWhole, type Told, typeName, type Whole } from './values.ts';

const VERB = /%([-+ 0#]*)(\d+)?(?:\.(\d*))?(.)/gsu;

/** `printf` of Go for the values that a template of alerts can hold. A verb that does not fit says so in the text, as Go does. */
export function sprintf(format: string, args: readonly GoValue[]): string {
  let used = 0;
  const text = format.replace(VERB, (_all, flags: string, width = '', precision: string | undefined, verb: string) => {
    if (verb === '%') return '%';
    if (used >= args.length) return `%!${verb}(MISSING)`;
    const value = args[used++]!;
    const digits = precision === undefined ? undefined : Number(precision || 0);
    return padded(signed(verbText(verb, value, digits, flags), value, flags), Number(width || 0), flags);
  });
  const extra = args.slice(used).map((value) => `${typeName(value)}=${valueText(value)}`);
  return extra.length === 0 ? text : `${text}%!(EXTRA ${extra.join(', ')})`;
}

function verbText(verb: string, value: GoValue, digits: number | undefined, flags: string): string {
  const mismatch = (): string => `%!${verb}(${typeName(value)}=${valueText(value)})`;
  if (verb === 'v')
    return typeof value === 'number' && digits !== undefined ? generalText(value, digits) : valueText(value);
  if (verb === 't') return typeof value === 'boolean' ? String(value) : mismatch();
  if (typeof value === 'string') return stringVerb(verb, value, digits) ?? mismatch();
  if (isWhole(value)) return wholeVerb(verb, value) ?? mismatch();
  if (typeof value !== 'number') return verb === 's' ? valueText(value) : mismatch();
  if (verb === 'f' || verb === 'F') return fixedText(value, digits ?? 6);
  if (verb === 'e') return scientificText(value, digits ?? 6);
  if (verb === 'E') return scientificText(value, digits ?? 6).toUpperCase();
  if (verb !== 'g' && verb !== 'G') return mismatch();
  const text = digits === undefined ? shortText(value) : generalText(value, digits);
  return verb === 'G' || flags.includes('#') ? text.toUpperCase() : text;
}

function stringVerb(verb: string, value: string, digits: number | undefined): string | undefined {
  const cut = digits === undefined ? value : [...value].slice(0, digits).join('');
  if (verb === 's') return cut;
  if (verb === 'q') return JSON.stringify(cut);
  if (verb !== 'x') return undefined;
  return [...new TextEncoder().encode(cut)].map((byte) => byte.toString(16).padStart(2, '0')).join('');
}

function wholeVerb(verb: string, { whole }: Whole): string | undefined {
  const bases: Readonly<Record<string, number>> = { d: 10, x: 16, o: 8, b: 2 };
  if (verb === 'X') return whole.toString(16).toUpperCase();
  if (verb === 'c') return String.fromCodePoint(whole);
  return bases[verb] === undefined ? undefined : whole.toString(bases[verb]);
}

function signed(text: string, value: GoValue, flags: string): string {
  const isNumber = typeof value === 'number' || isWhole(value);
  if (!isNumber || /^[-+%]/.test(text)) return text;
  return flags.includes('+') ? `+${text}` : flags.includes(' ') ? ` ${text}` : text;
}

function padded(text: string, width: number, flags: string): string {
  if (flags.includes('-')) return text.padEnd(width);
  if (!flags.includes('0') || !/^[-+ ]?\d/.test(text)) return text.padStart(width);
  const sign = /^[-+ ]/.test(text) ? text[0]! : '';
  return sign + text.slice(sign.length).padStart(width - sign.length, '0');
}

/** `%v` of a value: what `{{ ... }}` prints. */
export function valueText(value: GoValue): string {
  if (value === undefined) return '<no value>';
  if (typeof value === 'string') return value;
  if (typeof value === 'number') return shortText(value);
  if (typeof value === 'boolean') return String(value);
  if (isWhole(value)) return String(value.whole);
  if (isList(value)) return `[${value.map(valueText).join(' ')}]`;
  if (value instanceof Map) {
    const names = [...value.keys()].sort((one, other) => (one < other ? -1 : 1));
    return `map[${names.map((name) => `${name}:${valueText(value.get(name))}`).join(' ')}]`;
  }
  return (value as Told).text;
}
