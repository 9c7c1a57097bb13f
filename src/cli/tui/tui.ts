import { Runner } from '../../campaign/reduce/runner.ts';
import { readBundle } from '../../campaign/storage/bundles/bundle.ts';
import { systemOf } from '../../cluster/registry/registry.ts';
import { otherBuildOf } from '../../commands/report/other-build.ts';
import type { Engine } from '../../commands/runner/engine.ts';
import { prepareSeeds } from '../../engine/systems/of-plan.ts';
import { EXIT } from '../../plan/exit-codes.ts';
import { kindOfText } from '../../plan/input/file-kind.ts';
import { readText } from '../../plan/input/text.ts';
import type { RunPlan, Variant } from '../../plan/plan.ts';
import { UserError } from '../../plan/user-error.ts';
import { recordingBeside } from '../../report/recording/load.ts';
import type { Recording } from '../../report/tui/recording/recording.ts';
import type { Session } from '../../report/tui/view.ts';
import { holdsPlan, readPlanFile, scenarioPathPlans } from '../../scenarios/selection/plan-files.ts';
import { DEFAULT_SEED, isScenarioPath, type Seeds, selectEntries } from '../../scenarios/selection/select.ts';
import { bundleOrNewest } from '../newest-bundle.ts';
import { type CommandOutput, canDraw, wantsColour } from '../terminal/output.ts';

export interface TuiOptions {
  /** A bundle, a plan file, or the id of a scenario. */
  readonly what: string;
  readonly variant: Variant | null;
  readonly seed: Seeds;
  /** Looks for the nearest run that passes and shows it, too. */
  readonly compare: boolean;
  /** A bundle or plan to show beside it. */
  readonly other: string | null;
  /** Runs the plan of a bundle that has a recording. */
  readonly rerun?: boolean;
}

/** The streams of a terminal; handed in so that tests can hand in others. */
export interface TuiTerminal {
  readonly stdin: NodeJS.ReadStream;
  readonly stdout: NodeJS.WriteStream;
  readonly variables: { readonly NO_COLOR?: string | undefined; readonly TERM?: string | undefined };
}

/**
 * Where one of these is set when ink is loaded it draws only its last frame (its package is-in-ci), on a terminal, too.
 * That this is a terminal has been looked at by then.
 */
const HIDES_FRAMES = ['CI', 'CONTINUOUS_INTEGRATION'] as const;

/** A plan that is to be shown, and the hash that somebody promised for it. */
interface Wanted {
  readonly plan: RunPlan;
  readonly expectedHash: string | null;
  readonly bundle?: string;
}

/** Records a run and shows it until somebody quits. Throws a `UserError` without a terminal. */
export async function tui(
  options: TuiOptions,
  out: CommandOutput,
  engine: Engine,
  terminal: TuiTerminal,
): Promise<number> {
  const { stdin, stdout, variables } = terminal;
  if (stdin.isTTY !== true || !canDraw(stdout, variables.TERM)) {
    throw new UserError(
      'tui needs a terminal: both standard input and standard output must be one',
      'run it there; firedrill replay and firedrill explain print plain text anywhere',
    );
  }
  if (options.compare && options.other !== null) {
    throw new UserError('--compare and --with exclude each other', 'leave out the one that you do not mean');
  }
  const session = await sessionOf(options, out, engine);
  for (const name of HIDES_FRAMES) delete process.env[name];
  const { openView } = await import('../../report/tui/open.ts');
  await openView(session, { stdin, stdout, colour: wantsColour(variables, true) });
  return EXIT.expected;
}

/** The recordings of what was asked for. */
export async function sessionOf(given: TuiOptions, out: CommandOutput, engine: Engine): Promise<Session> {
  const options = { ...given, what: bundleOrNewest(given.what, 'reports', out) };
  const record = recorder(engine, out);
  // The neighbour of a comparison runs on the present build, so the failure has to run on that too.
  const run =
    (options.compare ? undefined : savedView(options.what, options, out, engine)) ??
    (await record(await wantedOf(options, engine), ''));
  const other = await otherRun(options, run, engine, record, out);
  if (other === null) return { runs: [run], comparison: null };
  const { compareRuns } = await import('../../report/tui/compare.ts');
  return { runs: [run, other], comparison: compareRuns(run, other) };
}

type Record = (wanted: Wanted, change: string) => Promise<Recording>;

function savedView(bundle: string, options: TuiOptions, out: CommandOutput, engine: Engine): Recording | undefined {
  const saved = options.rerun ? undefined : recordingBeside(bundle);
  if (saved === undefined) return undefined;
  if (bundle === options.what) refuseChoice(options);
  out.stderr(`firedrill tui: reading ${saved.file.path}; --rerun runs the plan\n`);
  return saved.view(otherBuildOf(saved.bundle, engine.versions));
}

function refuseChoice({ variant, seed }: TuiOptions): void {
  if (variant !== null || seed.kind !== 'unset')
    throw new UserError('a file says by itself what runs', 'leave out --variant and --seed');
}

function recorder(engine: Engine, out: CommandOutput): Record {
  return async ({ plan, expectedHash, bundle = null }, change) => {
    const { recordRun, titleOf } = await import('../../report/recording/record.ts');
    const { explainChecked } = await import('../../commands/investigate/causes/checks.ts');
    const title = `${titleOf(plan)}${change === '' ? '' : ` ${change}`}`;
    out.stderr(`firedrill tui: recording ${title} ...\n`);
    return recordRun(plan, await engine.runPlan(), { expectedHash, title, bundle, explain: explainChecked });
  };
}

async function otherRun(
  options: TuiOptions,
  run: Recording,
  engine: Engine,
  record: Record,
  out: CommandOutput,
): Promise<Recording | null> {
  if (options.other !== null)
    return savedView(options.other, options, out, engine) ?? record(fileWanted(options.other), '');
  if (!options.compare) return null;
  if (run.facts.result.verdict !== 'failed') {
    throw new UserError('this run does not fail, so it has no passing neighbour', 'leave out --compare, or use --with');
  }
  const { planToCompare } = await import('./compare.ts');
  out.stderr('firedrill tui: looking for the nearest run that passes ...\n');
  const found = await planToCompare(run.facts.result, new Runner(await engine.runPlan()), await engine.source());
  if (found === null) {
    throw new UserError(
      'whatever single thing is taken out of this plan, it still fails',
      'leave out --compare; firedrill shrink makes a plan small, or use --with FILE',
    );
  }
  return record({ plan: found.plan, expectedHash: null }, found.change);
}

async function wantedOf(options: TuiOptions, engine: Engine): Promise<Wanted> {
  const { what, variant, seed } = options;
  if (holdsPlan(what)) {
    const [plan] = scenarioPathPlans({ scenarios: [what], seeds: seed, variant, system: null, without: null });
    if (plan !== undefined) return { plan, expectedHash: null };
  }
  if (what.endsWith('.json') || (what.includes('/') && !isScenarioPath(what))) {
    refuseChoice(options);
    return fileWanted(what);
  }
  const source = await engine.source();
  const [entry] = selectEntries({ scenarios: [what], system: null }, source.list());
  if (entry === undefined) throw new UserError(`there is no scenario ${what}`, '`firedrill list` shows all scenarios');
  const order = ['literal', 'safe', 'swarm'] as const;
  const chosen = order.find((each) => entry.variants.includes(each) && (variant === null || each === variant));
  if (chosen === undefined) {
    throw new UserError(`${what} has no variant ${variant ?? ''}`, `it has ${entry.variants.join(' and ')}`);
  }
  const number = seed.kind === 'range' ? seed.from : DEFAULT_SEED;
  if (chosen === 'swarm') await prepareSeeds(systemOf(entry.system), number);
  const plan = source.plan(entry.id, chosen, number);
  const declared = plan.expectedFailure;
  if (seed.kind === 'range' || declared?.seeds !== 'some') return { plan, expectedHash: null };
  return { plan: source.plan(entry.id, chosen, declared.pinned), expectedHash: null };
}

/** A bundle, or a plan alone: a bundle has an `expected`. */
function fileWanted(path: string): Wanted {
  const text = readText(path, 'bundle or plan');
  if (kindOfText(text) === 'bundle') {
    const { plan, expected } = readBundle(path);
    return { plan, expectedHash: expected.hash, bundle: path };
  }
  const plan = readPlanFile(path);
  return { plan, expectedHash: null };
}
