/** The strength of a gate: which single syncs could be left out of the user's programs without the policy's runs noticing? */

import { runSearch } from '../../campaign/search/loop.ts';
import { settle } from '../../campaign/settle/settle.ts';
import { SPARED } from '../../campaign/settle/spared-runs.ts';
import { hashOf } from '../../campaign/workers/expand.ts';
import type { System } from '../../engine/system.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { ONE_SYNC, PLANTED, withPlanted } from '../../plan/planted.ts';
import { isLost, type RunResult } from '../../plan/result.ts';
import { WHOLE } from '../../plan/shard.ts';
import { readSiteWords } from '../../plan/site-words.ts';
import type { ReportContext } from '../report/context.ts';
import { openFailures } from './hunt.ts';
import { replayOf } from './own-canaries.ts';
import { searchOf, TIMED_SEEDS_MIN } from './searches.ts';
import type { Ended, RunStream } from './stream.ts';
import { UPGRADE_SCENARIOS } from './upgrade-plans.ts';
import type { GateWork } from './work.ts';

export interface SiteStrength {
  readonly system: string;
  readonly site: string;
  /** The kind of file, and the functions with the innermost first. A program without symbols has none. */
  readonly file: string;
  readonly functions: readonly string[];
  /** The runs up to the failure, or else all. `reached` of them have called this sync. */
  readonly runs: number;
  readonly reached: number;
  /** Null if none came that the unchanged release lacks. */
  readonly failure: string | null;
  readonly replay?: string;
}

export class Strength {
  /** The failures of the unchanged release in the policy's runs, which count for no site. */
  readonly ownFailures = new Set<string>();
  /** Runs that have crashed or hung their worker. */
  lost = 0;
  private readonly work: GateWork;
  private readonly stream: RunStream;
  private readonly system: System;
  private readonly unchanged = new Map<string, RunResult>();

  constructor(work: GateWork, stream: RunStream, system: System) {
    this.work = work;
    this.stream = stream;
    this.system = system;
  }

  /** Runs the policy on the unchanged release, and returns the sites at which that has synced. */
  async sites(): Promise<string[]> {
    const sites = new Set<string>();
    const run = async (plan: RunPlan): Promise<RunResult> => {
      const result = await this.runWithout('', plan);
      this.unchanged.set(hashOf(plan), result);
      for (const { site } of result.facts?.syncSites ?? []) sites.add(site);
      for (const { exact } of openFailures(result, this.work)) this.ownFailures.add(exact);
      return result;
    };
    await this.runPolicy(run, this.stream.workers, () => false);
    return [...sites].sort();
  }

  /** Its runs follow one another, so that their count depends on no worker. Several sites can be tried at once. */
  async of(site: string, context: ReportContext): Promise<SiteStrength> {
    let [runs, reached] = [0, 0];
    let found: Pick<SiteStrength, 'failure' | 'replay'> | undefined;
    const run = async (plan: RunPlan): Promise<RunResult> => {
      runs++;
      const known = this.unchanged.get(hashOf(plan));
      // A run that never calls this sync is the same without it.
      if (known !== undefined && !known.facts?.syncSites?.some((each) => each.site === site)) return known;
      const result = await this.runWithout(site, plan);
      if (!result.facts?.hasPlantedBugFired) return result;
      reached++;
      const failure = openFailures(result, this.work).find(({ exact }) => !this.ownFailures.has(exact));
      if (failure === undefined || openFailures(known ?? (await this.runWithout('', plan)), this.work).length > 0)
        return result;
      found = {
        failure: failure.exact,
        ...replayOf({ ...result, plan: withPlanted(result.plan, ONE_SYNC + site) }, context),
      };
      return result;
    };
    await this.runPolicy(run, 1, () => found !== undefined);
    const { call, functions } = readSiteWords(site);
    return {
      system: this.system.id,
      site,
      file: call.replace(/^\w+ of /, ''),
      functions,
      runs,
      reached,
      failure: null,
      ...found,
    };
  }

  /** The plan of the result lacks the bug, so that a search derives the same plans from equal results. */
  private async runWithout(site: string, plan: RunPlan): Promise<RunResult> {
    const { result } = await this.stream.run(withPlanted(plan, ONE_SYNC + site), { isCanary: true });
    const { [PLANTED]: _, ...settings } = result.plan.settings!;
    if (isLost(result)) this.lost++;
    return { ...result, plan: { ...result.plan, settings } };
  }

  private async runPolicy(
    run: (plan: RunPlan) => Promise<RunResult>,
    width: number,
    isOver: () => boolean,
  ): Promise<void> {
    const { work, system } = this;
    const settled = async (plan: RunPlan): Promise<Ended> => {
      const [first] = await settle(plan, {
        acceptedFailures: work.acceptedFailures,
        sparedName: `${SPARED}-${plan.seed}`,
        run: async (each) => ({ result: await run(each), wallMs: 0 }),
        confirm: async () => null,
      });
      return first;
    };
    const waiting = work.plans.filter(
      (plan) => plan.system === system.id && plan.variant === 'safe' && !UPGRADE_SCENARIOS.includes(plan.scenario),
    );
    const takeScenarios = async (): Promise<void> => {
      while (waiting.length > 0 && !isOver()) await settled(waiting.shift()!);
    };
    await Promise.all(Array.from({ length: width }, takeScenarios));
    for (const strategy of work.searched.includes(system) ? work.strategies : []) {
      const search = searchOf(work, WHOLE, system, strategy);
      await runSearch(search, {
        width: () => width,
        isOver: () => isOver() || (work.policy.random!.time !== undefined && search.seeds >= TIMED_SEEDS_MIN),
        async run([slot]) {
          const { result, isAccepted } = await settled(search.planOf(slot!));
          search.report(slot!, { ...result, isAccepted });
        },
      });
    }
  }
}
