import type { FaultPlan } from '../plan/plan.ts';
import type { Disk } from '../sim/disk/disk.ts';
import type { Machine } from '../sim/host/machine.ts';
import { assumed } from '../sim/invariant.ts';
import type { LedgerEntry } from '../sim/ledger.ts';
import { DOMAIN, mix3, mixString } from '../sim/mix.ts';
import type { Us } from '../sim/time.ts';
import type { World } from '../sim/world.ts';
import { prefixOf } from './atlas.ts';
import type { FaultSurface, Zone } from './surface.ts';

/** What the budget says to a fault; `reason` names the assumption that it would break. */
export type Verdict = { readonly ok: true } | { readonly ok: false; readonly reason: string };

/** A class B or C hit on a sector (or, with -1, on a whole file or request) of one replica. */
export type Hit = Pick<LedgerEntry, 'label' | 'faultClass' | 'host' | 'file' | 'sector'>;

/** The budget as a strike needs it. */
interface Budget {
  admitsHit(hit: Hit): Verdict;
  admitsVoters(fault: FaultPlan, voters: readonly number[]): Verdict;
  happened(fault: FaultPlan, host: number): void;
}

/** The fault's own key word: all its draws are keyed by its label (R20). */
export function labelKey(fault: FaultPlan): number {
  return mixString(0, fault.label);
}

/** What a fault did when it struck. */
export type InjectionResult =
  | {
      readonly kind: 'fired';
      /** Ends the effect; null where nothing is left to be ended. */
      readonly end: (() => void) | null;
      /** Time until `end`; -1: as the fault's duration says. */
      readonly endAfterUs: Us;
      /** Called again and again while the fault lasts; returns the time until the next call. */
      readonly step: (() => Us) | null;
      /** Called while the fault lasts, whenever a server reaches a coverage point that is rare for it. */
      readonly onRarePoint?: (host: number) => void;
    }
  /** It waits for a disk request and has fired when the disk says so. With `endsItself`, its duration is its own affair. */
  | { readonly kind: 'armed'; readonly end: () => void; readonly endsItself?: true }
  /** There is nothing to strike at this moment; it is tried again for a while. */
  | { readonly kind: 'later'; readonly reason: string }
  /** The budget refuses it, or it can have no effect here. */
  | { readonly kind: 'refused'; readonly reason: string };

/** Done; `end` undoes it, after the fault's duration unless `endAfterUs` says when. */
export function fired(
  end: (() => void) | null = null,
  endAfterUs: Us = -1,
  step: (() => Us) | null = null,
): InjectionResult {
  return { kind: 'fired', end, endAfterUs, step };
}

export function later(reason: string): InjectionResult {
  return { kind: 'later', reason };
}

export function refused(reason: string): InjectionResult {
  return { kind: 'refused', reason };
}

/**
 * Settings of a host that several faults may change at one time: the one that came last is in force, and when it ends
 * the one before it is again. So faults do not end each other.
 */
export class Layers {
  private readonly stacks = new Map<string, { readonly label: string; readonly value: number }[]>();

  /** Puts a value on top; returns it. */
  push(setting: string, host: number, label: string, value: number): number {
    const key = `${setting}/${host}`;
    const stack = this.stacks.get(key) ?? [];
    this.stacks.set(key, [...stack, { label, value }]);
    return value;
  }

  /** Takes the label's value away; returns what is in force now, `otherwise` when nothing is. */
  remove(setting: string, host: number, label: string, otherwise: number): number {
    const key = `${setting}/${host}`;
    const stack = (this.stacks.get(key) ?? []).filter((layer) => layer.label !== label);
    this.stacks.set(key, stack);
    return stack.at(-1)?.value ?? otherwise;
  }
}

/** A fault that strikes its hosts now, with everything that it needs. */
export class Strike {
  readonly surface: FaultSurface;
  readonly world: World;
  readonly budget: Budget;
  readonly layers: Layers;
  /** With the defaults of its parameters filled in. */
  readonly fault: FaultPlan;
  readonly hosts: readonly number[];
  /** The label as a key word. */
  readonly key: number;

  constructor(surface: FaultSurface, budget: Budget, layers: Layers, fault: FaultPlan, hosts: readonly number[]) {
    this.surface = surface;
    this.world = surface.world;
    this.budget = budget;
    this.layers = layers;
    this.fault = fault;
    this.hosts = hosts;
    this.key = labelKey(fault);
  }

  /** For a kind that hits one host. A target always names one. */
  get firstTarget(): Machine {
    return this.machine(assumed(this.world, this.hosts[0], 'the target of a fault'));
  }

  machine(host: number): Machine {
    return this.world.machines[host] as Machine;
  }

  disk(host: number): Disk {
    return this.machine(host).disk;
  }

  number(name: string): number {
    return this.param(name) as number;
  }

  choice(name: string): string {
    return this.param(name) as string;
  }

  /** Gives a setting of each host the value of a parameter until the fault ends. */
  override(param: string, usual: number, set: (host: number, value: number) => void): InjectionResult {
    const { kind, label } = this.fault;
    for (const host of this.hosts) set(host, this.layers.push(kind, host, label, this.number(param)));
    return fired(() => {
      for (const host of this.hosts) set(host, this.layers.remove(kind, host, label, usual));
    });
  }

  private param(name: string): number | string {
    const { label, kind, params } = this.fault;
    const value = params[name];
    if (value === undefined) throw new Error(`fault ${label}: ${kind} has no parameter ${name}`);
    return value;
  }

  /** What the system's user, folders and programs are named after. */
  get service(): string {
    return this.world.unit;
  }

  /** The zone of that name and the prefix of its files. Throws when the system has no such zone. */
  zoneFiles(name: string): { readonly zone: Zone; readonly prefix: string } {
    const zone = this.surface.zones.find((known) => known.name === name);
    if (zone === undefined) throw new Error(`fault ${this.fault.label}: the system has no zone ${name}`);
    return { zone, prefix: prefixOf(zone) };
  }

  /** A draw keyed by the fault's label and what it is for: the same whatever else the plan holds (R20). */
  draw(purpose: number, word: number): number {
    return mix3(this.world.seed, DOMAIN.fault, this.key, purpose, word);
  }
}
