import type { FaultSurface } from '../faults/surface.ts';
import type { RunPlan } from '../plan/plan.ts';
import type { Certificate } from '../plan/result.ts';
import type { Decisions } from '../sim/decisions.ts';
import type { StopCause } from '../sim/host/journal.ts';
import type { Machine } from '../sim/host/machine.ts';
import type { Us } from '../sim/time.ts';
import type { World } from '../sim/world.ts';
import type { Engine } from './engine.ts';

/** A host of a run, to those who name and count them. Servers come first, then clients, then the operator and the monitor. */
export interface HostEntry {
  readonly name: string;
  readonly role: 'replica' | 'standby' | 'client' | 'operator' | 'monitor';
}

/**
 * What a system is to firedrill: faults, alerts, the operator's shell, campaigns, shrinking, screens and reports ask here
 * and know no system by name. `src/systems/registry.ts` lists all.
 */
export interface System {
  readonly id: string;
  /** What a report is about, in its first sentence; `profiles` in words: "profile intended". */
  subject(profiles: string): string;
  /** The hosts of a plan's world, in their order. */
  hosts(plan: Pick<RunPlan, 'cluster'>): readonly HostEntry[];
  /** The plan that a seed stands for when plans are drawn. */
  draw(seed: number): RunPlan;
  /** What plans may switch off (`guards_off`). */
  readonly guards: readonly string[];
  /** Bugs that can be planted in it, each with the property that must catch it. */
  readonly mutants: readonly { readonly id: string; readonly property: string }[];
  /** Builds a plan's processes in a world of their own. Nothing has run when it returns. */
  build(engine: Engine, options: BuildOptions): Subject;
}

export interface BuildOptions {
  /** The trace keeps its texts. */
  readonly recording: boolean;
  /** Hosts keep journals. */
  readonly logging: boolean;
  readonly decisions: Decisions | null;
  /** Collects {@link Subject.features}. */
  readonly coverage: boolean;
  /** To stand behind the properties and hear what they hear. */
  readonly observer: Observer | null;
}

/** Hears what the system's properties hear, after them; a function is given the time. It must not change the run. */
export type Observer = Judge | ((truth: { nowUs(): Us }) => Judge);

/** A property as the engine knows it. What else it hears is between it and its system. */
export interface Judge {
  /** `INV-...` */
  readonly id: string;
  /** Once, after the cold restart: what lies on the disks now is all that is left. */
  onEnd?(): void;
}

/** Where a server stands, for screens and reports. */
export interface Look {
  /** One word: `normal`, `recovering`, ... */
  readonly status: string;
  readonly leads: boolean;
  /** Number of the present leadership: a view, a term; 0 where nobody is elected. */
  readonly term: number;
  /** What it has, and how much of that is settled for good. */
  readonly held: number;
  readonly settled: number;
}

export interface ClientLook {
  /** Number of the operation in flight; 0: none. */
  readonly request: number;
  readonly acknowledged: number;
}

/** What a system had before the cold restart. */
export interface Remembered {
  /** What has to be there to remember anything, and is not; '' when all is. */
  readonly missing: string;
  /** Looks whether it is still there, and reports what is not. Returns what could not be found out; '' when all could. */
  audit(): string;
}

/** A system in a world of its own, as the engine drives and judges it. Hosts are numbers of that world. */
export interface Subject {
  readonly world: World;
  /** Its servers, clients and disks, as faults see them. */
  readonly surface: FaultSurface;
  /** Every host that runs a server, those that are still empty included. */
  readonly servers: readonly number[];
  /** Servers that must come to rest as the system is configured at present. */
  readonly members: readonly number[];
  readonly properties: readonly Judge[];
  /** How long a healed system may take to come to rest. */
  readonly restUsMax: Us;

  /** Starts every process. */
  start(): void;
  /** From now on clients only finish what they have begun. */
  quiet(): void;
  /** Every client begins one more operation. */
  probe(): void;
  /** What keeps these servers, or a client, from being at rest, in one line; '' when nothing does. */
  pending(servers: readonly number[]): string;
  look(server: number): Look | null;
  lookAtClient(client: number): ClientLook | null;
  /** How many operations are settled for good. */
  committed(): number;

  /** Whether a server is still an empty machine, which nobody starts. */
  isSpare?(server: number): boolean;
  /** For how long nobody else must come to lead before a healed system counts as calm. Absent: nobody is elected. */
  calmUs?(): Us;
  /** Looks at all disks, and says of any servers whether they can come to rest with the others cut off (R12). */
  survey?(): (servers: readonly number[]) => boolean;
  /** The injected damage that excuses servers which do not come to rest (R11). Absent: nothing does. */
  certificates?(servers: readonly number[]): readonly Certificate[];
  /** Takes down what must still be there after all servers have lost power. */
  remember?(): Remembered;
  /** Whether a property could not decide within its bounds: then the run is no proof (R21). */
  undecided?(): boolean;
  /** Abstract states that the run went through, as distinct numbers in ascending order (R25). */
  features?(): readonly number[];

  onMark?(mark: string, host: number): void;
  onStart?(machine: Machine): void;
  /** `isOwn`: the process ended by its own wish. */
  onStop?(machine: Machine, cause: StopCause, isOwn: boolean): void;
}
