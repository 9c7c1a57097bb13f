import { outside } from '../outside.ts';
import { life, perLife } from '../runtime/life.ts';
import { framesOf, here } from '../runtime/sites.ts';
import { unsupported } from '../runtime/unsupported.ts';
import type { Loose } from './files.ts';

/**
 * A native addon cannot run, but many are loaded and never called. Such a program gets a placeholder that fails when it is
 * used. Code that can catch the error of loading still gets that error, because it may fall back to JavaScript.
 */

interface Attempt {
  readonly what: string;
  /** The line of the package that loads it. */
  readonly site: string;
}

const state = perLife(() => ({
  /** The addons that were asked for in vain, and the placeholders that were used. */
  failures: [] as Attempt[],
  /** The stacks of the calls of `import()` whose modules are loading. */
  imports: new Set<object>(),
}));

function captured(): object {
  const [holder, limit] = [{}, Error.stackTraceLimit];
  Error.stackTraceLimit = Infinity;
  Error.captureStackTrace(holder);
  Error.stackTraceLimit = limit;
  return holder;
}

/** What surrounds each call on a stack, from the innermost to the outermost. */
function surroundings(stack: object) {
  const frames = framesOf(stack).filter((frame) => !frame.isAsync() && frame.getFileName()?.startsWith('/'));
  return frames.map((frame) =>
    outside.scripts.around(frame.getFileName()!, frame.getLineNumber()!, frame.getColumnNumber()!),
  );
}

const goesUncaught = (calls: ReturnType<typeof surroundings>): boolean =>
  calls.every(({ mayCatch }) => !mayCatch) && calls.at(-1)?.isTopLevel !== false;

/** Whether an error that is thrown here would end the program while it loads its modules. */
export function isFatalHere(): boolean {
  const imports = [...state().imports].map((stack: Loose) => (stack.calls ??= surroundings(stack)));
  return goesUncaught(surroundings(captured())) && imports.every((calls) => calls[0]?.isAwaited && goesUncaught(calls));
}

/** Says that `import()` is called. Its modules begin to load only later, and what loads until then is no part of it. */
export function importing(): { begins(): void; ends(): void } {
  const [{ imports }, stack] = [state(), captured()];
  return { begins: () => void imports.add(stack), ends: () => void imports.delete(stack) };
}

const placeholders = new WeakSet<object>();
export const isPlaceholder = (value: unknown): boolean => placeholders.has(value as object);

/** Any property of it is a placeholder too. To call one, to list the exports, or to take one for a value, is a use. */
function placeholder(attempt: Attempt, isRoot: boolean): Loose {
  const use = (): never => {
    state().failures.push(attempt);
    const caller = here();
    const site = caller.includes('node_modules/') || attempt.site === '' ? caller : `${caller} via ${attempt.site}`;
    return unsupported(attempt.what, site, { code: 'native-addon', site });
  };
  const members = new Map<string | symbol, unknown>([
    [Symbol.toPrimitive, use],
    ['then', undefined],
    // Compilers then take the module as it is, and do not copy its exports.
    ['__esModule', true],
  ]);
  // A bound function can be constructed, and has no fixed properties that a proxy must report.
  const made: object = new Proxy(function addon() {}.bind(null), {
    apply: use,
    construct: use,
    ownKeys: (target) => (isRoot ? use() : Reflect.ownKeys(target)),
    has: (target, key) => typeof key === 'string' || key in target,
    get(target, key) {
      if (!members.has(key) && (typeof key === 'symbol' || key in target)) return Reflect.get(target, key);
      if (!members.has(key)) members.set(key, placeholder(attempt, false));
      return members.get(key);
    },
    set: (_, key, value, receiver) =>
      receiver === made
        ? Boolean(members.set(key, value))
        : Reflect.defineProperty(receiver, key, { value, writable: true, enumerable: true, configurable: true }),
  });
  placeholders.add(made);
  return made;
}

function standIn(attempt: Attempt): unknown {
  life.host.caveat(`A placeholder stood for ${attempt.what}. Whatever loading it does was left out.`);
  return placeholder(attempt, true);
}

function attemptAt(path: string): Attempt {
  const site = here().split(' via ').at(-1)!;
  return {
    what: `the native addon ${path.replace(/^.*\/(?=node_modules\/)/, '')}`,
    site: site.includes('node_modules/') ? site : '',
  };
}

/** The exports of a `.node` file. */
export function loadAddon(path: string): unknown {
  const attempt = attemptAt(path);
  if (isFatalHere() && life.host.isOffered()) return standIn(attempt);
  state().failures.push(attempt);
  const site = here();
  return unsupported(attempt.what, site, { code: 'native-addon', site });
}

/** A package has asked for a `.node` file that is not there, as when it was installed on another platform than Linux. */
export function noteMissingAddon(path: string): void {
  state().failures.push(attemptAt(path));
}

/**
 * Runs a module of a package. Many try one addon after the other and then throw an error of their own, or call their addon
 * as they load. If that would end the program, the whole module becomes a placeholder.
 */
export function loadInstalled(module: Loose, load: () => void): void {
  const { failures } = state();
  const before = failures.length;
  try {
    load();
    // It has done without, so a later error has another cause.
    failures.length = before;
  } catch (error) {
    if (failures.length === before || life.isOver || !isFatalHere() || !life.host.isOffered()) throw error;
    module.exports = standIn(failures.splice(before)[0]!);
    module.loaded = true;
  }
}
