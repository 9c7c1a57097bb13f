import type { FaultPlan } from '../plan/plan.ts';
import type { Levels } from '../plan/rounds.ts';
import type { FaultClass } from '../sim/ledger.ts';
import type { Recipe } from './recipe.ts';
import type { InjectionResult, Strike } from './strike.ts';
import type { FaultSurface, ZoneName } from './surface.ts';

export const HOUR_US = 3_600_000_000;

/** A parameter of a fault: an integer whose unit stands last in its name, a string of a closed set, or any text. */
export type ParamSpec =
  | {
      readonly kind: 'number';
      readonly name: string;
      readonly min: number;
      readonly max: number;
      readonly default: number;
      /** Words that may stand in the place of a number. */
      readonly words: readonly string[];
    }
  | { readonly kind: 'text'; readonly name: string; readonly default: string }
  | { readonly kind: 'choice'; readonly name: string; readonly choices: readonly string[]; readonly default: string }
  | {
      readonly kind: 'zone';
      readonly name: 'zone';
      readonly holds: readonly ZoneName['holds'][];
      readonly default: string;
      readonly takesWholes: boolean;
    };

/** What planners, checks and explanations ask about a kind of fault. */
export interface FaultTraits {
  /** What a program that goes on running may notice. */
  readonly disturbs?: 'network' | 'names' | 'progress' | 'clock';
  /** It ends its target at once: the whole host, or only the process. */
  readonly stops?: 'host' | 'process';
  /** Its target comes back without any of its data. */
  readonly blanksDisk?: true;
  /** The program is asked to end, and is then started again. */
  readonly restarts?: true;
  /** It only adds load or slows a disk down, so it seldom causes anything but a timeout. */
  readonly isMild?: true;
  /** Actions and changes of a workload's load are planned like faults, but break nothing. */
  readonly ordinary?: 'action' | 'load';
  /** A correct system survives any number of these on any node, so a retest may repeat them. */
  readonly isRepeatable?: true;
  /** Most programs make the calls that it hits only as they start. */
  readonly hitsAtStart?: true;
}

/** What checks must not blame a system for. */
type Excused =
  /** Its targets serve nobody for a while, and nothing happens to the other hosts. */
  | 'absence'
  /** Its targets hear nothing for as long as it lasts, and have to catch up afterwards. */
  | 'lag'
  | 'disk-error'
  | 'full-disk'
  /** Data that its targets had synced is lost or wrong. */
  | 'damage';

/** How the search, the checks and `confirm` treat a kind in a user's cluster. A new kind has to decide each of these. */
export interface ClusterTraits {
  /** The ways in which a round may take a node away with it. */
  readonly ways: readonly Levels['away'][];
  /** The parameters with which it surely disturbs its node. With null, they are generated. */
  readonly strong: FaultPlan['params'] | null;
  /** A config allows it by listing all of these. With none, it has to list the kind itself. */
  readonly needs: readonly string[];
  readonly excuses: readonly Excused[];
  /** Whether all that it does becomes steps that `confirm` plays on real processes. */
  readonly isPlayed: boolean;
}

/** For a kind that no search injects into the nodes of a user's cluster, such as one of a built-in model. */
export const UNTREATED: ClusterTraits = { ways: [], strong: null, needs: [], excuses: [], isPlayed: false };

/** After damage to stored data no recovery can be demanded, so rounds have no use for it. */
export const DAMAGE: ClusterTraits = { ...UNTREATED, excuses: ['damage'] };

/** The part of a system that a kind acts on. Every name has the form `part.what`, as in `disk.full` or `redis.fill`. */
export const partOf = (kind: string): string => kind.substring(0, kind.indexOf('.'));

/** All that there is to know about a kind of fault. The kinds stand in `kinds/`, and `kind-table.ts` lists them. */
export interface FaultKind<Name extends string = string> extends FaultTraits, ClusterTraits {
  readonly kind: Name;
  /** What it does, for people who do not know firedrill's names. */
  readonly words: string;
  /** As R1 defines it. */
  readonly faultClass: FaultClass;
  /**
   * `instant` faults are done at once and take no duration. `lasting` ones end after the plan's duration, or with the fault
   * phase when it is 0. `armed` ones wait, no longer than a duration that is not 0, and have fired only when a disk says so.
   */
  readonly lasts: 'instant' | 'lasting' | 'armed';
  readonly targets: 'replicas' | 'clients' | 'hosts';
  readonly params: readonly ParamSpec[];
  /** A duration of 0 is refused. */
  readonly needsDuration?: true;
  /** Disks have to keep the former bytes of each sector for it. */
  readonly needsHistory?: true;
  /** The network has to keep what it has carried for it. */
  readonly needsTape?: true;
  /** Its outcome has `onRarePoint`. */
  readonly hearsRarePoints?: true;
  /** The healed system has to come to rest without its targets, if it can (R12). */
  readonly forGood?: true;
  /** The rule of `budget.ts` that applies, where it is not enough to ask about each sector that is hit. */
  readonly charged?: 'loss' | 'memory' | 'roll-back' | 'tear' | 'lie' | 'misdirection';
  /** How plans draw it, or why they never do. Without recipes: only where a system's generator names it. */
  readonly random: readonly Recipe[] | { readonly never: string };
  /** What is wrong between parameters that are each in range, with the remedy. Defaults are filled in. */
  mistake?(params: FaultPlan['params']): string | null;
  /** What it does with these parameters, where `words` and a list of them would be hard to read. */
  describe?(params: FaultPlan['params']): string;
  /** What the kernel of a struck host logs; empty for nothing. */
  kernelLine?(params: FaultPlan['params']): string;
  /** The hosts that it hits now, if those may differ from the `hosts` that its target names. */
  retarget?(fault: FaultPlan, hosts: readonly number[], surface: FaultSurface): readonly number[];
  /** Lets it take effect now; the outcome says how it ends. */
  strike(strike: Strike): InjectionResult;
}

/** Keeps the name as a literal type. */
export function defineKind<Name extends string>(kind: FaultKind<Name>): FaultKind<Name> {
  return kind;
}

export function number(
  name: string,
  min: number,
  max: number,
  byDefault: number,
  words: readonly string[] = [],
): ParamSpec {
  return { kind: 'number', name, min, max, default: byDefault, words };
}

export function choice(name: string, choices: readonly string[], byDefault: string): ParamSpec {
  return { kind: 'choice', name, choices, default: byDefault };
}

/**
 * The part of the disk that a fault strikes: one of the system's zones that hold such units; `any` where that is the
 * default. With `takesWholes` the parts of a whole are named together.
 */
export function zone(holds: readonly ZoneName['holds'][], byDefault: string, takesWholes = false): ParamSpec {
  return { kind: 'zone', name: 'zone', holds, default: byDefault, takesWholes };
}

/** `journal` for `journal-headers`. */
export function wholeOf({ name }: ZoneName): string {
  return name.split('-')[0] as string;
}
