/** `firedrill debug` is a replay with a debugger on one node. */

import { spawnSync } from 'node:child_process';
import type { addSystems } from '../../../campaign/config.ts';
import { changedSince, isOtherBuild } from '../../../campaign/storage/bundles/built-by.ts';
import { type BundleContent, readBundle } from '../../../campaign/storage/bundles/bundle.ts';
import { differences, fingerprint } from '../../../campaign/storage/bundles/divergence.ts';
import { showRunProgress } from '../../../campaign/workers/run-progress.ts';
import { systemOf } from '../../../cluster/registry/registry.ts';
import type { Engine } from '../../../commands/runner/engine.ts';
import { EXIT } from '../../../plan/exit-codes.ts';
import type { RunResult } from '../../../plan/result.ts';
import { UserError } from '../../../plan/user-error.ts';
import { isWholeAccount } from '../../../report/account.ts';
import { explainRun, type Recorded } from '../../../report/explain/explain.ts';
import { NEAR_NO_RETURN_US } from '../../../report/explain/no-return.ts';
import type { BriefStep } from '../../../report/explanation.ts';
import { failureOf } from '../../../report/failure.ts';
import { recordingBeside } from '../../../report/recording/load.ts';
import { savedOdds } from '../../../report/recording/saved-odds.ts';
import { bundleOrNewest } from '../../newest-bundle.ts';
import type { CommandOutput } from '../../terminal/output.ts';
import { programsOf } from '../moment.ts';
import { adderFor, addWithFirstRun, lacksFirstRun, machineFiles } from '../one-run.ts';
import { hostOf } from '../part.ts';
import { Client } from './client.ts';
import { type Destination, type Failure, runWatched, timeText, toStep, toTime } from './failure.ts';
import { GDB, GdbSession } from './gdb-session.ts';
import { runInspected } from './inspector-session.ts';
import { JavaSession } from './java-session.ts';
import type { DebugOptions } from './options.ts';
import { candidatesAmong, type Executable, noteExecutables, wantsJava } from './programs.ts';

const [STDOUT, STDERR] = [1, 2];

/** As for `replay --core`, a build of this machine goes before that of the pack, since it may have debug information. */
export function adderForDebug({ bundle, pack, json }: DebugOptions): typeof addSystems {
  const whole = { fromUs: null, untilUs: null, node: null, kinds: [] };
  return adderFor({ ...whole, bundle, json, rerun: true, ...(pack !== undefined && { pack }) });
}

/** Returns 0 if the run under the debugger was the run without it, and otherwise 3. */
export async function debug(options: DebugOptions, out: CommandOutput, engine: Engine): Promise<number> {
  const path = bundleOrNewest(options.bundle, 'reports', out);
  const bundle = readBundle(path);
  const { plan } = bundle;
  const names = systemOf(plan)
    .hosts(plan)
    .map(({ name }) => name);
  const node = hostOf(options.node, names);
  if (node === null) throw new UserError('debug needs a host', `add --node with one of ${names.join(', ')}`);
  const run = { plan, node, name: names[node]!, runPlan: await engine.runPlan() };
  const { recorded, executables } = await runWithoutDebugger(run, bundle);
  const differs = differences(bundle.expected, fingerprint(recorded.result));
  for (const line of machineFiles().notice()) out.stderr(`${line}\n`);
  if (differs.length > 0) {
    const hasOtherFiles = machineFiles().differences().length > 0;
    out.stderr(`firedrill debug: the bundle does not reproduce (bundle and replay): ${differs.join('; ')}\n`);
    if (!hasOtherFiles && !isOtherBuild(bundle, engine.versions)) return EXIT.nondeterminism;
    out.stderr(`  ${changedSince(bundle, engine.versions, hasOtherFiles)}; you will debug the run as it goes now\n`);
  }
  const failure = { ...run, recorded, steps: stepsOf(recorded, differs.length === 0 ? { path, bundle } : undefined) };
  const start = startOf(failure, options.fromUs ?? beforeNoReturn(path, recorded.result));
  const { result, hasChanged } = await runWithDebugger(failure, start, executables, options, out);
  const changes = differences(fingerprint(recorded.result), fingerprint(result));
  if (hasChanged && changes.length === 0) changes.push('the system calls of a run before the last one');
  const hash = { expected: bundle.expected.hash, actual: result.traceHash };
  const document = {
    bundle: path,
    node: failure.name,
    debugger: !executables ? 'inspector' : wantsJava(executables, options.program) ? 'jdb' : 'gdb',
    fromUs: start.atUs,
    reproduced: differs.length === 0 && changes.length === 0,
    changedByDebugger: changes,
    hash,
    verdict: result.verdict,
  };
  out.stdout(`${options.json ? JSON.stringify(document, null, 2) : lastLine(result, differs, changes)}\n`);
  return changes.length === 0 ? EXIT.expected : EXIT.nondeterminism;
}

function lastLine({ verdict, traceHash }: RunResult, differs: readonly string[], changes: readonly string[]): string {
  if (changes.length > 0) return `NOT REPRODUCED (without and with the debugger): ${changes.join('; ')}`;
  return differs.length === 0
    ? `${verdict.toUpperCase()} again under the debugger, and exactly reproduced: hash ${traceHash}`
    : `${verdict.toUpperCase()} with this build, in a run that differs from the saved one: hash ${traceHash}`;
}

/**
 * This run checks the bundle before anybody spends time on it, and gives the logs. It also learns what would make a run begin
 * anew, such as a loop that needs a breakpoint. There are no executables for a model and for a Node program.
 */
async function runWithoutDebugger(
  run: Omit<Failure, 'recorded' | 'steps'>,
  bundle: BundleContent,
): Promise<{ recorded: Failure['recorded']; executables: Map<string, Executable> | undefined }> {
  const executables = new Map<string, Executable>();
  let programs: ReturnType<typeof programsOf>;
  const recorded = await runWatched(run, true, (engine) => {
    programs = programsOf(engine);
    noteExecutables(engine, run.node, executables);
  });
  const system = systemOf(run.plan);
  if (lacksFirstRun(system) && differences(bundle.expected, fingerprint(recorded.result)).length > 0) {
    await addWithFirstRun(system);
    return runWithoutDebugger(run, bundle);
  }
  const units = programs?.installations[run.node]?.units;
  const isLinux = units?.some(({ image }) => image.commands?.argv !== undefined) ?? false;
  if (programs !== undefined && (isLinux ? executables.size === 0 : !units?.length))
    throw new UserError(`${run.name} runs none of your programs in this run`, 'name another host with --node');
  return { recorded, executables: isLinux ? executables : undefined };
}

/** The steps that `replay` prints. `saved` is the bundle if its run is this one. */
function stepsOf(recorded: Recorded, saved?: { path: string; bundle: BundleContent }): readonly BriefStep[] {
  const { plan, traceHash } = recorded.result;
  const account = saved && (recordingBeside(saved.path)?.summary.account ?? saved.bundle.account);
  const explanation = isWholeAccount(account) ? account.explanation : explainRun(systemOf(plan), recorded);
  return explanation ? failureOf({ ...plan, traceHash }, explanation).steps : [];
}

/** Null unless `why` has found the point of no return of this very run. The faulty step may lie just before it. */
function beforeNoReturn(path: string, { traceHash }: RunResult): number | null {
  const point = savedOdds(path, traceHash)?.noReturn;
  return point === undefined ? null : Math.max(0, point.fromUs - NEAR_NO_RETURN_US);
}

function startOf({ steps, name, recorded }: Failure, fromUs: number | null): Destination {
  const { virtualUs } = recorded.result;
  if (fromUs !== null && fromUs > virtualUs)
    throw new UserError(`--from is after the end of the run at ${timeText(virtualUs)}`, 'give an earlier time');
  if (fromUs !== null || steps.length === 0) return toTime(fromUs ?? 0);
  const own = steps.findIndex(({ actor }) => actor.split(/[\s,]+/).includes(name));
  return toStep(steps, Math.max(0, own));
}

async function runWithDebugger(
  failure: Failure,
  start: Destination,
  executables: ReadonlyMap<string, Executable> | undefined,
  options: DebugOptions,
  out: CommandOutput,
): Promise<{ result: RunResult; hasChanged: boolean }> {
  const { port, program, debuggerArguments, json } = options;
  const isJava = executables !== undefined && wantsJava(executables, program);
  const candidates = executables && !isJava ? candidatesAmong(executables, failure.name, program) : undefined;
  if (!executables && (program !== undefined || debuggerArguments.length > 0))
    throw new UserError(
      `${failure.name} runs in Node, so it gets Node's inspector and not gdb`,
      'leave out --program and the words after --',
    );
  if (candidates && port === undefined && spawnSync(GDB, ['--version']).status !== 0)
    throw new UserError(
      `${GDB} was not found`,
      `install it, as with \`apt-get install ${GDB}\`, or use --port for another debugger`,
    );
  // A run that waits for a person is not slow.
  showRunProgress(() => {});
  const client = new Client(json ? STDERR : STDOUT);
  try {
    await client.online;
    if (isJava) return { result: await new JavaSession(failure, start, options, client, out).run(), hasChanged: false };
    if (!candidates) return { result: await runInspected(failure, start, port, client, out), hasChanged: false };
    const session = new GdbSession(failure, candidates, options, client, out);
    return { result: await session.run(start), hasChanged: session.course.hasChanged };
  } catch (error) {
    client.abort();
    throw error;
  } finally {
    await client.close();
  }
}
