/**
 * Keeps what a migration program has done to its database between processes. A run is a function of its definition, of
 * firedrill and Node, and of what the program finds in its project. The first two are in the key. For the third, each
 * question that the run has asked about the project is kept with a digest of its answer, and is asked again.
 */

import { hash } from 'node:crypto';
import { serialize } from 'node:v8';
import { readCached, writeCached } from '../../node/cache-file.ts';
import type { Image } from '../../node/realm/image.ts';
import type { Repeatable } from '../../servers/server.ts';
import { installation } from '../programs/cached-result.ts';
import type { Compiled } from '../programs/compiled.ts';

/** All the ways from a run to the real files of its project. */
const WAYS = {
  project: ['at', 'names', 'bytes', 'text', 'typeIn'],
  resolver: ['resolve', 'resolveLoosely', 'optionsFor', 'isSubstitute'],
} as const;

type Owner = keyof typeof WAYS;
type Question = readonly [owner: Owner, method: string, args: readonly string[]];
type Methods = Record<string, (...args: string[]) => unknown>;

interface Entry<Effect> {
  readonly answers: readonly (readonly [Question, string])[];
  readonly effect: Effect;
  readonly digest: string;
}

const methodsOf = ({ project, code }: Image, owner: Owner) =>
  (owner === 'project' ? project : code.resolver) as unknown as Methods;

function digestOf(answer: unknown): string {
  const isContent = typeof answer === 'string' || answer instanceof Uint8Array;
  return typeof answer + hash('sha1', isContent ? answer : String(JSON.stringify(answer)), 'base64');
}

export class MigrationCache<Effect> {
  private readonly database: Repeatable<Effect>;
  private readonly key: string;
  private readonly answers = new Map<string, readonly [Question, string]>();

  /** `settings` has all of the migration's definition that `program` lacks. */
  constructor(database: Repeatable<Effect>, program: Compiled, settings: unknown) {
    const { image, upgrade: _, given, files: __, ...options } = program;
    const place = [image.path, image.project.mounts.real(image.path), image.project.mounts.real(image.folder)];
    this.database = database;
    this.key = JSON.stringify([database.state, place, options, settings, digestOf(serialize(given)), installation()]);
  }

  /** Repeats the cached migration and returns its digest, if there is one and `image` still has the same files. */
  restore(image: Image): string | undefined {
    const entry = readCached<Entry<Effect>>('migrations', this.key);
    try {
      const isSame = entry?.answers.every(
        ([[owner, method, args], answer]) => digestOf(methodsOf(image, owner)[method]!(...args)) === answer,
      );
      if (entry === undefined || !isSame) return undefined;
    } catch {
      // A tsconfig.json has become unreadable, for example. The program meets that itself.
      return undefined;
    }
    this.database.repeat(entry.effect);
    return entry.digest;
  }

  /** Notes from now on what is asked about the project of an image. */
  watch(image: Image): void {
    let depth = 0;
    for (const owner of ['project', 'resolver'] as const) {
      const methods = methodsOf(image, owner);
      for (const method of WAYS[owner]) {
        const ask = methods[method]!.bind(methods);
        methods[method] = (...args) => {
          let answer: unknown = 'throws';
          depth++;
          try {
            return (answer = ask(...args));
          } finally {
            // What these methods ask of each other is asked again with them, in the same order.
            if (--depth === 0) this.note([owner, method, args], answer);
          }
        };
      }
    }
  }

  /** The migration has succeeded. */
  keep(digest: string): void {
    const entry: Entry<Effect> = { answers: [...this.answers.values()], effect: this.database.effect(), digest };
    writeCached('migrations', this.key, entry);
  }

  /** A linked package appears only once it has been resolved, so whether a path exists can change within a run. */
  private note(question: Question, answer: unknown): void {
    const name = JSON.stringify([question, answer === null]);
    if (!this.answers.has(name)) this.answers.set(name, [question, digestOf(answer)]);
  }
}
