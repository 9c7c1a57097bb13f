/** What the host of a workload's client runs, for each kind of adapter. */

import { readFileSync } from 'node:fs';
import { basename, extname } from 'node:path';
import type { Unit } from '../../programs/supervisor/unit.ts';
import { resolvedWorkload } from '../../system/definition/defaults.ts';
import { ADMIN, lanesOf } from '../../system/definition/hosts.ts';
import type { AnyProgram, SystemDefinition } from '../../system/definition/programs.ts';
import { programsOf } from '../../system/definition/programs-form.ts';
import type { Compiled } from '../../system/programs/compiled.ts';
import type { GivenFile } from '../../system/programs/files.ts';
import { hosted } from '../../system/programs/hosted.ts';
import type { DriverSettings } from './messages.ts';

type AnyAdapter = AnyProgram & { readonly runtime?: 'simulated' | 'real' };

/** These files are TypeScript until firedrill is built, and Node does not run that from node_modules. */
const FOLDER = '/firedrill-adapter';
const EXTENSION = extname(import.meta.url);
const beside = (name: string): URL => new URL(`./${name}${EXTENSION}`, import.meta.url);

export const adapterOf = ({ workload }: SystemDefinition): AnyAdapter => programsOf(workload!.adapter)[0]!;

export function runtimeOf({ command, image, runtime, tools = [] }: AnyAdapter): 'simulated' | 'real' | 'none' {
  if (command !== undefined || image !== undefined) return 'none';
  return runtime ?? (tools.length > 0 ? 'real' : 'simulated');
}

/** The adapter as an ordinary program, which can be compiled. */
export function programOfAdapter(definition: SystemDefinition): AnyProgram {
  const adapter = adapterOf(definition);
  const { runtime: _, ...program } = adapter;
  return runtimeOf(adapter) === 'real' ? { ...program, tools: [process.execPath, ...(program.tools ?? [])] } : program;
}

function filesOfRealNode(): GivenFile[] {
  return [
    [FOLDER, 'folder'],
    [`${FOLDER}/package.json`, Buffer.from('{ "type": "module" }')],
    ...['real-node', 'functions', '../../library/probes'].map(
      (name): GivenFile => [`${FOLDER}/${basename(name)}${EXTENSION}`, readFileSync(beside(name))],
    ),
  ];
}

/** Puts the driver in front of the compiled adapter. */
export function withDriver(program: Compiled, host: string, definition: SystemDefinition): Compiled {
  const { commands, path } = program.image;
  const isRealNode = runtimeOf(adapterOf(definition)) === 'real';
  const workload = resolvedWorkload(definition.workload!);
  const lanes = lanesOf(workload, host);
  const settings: DriverSettings = {
    command: isRealNode ? [basename(process.execPath), `${FOLDER}/real-node${EXTENSION}`, path] : program.command,
    isRealNode,
    ...(lanes > 1 && { lanes }),
    stateEveryMs: host === ADMIN && definition.state === 'adapter' ? workload.everyMs : undefined,
  };
  // The host starts the driver, and the command is a tool of that.
  const image = Object.create(program.image, { commands: { value: commands && { ...commands, argv: undefined } } });
  const given = [...program.given, ...(isRealNode ? filesOfRealNode() : [])];
  const imported = ['functions', 'bridge'].map(beside);
  return hosted({ ...program, image, given }, beside('driver'), [JSON.stringify(settings)], imported);
}

/** Changes how many orders a driver follows at once, in one run and before its host starts. */
export function setLanes(driver: Unit, lanes: number): void {
  const [file, settings] = driver.args;
  Object.assign(driver, { args: [file, JSON.stringify({ ...JSON.parse(settings!), lanes })] });
}
