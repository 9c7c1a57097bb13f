/**
 * Decides whether the result of a run may be used again. A run is a function of its definition, of firedrill and Node, and
 * of what it finds outside the simulation. The first two go into a key. For the third, each question that the run has
 * asked is kept with a digest of its answer, and is asked again.
 */
import { hash } from 'node:crypto';
import { inspect } from 'node:util';
import { attempt } from '../../plan/attempt.ts';
import type { Image } from '../../programs/node/realm/image.ts';
import { installation } from './cached-result.ts';
import type { Compiled } from './compiled.ts';

/** An object outside the simulation, with the names of all the methods through which a run reads it. */
export type Source = readonly [owner: object, methods: readonly string[]];
type Methods = Record<string, (...args: string[]) => unknown>;

export interface Reading {
  /** Its position in the list of sources. */
  readonly source: number;
  readonly method: string;
  readonly args: readonly string[];
  readonly digest: string;
}

/** Unlike JSON, this shows regular expressions, symbols and infinite numbers. */
const IN_FULL = { depth: null, maxArrayLength: null, maxStringLength: null, getters: true };

function digestOf(value: unknown): string {
  const isContent = typeof value === 'string' || value instanceof Uint8Array;
  return typeof value + hash('sha1', isContent ? value : inspect(value, IN_FULL), 'base64');
}

/** `settings` has all that the run depends on and `programs` lack. */
export function keyOfRun(programs: readonly Compiled[], settings: unknown): string {
  const described = programs.map(({ image, upgrade: _, given, databases, ...options }) => [
    options,
    [image.path, image.project.mounts.real(image.path), image.project.mounts.real(image.folder)],
    [image.commands?.launching, image.commands?.environment()],
    [...given, ...databases].map(([path, content]) => [path, digestOf(content)]),
  ]);
  return digestOf([described, settings, installation()]);
}

/** All the ways from a run to the real files of a program's project. */
export const sourcesOf = ({ code }: Image): Source[] => [
  [code.project, ['at', 'isAbsent', 'names', 'bytes', 'text', 'typeIn']],
  [code.resolver, ['resolve', 'resolveLoosely', 'optionsFor', 'isSubstitute']],
];

export function areUnchanged(readings: readonly Reading[], sources: readonly Source[]): boolean {
  return readings.every(({ source, method, args, digest }) => {
    try {
      return digestOf((sources[source]![0] as Methods)[method]!(...args)) === digest;
    } catch (error) {
      return digestOf({ thrown: String(error) }) === digest;
    }
  });
}

/** The contents of the files among these readings. */
export const contentsOf = (readings: readonly Reading[], sources: readonly Source[]): (string | Uint8Array)[] =>
  readings
    .filter(({ method }) => method === 'bytes' || method === 'text')
    .map(({ source, method, args }) => attempt(() => (sources[source]![0] as Methods)[method]!(...args), ''))
    .filter((content) => typeof content === 'string' || content instanceof Uint8Array);

/** Notes what is asked of the sources while `run` lasts. */
export async function withReadings<Result>(
  sources: readonly Source[],
  run: () => Promise<Result>,
): Promise<{ result: Result; readings: Reading[] }> {
  const readings = new Map<string, Reading>();
  const restorers: (() => void)[] = [];
  let depth = 0;
  function watch(source: number, owner: Methods, method: string): void {
    const original = owner[method]!;
    restorers.push(() => void (owner[method] = original));
    owner[method] = (...args) => {
      let answer: unknown;
      depth++;
      try {
        return (answer = original.apply(owner, args));
      } catch (error) {
        answer = { thrown: String(error) };
        throw error;
      } finally {
        // A linked package appears only once it has been resolved, so whether a path exists can change within a run.
        const name = JSON.stringify([source, method, args, answer === null]);
        // What these methods ask of each other is asked again with them, in the same order.
        if (--depth === 0 && !readings.has(name))
          readings.set(name, { source, method, args, digest: digestOf(answer) });
      }
    };
  }
  for (const [source, [owner, methods]] of sources.entries())
    for (const method of methods) watch(source, owner as Methods, method);
  try {
    return { result: await run(), readings: [...readings.values()] };
  } finally {
    for (const restore of restorers.reverse()) restore();
  }
}
