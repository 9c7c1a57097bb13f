import type { z } from 'zod';
import { nearest } from '../nearest.ts';
import type { Mistake } from './diagnostics.ts';

const NAMES_MAX = 32;

type Issue = z.core.$ZodIssue;

/** What the form found, as mistakes: unknown keys first, because a mistyped key is missed elsewhere, too. */
export function formMistakes(issues: readonly Issue[], schema: z.ZodType): Mistake[] {
  const rank = (issue: Issue): number => (issue.code === 'unrecognized_keys' ? 0 : 1);
  const ordered = [...issues].sort((one, other) => rank(one) - rank(other));
  return ordered.flatMap((issue): Mistake[] => {
    if (issue.code !== 'unrecognized_keys')
      return [{ path: issue.path, problem: problemOf(issue), remedy: remedyOf(issue) }];
    const known = keysAt(schema, issue.path);
    return issue.keys.map((key) => ({
      path: [...issue.path, key],
      problem: `key ${key} is not known here`,
      remedy: suggestion(key, known),
      atKey: true,
    }));
  });
}

/** `did you mean "x"?`, or all that there are. */
export function suggestion(typed: string, known: readonly string[]): string {
  const near = nearest(typed, known);
  if (near !== undefined) return `did you mean ${near}?`;
  const names = [...new Set(known)].sort(byCodeUnit);
  if (names.length > NAMES_MAX)
    return `use one of ${names.slice(0, NAMES_MAX).join(', ')} and ${names.length - NAMES_MAX} more`;
  return names.length === 0 ? 'leave it out' : `use one of ${names.join(', ')}`;
}

function byCodeUnit(one: string, other: string): number {
  if (one === other) return 0;
  return one < other ? -1 : 1;
}

function problemOf(issue: Issue): string {
  switch (issue.code) {
    case 'invalid_type':
      if (issue.input === null) return 'is empty';
      if (issue.input === undefined && !/^is /.test(issue.message)) return 'is missing';
      return /^is /.test(issue.message) ? issue.message : `is not of the kind ${issue.expected}`;
    case 'invalid_value':
      return `is none of ${issue.values.map(String).join(', ')}`;
    case 'too_small':
      return /^is /.test(issue.message) ? issue.message : `is below ${issue.minimum}`;
    case 'too_big':
      return `is above ${issue.maximum}`;
    default:
      return issue.message;
  }
}

function remedyOf(issue: Issue): string {
  const wanted =
    issue.code === 'invalid_type' ? issue.expected : issue.code === 'invalid_value' ? typeof issue.values[0] : '';
  if (wanted === 'number' && typeof issue.input === 'string') return 'write digits, without separators or a unit';
  if (wanted === 'boolean') return 'write true or false';
  switch (issue.code) {
    case 'invalid_type':
      return issue.input === undefined ? 'add it' : 'correct the value';
    case 'invalid_value':
      return suggestion(String(issue.input ?? ''), issue.values.map(String));
    case 'too_small':
      return issue.origin === 'array' || issue.origin === 'string' ? 'write at least one' : 'write a larger value';
    case 'too_big':
      return 'write a smaller value';
    default:
      return 'correct the value';
  }
}

/** The keys that the object at a path may have, without their former names. */
function keysAt(schema: z.ZodType, path: readonly PropertyKey[]): string[] {
  let here: unknown = schema;
  for (const part of [...path, null]) {
    here = unwrap(here);
    const def = defOf(here);
    if (part === null) {
      return Object.keys((def.shape as Record<string, z.ZodType> | undefined) ?? {});
    }
    if (def.type === 'array') here = def.element;
    else if (def.type === 'record') here = def.valueType;
    else here = (def.shape as Record<string, unknown> | undefined)?.[String(part)];
    if (here === undefined) return [];
  }
  return [];
}

interface Def {
  readonly type?: string;
  readonly innerType?: unknown;
  readonly in?: unknown;
  readonly element?: unknown;
  readonly valueType?: unknown;
  readonly shape?: unknown;
}

function defOf(schema: unknown): Def {
  return (schema as { def?: Def } | undefined)?.def ?? {};
}

function unwrap(schema: unknown): unknown {
  let here = schema;
  for (;;) {
    const def = defOf(here);
    const inner = def.type === 'pipe' ? def.in : def.innerType;
    if (inner === undefined) return here;
    here = inner;
  }
}
