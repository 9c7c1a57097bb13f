/** Runs everything that a policy asks for. */

import { availableParallelism } from 'node:os';
import { planHash } from '../campaign/expand.ts';
import { Pool } from '../campaign/pool.ts';
import { SecondRuns } from '../campaign/second-run.ts';
import { SPARED, sparedPlan } from '../campaign/spared-runs.ts';
import { DEFAULT_NAMES, DEFAULT_STRATEGY } from '../campaign/strategy.ts';
import { addedSystems, systemOf } from '../cluster/registry/registry.ts';
import type { Outcome } from '../engine/deriver.ts';
import type { System } from '../engine/system.ts';
import type { RunPlan } from '../plan/plan.ts';
import { planText } from '../plan/read.ts';
import type { RunResult } from '../plan/result.ts';
import { runTitle } from '../plan/run-name.ts';
import { countsAsTried } from '../plan/tried.ts';
import { durationText } from '../report/duration.ts';
import { countText } from '../report/explain/words.ts';
import type { TextOutput } from '../report/text-output.ts';
import type { ReportContext } from '../results/context.ts';
import { UnsupportedUses } from '../system/run/unsupported-uses.ts';
import type { Attestation } from './attestation.ts';
import type { Builds } from './builds.ts';
import { huntCanaries } from './canaries.ts';
import { type Comparison, compare } from './comparison.ts';
import { type GatedCorpus, retestCorpus } from './corpus.ts';
import { Estimate } from './estimate.ts';
import type { GateInputs } from './inputs.ts';
import type { GateLedger } from './ledger.ts';
import type { CanaryRow } from './own-canaries.ts';
import {
  type DrawnOptions,
  drawnSystems,
  rehearsalPlans,
  replaceCutShort,
  requiredGroups,
  runDrawn,
  runGated,
  withUpgrade,
} from './runs.ts';

interface Setting {
  readonly inputs: GateInputs;
  readonly context: ReportContext;
  readonly builds: Builds;
  readonly ledger: GateLedger;
  readonly progress: { show(state: { label: string; total: number; done: number; latest: string }): void; end(): void };
  readonly out: TextOutput;
  readonly jobs: number | null;
  endCounting(): void;
}

interface Tried {
  readonly corpus: GatedCorpus;
  readonly canaries: readonly CanaryRow[];
  readonly seeds: Attestation['seeds'];
  readonly upgrade: Comparison | null;
}

function poolOf({ context: { engine }, builds, progress, inputs, out }: Setting, jobs: number, total: number): Pool {
  const searchUs = inputs.policy.drawn?.time ?? 0;
  const estimate = new Estimate(total, jobs, searchUs / 1_000);
  if (searchUs > 0)
    out.stderr(`gate: the search will take ${durationText(searchUs)}, and then finish the runs that it has begun\n`);
  const counted = new Set<string>();
  return new Pool({
    jobs,
    worker: engine.worker,
    watchdogMs: engine.watchdogMs,
    coverage: true,
    filesOf: ({ system }) => builds.candidateOf(system)?.release,
    onRun: ({ result: { plan, verdict }, files, wallMs }) => {
      builds.add(plan.system, files);
      const before = counted.size;
      // Second runs, derived runs and canaries come on top of the total.
      if (plan.derived === undefined && before < total) counted.add(planHash(planText(plan)));
      const done = counted.size;
      const line = estimate.add(wallMs, done);
      if (line !== undefined) out.stderr(`gate: ${line}\n`);
      if (done === before) return;
      const latest = `${runTitle(plan)} ${verdict}`;
      progress.show({ label: 'gate: runs', total, done, latest });
    },
  });
}

/** Runs and counts each plan once, however many strategies lead to it. */
class DistinctRuns {
  repeated = 0;
  /** The hashes of the plans that an accepted failure has ended before their data was read back. */
  readonly cutShort = new Set<string>();
  readonly uses = new UnsupportedUses();
  private readonly seen = new Set<string>();
  private readonly outcomes = new Map<string, Outcome>();
  private readonly seconds = new SecondRuns();
  private readonly pool: Pool;
  private readonly ledger: GateLedger;

  constructor(pool: Pool, ledger: GateLedger) {
    this.pool = pool;
    this.ledger = ledger;
  }

  async run(plans: readonly RunPlan[]): Promise<RunResult[]> {
    const offset = this.seen.size;
    const fresh: RunPlan[] = [];
    for (const plan of plans) {
      const hash = planHash(planText(plan));
      if (this.seen.has(hash)) this.repeated++;
      else fresh.push(plan);
      this.seen.add(hash);
    }
    const gated = await runGated(this.pool, fresh, offset, this.seconds, (first) => this.ledger.hear(first));
    const spared: RunPlan[] = [];
    for (const [at, each] of gated.entries()) {
      const isAccepted = this.ledger.add(each);
      const { plan, verdict, reason, property, events, reached } = each.result;
      this.uses.addMarked(reached);
      if (isAccepted && !countsAsTried({ reached, verdict, isAccepted }))
        this.cutShort.add(planHash(planText(fresh[at]!)));
      const again = sparedPlan(this.ledger.waivers, { isAccepted, property, reached }, () => plan);
      if (again !== undefined) spared.push({ ...again, derived: `${SPARED}-${offset + at}` });
      if (systemOf(plan.system).derivers)
        this.outcomes.set(planHash(planText(fresh[at]!)), {
          plan,
          verdict,
          reason,
          property,
          events,
          reached,
          isAccepted,
        });
    }
    if (spared.length > 0) await this.run(spared);
    return gated.map(({ result }) => result);
  }

  /** The same for a search. One that derives runs needs the outcome of each plan, also of a repeated one. */
  async search(plans: readonly RunPlan[]): Promise<(Outcome | undefined)[]> {
    await this.run(plans);
    return this.outcomes.size === 0 ? [] : plans.map((plan) => this.outcomes.get(planHash(planText(plan))));
  }
}

/** A system that lacks a strategy runs the default in its place, and the attestation names what ran. */
function strategiesOf({ policy, config }: GateInputs, systems: readonly System[]): string[] {
  if (config !== null) return ['swarm'];
  const exists = (name: string): boolean =>
    DEFAULT_NAMES.includes(name) ||
    systems.some(({ generators }) => generators?.some((each) => each.name === name) ?? name === 'swarm');
  return [...new Set(policy.drawn?.strategies.map((name) => (exists(name) ? name : DEFAULT_STRATEGY)))];
}

async function runSeeds({ inputs, out }: Setting, distinct: DistinctRuns, options: DrawnOptions): Promise<number> {
  const seeds = await runDrawn(options, (part) => distinct.search(part));
  if (distinct.cutShort.size === 0) return seeds;
  const further = await replaceCutShort(options, {
    waivedMax: inputs.policy.waived_max,
    run: (plans) => distinct.run(plans),
    isCutShort: (plan) => distinct.cutShort.has(planHash(planText(plan))),
  });
  if (further > 0)
    out.stderr(`gate: ${countText(further, 'further seed')} ran, because accepted failures had cut others short\n`);
  return seeds;
}

/** `found` has the plans of the search for races. */
export async function tryAll(setting: Setting, from: number, found: readonly RunPlan[]): Promise<Tried> {
  const { inputs, context, ledger } = setting;
  const { policy, source, upgrade, config } = inputs;
  const { drawn } = policy;
  const rehearsals = policy.rehearsals?.seeds ?? 0;
  const rehearsed = rehearsalPlans(requiredGroups(policy, source), from, rehearsals, source);
  const { judged, twins } = withUpgrade(rehearsed, upgrade, from);
  const systems = drawn === undefined ? [] : drawnSystems(policy).filter((each) => !each.firstRun?.isFutile);
  const withoutFaults = addedSystems()
    .filter((each) => systems.includes(each) || judged.some(({ system }) => system === each.id))
    // The run without faults is that of the first release, which need not be the candidate.
    .filter((each) => each !== upgrade?.system || upgrade.to === each.own!.replicated!.release)
    .flatMap(({ firstRun }) => firstRun?.failedPlans ?? []);
  const plans = [...found, ...judged, ...withoutFaults];
  const strategies = strategiesOf(inputs, systems);
  const jobs = setting.jobs ?? availableParallelism();
  const total = plans.length + twins.length + (drawn?.seeds ?? 0) * strategies.length * systems.length;
  const pool = poolOf(setting, jobs, total);
  try {
    const distinct = new DistinctRuns(pool, ledger);
    const results = await distinct.run(plans);
    const ofLast = (await pool.run(twins)).map(({ result }) => result);
    const planOf = config?.planOf ?? null;
    const seeds =
      drawn === undefined || systems.length === 0
        ? 0
        : await runSeeds(setting, distinct, { drawn, systems, from, jobs, planOf });
    for (const probe of config?.probes(from) ?? []) ledger.add(await probe(await context.engine.runPlan()));
    const corpus = await retestCorpus(inputs, ledger.tried, pool, jobs);
    await distinct.run(corpus.failing);
    // A canary may be the candidate's own binary, and what only it has reached was not tested.
    setting.endCounting();
    const { repeated, uses } = distinct;
    for (const line of uses.warning()) setting.out.stderr(`${line}\n`);
    return {
      corpus,
      canaries: await huntCanaries(policy, { pool, jobs, context, passed: ledger.passed, waivers: ledger.waivers }),
      upgrade: upgrade && compare(upgrade, results, ofLast),
      seeds: { from, rehearsals, drawn: seeds, strategies, ...(repeated > 0 && { repeated }) },
    };
  } finally {
    pool.close();
    setting.progress.end();
  }
}
