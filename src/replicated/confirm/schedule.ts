/**
 * A simulated run as a flat list of what its clients and its faults did. Rounds, roles and triggers are resolved by then,
 * so a real run knows only a few kinds of steps. A schedule gets published, so it has no argument, variable or file of the
 * config: a real run reads those from the config itself.
 */
import type { WorkloadInput } from '../../engine/histories/workloads/attempt.ts';
import type { Circumstance } from '../../plan/circumstance.ts';
import type { RunPlan } from '../../plan/plan.ts';
import type { Us } from '../../sim/time.ts';

/** How a real node's file call is recognised as the one that a fault has hit. Calls are named like `fsync of data/log`. */
export interface Aim {
  readonly call: string;
  /** With `soon after`, the node may go on writing, but makes no other call. */
  readonly moment: 'before' | 'after' | 'soon after';
  /** Calls count from the step with this index on. */
  readonly fromStep: number;
  /** It is the first such call from the write of a workload's value on, or the nth one that follows another call. */
  readonly by: { readonly value: string; readonly write: string } | { readonly previous: string; readonly nth: number };
}

/** What Linux happens to have written of a disk's unsynced changes when the power fails. */
export interface Loss {
  /** With `names`, files and folders are all there, and only the contents of `files` are lost. */
  readonly keeps: 'all' | 'names' | 'nothing';
  /** The kinds of files that lose something. */
  readonly files: readonly string[];
  /** The latest call whose change is lost. */
  readonly lastCall?: string;
}

export type Link = readonly [from: string, to: string];

type Action =
  | {
      readonly do: 'send';
      readonly id: number;
      readonly client: string;
      readonly node: string;
      readonly input: WorkloadInput;
      readonly isAnswered: boolean;
    }
  | { readonly do: 'answer'; readonly id: number }
  | { readonly do: 'elect' | 'pause' | 'resume' | 'start' | 'power-on' | 'wipe'; readonly node: string }
  /** The syncs of a node wait from the first of these until the second. */
  | { readonly do: 'stall' | 'unstall'; readonly node: string }
  /** From now on these links are cut, and no others. */
  | { readonly do: 'cut'; readonly links: readonly Link[] }
  | { readonly do: 'signal'; readonly node: string; readonly signal: string }
  | {
      readonly do: 'stop';
      readonly node: string;
      /** Only of a power loss. */
      readonly loss?: Loss;
      readonly aim?: Aim;
      /** The latest values that the node had not synced. */
      readonly unsynced: readonly string[];
      /** Those of them that it had not even written. An aim says that more exactly. */
      readonly unwritten?: readonly string[];
    }
  | {
      readonly do: 'fail';
      readonly node: string;
      readonly aim: Aim;
      /** An errno, or the share of its bytes that a short write stores. */
      readonly result: 'EIO' | 'ENOSPC' | number;
      /** The same call goes on failing until then. */
      readonly untilUs: Us;
    };

export type Step = Action & { readonly atUs: Us };
export type StepOf<Kind extends Step['do']> = Step & { readonly do: Kind };

/** Where a program's files are. */
export interface Placement {
  /** The folder that it sees at /app, from the project's folder. */
  readonly root: string;
  /** The entry file of a Node program, as it sees it. */
  readonly entry?: string;
}

export interface ScheduledHost {
  readonly name: string;
  readonly address: string;
  readonly programs: readonly Placement[];
}

/** What a real run must show to count as the same failure. */
export interface Expected {
  readonly property: string;
  readonly site: string;
  /** A digest of what is wrong, without data. */
  readonly reason?: string;
  /** One of these must lie between the operations that contradict each other. */
  readonly restarts?: readonly Circumstance['restart'][];
  /** Of a program's end, without times and numbers: digests of its error and of the lines that give its cause, and its function or ''. */
  readonly end?: { readonly message: string; readonly lines: readonly string[]; readonly inFunction: string };
}

export interface Schedule {
  readonly system: string;
  /** From the project's folder, which is the working folder of the command. */
  readonly config: string;
  readonly seed: number;
  readonly settings: NonNullable<RunPlan['settings']>;
  readonly expected: Expected;
  readonly hosts: readonly ScheduledHost[];
  /** The folders in which programs have changed something, and the files of the project that they have changed. */
  readonly written: readonly string[];
  /** The files and folders of the project that programs do not see. */
  readonly hidden: readonly string[];
  /** With `steps`, the first fault comes before the first answer, and so the steps begin with the start of the nodes. */
  readonly boot: 'steps' | 'awaited' | 'from-saved-disks';
  /** The node that leads when the steps begin. */
  readonly leader?: string;
  readonly steps: readonly Step[];
  /** What the simulated run had, and a real one lacks. */
  readonly notPlayed: readonly string[];
}

/** It hits a host or a link. A wipe is a part of an action. */
export const isFault = (step: Step): boolean => !['send', 'answer', 'elect', 'wipe'].includes(step.do);

/** A control run leaves these out. Actions are among the faults of a plan, and some bugs need nothing else. */
export const isDisturbance = (step: Step): boolean =>
  isFault(step) || step.do === 'wipe' || (step.do === 'send' && step.input.op === 'action');

export const aimOf = (step: Step): Aim | undefined => ('aim' in step ? step.aim : undefined);

export const callName = (call: string, kindOfFile: string): string => `${call} of ${kindOfFile}`;
