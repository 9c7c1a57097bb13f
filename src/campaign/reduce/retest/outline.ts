/** The functions and places of the present build, and how they differ from those of the build that had the bug. */
import { hash } from 'node:crypto';
import { z } from 'zod';
import type { System } from '../../../engine/system.ts';
import { systemOf } from '../../../engine/systems/known.ts';
import { isNamed, type UserBinary } from '../../../plan/own-code.ts';
import type { RunPlan } from '../../../plan/plan.ts';
import type { RunResult } from '../../../plan/result.ts';
import { type CodePlace, ENTRY, functionKey, type PlaceKind, placeOfMark } from './code-places.ts';

/** Code that has moved may be so many calls away from its former function. */
const CALL_DEPTH = 3;
/** A retest can try all places of a program that has no more than these. */
const FEW_PLACES = 20;

export const FORMER_CODE = z.strictObject({
  /** The functions of the places at which faults took effect in failing runs. */
  functions: z.record(
    z.string(),
    z.strictObject({ digest: z.string(), callees: z.array(z.string()), places: z.array(z.string()).optional() }),
  ),
  /** A digest of the name and the places of each function, with spaces between them. A binary has thousands. */
  all: z.string(),
});

export type FormerCode = z.output<typeof FORMER_CODE>;

const digestOf = (...parts: unknown[]): string => hash('sha256', JSON.stringify(parts), 'base64url').slice(0, 8);

export class Outline {
  private readonly system: System;
  private readonly release: string;
  /** By the name of a function. Only runs show the lines of a Node program. */
  private readonly known: Partial<Record<PlaceKind, Map<string, Set<string>>>> = {};
  private loaded: readonly UserBinary[] | undefined;

  constructor(plan: RunPlan, release = String(plan.settings?.['release'] ?? '')) {
    this.system = systemOf(plan);
    this.release = release;
  }

  /** Returns whether the run has shown a further place. */
  observe({ reached }: RunResult): boolean {
    const lines = this.functionsOf('line');
    const added = reached
      .flatMap(([mark]) => placeOfMark(mark) ?? [])
      .filter(({ kind, function: file, place }) => kind === 'line' && !lines.get(file)?.has(place));
    for (const { function: file, place } of added) lines.set(file, (lines.get(file) ?? new Set()).add(place));
    return added.length > 0;
  }

  /** A plan may leave out the beginning of a function's name. */
  namesOf({ kind, function: typed }: CodePlace): string[] {
    if (kind === 'line') return [typed];
    // Of a JVM, only the methods with places may be known.
    const names = [...new Set([...this.functionsOf('call').keys(), ...this.functionsOf(kind).keys()])];
    return names.includes(typed) ? [typed] : names.filter((name) => isNamed(name, typed));
  }

  placesIn(kind: PlaceKind, names: readonly string[]): CodePlace[] {
    const functions = this.functionsOf(kind);
    return [...new Set(names)].flatMap((name) =>
      [...(functions.get(name) ?? [])].map((place) => ({ kind, function: name, place })),
    );
  }

  /** What a later build needs to find these places again. */
  kept(places: readonly CodePlace[]): FormerCode {
    const kinds = [...new Set(places.map(({ kind }) => kind))];
    const all = kinds.flatMap((kind) => [...this.functionsOf(kind).keys()].map((name) => this.tokenOf(kind, name)));
    const functions = Object.fromEntries(places.map((place) => [functionKey(place), this.describe(place)]));
    return { functions, all: all.sort().join(' ') };
  }

  /** Without a record of the former build, any function may have changed. */
  hasChanged(place: CodePlace, former: FormerCode | undefined): boolean {
    return former?.functions[functionKey(place)]?.digest !== this.describe(place).digest;
  }

  /** The functions that are new, or have other places than before. */
  newFunctions(kind: PlaceKind, former: FormerCode | undefined): string[] {
    const tokens = new Set(former?.all.split(' '));
    return [...this.functionsOf(kind).keys()].filter((name) => !tokens.has(this.tokenOf(kind, name)));
  }

  /** The functions that the one of this place calls, and those behind the calls that it has gained. */
  calledFrom(place: CodePlace, former: FormerCode | undefined): string[] {
    const { callees } = this.describe(place);
    const before = former?.functions[functionKey(place)]?.callees ?? callees;
    const found = new Set(callees);
    let latest = callees.filter((name) => !before.includes(name));
    for (let depth = 1; depth < CALL_DEPTH; depth++) {
      latest = this.calleesOf(latest).filter((name) => !found.has(name));
      for (const name of latest) found.add(name);
    }
    return [...found];
  }

  /**
   * A function that has lost a place or a call may have left that work to its callers, and they to functions that have not
   * changed. Returns those functions, or all functions of a small program.
   */
  heirsOf(place: CodePlace, former: FormerCode | undefined): string[] {
    const [before, now] = [former?.functions[functionKey(place)], this.describe(place)];
    const hasKeptAll =
      before?.places?.every((each) => now.places?.includes(each)) &&
      before.callees.every((each) => now.callees.includes(each));
    if (before === undefined || hasKeptAll) return [];
    const all = [...this.functionsOf(place.kind).keys()];
    if (this.placesIn(place.kind, all).length <= FEW_PLACES) return all;
    if (place.kind === 'line') return [];
    const callers = this.binaries.flatMap((binary) => binary.callersOf?.(this.namesOf(place)) ?? []);
    return [...callers, ...this.calleesOf(callers)];
  }

  private get binaries(): readonly UserBinary[] {
    this.loaded ??= this.system.own?.binariesIn(this.release) ?? this.system.binaries?.() ?? [];
    return this.loaded;
  }

  private functionsOf(kind: PlaceKind): Map<string, Set<string>> {
    const placesOf = (binary: UserBinary) =>
      kind === 'sleep'
        ? (binary.sleepPlaces?.().places ?? [])
        : binary.code().functions.map(({ name }) => ({ function: name, place: ENTRY }));
    this.known[kind] ??= new Map(
      [...Map.groupBy(kind === 'line' ? [] : this.binaries.flatMap(placesOf), (each) => each.function)].map(
        ([name, places]) => [name, new Set(places.map(({ place }) => place).sort())],
      ),
    );
    return this.known[kind];
  }

  private calleesOf(names: readonly string[]): string[] {
    return [...new Set(this.binaries.flatMap((binary) => binary.calleesOf?.(names) ?? []))];
  }

  /** The places of a Node program are lines, so any edit of a file may change them. */
  private tokenOf(kind: PlaceKind, name: string): string {
    if (kind !== 'line') return digestOf(kind, name, ...(this.functionsOf(kind).get(name) ?? []));
    const scripts = this.system.scripts?.().filter((script) => script.name.endsWith(name));
    return digestOf(name, ...(scripts ?? []).map((script) => script.text()));
  }

  private describe(place: CodePlace): FormerCode['functions'][string] {
    const names = this.namesOf(place);
    const tokens = names.map((name) => this.tokenOf(place.kind, name));
    if (place.kind === 'line') return { digest: digestOf(tokens), callees: [] };
    const functions = this.binaries.flatMap((binary) => binary.code().functions);
    const sizes = functions.flatMap(({ name, bytes }) => (names.includes(name) ? bytes : []));
    const callees = this.calleesOf(names);
    const places = this.placesIn(place.kind, names).map((each) => each.place);
    return { digest: digestOf(tokens, sizes, callees), callees, places };
  }
}
