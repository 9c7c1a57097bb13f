/** Settings for which a definition lists several values. A plan records the one that its seed chose. */
import { isUtf8 } from 'node:buffer';
import type { RunPlan } from '../../plan/plan.ts';
import { UserError } from '../../plan/user-error.ts';
import { stream } from '../../sim/random.ts';
import type { Definition } from './definition.ts';

/** Keeps the user's names apart from firedrill's own settings. */
export const CHOSEN = 'chosen.';

type Values = readonly (string | number)[];

function choose(definition: object, pick: (values: Values, name: string) => string | number): Record<string, string> {
  const listed = Object.entries<Values>(Reflect.get(definition, 'settings') ?? {});
  return Object.fromEntries(listed.map(([name, values]) => [CHOSEN + name, String(pick(values, name))]));
}

export const firstSettings = (definition: object): Record<string, string> => choose(definition, ([first]) => first!);

export interface Choice {
  /** Its name among the settings of a plan. */
  readonly setting: string;
  readonly value: string;
}

/** Each value of each setting that has several. */
export function choicesOf(definition: object): Choice[] {
  return Object.entries<Values>(Reflect.get(definition, 'settings') ?? {})
    .filter(([, values]) => new Set(values).size > 1)
    .flatMap(([name, values]) => values.map((value) => ({ setting: CHOSEN + name, value: String(value) })));
}

/** What holds where a plan says nothing: the first values, all clients and short values. */
export function usualSettings(definition: Definition<unknown>): Record<string, string | number> {
  return { ...firstSettings(definition), ...(definition.workload && { clients: 0, valueBytes: 0 }) };
}

export function withChosenSettings(plan: RunPlan, definition: Definition<unknown>): RunPlan {
  const chosen = choose(definition, (values, name) => stream(plan.seed, CHOSEN + name).pick(values));
  return Object.keys(chosen).length === 0 ? plan : { ...plan, settings: { ...chosen, ...plan.settings } };
}

/** Replaces each `{{name}}` of a listed setting. Other braces stay, because a program may have templates of its own. */
function filled(text: string, values: Readonly<Record<string, string | number>>): string {
  return text.replace(/\{\{(\w+)\}\}/g, (whole, name) => String(values[CHOSEN + name] ?? whole));
}

/** `texts` is a list of arguments, a table of variables or the content of a file. */
export function withSettings<Texts extends object>(
  texts: Texts,
  definition: Definition<unknown>,
  plan: RunPlan,
): Texts {
  if (!('settings' in definition)) return texts;
  const values = { ...usualSettings(definition), ...plan.settings };
  if (texts instanceof Uint8Array)
    return isUtf8(texts) ? (Buffer.from(filled(Buffer.from(texts).toString(), values)) as Texts) : texts;
  if (Array.isArray(texts)) return texts.map((text) => filled(text, values)) as Texts;
  return Object.fromEntries(Object.entries(texts).map(([name, text]) => [name, filled(text, values)])) as Texts;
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
