/** Settings for which a definition lists several values. A plan records the one that its seed chose. */

import { isUtf8 } from 'node:buffer';
import { hash } from 'node:crypto';
import { z } from 'zod';
import { asSettings, CHOSEN, type ChosenValues, CLUSTERS, valuesIn, valuesText } from '../../plan/chosen-values.ts';
import type { FactLog } from '../../plan/facts/fact-log.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { isOwnWord } from '../../plan/publishing/own-words.ts';
import { UserError } from '../../plan/user-error.ts';
import { firstItem } from '../../sim/invariant.ts';
import { stream } from '../../sim/random.ts';
import type { Definition } from './definition.ts';

export type Value = string | number;
export type Lists = Readonly<Record<string, readonly Value[]>>;

const VALUE = z.union([z.string().refine((word) => !word.includes('\0'), 'expected a text without a NUL'), z.number()]);
export const SETTINGS = z.record(z.string().regex(/^\w+$/), z.array(VALUE).min(1));

/** Which of a config's clusters a definition is. */
interface Place {
  readonly values: ChosenValues;
  /** Of all clusters, as in `voters=5`. */
  readonly names: readonly string[];
}

/** Copies of a definition keep it. */
const PLACE = Symbol.for('firedrill.cluster');

export const asOneOf = <Given extends object>(definition: Given, place: Place): Given => ({
  ...definition,
  [PLACE]: place,
});

export const placeOf = (definition: object): Place | undefined => Reflect.get(definition, PLACE);

/** To be spread into the `cluster` of each plan. */
export function chosenOf(definition: object): Pick<RunPlan['cluster'], 'chosen'> {
  const place = placeOf(definition);
  return place === undefined ? {} : { chosen: place.values };
}

const REFERENCE = /^<value \d+, ([\da-f]{4})>$/;
/** Enough to tell the values of a list apart, and too little to confirm a guess. */
const digestOf = (value: string | number): string => hash('sha256', `${value}`).slice(0, 4);

const listsOf = (definition: object): Lists => Reflect.get(definition, 'settings') ?? {};

/** A round number with its unit, or up to three usual words such as `read-index`. */
export const isChoice = (value: string): boolean =>
  /^(\d{1,5}0*[a-z]{0,3})?$/i.test(value) ||
  (/^[a-z\d]+([-_.][a-z\d]+){0,2}$/i.test(value) &&
    value.split(/[-_.]/).every((word) => !/\d{4}/.test(word) && isOwnWord(word)));

/** Plans are published, so a plan only refers to a value that may be a secret. */
export function plannedValue(listed: readonly Value[] | undefined, value: Value): string {
  if (typeof value === 'number' || isChoice(value)) return String(value);
  return `<value ${(listed ?? []).indexOf(value) + 1}, ${digestOf(value)}>`;
}

/** Without the settings that shape the cluster, which no seed of that cluster may change. */
export function plannedValues(definition: object): [name: string, values: string[]][] {
  const fixed = placeOf(definition)?.values ?? {};
  return Object.entries(listsOf(definition))
    .filter(([name]) => !Object.hasOwn(fixed, name))
    .map(([name, values]) => [name, values.map((value) => plannedValue(values, value))]);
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

/**
 * For the plans that are aimed at snapshots. Users list first the values with which the system takes one soon, so half of
 * these plans get all of those. The others leave the choice to their seed, so that every value meets every kind of plan.
 */
export function oftenOnFirstSettings(
  plan: RunPlan,
  definition: object,
  draw = stream(plan.seed, 'first settings'),
): RunPlan {
  const isFirst = draw.chance(1, 2);
  return isFirst ? { ...plan, settings: { ...firstSettings(definition), ...plan.settings } } : plan;
}

/** Notes which values this run has, and which the config lists, so that a summary can name those that no run had. */
export function accountForSettings(facts: FactLog, definition: object, plan: RunPlan): void {
  const note = (setting: string, values: readonly string[], value: string): void => {
    if (values.length < 2) return;
    facts.note('listedValues', { setting, values });
    facts.note('chosenValues', { setting, value });
  };
  const [place, chosen] = [placeOf(definition), valuesIn(plan)];
  if (place !== undefined) note(CLUSTERS, place.names, valuesText(place.values));
  for (const [name, values] of plannedValues(definition))
    note(name, [...new Set(values)], chosen[name] ?? firstItem(values));
}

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
  const ofCluster = asSettings(placeOf(definition)?.values ?? {});
  return { ...firstSettings(definition), ...ofCluster, ...(definition.workload && { clients: 0, valueBytes: 0 }) };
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
  const values = { ...usualSettings(definition), ...plan.settings, ...asSettings(placeOf(definition)?.values ?? {}) };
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
  const isUsed = (name: string): boolean => texts.some((text) => text.includes(`{{${name}}}`));
  const unused = plannedValues(definition).find(([name]) => !isUsed(name))?.[0];
  if (unused !== undefined)
    throw new UserError(
      `defineSystem: settings: nothing uses ${unused}`,
      `write {{${unused}}} in a command, an argument, a variable or one of \`files\`, or read it in \`cluster\``,
    );
}
