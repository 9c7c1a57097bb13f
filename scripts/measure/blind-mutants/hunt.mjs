// Runs the default campaign of a checkout against mutants that are built into its sources.
import { createHash } from 'node:crypto';
import { pathToFileURL } from 'node:url';
import { isDeepStrictEqual } from 'node:util';

/** A mutant can make a run endless. Unmutated runs of drawn plans stay far below this. */
const EVENTS_MAX = 400_000;
/** A mutant that stops the work or floods the network fails no check, but so many such runs make a campaign inconclusive. */
const INCONCLUSIVE_MAX = 10;
/** Most mutants die at once, and would only spoil the runs that they share. */
const PLANS_ALONE = 4;

export async function campaignOf(root, id) {
  const load = (file) => import(pathToFileURL(`${root}/src/${file}.ts`).href);
  const system = (await load('cluster/registry/registry')).systemOf(id);
  const { runPlan } = await load('scenarios/run');
  const { strategyOf } = await load('campaign/strategy');
  const { CampaignOrder } = await load('campaign/order');
  const { deriversOf } = await load('campaign/search/derivers');
  const { Search } = await load('campaign/search/search');
  return {
    runPlan,
    generatorOf: (plan) => system.generators?.find(({ draw }) => isDeepStrictEqual(draw(plan.seed), plan))?.name,
    /** A named generator takes every plan from its seed. */
    plans(strategy, seedFrom) {
      const draw = strategyOf(strategy, { system });
      if (strategy === 'portfolio')
        return byIndex(new Search(new CampaignOrder([{}], seedFrom, Infinity), draw, deriversOf(system)));
      return { plan: (index) => draw(seedFrom + index), report() {}, isBranch: () => false };
    },
  };
}

/** The runs of a search must be asked for in their order. */
function byIndex(search) {
  const slots = [];
  const slotAt = (index) => (slots[index] ??= search.next());
  return {
    plan: (index) => search.planOf(slotAt(index)),
    report: (index, outcome) => search.report(slotAt(index), outcome),
    isBranch: (index) => slotAt(index).derived !== undefined,
  };
}

/**
 * Each plan of the campaign runs first without a mutant, which tells whose decision can differ in it. Only those mutants
 * then run it, several at once (a pool). A mutant counts as killed only when the plan fails with it alone. Pools can
 * therefore hide a kill but never make one up, and they are formed anew for each plan, so that none is hidden for long.
 */
export class Hunt {
  /** `state.rows` by number of the switch: what is known of each mutant. The state is changed in place. */
  constructor(campaign, switches, state, { strategy, seedFrom, pool, fatalRuns }) {
    Object.assign(this, { campaign, switches, state, pool, fatalRuns });
    this.plans = campaign.plans(strategy, seedFrom);
    for (const [index, lesson] of state.lessons.entries()) this.plans.report(index, { events: 0, ...lesson });
  }

  async run(plan, numbers) {
    this.switches.begin(numbers);
    if (!this.fatalRuns.begin(`${this.state.lessons.length}: ${numbers}`)) {
      for (const n of numbers) this.switches.skips(n, true);
      return { verdict: 'inconclusive', reached: [], failure: 'crash: the process ran out of memory' };
    }
    const untilEvent = Math.min(EVENTS_MAX, plan.limits.eventsMax);
    try {
      const { result } = await this.campaign.runPlan(plan, { recording: false, untilEvent });
      const { verdict, events, reached, findings } = result;
      const failure = verdict === 'failed' ? `${findings[0].property} @ ${findings[0].site}` : '';
      return { verdict, events, reached, failure };
    } catch (error) {
      // A campaign reports such a run as crashed, and ends with exit code 70.
      return { verdict: 'inconclusive', reached: [], failure: `crash: ${error.message.slice(0, 60)}` };
    }
  }

  /** Runs the campaign's next plan against the mutants with these numbers. */
  async next(open) {
    const { rows, lessons, alarms } = this.state;
    const index = lessons.length;
    const plan = this.plans.plan(index);
    const before = process.cpuUsage();
    const { verdict, events = 0, reached, failure } = await this.run(plan, []);
    const { user, system } = process.cpuUsage(before);
    const suspects = open.filter((n) => this.switches.mayDiffer(n));
    lessons.push({ verdict, events, reached, cpuUs: user + system });
    this.plans.report(index, lessons[index]);
    for (const n of open) rows[n].plans = index + 1;
    if (failure !== '') return void alarms.push({ failure, plan });
    for (const members of this.poolsOf(suspects, index)) {
      const outcome = await this.run(plan, members);
      const differed = members.filter((n) => this.switches.hasDiffered(n));
      for (const n of differed) rows[n].differed++;
      if (outcome.failure === '' && [verdict, 'passed'].includes(outcome.verdict)) continue;
      for (const n of differed)
        this.blame(rows[n], differed.length === 1 ? outcome : await this.run(plan, [n]), plan, index);
    }
  }

  blame(row, alone, plan, index) {
    if (alone.verdict === 'inconclusive' && this.state.lessons[index].verdict === 'passed') row.inconclusive++;
    row.killedBy = alone.failure || (row.inconclusive >= INCONCLUSIVE_MAX ? 'runs become inconclusive' : '');
    if (row.killedBy === '') return;
    row.origin = this.plans.isBranch(index) ? 'branch' : (this.campaign.generatorOf(plan) ?? 'seed');
  }

  /** Mutants whose decision seldom differs seldom meet in a run, so up to four of them take the place of one. */
  poolsOf(suspects, index) {
    if (index < PLANS_ALONE || this.pool === 1) return suspects.map((n) => [n]);
    const lots = suspects.map((n) => [createHash('sha1').update(`${index} ${n}`).digest('hex'), n]).sort();
    const pools = [];
    let load = Infinity;
    for (const [, n] of lots) {
      if (load >= this.pool) {
        pools.push([]);
        load = 0;
      }
      pools.at(-1).push(n);
      load += Math.max(0.25, Math.min(1, (2 * this.state.rows[n].differed) / index));
    }
    return pools;
  }
}
