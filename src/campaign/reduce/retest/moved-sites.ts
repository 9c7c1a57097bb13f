/** An edit can give a file call other callers, and so another site. This finds the call again in the present build. */
import { pointsOf } from '../../../plan/crash-points.ts';
import type { RunPlan } from '../../../plan/plan.ts';
import { isOfSend, isUnderFunctionsOf, readSiteWords } from '../../../plan/site-words.ts';
import type { JudgedFacts } from '../../../plan/tried.ts';

/** The words of sites, by their ids. */
export type Sites = Readonly<Record<string, string>>;

export const sitesIn = (results: readonly JudgedFacts[]): Sites =>
  Object.fromEntries(results.flatMap((result) => [...pointsOf(result).sites]));

/** From 0, for a site that cannot stand for the other. One that both builds have is another call, unless it has no functions. */
function likeness(formerWords: string, words: string, isNew: boolean): number {
  const former = readSiteWords(formerWords);
  const present = readSiteWords(words);
  if (former.after !== undefined || former.functions.length === 0)
    return former.call === present.call ? 1 + Number(isNew) : 0;
  const common = former.functions.filter((name) => present.functions.includes(name));
  const share = common.length / former.functions.length;
  if (!isNew || share < 0.5) return 0;
  if (former.call === present.call) return 1 + share;
  // The other messages of one sending loop have the same functions.
  if (isOfSend(formerWords)) return 0;
  // A fix may let the same function write to a temporary file.
  const isSameStep = former.call.split(' ')[0] === present.call.split(' ')[0];
  return isSameStep && former.functions[0] === present.functions[0] ? share : 0;
}

/** For each site of the plan that the present build has not passed, the id of the most similar one that it has. */
export function movedSites({ faults }: Pick<RunPlan, 'faults'>, former: Sites, present: Sites): Map<string, string> {
  const moved = new Map<string, string>();
  for (const site of new Set(faults.map(({ params }) => String(params['site'])))) {
    const formerWords = former[site];
    if (formerWords === undefined || site in present) continue;
    let best = 0;
    for (const [id, words] of Object.entries(present)) {
      const score = likeness(formerWords, words, !(id in former));
      if (score > best) moved.set(site, id);
      best = Math.max(best, score);
    }
  }
  return moved;
}

/** All sites of the present build that can have the calls of a stored site, or some of them. */
export function possibleSites(stored: string, former: Sites, present: Sites): string[] {
  const formerWords = former[stored];
  if (formerWords === undefined) return stored in present ? [stored] : [];
  const { call, functions, after } = readSiteWords(formerWords);
  const isGone = !(stored in present);
  return Object.keys(present).filter((id) => {
    const words = present[id]!;
    const isNew = !(id in former);
    if (id === stored) return true;
    if (after !== undefined || functions.length === 0)
      return (isGone || isNew) && likeness(formerWords, words, isNew) > 0;
    // A call that has moved into its caller, or into a helper, may share a site that both builds have.
    const isNested = isUnderFunctionsOf(formerWords, words) || isUnderFunctionsOf(words, formerWords);
    const mayBeRenamed = isGone && isNew && readSiteWords(words).call === call;
    return isNested || mayBeRenamed || likeness(formerWords, words, isNew) > 0;
  });
}

/** Whether a new site is more like another former one that is gone, and so has the calls of that one. */
export function isHeirOfOther(site: string, stored: string, former: Sites, present: Sites): boolean {
  const likenessTo = (id: string): number => likeness(former[id] ?? '', present[site]!, true);
  const isCloser = (id: string): boolean => !(id in present) && likenessTo(id) > likenessTo(stored);
  return !(site in former) && Object.keys(former).some(isCloser);
}

export function atMovedSites(plan: RunPlan, moved: ReadonlyMap<string, string>): RunPlan {
  const faults = plan.faults.map((fault) => {
    const site = moved.get(String(fault.params['site']));
    return site === undefined ? fault : { ...fault, params: { ...fault.params, site } };
  });
  return { ...plan, faults };
}
