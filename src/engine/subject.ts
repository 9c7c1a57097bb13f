import type { FaultSurface } from '../faults/surface.ts';
import type { RunPlan } from '../plan/plan.ts';
import type { Certificate } from '../plan/result.ts';
import type { IoEvent } from '../sim/events.ts';
import type { StopCause } from '../sim/host/journal.ts';
import type { Machine } from '../sim/host/machine.ts';
import type { Us } from '../sim/time.ts';
import type { World } from '../sim/world.ts';
import type { ClientLook, Look, Screen } from './look.ts';
import type { NodeCopy } from './narrator.ts';
import type { IncidentLog, Operations } from './operations.ts';
import type { Property } from './property.ts';

/** What a system had before the cold restart. */
export interface Remembered {
  /** What has to be there to remember anything, and is not; '' when all is. */
  readonly missing: string;
  /** Looks whether it is still there, and reports what is not. Returns what could not be found out; '' when all could. */
  audit(): string;
}

/** A system in a world of its own, as the engine drives and judges it. Hosts are numbers of that world. */
export interface Subject {
  /** The plan with the faults that this run has chosen on its way. It gives the same run again. */
  withChoices?(plan: RunPlan): RunPlan;
  readonly world: World;
  /** Its servers, clients and disks, as faults see them. */
  readonly surface: FaultSurface;
  /** Every host that runs a server, those that are still empty included. */
  readonly servers: readonly number[];
  /** Servers that must come to rest as the system is configured at present. */
  readonly members: readonly number[];
  readonly properties: readonly Property[];
  /** How long a healed system may take to come to rest. */
  readonly restUsMax: Us;
  /** How often it is asked whether it has, where that takes minutes. Absent: several times a second. */
  readonly sliceUs?: Us;
  readonly screen?: Screen;

  /** Starts every process. */
  start(): void;
  /** From now on clients only finish what they have begun. */
  quiet(): void;
  /** The faults so far are over, though more will come. No restart may be put off because of them. */
  forgiveCrashes?(): void;
  /** Every client begins one more operation. */
  probe(): void;
  /** What keeps these servers, or a client, from being at rest, in one line; '' when nothing does. */
  pending(servers: readonly number[]): string;
  /** null while it does not run, or has not read its disk. */
  look(server: number): Look | null;
  lookAtClient(client: number): ClientLook | null;
  /** How many operations are committed. */
  committed(): number;

  /** Sets up what a scenario needs, before anything has started. Absent: the system has random plans only. */
  operate?(log: IncidentLog): Operations;
  /**
   * Takes a random plan through a course of its own, where clients have a task and end: the engine's course paces and
   * counts their operations. Returns why the run proves nothing; '' when it does.
   */
  drive?(): string;
  /** Wraps the whole course of a scenario, where real processes have to be watched and ended. A run that is stopped in an endless loop ends as `looping`. */
  guarded?<Ending>(drive: () => Ending, looping?: Ending): Ending;
  /** Whether a server is still an empty machine, which nobody starts. */
  isSpare?(server: number): boolean;
  /** For how long nobody else must come to lead before a healed system counts as calm. Absent: nobody is elected. */
  calmUs?(): Us;
  /** Looks at all disks, and says of any servers whether they can come to rest with the others cut off (R12). */
  survey?(): (servers: readonly number[]) => boolean;
  /**
   * Every set of voters that a change which is under way may still pass through. Absent: `Maintenance.electorates` lists
   * them all.
   */
  electoratesToCome?(): readonly (readonly number[])[];
  /** The injected damage that excuses servers which do not come to rest (R11). Absent: nothing does. */
  certificates?(servers: readonly number[]): readonly Certificate[];
  /** One word, a literal of the source, for where servers that do not come to rest have stopped: part of the signature. */
  stuckAt?(servers: readonly number[]): string;
  /** Takes down what must still be there after all servers have lost power. */
  remember?(): Remembered;
  /** Whether a property could not decide within its bounds: then the run is no proof (R21). */
  undecided?(): boolean;
  /** Hands in the evidence of the checks that count only when the events are over. */
  account?(): void;
  /** Reads what each node holds now. The run cannot go on after that. */
  readCopies?(): NodeCopy[];
  /** Coverage points before this time trigger no fault. */
  readonly bootUs?: Us;
  /** Runs a boot that no fault may hit, and then starts the nemesis. A subject with `drive` calls this itself. */
  comeUp?(): void;
  readonly isBooting?: boolean;
  /** Abstract states that the run went through, as distinct numbers in ascending order (R25). */
  features?(): readonly number[];

  onMark?(mark: string, host: number, event?: IoEvent): void;
  onStart?(machine: Machine): void;
  /** `isOwn`: the process ended by its own wish. */
  onStop?(machine: Machine, cause: StopCause, isOwn: boolean): void;
}
