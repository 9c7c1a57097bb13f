/**
 * Several episodes in one run. An episode is one whole pass of the clients' work, with the faults that a run of one
 * episode would have. The services keep running from one to the next, so that their boot is paid once.
 */
import { awaitedLabel } from '../../faults/triggers.ts';
import { episodesIn } from '../../plan/cluster-episodes.ts';
import type { FaultPlan, RunPlan } from '../../plan/plan.ts';
import { DOMAIN, mix1 } from '../../sim/mix.ts';
import { MS, type Us } from '../../sim/time.ts';

/** What services get to begin listening before their clients start. */
export const HEAD_START_US: Us = 100 * MS;
/** Reached when the clients start again. */
export const CLIENTS_START = 'clients-start';

/** Triggers of later episodes wait for marks that only count there. */
export const inEpisode = (mark: string, episode: number): string => `${mark} in episode ${episode}`;
const SUFFIX = / in episode (\d+)$/;

export const episodesOf = (plan: RunPlan): number => Number(plan.settings?.['episodes'] ?? 1);

/** The plan of a seed with so many episodes. `planOf` gives the plan of a single one. */
export function withEpisodes(planOf: (seed: number) => RunPlan, seed: number, episodes: number): RunPlan {
  const plan = planOf(seed);
  if (episodes === 1) return plan;
  const faults = [...plan.faults];
  for (let episode = 2; episode <= episodes; episode++) {
    const all = planOf(mix1(seed, DOMAIN.program, episode) >>> 0).faults;
    // `strikes` happen once, at their times.
    const drawn = all.filter(({ purpose }) => purpose !== 'scheduled');
    faults.push(...drawn.map((fault) => labelled(moved(fault, episode), `e${episode}`)));
  }
  return { ...plan, faults, settings: { ...plan.settings, episodes } };
}

/** Labels are unique in a plan, so they get a suffix, also where one fault waits for another. */
function labelled(fault: FaultPlan, suffix: string): FaultPlan {
  let { trigger } = fault;
  if (trigger.kind === 'on' && trigger.after !== undefined) trigger = { ...trigger, after: trigger.after + suffix };
  else if (trigger.kind === 'on' && follows(fault)) trigger = { ...trigger, mark: trigger.mark + suffix };
  return { ...fault, trigger, label: fault.label + suffix };
}

/** A fault that waits for another one goes wherever that one goes. */
const follows = ({ trigger }: FaultPlan): boolean => awaitedLabel(trigger) !== '';

function episodeOf({ trigger }: FaultPlan): number {
  return trigger.kind === 'at' ? 1 : Number(SUFFIX.exec(trigger.mark)?.[1] ?? 1);
}

/** The fault at the same point of another episode. */
function moved(fault: FaultPlan, episode: number): FaultPlan {
  const { trigger } = fault;
  if (follows(fault)) return fault;
  if (trigger.kind === 'at') {
    const delayUs = Math.max(0, trigger.atUs - HEAD_START_US);
    return { ...fault, trigger: { kind: 'on', mark: inEpisode(CLIENTS_START, episode), host: -1, nth: 1, delayUs } };
  }
  const mark = trigger.mark.replace(SUFFIX, '');
  if (episode > 1) return { ...fault, trigger: { ...trigger, mark: inEpisode(mark, episode) } };
  if (mark !== CLIENTS_START) return { ...fault, trigger: { ...trigger, mark } };
  return { ...fault, trigger: { kind: 'at', atUs: HEAD_START_US + trigger.delayUs } };
}

/** Plans with fewer episodes, the shortest first: those without faults at either end are left out. */
export function withFewerEpisodes(plan: RunPlan): RunPlan[] {
  const episodes = episodesOf(plan);
  const used = plan.faults.filter((fault) => !follows(fault)).map(episodeOf);
  const [first, last] = used.length === 0 ? [1, 1] : [Math.min(...used), Math.max(...used)];
  const plans: RunPlan[] = [];
  for (let count = last - first + 1; count < episodes; count++) {
    // The failure may need an episode after its faults, or one before them.
    for (const skipped of new Set([first - 1, Math.max(0, last - count)])) {
      const faults = skipped === 0 ? plan.faults : plan.faults.map((each) => moved(each, episodeOf(each) - skipped));
      plans.push({ ...plan, faults, settings: { ...plan.settings, episodes: count } });
    }
  }
  return plans;
}

/** Each episode of a cluster's plan alone, the last one first. The faults that were added for the whole run stay. */
export function withOneEpisode(plan: RunPlan): RunPlan[] {
  const episodes = episodesIn(plan);
  if (episodes.length === 1) return [];
  const ofRun = plan.faults.slice(plan.faults.length - episodes.at(-1)!.faults.length).filter((each) => !follows(each));
  return episodes
    .map(({ faults }) => faults.filter((fault) => !ofRun.includes(fault)))
    .filter((faults) => faults.length + ofRun.length > 0)
    .map((faults) => ({ ...plan, faults: [...faults, ...ofRun] }))
    .reverse();
}
