/** An int of Go: a literal without a point, or a count. Everything measured is a float. */
export interface Whole {
  readonly whole: number;
}

/** A moment or a span of time: `toTime`, `toDuration`. It is printed and no more. */
export interface Told {
  readonly text: string;
}

/** What a template of alerts can hold. A sample of `query` is a map with `Labels` and `Value`; a missing entry is undefined. */
export type GoValue =
  string | number | boolean | undefined | Whole | Told | readonly GoValue[] | ReadonlyMap<string, GoValue>;

/** A mistake that shows only while a template is filled; its text stands in the annotation, as in Prometheus. */
export class TemplateError extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'TemplateError';
  }
}

export function isList(value: GoValue): value is readonly GoValue[] {
  return Array.isArray(value);
}

export function isWhole(value: GoValue): value is Whole {
  return typeof value === 'object' && 'whole' in value;
}

export function typeName(value: GoValue): string {
  if (value === undefined) return 'nil';
  if (typeof value === 'string') return 'string';
  if (typeof value === 'number') return 'float64';
  if (typeof value === 'boolean') return 'bool';
  if (isWhole(value)) return 'int';
  return isList(value) ? 'list' : value instanceof Map ? 'map' : 'time';
}

/** What `if`, `with`, `and`, `or` and `not` take for true: all but zero, and but what is empty. */
export function isTruthy(value: GoValue): boolean {
  if (typeof value === 'number') return value !== 0;
  if (value === undefined || typeof value === 'string' || typeof value === 'boolean') return Boolean(value);
  if (isWhole(value)) return value.whole !== 0;
  if (isList(value)) return value.length > 0;
  return value instanceof Map ? value.size > 0 : true;
}

export function asText(value: GoValue, name: string): string {
  if (typeof value === 'string') return value;
  throw new TemplateError(`${name} needs a text, not ${typeName(value)}`);
}

/** A number, also from its text, as the humanizing functions take it. */
export function asNumber(value: GoValue, name: string): number {
  if (typeof value === 'number') return value;
  if (value !== undefined && isWhole(value)) return value.whole;
  if (typeof value === 'string') {
    const found = /^\s*$/.test(value) ? Number.NaN : Number(value.replace(/^([+-]?)inf(?:inity)?$/i, '$1Infinity'));
    if (!Number.isNaN(found) || /^nan$/i.test(value)) return found;
    throw new TemplateError(`${name} cannot read the number ${JSON.stringify(value)}`);
  }
  throw new TemplateError(`${name} needs a number, not ${typeName(value)}`);
}
