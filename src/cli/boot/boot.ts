import { dirname } from 'node:path';
import { activeConfig } from '../../campaign/active-config.ts';
import { chosenSystems } from '../../campaign/config.ts';
import { type BootEnding, type Booted, bootOnce, isShownUp } from '../../commands/assembly/boot.ts';
import { type Cost, cpuText, withLongerStall } from '../../commands/assembly/boot-cost.ts';
import { unwrittenAdapter } from '../../commands/init/languages.ts';
import type { ChosenValues } from '../../plan/chosen-values.ts';
import { EXIT } from '../../plan/exit-codes.ts';
import { withoutColours } from '../../plan/log-line.ts';
import { UserError } from '../../plan/user-error.ts';
import { ruleLines } from '../../replicated/rules/listing.ts';
import { countText, listText } from '../../report/explain/words.ts';
import { MS, SECOND, type Us } from '../../sim/time.ts';
import { definitionNamed } from '../../system/definition/clusters.ts';
import { resolved } from '../../system/definition/defaults.ts';
import type { SystemDefinition } from '../../system/definition/programs.ts';
import type { HostDiagnosis } from '../../system/run/diagnosis.ts';
import { afterLastRestart } from '../../system/work/first-run.ts';
import type { CommandOutput } from '../terminal/output.ts';

const FILES_SHOWN = 4;

export interface BootOptions {
  readonly system: string | undefined;
  /** Of the settings that shape the cluster. */
  readonly values?: ChosenValues;
  readonly forUs: Us;
  readonly timeoutUs: Us | null;
  readonly quiet: boolean;
  readonly json: boolean;
}

const TIMEOUT_MS = 60_000;
const ADD_HOST = 'If the system needs such a host, correct its name, or add a program under that name to `services`.';

const seconds = (us: Us): string => (us / SECOND).toFixed(3);

async function chosenSystem({
  system: wanted,
  values = {},
}: BootOptions): Promise<[name: string, definition: SystemDefinition]> {
  const system = (await chosenSystems(wanted))[0]!;
  const definition = definitionNamed(system, values);
  if (definition !== undefined) return [system.name, definition];
  throw new UserError(`${system.name} does not come from defineSystem`, 'try it with firedrill explore --seeds 1');
}

/** The nodes alone, without the keys that need an adapter. */
function withoutWorkload({
  workload: _,
  promises: _promises,
  state,
  ready,
  ...rest
}: SystemDefinition): SystemDefinition {
  return {
    ...rest,
    ...(state !== undefined && state !== 'adapter' && { state }),
    ...(ready !== undefined && ready !== 'first-write' && { ready }),
    // This decides whether the last restart is a power loss.
    faults: resolved(rest).faults.includes('host.power-loss') ? ['host.power-loss'] : [],
    healQuorum: false,
  };
}

/** Projects may rely on an unchanged template that is a Linux program, because `boot` has always tried those. */
function isWorthTrying(template: string, { services }: SystemDefinition): boolean {
  return !template.endsWith('.mjs') && !Object.values(services ?? {}).some((service) => 'image' in Object(service));
}

function firstExitLines(
  { atUs, code, errors }: NonNullable<HostDiagnosis['firstExit']>,
  lastErrors: readonly string[],
): string[] {
  if (errors.length > 0 && errors.every((line) => lastErrors.includes(line))) return [];
  return [`  first exited with ${code} at ${seconds(atUs)} s`, ...errors.map((line) => `    after printing: ${line}`)];
}

function hostLines({
  host,
  isService,
  listens,
  starts,
  exitCode,
  firstExit,
  lastErrors,
  failedConnections,
}: HostDiagnosis): string[] {
  const facts = [
    ...(starts > 1 ? [`has started ${starts} times`] : []),
    ...(exitCode === null ? [] : [`has exited with ${exitCode}`]),
    ...(isService ? [`listens on ${listens.join(', ') || 'no TCP port'}`] : []),
  ];
  if (facts.length + lastErrors.length + Object.keys(failedConnections).length === 0) return [];
  return [
    `${host} ${facts.join(', ')}`.trimEnd(),
    ...(firstExit && starts > 1 ? firstExitLines(firstExit, lastErrors) : []),
    ...Object.entries(failedConnections).map(
      ([place, count]) => `  ${place} refused ${countText(count, 'connection')}`,
    ),
    ...lastErrors.map((line) => `  printed: ${line}`),
  ];
}

const onlyPorts = (host: HostDiagnosis): HostDiagnosis => ({ ...host, lastErrors: [], failedConnections: {} });

function unknownNameLines(hosts: readonly HostDiagnosis[]): string[] {
  const names = new Set(hosts.flatMap(({ unknownNames }) => unknownNames));
  const lines = [...names].map((name) => {
    const askers = hosts.filter(({ unknownNames }) => unknownNames.includes(name)).map(({ host }) => host);
    return `${askers.join(', ')} looked up ${name}, which did not resolve`;
  });
  return lines.length === 0 ? [] : [...lines, `  ${ADD_HOST}`];
}

function leaderLines({ leaderGauge }: Booted): string[] {
  if (leaderGauge === null) return [];
  return [
    `A gauge sets ${leaderGauge.node} apart from the other nodes. If it marks the leader, add this beside \`services\`, so that faults can aim at the leader:`,
    `  ${leaderGauge.state}`,
  ];
}

const filesText = (files: readonly string[]): string =>
  listText([...files.slice(0, FILES_SHOWN), ...(files.length > FILES_SHOWN ? ['more'] : [])]);

/** Dumps are also compared if the nodes had no leader from which to catch up. */
function noLeaderText({ last }: BootEnding): string {
  const roles = Object.values(last?.states ?? {}).flatMap(({ role }) => role ?? []);
  if (roles.length === 0 || roles.includes('leader')) return '';
  const doubt = last?.site === 'replicas differ' ? ' A node may only lag, so this need not be a loss of data.' : '';
  return `\n  By their last states, the nodes had no leader.${doubt}`;
}

function failedEndingText(ending: BootEnding): string {
  const { restart, lostFiles, passesWithBootMs, firstBootFiles } = ending;
  const problem = ending.problem + noLeaderText(ending);
  if (restart === null) return `but fails the checks that end every run: ${problem}`;
  const lost =
    lostFiles.length === 0 ? '' : `\n  The power loss took all unsynced changes, here of ${filesText(lostFiles)}.`;
  const remedy =
    firstBootFiles === undefined
      ? 'fix the system; `firedrill fuzz --seeds 1..10` looks for a bundle, with power losses that keep some unsynced data; if it need not survive that, add `finalRestart: false` beside `services`'
      : `sync the files of the first boot; to test past them, set \`bootMs: ${passesWithBootMs}\` beside \`services\`: two boots that waited at least so long kept ${filesText(firstBootFiles)}, and passed`;
  return `but fails${afterLastRestart(restart)}: ${problem}${lost}\n  remedy: ${remedy}`;
}

function verdictLine(name: string, booted: Booted): string {
  const time = `${seconds(booted.atUs)} s of simulated time`;
  if (booted.problem !== '') return `${name} did not come up: ${booted.problem}`;
  if (booted.ending?.problem) return `${name} came up after ${time}, ${failedEndingText(booted.ending)}`;
  if (booted.doubt !== '') return `${name} came up after ${time}, but its checks are inconclusive: ${booted.doubt}`;
  if (isShownUp(booted)) return `${name} is up after ${time}.`;
  return `Nothing shows that ${name} works: after ${time}, no service listens on a TCP port, and no operation was tried.`;
}

function costLines({ start, work, run, stall, changes }: Cost): string[] {
  const ofWork = work && `, and a simulated second of work ${cpuText(work.cpuSeconds / work.simulatedSeconds)}`;
  const ofRun =
    run &&
    `A run without faults has ${countText(run.starts, 'start')} and ${run.workSeconds} s of work, which makes ${cpuText(run.cpuSeconds)} at these rates. Code gets cheaper as it warms up, and faults add restarts and time.`;
  const ofStall =
    stall &&
    `A run in which a node is stuck also waits for timeoutMs, which is ${stall.timeoutMs}. That can add ${cpuText(stall.cpuSeconds)}, so lower it to the recovery time that you promise.`;
  return [
    `The start took ${cpuText(start.cpuSeconds)} and ${countText(start.systemCalls, 'system call')}${ofWork ?? ''}.`,
    ...(ofRun === null ? [] : [ofRun]),
    ...(ofStall === null ? [] : [ofStall]),
    ...(changes.length === 0 ? [] : ['To make runs cheaper:', ...changes.map(({ text }) => `  - ${text}`)]),
    '',
  ];
}

/** If a program has died of such a call, the problem names it. */
function unsupportedLines({ unsupported, problem }: Booted): string[] {
  const others = unsupported.filter(({ what }) => !problem.includes(what));
  const lines = others.map(({ site, what }) => `${site} got an error for ${what}, which is not simulated`);
  if (lines.length === 0 || problem === '') return lines;
  return [...lines, '  Programs often do without such a call, and nothing shows that it has stopped this boot.', ''];
}

const stateLines = (states: Booted['states']): string[] =>
  Object.entries(states).map(([node, state]) => `${node} reports ${JSON.stringify(state)}`);

/** The first states and operations come before the last checks, and say nothing about how those have ended. */
function observedLines({ states, statesAtUs, operations, ending }: Booted): string[] {
  const [first, last] = [[...stateLines(states), ...operations], stateLines(ending?.last?.states ?? {})];
  if (ending === null || first.length === 0) return first;
  return [
    `Until ${seconds(statesAtUs)} s, before the ${ending.restart ?? 'last checks'}:`,
    ...first,
    ...(last.length === 0 ? [] : [`At ${seconds(ending.last!.atUs)} s, when the check failed:`, ...last]),
  ];
}

function summaryLines(name: string, booted: Booted): string[] {
  const { operations, hosts, jvms, cost, ending } = booted;
  const shown = ending?.problem || !isShownUp(booted) ? hosts : operations.length > 0 ? [] : hosts.map(onlyPorts);
  return [
    ...jvms,
    ...unsupportedLines(booted),
    ...(cost !== null && isShownUp(booted) ? costLines(cost) : []),
    ...shown.flatMap(hostLines),
    ...unknownNameLines(hosts),
    ...(booted.rules !== null && isShownUp(booted) ? ruleLines(booted.rules) : []),
    ...(booted.unchecked !== '' && isShownUp(booted) ? [`Runs will leave out ${booted.unchecked}.`] : []),
    ...leaderLines(booted),
    ...(ending?.problem === '' ? [`The system came back${afterLastRestart(ending.restart!)}.`] : []),
    ...observedLines(booted),
    verdictLine(name, booted),
  ];
}

export async function boot(options: BootOptions, out: CommandOutput): Promise<number> {
  if (options.timeoutUs === 0)
    throw new UserError('--timeout must be more than 0', 'write a time such as --timeout 10s');
  const [name, given] = await chosenSystem(options);
  const template = unwrittenAdapter(given, dirname(activeConfig()!.file));
  const skipsAdapter = template !== undefined && !isWorthTrying(template, given);
  const definition = skipsAdapter ? withoutWorkload(given) : given;
  const timeoutMs =
    options.timeoutUs === null ? (definition.timeoutMs ?? TIMEOUT_MS) : Math.ceil(options.timeoutUs / MS);
  let width = 0;
  const print = (atUs: Us, host: string, line: string): void => {
    if (options.quiet) return;
    width = Math.max(width, host.length);
    const text = `${seconds(atUs).padStart(7)} ${host.padEnd(width)} | ${withoutColours(line)}\n`;
    out[options.json ? 'stderr' : 'stdout'](text);
  };
  const seen = await bootOnce(name, { ...definition, timeoutMs }, options.forUs, print);
  // --timeout holds only for this boot.
  const cost = seen.cost && withLongerStall(seen.cost, (definition.timeoutMs ?? TIMEOUT_MS) - timeoutMs);
  const booted = { ...seen, cost };
  const up = isShownUp(booted);
  if (options.json) out.stdout(`${JSON.stringify({ version: 1, system: name, up, ...booted }, null, 2)}\n`);
  else out.stdout(`${width > 0 ? '\n' : ''}${summaryLines(name, booted).join('\n')}\n`);
  if (skipsAdapter)
    out.stderr(`No operation was tried, because ${template} is still as init wrote it. Fill it in, and boot again.\n`);
  else if (template !== undefined && !up)
    out.stderr(`${template} is still as init wrote it, so it may not reach your nodes. Fill it in, and boot again.\n`);
  if (booted.isBadInput) return EXIT.usage;
  if (booted.problem !== '' || booted.ending?.problem) return EXIT.unexpected;
  return up && booted.doubt === '' ? EXIT.expected : EXIT.inconclusive;
}
