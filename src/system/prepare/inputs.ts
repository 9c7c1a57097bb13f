/** All that the run without faults has taken from outside the simulation. Whatever is kept of that run holds while this is unchanged. */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { knownSecrets, masked } from '../../plan/secrets/masking.ts';
import type { RealTree } from '../../programs/linux/files/real-tree.ts';
import type { Commands } from '../../programs/linux/surroundings.ts';
import { classesOf } from '../code/jacoco.ts';
import type { SystemDefinition } from '../definition/programs.ts';
import type { Compiled } from '../programs/compiled.ts';
import { digestOf, digestsOfRead } from '../programs/digests.ts';
import {
  areUnchanged,
  contentsOf,
  keyOfRun,
  type Reading,
  type Source,
  sourcesOf,
  withReadings,
} from '../programs/readings.ts';
import { answerOf, pathIn, questionsTo } from '../programs/tree-answers.ts';
import { CallRecorder, type ConfigCall, repeatsCalls, textsIn, withFunctions } from './config-calls.ts';

/** It has the real path too, because the digests of contents are kept by that. */
type Answer = readonly [question: string, answer: string];

const answerWithPath = (tree: Commands['tree'], question: string): string =>
  `${answerOf(tree, question)} ${tree.entry(pathIn(question))?.real}`;

export interface Inputs {
  readonly calls: readonly ConfigCall[];
  readonly readings: readonly Reading[];
  readonly trees: readonly (Pick<RealTree, 'loaded' | 'opened'> & { readonly answers: readonly Answer[] })[];
  /** By real path, the digests of the files whose contents Linux programs have read. */
  readonly digests: ReadonlyMap<string, string>;
}

/** A definition as data. Only scenarios use `operations`. */
export const settingsOf = (definition: SystemDefinition): object => ({
  ...withFunctions(definition, (_key, _bound, text) => text),
  operations: null,
});

interface Compilation {
  readonly name: string;
  readonly definition: SystemDefinition;
  readonly hosts: readonly (readonly Compiled[])[];
}

/** The programs and the definition of a system, as this process finds them. */
export class Build {
  /** A digest of all that is known before a run. It is never stored. */
  readonly key: string;
  private readonly definition: SystemDefinition;
  private readonly programs: readonly Compiled[];
  private readonly commands: readonly Commands[];
  private readonly sources: readonly Source[];

  /** To be made before the first run. */
  constructor({ name, definition, hosts }: Compilation) {
    const programs = hosts.flat();
    this.key = keyOfRun(programs, [name, settingsOf(definition)]);
    this.definition = definition;
    this.programs = programs;
    this.commands = programs.flatMap(({ image }) => image.commands ?? []);
    // Programs with the same root share their sources.
    this.sources = [...new Map(programs.flatMap(({ image }) => sourcesOf(image)))];
  }

  /** `run` must use the definition that it is given. There are no inputs if some of them could not be recorded. */
  async record<Result>(
    run: (definition: SystemDefinition) => Promise<Result>,
  ): Promise<{ result: Result; inputs?: Inputs }> {
    const { commands } = this;
    const beganMs = Date.now();
    const recorder = new CallRecorder();
    const recording = withFunctions(this.definition, (name, bound) => recorder.recording(name, bound));
    const { result, readings } = await withReadings(this.sources, () => run(recording));
    const { calls } = recorder;
    const trees = commands.map(({ tree }) => ({
      loaded: tree.loaded,
      opened: tree.opened,
      answers: questionsTo(tree).map((asked): Answer => [asked, answerWithPath(tree, asked)]),
    }));
    const digests = digestsOfRead(trees, beganMs);
    // Only a run shows how a JVM with a coverage agent is started.
    const hasAgent = commands.some((each) => classesOf(each, commands).length > 0);
    return calls && digests && !hasAgent ? { result, inputs: { calls, readings, trees, digests } } : { result };
  }

  /** Returns whether these inputs are unchanged. If so, their files count as read by this process. */
  adopt({ calls, readings, trees, digests }: Inputs): boolean {
    const { commands } = this;
    const isSame =
      [...digests].every(([path, digest]) => digestOf(path) === digest) &&
      commands.every(({ tree }, at) =>
        trees[at]!.answers.every(([asked, was]) => answerWithPath(tree, asked) === was),
      ) &&
      areUnchanged(readings, this.sources) &&
      repeatsCalls(this.definition, calls);
    if (!isSame) return false;
    // Bundles, coverage and the kept runs of retests list these files.
    for (const [at, { tree }] of commands.entries())
      for (const how of ['loaded', 'opened'] as const)
        for (const [path, real] of trees[at]![how]) tree[how].set(path, real);
    return true;
  }

  /** Whether these have a secret that is not in the definition. Encryption with `key` protects only those that are. */
  hasOtherSecrets(shown: object, { calls, readings, trees }: Inputs): boolean {
    const files = this.programs.flatMap(({ given }) => given.map(([, content]) => content));
    const defined = textsIn([settingsOf(this.definition), files]);
    const own = knownSecrets().filter((secret) => defined.some((text) => text.includes(secret)));
    const asked = [...readings.flatMap(({ args }) => args), ...trees.flatMap(({ answers }) => answers.flat())];
    return [JSON.stringify(shown), ...new Set(textsIn(calls)), ...asked].some((text) => {
      const rest = own.reduce((left, secret) => left.replaceAll(secret, ' '), text);
      return masked(rest) !== rest;
    });
  }

  /** A key that only somebody with the whole definition and all these files can compute. Their digests are not enough. */
  secretOf({ readings, digests }: Inputs, salt: string): string {
    const secret = createHash('sha256').update(this.key).update(salt);
    for (const [path, digest] of digests) if (digest !== 'missing') secret.update(readFileSync(path));
    for (const content of contentsOf(readings, this.sources)) secret.update(content);
    return secret.digest('hex');
  }
}
