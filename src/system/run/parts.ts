import type { Engine } from '../../engine/engine.ts';
import type { SessionState } from '../../servers/server.ts';
import type { World } from '../../sim/world.ts';
import type { Installation } from '../../supervisor/kernel.ts';
import type { RunContext } from '../../supervisor/unit.ts';
import type { AnyProgram, SystemDefinition } from '../definition/programs.ts';
import type { Queries } from '../definition/servers.ts';
import type { Compiled } from '../programs/compiled.ts';
import type { GivenFile } from '../programs/files.ts';
import type { OutsideHosts } from './outside.ts';
import type { PlacedServer, RunningServers } from './servers.ts';

export interface Surroundings {
  readonly engine: Engine;
  readonly world: World;
  readonly definition: SystemDefinition;
  readonly installations: readonly Installation[];
  readonly servers: RunningServers;
}

export type EmbeddedRun = RunContext['sqlite'] & {
  readonly sql: Queries['sql'];
  transactions(): (SessionState & { readonly server: string })[];
  damaged(): { on: string; file: string; problem: string } | undefined;
};

/** A database that runs inside programs. src/system/sqlite implements it. */
export interface EmbeddedDatabase {
  /** The files with which a program's host starts. */
  filesOf(program: AnyProgram, own: Pick<Compiled, 'given' | 'image'>, whole: SystemDefinition): Promise<GivenFile[]>;
  beginRun(around: Surroundings, key: object): EmbeddedRun;
}

export interface RunParts {
  readonly definition: SystemDefinition;
  readonly hosts: readonly (readonly Compiled[])[];
  readonly servers: readonly PlacedServer[];
  readonly outside: OutsideHosts | undefined;
  readonly embedded: EmbeddedDatabase;
}
