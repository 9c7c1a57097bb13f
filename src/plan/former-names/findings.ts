/** A finding carries each former value that differs, in an argument that is never shown. `wanted.ts` says when it does. */

import { type Args, argNamed, type FindingFacts, readFacts, writeFacts } from '../finding-facts.ts';
import { areFormerNamesWanted } from './wanted.ts';

/** Each renaming has its own prefix, and the latest comes first. Its values are relative to the names that followed it. */
const PREFIXES = { second: 'was2:', first: 'was:' } as const;

type Names = FindingFacts & { readonly site?: string };

/** These are older than the prefixes. */
const OWN_ARGS = ['formerSite', 'formerCircumstance', 'formerPrinted', 'wrapperSite', 'wrapperFunction'];

const hasPrefix = (name: string): boolean => Object.values(PREFIXES).some((each) => name.startsWith(each));

export const isFormerArg = (name: string): boolean => OWN_ARGS.includes(name) || hasPrefix(name);

/** What earlier releases would have reported. The key `site` stands for the site of the finding. */
interface Former
  extends Pick<
    FindingFacts,
    'formerSite' | 'formerCircumstance' | 'formerPrinted' | 'wrapperSite' | 'wrapperFunction'
  > {
  readonly now?: Names;
  readonly beforeSecond?: Names | undefined;
  readonly beforeFirst?: Names | undefined;
}

/** The one call by which a run gives former names to a finding. `describe` runs only if a reader has asked for them. */
export function formerly(describe: () => Former): FindingFacts {
  if (!areFormerNamesWanted()) return {};
  const { now = {}, beforeSecond = now, beforeFirst = beforeSecond, ...own } = describe();
  return { ...differences(now, beforeSecond, 'second'), ...differences(beforeSecond, beforeFirst, 'first'), ...own };
}

function differences(present: Names, former: Names, renaming: keyof typeof PREFIXES): FindingFacts {
  const [now, then] = [writeFacts(present), writeFacts(former)];
  const changed = Object.keys({ ...present, ...former }).filter((name) => argNamed(now, name) !== argNamed(then, name));
  return Object.fromEntries(changed.map((name) => [PREFIXES[renaming] + name, argNamed(then, name) ?? '']));
}

/** The finding as it was before its latest renaming. Undefined if all versions have reported it in the same way. */
export function formerFinding<Found extends { readonly site: string; readonly args: Args }>(
  finding: Found,
): Found | undefined {
  const entries = Object.entries(finding.args);
  const prefix = Object.values(PREFIXES).find((each) => entries.some(([name]) => name.startsWith(each)));
  if (prefix === undefined) return undefined;
  const { former = [], present = [] } = Object.groupBy(entries, ([name]) =>
    name.startsWith(prefix) ? 'former' : 'present',
  );
  const merged = new Map([...present, ...former.map(([name, value]) => [name.slice(prefix.length), value] as const)]);
  const kept = [...merged].filter(([name, value]) => value !== '' || hasPrefix(name));
  const { site = finding.site, ...args } = Object.fromEntries(kept);
  return { ...finding, site: String(site), args };
}

/** The finding under each name that it has had, with the present one first. */
export function allNamesOf<Found extends { readonly site: string; readonly args: Args }>(finding: Found): Found[] {
  const former = formerFinding(finding);
  return [finding, ...(former === undefined ? [] : allNamesOf(former))];
}

export const allSitesOf = (finding: { readonly site: string; readonly args: Args }): string[] =>
  allNamesOf(finding).flatMap(({ site, args }) => [site, readFacts(args).formerSite ?? site]);
