import { compareJson, isObject, JqError, type Json, type JsonObject } from './json.ts';
import { shown } from './paths.ts';

function merged(one: JsonObject, other: JsonObject, deep: boolean): JsonObject {
  const result = new Map(one);
  for (const [key, value] of other) {
    const before = result.get(key);
    const both = deep && before !== undefined && isObject(before) && isObject(value);
    result.set(key, both ? merged(before, value, true) : value);
  }
  return result;
}

function add(one: Json, other: Json): Json | undefined {
  if (one === null) return other;
  if (other === null) return one;
  if (typeof one === 'number' && typeof other === 'number') return one + other;
  if (typeof one === 'string' && typeof other === 'string') return one + other;
  if (Array.isArray(one) && Array.isArray(other)) return [...one, ...other];
  return isObject(one) && isObject(other) ? merged(one, other, false) : undefined;
}

function subtract(one: Json, other: Json): Json | undefined {
  if (typeof one === 'number' && typeof other === 'number') return one - other;
  if (!Array.isArray(one) || !Array.isArray(other)) return undefined;
  return one.filter((item) => !other.some((each) => compareJson(item, each) === 0));
}

function multiply(one: Json, other: Json): Json | undefined {
  if (typeof one === 'number' && typeof other === 'number') return one * other;
  if (isObject(one) && isObject(other)) return merged(one, other, true);
  const [text, count] = typeof one === 'string' ? [one, other] : [other, one];
  if (typeof text !== 'string' || typeof count !== 'number') return undefined;
  return count <= 0 ? null : text.repeat(Math.max(1, Math.floor(count)));
}

function divide(one: Json, other: Json): Json | undefined {
  if (typeof one === 'string' && typeof other === 'string') return splitText(one, other);
  if (typeof one !== 'number' || typeof other !== 'number') return undefined;
  if (other === 0) throw new JqError(`${shown(one)} and ${shown(other)} cannot be divided because the divisor is zero`);
  return one / other;
}

export function splitText(text: string, separator: string): string[] {
  return text === '' ? [] : separator === '' ? [...text] : text.split(separator);
}

function remainder(one: Json, other: Json): Json | undefined {
  if (typeof one !== 'number' || typeof other !== 'number') return undefined;
  if (Math.trunc(other) === 0)
    throw new JqError(`${shown(one)} and ${shown(other)} cannot be divided because the divisor is zero`);
  return (Math.trunc(one) % Math.trunc(other)) + 0;
}

const ARITHMETIC: Readonly<Record<string, readonly [(one: Json, other: Json) => Json | undefined, string]>> = {
  '+': [add, 'added'],
  '-': [subtract, 'subtracted'],
  '*': [multiply, 'multiplied'],
  '/': [divide, 'divided'],
  '%': [remainder, 'divided'],
};

/** A binary operator on two values. @throws JqError when it does not know their types */
export function operate(operator: string, one: Json, other: Json): Json {
  const arithmetic = ARITHMETIC[operator];
  if (arithmetic !== undefined) {
    const [calculate, done] = arithmetic;
    const result = calculate(one, other);
    if (result === undefined) throw new JqError(`${shown(one)} and ${shown(other)} cannot be ${done}`);
    return result;
  }
  const order = compareJson(one, other);
  switch (operator) {
    case '==':
      return order === 0;
    case '!=':
      return order !== 0;
    case '<':
      return order < 0;
    case '<=':
      return order <= 0;
    case '>':
      return order > 0;
    default:
      return order >= 0;
  }
}
