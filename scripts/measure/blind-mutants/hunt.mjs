// Runs the default campaign of a checkout against mutants that are built into its sources.
import { existsSync } from 'node:fs';
import { pathToFileURL } from 'node:url';

/** A mutant can make a run endless. Unmutated runs of drawn plans stay far below this. */
const EVENTS_MAX = 400_000;
/** A pool is halved when so many of its runs have failed although none of its mutants fails that plan alone. */
const UNEXPLAINED_MAX = 3;
/** A mutant that stops the work fails no check, but a campaign with many such runs ends inconclusive. That counts as a kill. */
const VACUOUS_MAX = 10;

export async function campaignOf(root, id) {
  const load = (file) => import(pathToFileURL(`${root}/src/${file}.ts`).href);
  const system = (await load('systems/registry')).systemOf(id);
  const { runPlan } = await load('scenarios/run');
  const { strategyOf } = await load('campaign/strategy');
  const branches = existsSync(`${root}/src/campaign/branching.ts`) ? await load('campaign/branching') : null;
  return {
    runPlan,
    /** Older checkouts, and a named generator, take every plan from its seed. */
    plans(strategy, seedFrom) {
      const draw = strategyOf(strategy, { system });
      const plain = { plan: (index) => draw(seedFrom + index), report() {}, isBranch: () => false };
      return branches?.branchingOf(strategy, { system }, seedFrom) ?? plain;
    },
  };
}

/**
 * Most of the time goes to mutants that survive, so several are switched on in one run (a pool). A mutant counts as killed
 * only when a plan fails with it alone and does not fail without it. Pools can therefore hide a kill, but never make one up.
 */
export class Hunt {
  /** `rows` by number of the switch: what is known of each mutant. They are changed in place. */
  constructor(campaign, switches, rows, { strategy, seedFrom, onAlarm }) {
    Object.assign(this, { campaign, switches, rows, strategy, seedFrom, onAlarm });
  }

  async run(plan, numbers) {
    this.switches.begin(numbers);
    const untilEvent = Math.min(EVENTS_MAX, plan.limits.eventsMax);
    try {
      const { verdict, reason, reached, findings } = (
        await this.campaign.runPlan(plan, { recording: false, untilEvent })
      ).result;
      const failure = verdict === 'failed' ? `${findings[0].property} @ ${findings[0].site}` : '';
      return { verdict, reached, failure, isEndless: reason === 'out-of-budget', isVacuous: reason === 'vacuous' };
    } catch (error) {
      // A campaign reports such a run as crashed, and ends with exit code 70.
      return { verdict: 'inconclusive', reached: [], failure: `crash: ${error.message.slice(0, 60)}` };
    }
  }

  /** Goes on from the runs in `lessons` up to run `to`. Returns the lessons of all runs. */
  async pool(members, lessons, to) {
    const plans = this.campaign.plans(this.strategy, this.seedFrom);
    const learned = [...lessons];
    for (const [index, lesson] of learned.entries()) plans.report(index, lesson);
    let [alive, unexplained] = [members, 0];
    while (learned.length < to && alive.length > 0) {
      if (unexplained >= UNEXPLAINED_MAX && alive.length > 1) {
        const halves = [alive.slice(0, alive.length >> 1), alive.slice(alive.length >> 1)];
        const [one, other] = [await this.pool(halves[0], learned, to), await this.pool(halves[1], learned, to)];
        return one.length < other.length ? other : one;
      }
      const index = learned.length;
      const plan = plans.plan(index);
      const outcome = await this.run(plan, alive);
      const suspects = alive.filter((n) => this.switches.hasDiffered(n));
      for (const n of suspects) this.rows[n].differed++;
      for (const n of alive) this.rows[n].plans = index + 1;
      learned.push({ verdict: outcome.verdict, reached: outcome.reached });
      plans.report(index, outcome);
      if (outcome.verdict === 'passed') continue;
      const origin = plans.isBranch(index) ? 'branch' : 'seed';
      const killed = await this.blame(plan, suspects, alive.length === 1 ? outcome : null, origin);
      if (killed.length === 0 && (outcome.failure !== '' || outcome.isEndless)) unexplained++;
      alive = alive.filter((n) => !killed.includes(n));
    }
    return learned;
  }

  async blame(plan, suspects, known, origin) {
    const honest = await this.run(plan, []);
    if (honest.failure !== '') this.onAlarm(plan, honest.failure);
    if (honest.failure !== '' || honest.isEndless) return [];
    const killed = [];
    for (const n of suspects) {
      const alone = known ?? (await this.run(plan, [n]));
      const row = this.rows[n];
      if (alone.isVacuous && honest.verdict === 'passed') row.vacuous = (row.vacuous ?? 0) + 1;
      const failure = alone.failure || (row.vacuous >= VACUOUS_MAX ? 'runs become vacuous' : '');
      if (failure === '') continue;
      Object.assign(row, { killedBy: failure, origin });
      killed.push(n);
    }
    return killed;
  }
}
