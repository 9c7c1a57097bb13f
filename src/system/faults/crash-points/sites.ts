/** Names the site of a file call. The name has no address and no line, so it outlasts a new build of the program. */

import { withoutSettings } from '../../../plan/publishing/file-names.ts';
import { masked } from '../../../plan/secrets/masking.ts';
import { bareName, writeSiteWords } from '../../../plan/site-words.ts';
import type { CallInProgress } from '../../../programs/kernel/call-watcher.ts';
import type { Thread } from '../../../programs/linux/tasks/tasks.ts';
import { memo } from '../../../sim/memo.ts';
import { mixString } from '../../../sim/mix.ts';
import { type Callers, type StackReader, UNKNOWN_CALLERS } from '../../code/stack-reader.ts';
import { type Naming, Stacks } from '../../code/stacks.ts';
import { wholeKindOfFile } from './file-kind.ts';

const SHOWN_CALLERS = 10;
/** A program that names its files after its data has no end of sites. */
const SITES_MAX = 1_000;

/** Every send of a Go program passes these packages. */
const GO_NETWORK = /^(net|tls)\./;

export interface Site {
  readonly id: string;
  readonly words: string;
  /** The innermost comes first. They have no package and no type. Inlined ones are left out, as in any plan. */
  readonly functions: readonly string[];
}

/** The form that may be published. */
export const kindOfFile = (path: string, hostNames: ReadonlySet<string>): string =>
  withoutSettings(wholeKindOfFile(path, hostNames));

/** A function is shown without its package and type if the one that it calls has the same package. */
function shownFunctions(names: readonly string[]): string[] {
  const paths = names.map((name) => name.split(/\.(?=[\w(])|::/));
  return paths.map((path, at) => (path[0] === paths[at - 1]?.[0] ? path.at(-1)! : names[at]!));
}

/** The type of a method of Go, C++ or Rust. Any other function stands for itself. */
const typeOf = (name: string): string => /^.*(\)\.|::)/.exec(name)?.[0] ?? name;

/**
 * Of several methods of one type in a row, the inner two say what is done, and the outermost how the type was called. Those
 * between them mostly dispatch, as the loops of a follower and a candidate do that call the same handler.
 */
export function withoutDispatch(names: readonly string[]): string[] {
  const types = names.map(typeOf);
  return names.filter((_, at) => [at - 2, at - 1, at + 1].some((other) => types[other] !== types[at]));
}

const withInlined = (names: readonly string[], { inlined }: Callers): string[] =>
  names.flatMap((name) => [...(inlined.get(name) ?? []), name]);

/** Inlined functions displace no other from the words, so that the accepted failures which name those still match. */
function siteOf(call: string, before: string | undefined, callers: Callers): Site {
  const names = withoutDispatch(callers.names);
  const shown = withInlined(names.slice(0, SHOWN_CALLERS), callers);
  return {
    id: (mixString(0, [call, before, ...withInlined(names, callers)].join('\n')) >>> 0).toString(36),
    words: writeSiteWords({
      call: withoutSettings(call),
      functions: shownFunctions(shown),
      after: before && withoutSettings(before),
    }),
    functions: names.slice(0, SHOWN_CALLERS).map(bareName),
  };
}

export class Sites {
  private readonly hostNames: ReadonlySet<string>;
  private readonly stacks: StackReader;
  private readonly known = new Map<string, Site>();
  private readonly kinds = new Map<string, string>();
  /** Equal stacks have the same number, which makes a shorter key than their names do. */
  private readonly stackNumbers = new WeakMap<Callers, number>();
  private stackCount = 0;
  private readonly numberOf = memo(() => this.stackCount++);
  private readonly senders = new WeakMap<Callers, Callers>();
  /** The latest call of each thread, or of each Node program. */
  private readonly latest = new WeakMap<object, string>();

  constructor(hostNames: readonly string[], naming?: Naming) {
    this.stacks = new Stacks(naming);
    this.hostNames = new Set(hostNames.length > 1 ? hostNames : []);
  }

  of({ name, path, owner }: CallInProgress, thread: Thread | undefined): Site | undefined {
    const callers = thread === undefined ? UNKNOWN_CALLERS : this.stacks.callersOf(thread);
    const shown = masked(path);
    if (!this.kinds.has(shown)) this.kinds.set(shown, wholeKindOfFile(shown, this.hostNames));
    const call = `${name} of ${this.kinds.get(shown)}`;
    const before = callers.areKnown ? undefined : this.latest.get(thread ?? owner);
    this.latest.set(thread ?? owner, call);
    return this.named(call, before, callers);
  }

  /** The words of a send tell it from the others, also where no functions are known. */
  ofSend(call: string, thread: Thread | undefined): Site | undefined {
    const all = thread === undefined ? UNKNOWN_CALLERS : this.stacks.callersOf(thread);
    const own = this.senders.get(all) ?? { ...all, names: all.names.filter((name) => !GO_NETWORK.test(name)) };
    this.senders.set(all, own);
    return this.named(call, undefined, own);
  }

  private named(call: string, before: string | undefined, callers: Callers): Site | undefined {
    if (!this.stackNumbers.has(callers))
      this.stackNumbers.set(callers, this.numberOf(withInlined(callers.names, callers).join('\n')));
    const key = `${call}\n${before ?? ''}\n${this.stackNumbers.get(callers)}`;
    if (!this.known.has(key) && this.known.size < SITES_MAX) this.known.set(key, siteOf(call, before, callers));
    return this.known.get(key);
  }
}
