import { type CampaignCase, CampaignOrder } from '../../campaign/order.ts';
import { configDigest, projectOf } from '../../campaign/project.ts';
import { WINDOW_DEFAULT, WINDOW_MAX, windowFor } from '../../campaign/search/window.ts';
import { builtBy } from '../../campaign/storage/bundles/built-by.ts';
import type { CampaignStore } from '../../campaign/storage/database/campaign-store.ts';
import type { CampaignRecord, CampaignSpec } from '../../campaign/storage/database/rows.ts';
import { type Asked, resumable } from '../../campaign/storage/resume.ts';
import { DEFAULT_STRATEGY, LITERAL, OF_SCENARIOS, refuseMissingStrategy } from '../../campaign/strategy.ts';
import { randomId, systemOfRandomId } from '../../cluster/registry/random-id.ts';
import { usualSystemId } from '../../cluster/registry/registry.ts';
import { isBuiltIn } from '../../engine/systems/known.ts';
import { CRASH_POINTS } from '../../plan/crash-points.ts';
import { firstBootNear } from '../../plan/first-boot.ts';
import { maskedData } from '../../plan/secrets/masking.ts';
import { readShard, type Shard, shardText, shareOfShard, WHOLE } from '../../plan/shard.ts';
import { UserError } from '../../plan/user-error.ts';
import { requireSystem } from '../../scenarios/format/plan-names.ts';
import { checkProfile, SEED_MAX, selectEntries, variantsOf } from '../../scenarios/selection/select.ts';
import type { Engine } from '../runner/engine.ts';
import type { FuzzOptions } from './options.ts';

/** Seeds of a campaign that was given neither a range nor a time: half a minute on two cores. */
const SEEDS_DEFAULT = 1_000;

/** A campaign of the database, and the order of its runs. */
export interface OpenCampaign {
  readonly record: CampaignRecord;
  readonly order: CampaignOrder;
  /** This shard's part of the limit of runs, which may be Infinity. */
  readonly runsMax: number;
}

/**
 * Reads and checks what the options ask for, before any database is opened; the function that it returns then begins that
 * campaign, or finds the one that is resumed.
 */
export async function campaignOf(
  options: FuzzOptions,
  engine: Engine,
): Promise<(store: CampaignStore) => OpenCampaign> {
  if (!options.resume) {
    const spec = await specOf(options, engine);
    checkCoverage(options, spec);
    return (store) => opened(store.campaign(store.create(spec))!);
  }
  const asked = await askedOf(options, engine);
  return (store) => {
    const own = (system: string) => {
      requireSystem(system, options.db);
      return versionsOf(engine, system);
    };
    const record = resumable(store, asked, own, options.forMs !== null);
    checkTime(options, record.spec);
    checkCoverage(options, record.spec);
    store.setState(record.id, 'running');
    return opened(record);
  };
}

function opened(record: CampaignRecord): OpenCampaign {
  const { spec } = record;
  const shard = spec.shard === undefined ? WHOLE : readShard(spec.shard);
  return { record, order: orderOf(spec, shard), runsMax: shareOfShard(spec.runs ?? Infinity, shard) };
}

/** The runs of a campaign. With an open end, seed 0 follows the last seed that there is. */
function orderOf({ scenarios, variants, seedFrom, seedTo }: CampaignSpec, shard: Shard): CampaignOrder {
  // `variants` names one for each scenario, which then stands there once for each of its variants.
  const cases = scenarios.map((scenario, i) => ({ scenario, variant: variants[i] as CampaignCase['variant'] }));
  return new CampaignOrder(cases, seedFrom, seedTo < 0 ? seedFrom + SEED_MAX : seedTo, shard);
}

/** Runs of different builds may differ: the digest of the sources tells one from another. */
export function versionsOf({ versions }: Engine, system: string): Pick<CampaignSpec, 'firedrill' | 'node' | 'config'> {
  const config = isBuiltIn(system) ? undefined : configDigest();
  return { firedrill: builtBy(versions, system), node: versions.node, ...(config && { config }) };
}

async function specOf(options: FuzzOptions, engine: Engine): Promise<CampaignSpec> {
  const { seeds, firstSeed, runs, window, shard } = options;
  const chosen = await casesOf(options, engine);
  const { firstRun } = systemOfRandomId(chosen.scenarios[0]!) ?? {};
  const randomSeed = engine.entropy() % (SEED_MAX >>> 1);
  const seedFrom =
    seeds.kind === 'range' ? seeds.from : (firstSeed ?? (firstRun ? firstBootNear(randomSeed) : randomSeed));
  const lastDefault = options.forMs === null && runs === undefined ? seedFrom + SEEDS_DEFAULT - 1 : -1;
  const usualWindow =
    runs === undefined ? WINDOW_DEFAULT : windowFor(shareOfShard(runs, { ...(shard ?? WHOLE), index: 0 }));
  return {
    ...chosen,
    seedFrom,
    seedTo: seeds.kind === 'range' ? seeds.to : lastDefault,
    ...(runs !== undefined && { runs }),
    window: window ?? Math.min(WINDOW_MAX, usualWindow),
    ...(shard && { shard: shardText(shard) }),
    unrestricted: options.unrestricted,
    campaignSeed: seedFrom,
    profile: options.profile ?? 'intended',
    ...versionsOf(engine, chosen.system),
    ...(!isBuiltIn(chosen.system) && { project: projectOf() }),
    ...(firstRun && { firstRun: maskedData({ errors: firstRun.errors, noWork: firstRun.noWork }) }),
  };
}

type Chosen = Pick<CampaignSpec, 'system' | 'scenarios' | 'variants' | 'strategy'>;

async function casesOf(options: FuzzOptions, engine: Engine): Promise<Chosen> {
  const { scenarios, system, variant, strategy, unrestricted, profile } = options;
  const named = scenarios.length === 0 ? [randomId(system ?? usualSystemId())] : scenarios;
  const entries = selectEntries({ scenarios: named, system }, (await engine.source()).list());
  const random = entries.find(({ variants }) => variants.includes('swarm'));
  if (random !== undefined && entries.length > 1) {
    throw new UserError(
      `runs with random faults (${random.id}) and scenarios do not share a campaign`,
      `run one campaign with --scenario ${random.id} and another with the rest`,
    );
  }
  if (random !== undefined) return randomCase(random.id, random.system, options);
  if (strategy !== null || unrestricted || profile !== undefined) {
    const option = strategy !== null ? '--strategy' : unrestricted ? '--unrestricted' : '--profile';
    throw new UserError(
      `${option} is for runs with random faults, not for scenarios`,
      `leave out ${option} or --scenario`,
    );
  }
  const cases = entries.flatMap((entry) =>
    variantsOf(entry, { variant, without: null }).map((each) => ({ entry, variant: each })),
  );
  if (cases.length === 0) {
    throw new UserError('no run is left by these options', 'leave out --variant or --system; see firedrill list');
  }
  return {
    system: cases[0]!.entry.system,
    scenarios: cases.map(({ entry }) => entry.id),
    variants: cases.map((each) => each.variant),
    strategy: OF_SCENARIOS,
  };
}

function randomCase(id: string, system: string, { variant, strategy, profile }: FuzzOptions): Chosen {
  if (profile !== undefined) checkProfile(profile, [system]);
  if (variant !== null && systemOfRandomId(id)?.drawLiteral === undefined) {
    throw new UserError(
      `no run is left: the runs with random faults of ${system} have one form only`,
      'leave out --variant, or name a --scenario',
    );
  }
  if (variant === 'literal' && strategy !== null) {
    throw new UserError('the literal variant has only one strategy', 'leave out --strategy');
  }
  if (strategy === CRASH_POINTS && !systemOfRandomId(id)?.generators?.some((each) => each.name === strategy)) {
    throw new UserError(
      `${system} has no crash points`,
      'name a system with --config whose services write files, and whose `faults` have process.crash or host.power-loss',
    );
  }
  const name = variant === 'literal' ? LITERAL : (strategy ?? DEFAULT_STRATEGY);
  refuseMissingStrategy(name, systemOfRandomId(id)!);
  return { system, scenarios: [id], variants: ['swarm'], strategy: name };
}

/** What the command line says beside `--resume`; the campaign must say the same. */
async function askedOf(options: FuzzOptions, engine: Engine): Promise<Asked> {
  const { system, scenarios, variant, seeds, strategy, unrestricted } = options;
  const cases = scenarios.length > 0 || variant !== null ? await casesOf(options, engine) : null;
  return {
    system: system ?? undefined,
    scenarios: cases?.scenarios,
    variants: cases?.variants,
    strategy: cases?.strategy === LITERAL ? LITERAL : (strategy ?? undefined),
    profile: options.profile,
    seedFrom: options.firstSeed,
    runs: options.runs,
    window: options.window,
    shard: options.shard && shardText(options.shard),
    unrestricted: unrestricted ? true : undefined,
    ...(seeds.kind === 'range' ? { seedFrom: seeds.from, seedTo: seeds.to } : {}),
  };
}

function checkCoverage({ coverage }: FuzzOptions, { system }: CampaignSpec): void {
  if (coverage !== true || !isBuiltIn(system)) return;
  throw new UserError(
    `--coverage is for your own code, and ${system} is a built-in model`,
    'leave it out, or name your system with --config',
  );
}

function checkTime({ forMs }: FuzzOptions, { seedTo, runs }: CampaignSpec): void {
  if (seedTo < 0 && runs === undefined && forMs === null) {
    throw new UserError('the campaign that is resumed ends with its time', 'say how long: --resume --for 30m');
  }
  if (seedTo >= 0 && forMs !== null) {
    throw new UserError('the campaign that is resumed ends with its last seed', 'leave out --for');
  }
}
