/** The binaries that hold a user's own code. Reading one takes seconds, so the results are cached between processes. */

import { hash } from 'node:crypto';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { preparing } from '../../campaign/workers/run-clock.ts';
import { callMistakes, type UserBinary, withoutCode } from '../../plan/own-code.ts';
import { UserError } from '../../plan/user-error.ts';
import { HOME } from '../../programs/kernel/calls.ts';
import type { CodeFile } from '../../programs/linux/surroundings.ts';
import { binaryAt } from '../../programs/linux/symbols/binaries.ts';
import type { Binary } from '../../programs/linux/symbols/binary.ts';
import type { CodeMap } from '../../programs/linux/symbols/code-map.ts';
import { ignoreUnreadable } from '../../programs/linux/symbols/elf.ts';
import type { Launcher } from '../../programs/linux/symbols/launchers.ts';
import { type Lack, type Layout, layoutOf, type VariableQuery } from '../../programs/linux/symbols/variables.ts';
import type { CodeMapping, OnHit, Thread } from '../../programs/linux/tasks/tasks.ts';
import { lastAtMost } from '../../programs/linux/tracing/breakpoints.ts';
import { readCached, writeCached } from '../../programs/node/cache-file.ts';
import type { Image } from '../../programs/node/realm/image.ts';
import type { Definition } from '../definition/definition.ts';
import { calleesIn, callersIn } from './callees.ts';
import { classesOf } from './jacoco.ts';
import { noteJvmOf, withJavaPlaces } from './java/class-path.ts';
import { type SleepPlaces, sleepPlacesOf } from './sleeps/places.ts';

const LIBRARY = /\.so[.\d]*$/;
const READERS = new URL('../../programs/linux/symbols/', import.meta.url);

const shownPathOf = ({ path, real, isInImage }: CodeFile): string => (isInImage ? path : real);
const isOfSystem = ({ path }: CodeFile): boolean => LIBRARY.test(path) && !path.startsWith(`${HOME}/`);
/** An interpreter's library has the same symbols, and `packages` may name its code. */
const launcherIn = ({ path, real }: CodeFile): Launcher | undefined =>
  LIBRARY.test(path) ? undefined : binaryAt(real)?.launcher;

export class OwnBinary implements UserBinary {
  readonly binary: Binary;
  readonly path: string;
  readonly key: string;
  private readonly packages: CodeFile['packages'];
  private readonly isOfSystem: boolean;
  private readonly layouts = new Map<string, Layout | Lack>();
  private map: CodeMap | undefined;
  private locks: Float64Array | undefined;
  private sleeps: SleepPlaces | undefined;

  constructor(binary: Binary, file: CodeFile) {
    this.binary = binary;
    this.path = shownPathOf(file);
    // Shards and the workers of a queue have their own copies of the file.
    this.key = JSON.stringify([hash('sha256', readFileSync(file.real)), file.packages]);
    this.packages = file.packages;
    this.isOfSystem = isOfSystem(file);
  }

  code(): CodeMap {
    this.map ??= this.cached('code-maps', () => this.binary.map(this.packages, this.isOfSystem));
    return this.map;
  }

  layout(query: VariableQuery): Layout | Lack {
    const key = JSON.stringify(query);
    const layout = this.layouts.get(key) ?? this.cached('variables', () => layoutOf(this.binary.elf, query), key);
    this.layouts.set(key, layout);
    return layout;
  }

  /** The own function at an address, followed by those into which it has been inlined. */
  functionsAt(address: number): { readonly name: string; readonly file: string; readonly line: number }[] {
    const { places, placeAt, addresses, functions } = this.code();
    const place = places[placeAt[lastAtMost(addresses, address)] ?? -1] ?? [];
    return place.map(([index, line]) => ({ name: functions[index]!.name, file: functions[index]!.file, line }));
  }

  calleesOf(names: readonly string[]): string[] {
    return calleesIn(this.binary.elf, this.code(), names);
  }

  callersOf(names: readonly string[]): string[] {
    return callersIn(this.binary.elf, this.code(), names);
  }

  lockPlaces(): Float64Array {
    this.locks ??= this.cached('lock-places', () => this.binary.lockPlaces());
    return this.locks;
  }

  sleepPlaces(): SleepPlaces {
    try {
      this.sleeps ??= this.cached('sleep-places', () => sleepPlacesOf(this));
    } catch (error) {
      ignoreUnreadable(error);
      // The other faults need no symbols, so the program must still run.
      this.sleeps = { places: [], lack: `cannot be read, because ${(error as Error).message}` };
    }
    return this.sleeps;
  }

  /** Sets breakpoints at ascending addresses of the file, as far as the mapping has them. */
  watch({ process, tracee }: Thread, code: CodeMapping, addresses: ArrayLike<number>, onHit: OnHit): void {
    const bias = this.binary.elf.biasOf(code);
    const mapped = new Float64Array(addresses).map((address) => address + bias);
    const [first = 0, end] = [code.address, code.address + code.length].map((at) => lastAtMost(mapped, at - 1) + 1);
    process.breakpoints.set(tracee.memory, mapped.subarray(first, end), (thread, index) =>
      onHit(thread, first + index),
    );
  }

  private cached<Value>(kind: string, read: () => Value, query = ''): Value {
    // Another build of firedrill may read binaries differently.
    const build = readdirSync(READERS).map((name) => statSync(new URL(name, READERS)).ctimeMs);
    const key = `${Math.max(...build)} ${JSON.stringify([this.binary.key, this.packages, this.isOfSystem])}${query}`;
    const known = readCached<Value>(kind, key);
    if (known !== undefined) return known;
    return preparing(() => {
      const value = read();
      writeCached(kind, key, value);
      return value;
    });
  }
}

const known = new Map<string, OwnBinary>();

/** Undefined for a file without symbols, an interpreter, and a library without any of the user's code. */
function ownBinary(file: CodeFile): OwnBinary | undefined {
  const { path, real, packages } = file;
  if (isOfSystem(file) && packages === undefined) return undefined;
  const binary = binaryAt(real);
  if (!binary?.hasSymbols || launcherIn(file) !== undefined) return undefined;
  const key = JSON.stringify([binary.key, packages, isOfSystem(file)]);
  if (!known.has(key)) known.set(key, new OwnBinary(binary, file));
  const own = known.get(key)!;
  return LIBRARY.test(path) && own.code().functions.length === 0 ? undefined : own;
}

const ofMappings = new WeakMap<CodeMapping, OwnBinary | undefined>();

export function ownBinaryIn({ process }: Thread, code: CodeMapping): OwnBinary | undefined {
  const { launch, container } = process.job;
  if (!ofMappings.has(code))
    ofMappings.set(code, ownBinary({ ...code, packages: launch.packages, isInImage: container !== undefined }));
  return ofMappings.get(code);
}

function lackOf(files: readonly CodeFile[]): string {
  if (files.some((file) => launcherIn(file) === 'java'))
    return 'runs on the JVM, whose coverage needs -javaagent:jacocoagent.jar=output=tcpserver in the command';
  if (binaryAt(files[0]!.real) === undefined || launcherIn(files[0]!) !== undefined)
    return 'is a script or an interpreter, and has started no binary with symbols';
  return 'has no symbols; use a build with -g that is not stripped';
}

/** What these programs have loaded so far. A command without any own binary is listed with what it lacks. */
export function binariesOf(images: readonly Image[]): UserBinary[] {
  const programs = images.flatMap(({ commands }) => commands ?? []);
  const all = programs.flatMap((program): UserBinary[] => {
    const files = program.code().filter((file) => launcherIn(file) !== 'wrapper');
    const own = [...classesOf(program, programs), ...files.flatMap((file) => ownBinary(file) ?? [])];
    const isListed = own.length > 0 || files.length === 0 || program.argv === undefined;
    const listed = isListed ? own : [withoutCode(shownPathOf(files[0]!), lackOf(files))];
    const hasJvm = files.some((file) => launcherIn(file) === 'java');
    return listed.map((each, at) => (hasJvm && at === 0 ? withJavaPlaces(each, programs) : each));
  });
  return [...new Map(all.map((each) => [each.key, each])).values()];
}

/** For `System.binaries`. It also checks the names of the functions at which the definition schedules faults. */
export function binariesFor(
  { services, strikes = [] }: Definition<unknown>,
  hosts: readonly (readonly { readonly image: Image; readonly upgrade: Image | null }[])[],
  hasRun: boolean,
  mainClasses: Readonly<Record<number, string>> = {},
): () => UserBinary[] {
  const names = Object.keys(services);
  const images = names.map((_, host) =>
    hosts[host]!.flatMap(({ image, upgrade }) => (upgrade ? [image, upgrade] : [image])),
  );
  for (const [host, main] of Object.entries(mainClasses))
    for (const program of images[Number(host)]!.flatMap(({ commands }) => commands ?? [])) noteJvmOf(program, main);
  // Without a first run it is unknown what a script starts. Another process has checked the names then.
  for (const { call, host } of hasRun ? strikes : []) {
    const [mistake] = call === undefined ? [] : callMistakes(call, binariesOf(images[names.indexOf(host)]!));
    if (mistake !== undefined) throw new UserError(`strikes: ${mistake.problem} on ${host}`, mistake.remedy);
  }
  return () => binariesOf(images.flat());
}
