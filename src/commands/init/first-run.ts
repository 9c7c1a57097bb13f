/** The run without faults with which `init` ends. */

import { readConfig } from '../../campaign/config.ts';
import type { RunResult } from '../../plan/result.ts';
import { ignoreUserError, isUserError } from '../../plan/user-error.ts';
import { ExerciseSum } from '../../report/exercised.ts';
import { explanation } from '../../report/findings.ts';
import { definitionOf } from '../../system/definition/clusters.ts';
import type { SystemDefinition } from '../../system/definition/programs.ts';
import { isServerPart } from '../../system/definition/servers.ts';
import { excerptOf } from '../../system/explain/excerpt.ts';
import { runOn } from '../../system/prepare/system.ts';
import { UnsupportedUses } from '../../system/run/unsupported-uses.ts';
import { afterLastRestart } from '../../system/work/first-run.ts';
import { headline, systemOf } from '../explore/seeds.ts';

export interface FirstRun {
  /** `no write` stands for a run without a failure in which no request changed data. Such a system tests next to nothing. */
  readonly verdict: 'passed' | 'failed' | 'no write';
  /** What kept it from passing; empty when it passed. */
  readonly problems: readonly string[];
  /** Calls that are not simulated, and without which the programs went on. */
  readonly warnings: readonly string[];
  /** What the simulation does not show, or does in another way than production. */
  readonly notes: readonly string[];
  /** The routes that changed data. */
  readonly writes: readonly string[];
  /** Of a system with a workload that has passed: the standard incidents that cannot apply to it. */
  readonly unfit?: readonly string[];
  /** Of a system that could be prepared: its id, and the releases that all nodes have beside the candidate. */
  readonly system?: string;
  readonly otherReleases?: readonly string[];
}

/** If the run fails, the report shows what the host `service` has printed. */
export async function firstRun(config: string, service = ''): Promise<FirstRun> {
  try {
    const [defined] = await readConfig(config);
    const system = await systemOf(defined!);
    const parts = Object.values(definitionOf(defined!)?.services ?? {});
    const hasStore = parts.some((part) => isServerPart(part) && part.server !== 'smtp');
    const plan = { ...system.draw(1), faults: [], rarities: false };
    // With several users at once, a change of data could not be put down to one route.
    const alone = plan.settings?.['users'] === undefined ? plan : { ...plan, settings: { ...plan.settings, users: 1 } };
    const { result, subject } = await runOn(system, alone, { recording: true });
    const uses = new UnsupportedUses().addRun(result);
    const notes = uses.caveats;
    const lines = uses.warning().slice(notes.flatMap((note) => note.split('\n')).length);
    const warnings = lines.length === 0 ? [] : [lines.join('\n')];
    const unfit = Object.keys(system.own?.replicated?.unfit ?? {});
    const { release, releases = [] } = system.own?.replicated ?? {};
    const known = { warnings, notes, system: system.id, otherReleases: releases.filter((tag) => tag !== release) };
    if (result.verdict === 'passed') return { ...writesIn(result, hasStore), ...known, unfit };
    const [finding] = result.findings;
    const host = subject.world.machine(service);
    const printed = excerptOf(host === null ? [] : subject.evidence.logs(host.id)).map((line) => `  ${line}`);
    const problem = [
      `The run without faults fails${afterLastRestart(subject.lastRestart)}: ${finding === undefined ? explanation(result) : headline(finding)}`,
      ...(printed.length > 0 ? ['The service printed:', ...printed] : []),
    ];
    return { verdict: 'failed', problems: [problem.join('\n')], ...known, writes: [] };
  } catch (error) {
    if (!isUserError(error)) throw error;
    return { verdict: 'failed', problems: [error.message], warnings: [], notes: [], writes: [] };
  }
}

function writesIn(result: RunResult, hasStore: boolean): Pick<FirstRun, 'verdict' | 'problems' | 'writes'> {
  const { routes, servers, otherChanges } = new ExerciseSum().add(result).result();
  const succeeding = routes.filter(
    ({ route, statuses }) => !/^(GET|HEAD|OPTIONS) /.test(route) && (statuses['2xx'] ?? statuses['3xx']),
  );
  const writes = succeeding.filter(({ changedData }) => changedData).map(({ route }) => route);
  // A service with a database may write its log to a file, which is not its data.
  const isStored = !hasStore || servers.some(({ kind, commits }) => kind !== 'outside' && commits > 0);
  // Clients that speak no HTTP, and requests at the same time, leave changes that belong to no route.
  const hasOthers = otherChanges > 0 && (routes.length === 0 || succeeding.length > 0);
  if (isStored && (writes.length > 0 || hasOthers)) return { verdict: 'passed', problems: [], writes };
  const problem = !hasStore
    ? 'No request changed a database or a file, so a search could find no lost or duplicated data. Changes in memory are not seen.'
    : 'No request wrote to the database, so a search could find no lost or duplicated data.';
  return { verdict: 'no write', problems: [problem], writes: [] };
}

/** Undefined for a broken config, which the last run reports. */
export async function definitionIn(config: string): Promise<SystemDefinition | undefined> {
  const systems = await readConfig(config).catch(ignoreUserError);
  return systems && definitionOf(systems[0]!);
}
