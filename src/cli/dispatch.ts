import { readFileSync, statSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { setActiveConfig } from '../campaign/active-config.ts';
import type { addSystems } from '../campaign/config.ts';
import type { Versions } from '../campaign/storage/bundles/versions.ts';
import { limitPreparation } from '../campaign/time-limit.ts';
import { during } from '../campaign/workers/tasks.ts';
import { ownEngine } from '../commands/runner/own-engine.ts';
import { lastMsOf, tellOutOfTime } from '../commands/runner/time-limit.ts';
import { EXIT } from '../plan/exit-codes.ts';
import { OutOfTime } from '../plan/out-of-time.ts';
import { declareNames } from '../plan/publishing/knowledge.ts';
import { planOfError } from '../plan/run-error.ts';
import { onSlowdown } from '../plan/slowdown.ts';
import { ignoreUserError, isNoSpace, isUserError, noSpaceError } from '../plan/user-error.ts';
import type { ScenarioPlaces } from '../scenarios/selection/scenario-source.ts';
import { readCommandLine } from './command-line.ts';
import type { Command } from './command-table.ts';
import { withoutEarlierFiles } from './earlier-files.ts';
import { mayBeBugReport } from './report/options.ts';
import type { CommandOutput } from './terminal/output.ts';
import { displayOf } from './terminal/progress.ts';
import { tellWhileWaiting } from './terminal/waiting.ts';

/** Reads the argument list, runs the command and returns the exit code. Nothing that goes wrong leaves as an exception. */
export async function dispatch(argv: readonly string[], out: CommandOutput): Promise<number> {
  const versions = ownVersions();
  // A URL or a command among the arguments may hold a password.
  declareNames(process.cwd(), versions.firedrill, ...argv.filter((word) => /^[\w./+-]+$/.test(word)));
  try {
    const line = await readCommandLine(withoutRecordings(argv), versions.firedrill);
    switch (line.kind) {
      case 'text':
        out.stdout(line.text);
        return EXIT.expected;
      case 'usage':
        out.stderr(`firedrill: ${line.message}\n`);
        return EXIT.usage;
      case 'command': {
        // Workers inherit the variable.
        if (line.emulates) process.env['FIREDRILL_EMULATE'] = '1';
        const command = (await import('./hashes.ts')).withPaths(await withoutEarlierFiles(line.command));
        return await startInTime(command, line.places, line.isVerbose ? { ...out, isVerbose: true } : out, versions);
      }
    }
  } catch (error) {
    if (isUserError(error)) {
      out.stderr(`firedrill: ${error.message}\n`);
      return EXIT.usage;
    }
    if (isNoSpace(error)) {
      out.stderr(`firedrill: ${noSpaceError(Object(error).dest ?? Object(error).path ?? 'a file').message}\n`);
      return EXIT.usage;
    }
    out.stderr(bugReport(error, argv, versions));
    return EXIT.internal;
  }
}

/** A pattern such as `reports/runs/*` names the recordings and the pack beside the bundles too. */
function withoutRecordings(argv: readonly string[]): string[] {
  const isRecording = (word: string): boolean =>
    /\.(recording|runs)$/.test(word) && argv.includes(word.replace(/\.\w+$/, '.json'));
  const isPack = (word: string): boolean =>
    basename(word) === 'pack' &&
    statSync(word, { throwIfNoEntry: false })?.isDirectory() === true &&
    argv.some((other) => other.endsWith('.json') && dirname(other) === dirname(word));
  return argv.filter((word) => !isRecording(word) && !isPack(word));
}

/** Undefined for the commands whose `--for` is simulated time, or limits only the variations of a retest. */
function limitOf({
  name,
  options,
}: Command): { readonly forMs?: number | null | undefined; readonly json: boolean } | undefined {
  return name === 'fuzz' || name === 'explore' || name === 'shrink' || name === 'why' || name === 'drill'
    ? options
    : undefined;
}

/** These write to the terminal by themselves, so a panel would be in their way. */
const INTERACTIVE: readonly Command['name'][] = ['tui', 'shell', 'record', 'init', 'bisect'];
/** These also wait for a person, or for work that others send. */
const WAITING: readonly Command['name'][] = ['debug', 'worker'];

const SEARCHES: readonly Command['name'][] = ['fuzz', 'explore', 'gate'];
const SLOW_SEARCH =
  'a search makes few runs at this speed, so CI on x86-64 is the place for it. Its failures replay here.';

async function startInTime(
  command: Command,
  places: ScenarioPlaces,
  out: CommandOutput,
  versions: Versions,
): Promise<number> {
  const tell = (text: string): void => out.stderr(`firedrill: ${text}\n`);
  const engine = ownEngine(versions, places, tell);
  const limit = limitOf(command);
  const display = displayOf(out, INTERACTIVE.includes(command.name) || Object(command.options).json === true);
  const mayWait = [...INTERACTIVE, ...WAITING].includes(command.name);
  const stopTelling = tellWhileWaiting(mayWait ? undefined : command.name, display, tell);
  onSlowdown(SEARCHES.includes(command.name) ? () => tell(SLOW_SEARCH) : undefined);
  limitPreparation(lastMsOf(limit?.forMs, engine));
  try {
    return await start(command, places, out, engine, tell);
  } catch (error) {
    if (error instanceof OutOfTime) return tellOutOfTime(error, limit?.json === true, out);
    if (planOfError(error)) (await import('./keep-plan.ts')).keepPlanOf(error as Error, command);
    throw error;
  } finally {
    limitPreparation(Infinity);
    stopTelling();
    display.end();
  }
}

async function start(
  command: Command,
  places: ScenarioPlaces,
  out: CommandOutput,
  engine: ReturnType<typeof ownEngine>,
  tell: (text: string) => void,
): Promise<number> {
  const { blameConfig, loadConfig } = await import('./load-config.ts');
  const run = async (): Promise<number> => {
    // Listing a corpus needs no run without faults either.
    const name = command.name === 'corpus' && command.options.action === 'list' ? 'list' : command.name;
    await loadConfig(name, places, tell, await adderOf(command, tell));
    const doing = SILENT.get(command.name);
    if (doing !== undefined && out.terminal) out.stderr(`${doing} ...\n`);
    return runCommand(command, out, engine).catch(blameConfig);
  };
  if (command.name !== 'replay' && command.name !== 'tui' && command.name !== 'report') return run();
  const { orWhatWasKept, readsRecordings } = await import('./without-run.ts');
  if (!readsRecordings(command)) return orWhatWasKept(command, places, out, engine, run);
  const needsSettings = command.name === 'report' && mayBeBugReport(command.options);
  await loadConfig(command.name, needsSettings ? places : { noConfig: true }, tell).catch(ignoreUserError);
  // Printed commands still name it.
  if (places.config !== undefined) setActiveConfig({ file: places.config, isFound: false });
  return runCommand(command, out, engine);
}

/** These commands can run the programs of a bundle's pack. */
async function adderOf(command: Command, tell: (text: string) => void): Promise<typeof addSystems | undefined> {
  if (command.name === 'debug') return (await import('./replay/debug/debug.ts')).adderForDebug(command.options);
  if (command.name !== 'replay' && command.name !== 'accept') return undefined;
  const { adderFor, adderForAccept } = await import('./replay/one-run.ts');
  return command.name === 'replay' ? adderFor(command.options) : adderForAccept(command.options.bundle, tell);
}

/** Commands that may compute for a while before their first word, and let no timer through: they say so first. */
const SILENT: ReadonlyMap<Command['name'], string> = new Map([
  ['replay', 'running the plan again'],
  ['report', 'making the report'],
  ['check-history', 'looking for an order that explains the history'],
  ['corpus', 'running'],
  ['bench', 'measuring'],
]);

async function runOrSearch(
  { options }: Extract<Command, { name: 'run' }>,
  out: CommandOutput,
  engine: ReturnType<typeof ownEngine>,
): Promise<number> {
  const campaign = await (await import('./run/crash-points.ts')).crashPointCampaign(options, engine);
  if (campaign !== undefined) return (await import('./fuzz/fuzz.ts')).fuzz(campaign, out, engine);
  return (await import('./run/run.ts')).run(options, out, engine);
}

async function checkInTime(
  { options }: Extract<Command, { name: 'check-history' }>,
  out: CommandOutput,
): Promise<number> {
  const { checkHistory } = await import('./check-history/check-history.ts');
  const untilMs = performance.now() + (options.seconds ?? Infinity) * 1_000;
  return during(SILENT.get('check-history')!, { untilMs }, async () => checkHistory(options, out));
}

const ownTerminal = () => ({ stdin: process.stdin, stdout: process.stdout, variables: process.env });

async function runCommand(command: Command, out: CommandOutput, engine: ReturnType<typeof ownEngine>): Promise<number> {
  switch (command.name) {
    case 'init':
      return (await import('./init/init.ts')).init(command.options, out);
    case 'record':
      return (await import('./record/record.ts')).record(command.options, out);
    case 'boot':
      return (await import('./boot/boot.ts')).boot(command.options, out);
    case 'explore':
      return (await import('./explore/explore.ts')).explore(command.options, out, engine.beganMs);
    case 'accept':
      return (await import('./accept/accept.ts')).accept(command.options, out, engine);
    case 'list':
      return (await import('./list/list.ts')).list(command.options, out, engine);
    case 'explain':
      return (await import('./explain/explain.ts')).explain(command.options, out, await engine.pages());
    case 'lint':
      return (await import('./lint/lint.ts')).lint(command.options, out, engine);
    case 'run':
      return runOrSearch(command, out, engine);
    case 'drill':
      return (await import('./drill/drill.ts')).drill(command.options, out, engine);
    case 'fuzz':
      return (await import('./fuzz/fuzz.ts')).fuzz(command.options, out, engine);
    case 'replay':
      return (await import('./replay/replay.ts')).replay(command.options, out, engine);
    case 'debug':
      return (await import('./replay/debug/debug.ts')).debug(command.options, out, engine);
    case 'tui':
      return (await import('./tui/tui.ts')).tui(command.options, out, engine, ownTerminal());
    case 'shell':
      return (await import('./shell/shell.ts')).shell(command.options, out, engine, process);
    case 'runbook':
      return (await import('./runbook/runbook.ts')).runbook(command.options, out, engine);
    case 'reference':
      return (await import('./reference/reference.ts')).reference(command.options, out);
    case 'why':
      return (await import('./why/why.ts')).why(command.options, out, engine);
    case 'confirm':
      return (await import('./confirm/confirm.ts')).confirm(command.options, out, engine);
    case 'shrink':
      return (await import('./shrink/shrink.ts')).shrinkBundle(command.options, out, engine);
    case 'report':
      return (await import('./report/report.ts')).report(command.options, out, engine);
    case 'gate':
      return (await import('./gate/gate.ts')).gate(command.options, out, engine, await engine.pages());
    case 'mutants':
      return (await import('./mutants/mutants.ts')).mutants(command.options, out, engine);
    case 'bench':
      return (await import('./bench/bench.ts')).bench(command.options, out);
    case 'check-history':
      return checkInTime(command, out);
    case 'corpus':
      return (await import('./corpus/corpus.ts')).corpus(command.options, out, engine);
    case 'bisect':
      return (await import('./bisect/bisect.ts')).bisect(command.options, out);
    case 'worker':
      return (await import('./worker/worker.ts')).worker(command.options, out, engine);
  }
}

function ownVersions(): Versions {
  const { version } = JSON.parse(readFileSync(new URL('../../package.json', import.meta.url), 'utf8')) as {
    version: string;
  };
  return { firedrill: version, node: process.version };
}

/** The words around an error that is ours: what happened, and a report that only has to be sent. */
export function bugReport(error: unknown, argv: readonly string[], { firedrill, node }: Versions): string {
  const stack = error instanceof Error ? (error.stack ?? error.message) : String(error);
  return [
    'firedrill: an error of firedrill itself; it says nothing about the system under test. Please report it:',
    '',
    `  firedrill ${firedrill}, Node ${node}, ${process.platform} ${process.arch}`,
    `  arguments: ${JSON.stringify(argv)}`,
    ...stack.split('\n').map((line) => `  ${line}`),
    '',
  ].join('\n');
}
