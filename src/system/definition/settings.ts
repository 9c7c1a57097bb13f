/** Settings for which a definition lists several values. A plan records the one that its seed chose. */

import { isUtf8 } from 'node:buffer';
import { hash } from 'node:crypto';
import type { RunPlan } from '../../plan/plan.ts';
import { isOwnWord } from '../../plan/publishing/own-words.ts';
import { UserError } from '../../plan/user-error.ts';
import { stream } from '../../sim/random.ts';
import type { Definition } from './definition.ts';

/** Keeps the user's names apart from firedrill's own settings. */
export const CHOSEN = 'chosen.';

type Values = readonly (string | number)[];

const REFERENCE = /^<value \d+, ([\da-f]{4})>$/;
/** Enough to tell the values of a list apart, and too little to confirm a guess. */
const digestOf = (value: string | number): string => hash('sha256', `${value}`).slice(0, 4);

const listsOf = (definition: object): Record<string, Values> => Reflect.get(definition, 'settings') ?? {};

/** A round number with its unit, or up to three usual words such as `read-index`. */
export const isChoice = (value: string): boolean =>
  /^(\d{1,5}0*[a-z]{0,3})?$/i.test(value) ||
  (/^[a-z\d]+([-_.][a-z\d]+){0,2}$/i.test(value) &&
    value.split(/[-_.]/).every((word) => !/\d{4}/.test(word) && isOwnWord(word)));

/** Plans are published, so a plan only refers to a value that may be a secret. */
function plannedValues(definition: object): [name: string, values: string[]][] {
  return Object.entries(listsOf(definition)).map(([name, values]) => [
    name,
    values.map((value) =>
      typeof value === 'number' || isChoice(value)
        ? String(value)
        : `<value ${values.indexOf(value) + 1}, ${digestOf(value)}>`,
    ),
  ]);
}

/** The digest finds the value even after the list was reordered. */
function realValue(definition: object, name: string, planned: string): string {
  const [, digest] = REFERENCE.exec(planned) ?? [];
  if (digest === undefined) return planned;
  const listed = listsOf(definition)[name] ?? [];
  const found = [listed[Number.parseInt(planned.slice('<value '.length), 10) - 1], ...listed].find(
    (value) => value !== undefined && digestOf(value) === digest,
  );
  if (found !== undefined) return String(found);
  throw new UserError(
    `the plan has ${planned} for the setting ${name}, and the config no longer lists that value`,
    'list it under `settings` again; a value that changes, such as a password, belongs in `env`',
  );
}

function choose(definition: object, pick: (values: string[], name: string) => string): Record<string, string> {
  return Object.fromEntries(plannedValues(definition).map(([name, values]) => [CHOSEN + name, pick(values, name)]));
}

export const firstSettings = (definition: object): Record<string, string> => choose(definition, ([first]) => first!);

export interface Choice {
  /** Its name among the settings of a plan. */
  readonly setting: string;
  readonly value: string;
}

/** Each value of each setting that has several. */
export function choicesOf(definition: object): Choice[] {
  return plannedValues(definition)
    .filter(([, values]) => new Set(values).size > 1)
    .flatMap(([name, values]) => values.map((value) => ({ setting: CHOSEN + name, value })));
}

/** What holds where a plan says nothing: the first values, all clients and short values. */
export function usualSettings(definition: Definition<unknown>): Record<string, string | number> {
  return { ...firstSettings(definition), ...(definition.workload && { clients: 0, valueBytes: 0 }) };
}

export function withChosenSettings(plan: RunPlan, definition: Definition<unknown>): RunPlan {
  const chosen = choose(definition, (values, name) => stream(plan.seed, CHOSEN + name).pick(values));
  return Object.keys(chosen).length === 0 ? plan : { ...plan, settings: { ...chosen, ...plan.settings } };
}

/** Replaces each `{{name}}` of a listed setting. `texts` is a list of arguments, a table of variables or the content of a file. */
export function withSettings<Texts extends object>(
  texts: Texts,
  definition: Definition<unknown>,
  plan: Pick<RunPlan, 'settings'>,
): Texts {
  if (!('settings' in definition)) return texts;
  const values = { ...usualSettings(definition), ...plan.settings };
  // Other braces stay, because a program may have templates of its own.
  const filled = (text: string): string =>
    text.replace(/\{\{(\w+)\}\}/g, (whole, name) =>
      realValue(definition, name, String(values[CHOSEN + name] ?? whole)),
    );
  if (texts instanceof Uint8Array)
    return isUtf8(texts) ? (Buffer.from(filled(Buffer.from(texts).toString())) as Texts) : texts;
  if (Array.isArray(texts)) return texts.map((text) => filled(text)) as Texts;
  return Object.fromEntries(Object.entries(texts).map(([name, text]) => [name, filled(text)])) as Texts;
}

/** A misspelt setting would vary nothing, and yet be recorded in every plan. */
export function requireUsedSettings(
  definition: { readonly settings?: object },
  programs: readonly { readonly given: readonly (readonly [string, Uint8Array | string])[] }[],
): void {
  if (definition.settings === undefined) return;
  const files = programs.flatMap(({ given }) => given.map(([, content]) => Buffer.from(content)));
  const texts = [JSON.stringify(definition), ...files];
  const unused = Object.keys(definition.settings).find((name) => !texts.some((text) => text.includes(`{{${name}}}`)));
  if (unused !== undefined)
    throw new UserError(
      `defineSystem: settings: nothing uses ${unused}`,
      `write {{${unused}}} in a command, an argument, a variable or one of \`files\``,
    );
}
