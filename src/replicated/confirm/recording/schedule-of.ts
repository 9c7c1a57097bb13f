/** Makes the schedule of a run that has been listened to. */

import { existsSync, readdirSync, statSync } from 'node:fs';
import { posix, relative } from 'node:path';
import { attempt } from '../../../plan/attempt.ts';
import { asSettings, CHOSEN } from '../../../plan/chosen-values.ts';
import { readFacts } from '../../../plan/finding-facts.ts';
import type { Finding } from '../../../plan/result.ts';
import { HOME } from '../../../programs/kernel/calls.ts';
import { addressOn } from '../../../programs/kernel/packet.ts';
import type { Project } from '../../../programs/node/loading/project.ts';
import type { Unit } from '../../../programs/supervisor/unit.ts';
import { MS, SECOND } from '../../../sim/time.ts';
import { workloadHostsOf } from '../../../system/definition/hosts.ts';
import type { SystemDefinition } from '../../../system/definition/programs.ts';
import { programsOf } from '../../../system/definition/programs-form.ts';
import { SETUP_HOST, stepsOf } from '../../../system/definition/startup.ts';
import { expectedOf, hasReadableStates } from '../expected.ts';
import {
  aimOf,
  isDisturbance,
  isFault,
  type Placement,
  type Schedule,
  type ScheduledHost,
  type Step,
} from '../schedule.ts';
import type { Listener } from './listener.ts';

/** The programs of each host as they are before the first event, when the host `setup` still has its own. */
export function hostsOf({ subject }: Listener, definition: SystemDefinition): ScheduledHost[] {
  const adapters = workloadHostsOf(definition);
  const names = [
    ...Object.keys(definition.services),
    ...adapters,
    ...(stepsOf(definition).length > 0 ? [SETUP_HOST] : []),
  ];
  const placementOf = ({ image, args }: Unit, isAdapter: boolean): Placement => {
    const root = relative('.', image.project.mounts.real(HOME)!) || '.';
    // The program of an adapter's host is a driver, whose first argument is the adapter.
    if (isAdapter) return programsOf(definition.workload!.adapter)[0]!.command ? { root } : { root, entry: args[0]! };
    return image.commands?.argv ? { root } : { root, entry: image.path };
  };
  return subject.world.machines
    .filter(({ name }) => names.includes(name))
    .map((machine) => ({
      name: machine.name,
      address: addressOn(machine),
      programs: subject.installations[machine.id]!.units.map((unit) =>
        placementOf(unit, adapters.includes(machine.name)),
      ),
    }));
}

/** What follows the last fault may be only the simulation's own waiting, for which a real run has its last checks. */
function withoutWaiting(steps: readonly Step[], { property, atUs }: Finding, timeoutMs: number): Step[] {
  const last = steps.findLast(isDisturbance) ?? steps.find((step) => step.do === 'answer');
  const lastUs = last?.do === 'fail' ? last.untilUs : (last?.atUs ?? 0);
  const isCut = (steps.findLast((step) => step.do === 'cut')?.links.length ?? 0) > 0;
  const hasWaited = property === 'INV-RECOVERS' || (atUs - lastUs >= timeoutMs * MS && !isCut);
  return steps.filter((step) => step.atUs <= (hasWaited ? lastUs + SECOND : atUs));
}

/** A real boot takes its own time. So the steps begin with the first request that succeeds, unless a fault comes before. */
function withoutBoot(steps: readonly Step[], isRestored: boolean): Pick<Schedule, 'boot' | 'leader' | 'steps'> {
  const first = steps.findIndex((step) => isFault(step) || (step.do === 'send' && step.isAnswered));
  if (first < 0 || isFault(steps[first]!)) return { boot: 'steps', steps };
  // A node that has just been elected may answer before its state is read.
  const election =
    steps.slice(0, first).findLast((step) => step.do === 'elect') ?? steps.find((step) => step.do === 'elect');
  const isFirstLeader = election?.do === 'elect' && !steps.slice(0, steps.indexOf(election)).some(isFault);
  return {
    boot: isRestored ? 'from-saved-disks' : 'awaited',
    ...(isFirstLeader && { leader: election.node }),
    steps: steps.slice(first).map((step) => {
      const aim = aimOf(step);
      return aim === undefined ? step : { ...step, aim: { ...aim, fromStep: aim.fromStep - first } };
    }),
  };
}

/** Linux programs see a link to installed software, as that of a Python environment to its interpreter. */
const leadsToProgram = (link: string): boolean =>
  attempt(() => statSync(link).isFile() && (statSync(link).mode & 0o100) !== 0, false);

/** What the simulation hides in a folder of the project, and below it. Packages have no secret of the user's. */
function hiddenIn(project: Project, folder: string): string[] {
  const entries = attempt(() => readdirSync(project.mounts.real(folder)!, { withFileTypes: true }), []);
  return entries.flatMap((entry) => {
    const path = posix.join(folder, entry.name);
    if (project.at(path) === null)
      return entry.isSymbolicLink() && leadsToProgram(project.mounts.real(path)!) ? [] : path;
    return entry.isDirectory() && entry.name !== 'node_modules' ? hiddenIn(project, path) : [];
  });
}

/** The folders that programs write to are rebuilt on their real disks. */
function filesOf(written: ReadonlySet<string>, projects: readonly Project[]): Pick<Schedule, 'written' | 'hidden'> {
  const isInProject = (path: string): boolean => projects.some(({ mounts }) => existsSync(mounts.real(path) ?? ''));
  // A program makes its own folders again, and their names are its text.
  const realAbove = (path: string): string => {
    const folder = posix.dirname(path);
    return isInProject(folder) || existsSync(folder) ? folder : realAbove(folder);
  };
  const folders = new Set([HOME, ...[...written].map(realAbove)]);
  const hidden = new Set(projects.flatMap((project) => hiddenIn(project, HOME)));
  const files = [...written].filter((path) => !path.endsWith('/') && isInProject(path));
  return {
    written: [...new Set([...folders, ...files])].filter((path) => path.startsWith('/')).sort(),
    hidden: [...hidden],
  };
}

function lacksOf({ subject }: Listener, definition: SystemDefinition): string[] {
  const { state, clients, auditors, services } = definition;
  const programs = Object.values(services).flatMap(programsOf);
  const lacks: [boolean, string][] = [
    [state !== undefined && !hasReadableStates(definition), "the reading of the nodes' states"],
    [Object.keys({ ...clients, ...auditors }).length > 0, 'the programs under `clients` and `auditors`'],
    [programs.some(({ disks }) => disks !== undefined), 'separate `disks`'],
    [(subject.engine.plan.operator?.steps.length ?? 0) > 0, "the operator's commands, apart from stops and starts"],
    [
      subject.engine.plan.faults.some(({ params }) => params['excess'] === 'megabytes'),
      "the sizes of a backlog's values",
    ],
  ];
  return lacks.flatMap(([isLacking, words]) => (isLacking ? words : []));
}

export interface Recorded {
  readonly listener: Listener;
  readonly hosts: readonly ScheduledHost[];
  readonly finding: Finding;
}

export function scheduleOf(
  { listener, hosts, finding }: Recorded,
  definition: SystemDefinition,
  config: string,
): Schedule {
  const { engine, installations, startup, definition: resolved } = listener.subject;
  const { system, seed, cluster } = engine.plan;
  const settings = { ...engine.plan.settings, ...asSettings(cluster.chosen ?? {}) };
  const projects = new Set(installations.flatMap(({ units }) => units.map(({ image }) => image.project)));
  const isKnown = (name: string): boolean => hosts.some((host) => host.name === name);
  // A scenario has further hosts, such as that of its operator.
  const steps = listener.steps.map((step) =>
    step.do === 'cut' ? { ...step, links: step.links.filter((link) => link.every(isKnown)) } : step,
  );
  return {
    system,
    config: relative('.', config),
    seed,
    settings: Object.fromEntries(
      Object.entries(settings).filter(([name]) => name.startsWith(CHOSEN) || name === 'valueBytes'),
    ),
    expected: expectedOf(
      { ...finding, args: readFacts(finding.args) },
      hosts.map(({ name }) => name),
    ),
    hosts,
    ...filesOf(listener.written, [...projects]),
    notPlayed: [...listener.notPlayed, ...lacksOf(listener, definition)],
    ...withoutBoot(withoutWaiting(steps, finding, resolved.timeoutMs), startup?.isRestored === true),
  };
}
