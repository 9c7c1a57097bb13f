/** Reads the user's unchanged config, and says how each of its programs is started on a real host. */

import { realpathSync } from 'node:fs';
import { registerHooks } from 'node:module';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { importConfig } from '../../../campaign/config.ts';
import { HOME } from '../../../programs/kernel/calls.ts';
import { STATE_PATH, STATE_VARIABLE } from '../../../programs/kernel/state-file.ts';
import { Mounts } from '../../../programs/node/loading/mounts.ts';
import { definitionOf } from '../../../system/definition/clusters.ts';
import type { Resolved, ResolvedWorkload } from '../../../system/definition/defaults.ts';
import type { DefinedSystem } from '../../../system/definition/definition.ts';
import { clientNames } from '../../../system/definition/hosts.ts';
import type { AnyProgram, SystemDefinition } from '../../../system/definition/programs.ts';
import { programsOf } from '../../../system/definition/programs-form.ts';
import { withSettings } from '../../../system/definition/settings.ts';
import { SETUP_HOST, stepsOf } from '../../../system/definition/startup.ts';
import { withStartup } from '../../../system/definition/startup-form.ts';
import { type GivenFile, givenFiles } from '../../../system/programs/files.ts';
import { locate, mountOf, usualVariables } from '../../../system/programs/locate.ts';
import { connect, modelOf, withChecker } from '../../own/workload.ts';
import type { Mount } from '../machine/file-tree.ts';
import type { Launch } from '../machine/host.ts';
import { ownNodeMounts } from '../machine/own-node.ts';
import type { Placement, Schedule, ScheduledHost } from '../schedule.ts';
import { RunProblem } from './notes.ts';

/** Where hosts see the parts of the reproduction. */
const PARTS = '/firedrill';

export interface HostProgram {
  readonly defined: AnyProgram;
  readonly launch: Launch;
  readonly mounts: readonly Mount[];
  readonly given: readonly GivenFile[];
}

/** The config gets a stand-in for firedrill, which need not be installed. */
export async function loadDefinition({ config, system, settings }: Schedule, parts: string): Promise<SystemDefinition> {
  const url = pathToFileURL(join(parts, 'library.mjs')).href;
  registerHooks({
    resolve: (name, context, next) =>
      /^firedrill(\/node|\/probes)?$/.test(name) ? { url, shortCircuit: true } : next(name, context),
  });
  const { default: first, ...others } = await importConfig(config);
  const exported = [first, ...Object.values(Object(first)), ...Object.values(others)].map(Object) as DefinedSystem[];
  const definition = exported.map((each) => each.name === system && definitionOf(each, { settings })).find(Boolean);
  if (!definition) throw new RunProblem(`${config} exports no system ${system}`);
  return withStartup(definition);
}

function definedOn(definition: SystemDefinition, host: string): AnyProgram[] {
  if (Object.hasOwn(definition.services, host)) return programsOf(definition.services[host]);
  return programsOf(host === SETUP_HOST ? stepsOf(definition).map(([, step]) => step) : definition.workload!.adapter);
}

/** A team's own model runs outside the hosts, as it runs outside the simulation. */
export function workloadOf(
  definition: Resolved<SystemDefinition>,
  schedule: Schedule,
  sandbox: string,
): ResolvedWorkload {
  const workload = withChecker<ResolvedWorkload>(definition.workload!);
  const model = modelOf(workload);
  if (model === undefined) return workload;
  const { root, entry } = schedule.hosts.find(({ name }) => name === clientNames(workload)[0])!.programs[0]!;
  const filled = <Texts extends object>(texts: Texts): Texts => withSettings(texts, definition, schedule);
  const placed = { adapter: programsOf(workload.adapter)[0]!, root: realpathSync(resolve(root)), entry, filled };
  connect(model, placed, { words: [sandbox, 'read-only'] });
  return workload;
}

function projectMounts(root: string): Mount[] {
  const mounts = new Mounts(root);
  return [HOME, `${HOME}/node_modules`, '/node_modules'].flatMap((path): Mount[] => {
    const real = mounts.real(path);
    return real === null ? [] : [[real, path]];
  });
}

export function programsOn(
  host: ScheduledHost,
  definition: SystemDefinition,
  schedule: Schedule,
  parts: string,
): HostProgram[] {
  const filled = <Texts extends object>(texts: Texts): Texts => withSettings(texts, definition, schedule);
  const isAdapter = host.name !== SETUP_HOST && !Object.hasOwn(definition.services, host.name);
  const hasHook = definition.state === 'hook' && Object.hasOwn(definition.services, host.name);
  const hook = hasHook ? { [STATE_VARIABLE]: STATE_PATH } : {};
  const hookFiles: GivenFile[] = hasHook ? [[STATE_PATH, Buffer.alloc(0)]] : [];
  const programOf = (defined: AnyProgram, { root: folder, entry }: Placement): HostProgram => {
    const { command = [], args = [], env = {}, tools = [], mounts = [] } = defined;
    const root = realpathSync(resolve(folder));
    const located = [...command.slice(0, 1), ...tools].map((name) => locate(name, root, defined));
    const node = [
      process.execPath,
      '--import',
      `${PARTS}/node-hooks.mjs`,
      ...(isAdapter ? [`${PARTS}/adapter.mjs`] : []),
    ];
    const argv = filled([...(entry === undefined ? command : [...node, entry]), ...args]);
    const visible = [...located.flatMap((each) => each.mounts), ...mounts.flatMap(mountOf)];
    return {
      defined,
      launch: {
        executable: entry === undefined ? located[0]!.path : process.execPath,
        argv,
        env: { ...usualVariables(located.map(({ path }) => path)), ...filled(env), ...hook },
      },
      mounts: [
        ...projectMounts(root),
        ...visible.map((path): Mount => [path, path]),
        ...(entry === undefined ? [] : [...ownNodeMounts(), [parts, PARTS] as const]),
      ],
      given: [...givenFiles(defined), ...hookFiles].map(([path, content]) => [
        path,
        typeof content === 'string' ? content : filled(content),
      ]),
    };
  };
  const defined = definedOn(definition, host.name);
  if (defined.length !== host.programs.length)
    throw new RunProblem(`the config has other programs on ${host.name} than the simulated run`);
  return defined.map((each, at) => programOf(each, host.programs[at]!));
}
