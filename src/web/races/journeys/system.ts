/** One system for all journeys of a definition. Each journey has its own first run, and a plan names its journey. */

import { createHash } from 'node:crypto';
import { relative } from 'node:path';
import type { FirstRun } from '../../../engine/first-run.ts';
import type { System } from '../../../engine/system.ts';
import { FactLog } from '../../../plan/facts/fact-log.ts';
import { collecting, type Diagnostic, InputError } from '../../../plan/input/diagnostics.ts';
import { readText } from '../../../plan/input/text.ts';
import type { RunPlan } from '../../../plan/plan.ts';
import { UserError } from '../../../plan/user-error.ts';
import { stream } from '../../../sim/random.ts';
import { JOURNEYS, usersOf } from '../../../system/definition/journeys.ts';
import type { SystemDefinition } from '../../../system/definition/programs.ts';
import type { Journey } from './journey.ts';
import { parseJourney } from './parse.ts';

/** Throws with the errors of all files. */
export function readJourneys(paths: readonly string[]): Journey[] {
  const errors: Diagnostic[] = [];
  const files = paths.map((path) => relative('.', path));
  const journeys = files.flatMap(
    (file) => collecting(errors, () => parseJourney(file, readText(file, 'journey'))) ?? [],
  );
  if (errors.length > 0) throw new InputError(errors);
  const twice = journeys.find(({ name }, index) => journeys.findIndex((each) => each.name === name) < index);
  if (twice !== undefined)
    throw new UserError(`defineSystem: two journeys are called ${twice.name}`, `rename ${twice.file}, or list it once`);
  return journeys;
}

/** The journeys of a prepared system; none for any other system. */
export function journeysOf(system: System): readonly Journey[] {
  return Reflect.get(system, JOURNEYS) ?? [];
}

/** A plan without faults in which nobody plays, for code that sends the journey's requests itself. */
export function journeyPlan(system: System, { name }: Journey, seed = 0): RunPlan {
  const settings = { journey: name, users: 0 };
  return { ...system.draw(seed), faults: [], faultPhaseUs: 0, rarities: false, settings };
}

export function joined(systems: ReadonlyMap<Journey, System>, definition: SystemDefinition): System {
  const journeys = [...systems.keys()];
  const first = systems.get(journeys[0]!)!;
  const systemOf = ({ settings }: RunPlan): System => {
    const name = settings?.['journey'] ?? journeys[0]!.name;
    const journey = journeys.find((each) => each.name === name);
    if (journey !== undefined) return systems.get(journey)!;
    throw new UserError(`the plan was made for the journey ${name}, which ${first.id} does not have`, 'add it again');
  };
  const digests = [...systems].map(([journey, system]) => journey.digest + system.digest);
  const isCounted = definition.atEnd !== undefined || definition.auditors !== undefined;
  const planOf = (strategy: string, seed: number): RunPlan => {
    // Seeds take the journeys in turn, in an order that changes, so that no kind of seed always meets the same one.
    const round = stream(Math.floor((seed - 1) / journeys.length), 'journeys').shuffle(journeys);
    const journey = round.at((seed - 1) % journeys.length)!;
    const system = systems.get(journey)!;
    const plan = (system.generators!.find(({ name }) => name === strategy) ?? system).draw(seed);
    return { ...plan, settings: { ...plan.settings, journey: journey.name, users: usersOf(definition) } };
  };
  const whole: System = {
    ...first,
    digest: first.digest!.replace(/^\w+/, createHash('sha256').update(digests.join()).digest('hex').slice(0, 8)),
    settings: { ...first.settings, journey: journeys[0]!.name, users: 0 },
    ...(first.firstRun && { firstRun: firstRunOf(systems) }),
    draw: (seed) => planOf('portfolio', seed),
    generators: first.generators!.map((each) => ({ ...each, draw: (seed) => planOf(each.name, seed) })),
    branch: (plan, point, draw) => systemOf(plan).branch?.(plan, point, draw) ?? null,
    hasten: (plan) => systemOf(plan).hasten?.(plan) ?? plan,
    build: (engine, options) => systemOf(engine.plan).build(engine, options),
    shrinking: {
      ...first.shrinking,
      // A check at the end may count the users, and would then fail for another reason.
      tighter: (plan) => [...(first.shrinking?.tighter?.(plan) ?? []), ...(isCounted ? [] : withFewerUsers(plan))],
    },
  };
  return Object.assign(whole, { [JOURNEYS]: journeys });
}

/** The system does work if any of its journeys does. */
function firstRunOf(systems: ReadonlyMap<Journey, System>): FirstRun {
  const runs = [...systems].map(([{ file }, { firstRun }]) => ({ file, ...firstRun! }));
  const { noWork, remedy, isFutile } = runs.find((run) => run.noWork === '') ?? runs[0]!;
  const reached = new Map<string, number>();
  for (const [mark, count] of runs.flatMap((run) => run.reached)) reached.set(mark, (reached.get(mark) ?? 0) + count);
  return {
    noWork,
    remedy,
    isFutile,
    hasFailed: runs.some((run) => run.hasFailed),
    failedPlans: [...systems].flatMap(([{ name }, { firstRun }]) =>
      firstRun!.failedPlans.map((plan) => ({ ...plan, settings: { ...plan.settings, journey: name } })),
    ),
    errors: runs.flatMap(({ file, errors }) => errors.map((line) => (runs.length > 1 ? `${file}: ${line}` : line))),
    reached: [...reached],
    ...runs.reduce((log, { facts }) => log.addAll(facts), new FactLog()).result(),
    acknowledged: runs.reduce((sum, run) => sum + run.acknowledged, 0),
  };
}

function withFewerUsers(plan: RunPlan): RunPlan[] {
  const length = Math.max(0, Number(plan.settings?.['users'] ?? 0) - 1);
  return Array.from({ length }, (_, index) => ({ ...plan, settings: { ...plan.settings, users: index + 1 } }));
}
