/** A failure is known by the text of its lines of code, because their numbers change with each edit. */
import { readFacts } from '../../../plan/finding-facts.ts';
import type { Finding } from '../../../plan/result.ts';
import { masked } from '../../../plan/secrets/masking.ts';
import { lineReference, unformatted } from '../../../plan/secrets/source-lines.ts';
import { bareName } from '../../../plan/site-words.ts';
import { LIKE_HELPER, type Origin, sourceOfBinary } from './origin.ts';

/** Gives the text of a file of the Node program that has failed. */
type Sources = (file: string) => string | undefined;

export const SOURCE_PLACE = /([^\s:(]+\.(?:[cm]?[jt]sx?|http)):(\d+)/g;
const NATIVE_PLACE = /([^\s:]+\.\w+):(\d+)$/;
const TEXT_MAX = 120;
/** The sources of a binary may be missing where it is tested. */
const UNKNOWN = '?';

/** The text of each source line that a site names. A line that occurs again earlier in its file gets its number among those. */
export function codeAt(site: string, scripts: Sources): string {
  const texts = [...site.matchAll(SOURCE_PLACE)].flatMap(([, file, line]) => {
    const lines = scripts(file!)?.split('\n', Number(line)) ?? [];
    return lines.length === Number(line) ? lastLineText(lines) || [] : [];
  });
  return texts.join(' | ');
}

function lastLineText(lines: readonly string[]): string {
  const text = lines.at(-1)?.trim() ?? '';
  const nth = lines.filter((each) => unformatted(each.trim()) === unformatted(text)).length;
  return text && `${text.slice(0, TEXT_MAX).trim()}${nth === 1 ? '' : ` [${nth}]`}`;
}

/** The same for the crash of a binary, where equal lines are counted only within the function. */
export function nativeCodeAt({ site, args }: Finding, { stack: [name] }: Origin): string {
  const facts = readFacts(args);
  const [, file, line] = NATIVE_PLACE.exec(facts.crashLine ?? site) ?? [];
  if (file === undefined || name === undefined || !facts.function || LIKE_HELPER.test(name)) return '';
  const lines = sourceOfBinary(file)?.split('\n', Number(line)) ?? [];
  const begin = lines.findLastIndex((each) => each.includes(`${bareName(name)}(`));
  return lines.length === Number(line) ? masked(lastLineText(lines.slice(Math.max(0, begin)))) : '';
}

/** One function may call a helper for several checks, so the lines of the calls on an entry's `stack` count too. */
export function callsOf({ args }: Finding, stack: string, scripts: Sources): string[] {
  const places = readFacts(args).callLines?.slice(0, stack.split(' < ').length - 1) ?? [];
  const calls = places.map((place) => {
    const [, file, line] = NATIVE_PLACE.exec(place) ?? [];
    const lines = (file && (scripts(file) ?? sourceOfBinary(file))?.split('\n', Number(line))) || [];
    return lines.length === Number(line) ? lineReference(lastLineText(lines)) : UNKNOWN;
  });
  return calls.slice(0, calls.findLastIndex((call) => call !== UNKNOWN) + 1);
}

export const areSameCalls = (stored: readonly string[] = [], found: readonly string[] = []): boolean =>
  stored.every((call, at) => [call, found[at] ?? UNKNOWN].includes(UNKNOWN) || call === found[at]);
