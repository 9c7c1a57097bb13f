import type { Engine } from '../../engine/engine.ts';
import type { SessionState } from '../../programs/servers/server.ts';
import type { Installation, Kernel } from '../../programs/supervisor/kernel.ts';
import type { RunContext } from '../../programs/supervisor/unit.ts';
import type { Us } from '../../sim/time.ts';
import type { World } from '../../sim/world.ts';
import type { AnyProgram, SystemDefinition } from '../definition/programs.ts';
import type { Queries } from '../definition/servers.ts';
import type { Compiled } from '../programs/compiled.ts';
import type { GivenFile } from '../programs/files.ts';
import type { Exchanges } from '../work/exchanges.ts';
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

/** A database that runs inside programs. src/web/sqlite implements it. */
export interface EmbeddedDatabase {
  /** The files with which a program's host starts. */
  filesOf(program: AnyProgram, own: Pick<Compiled, 'given' | 'image'>, whole: SystemDefinition): Promise<GivenFile[]>;
  beginRun(around: Surroundings, key: object): EmbeddedRun;
}

/** What the built-in checks see of a run. */
export interface Checked {
  readonly engine: Engine;
  readonly exchanges: Exchanges;
  kernel(host: number): Kernel | undefined;
  sessions(): readonly (SessionState & { readonly server: string; readonly isEmbedded?: true })[];
  waitFor(isOver: () => boolean, untilUs: Us): void;
}

/** The built-in checks of a web service in one run. src/web/checks implements them. */
export interface ServiceChecks {
  feedRepeatedFaults(left: () => number): void;
  healed(): void;
  /** This and `afterRestart` return false when the run cannot go on. */
  atRest(): boolean;
  afterRestart(damaged: EmbeddedRun['damaged']): boolean;
}

/** What only web services need. A higher layer provides it, so that a run knows none of its code. */
export interface WebParts {
  readonly embedded: EmbeddedDatabase;
  /** Runs with the same key share what the first of them has learned. firedrill's own small systems have no checks. */
  readonly beginChecks: ((run: Checked, definition: SystemDefinition, key: object) => ServiceChecks) | null;
}

export interface RunParts extends WebParts {
  readonly definition: SystemDefinition;
  readonly hosts: readonly (readonly Compiled[])[];
  readonly servers: readonly PlacedServer[];
  readonly outside: OutsideHosts | undefined;
}
