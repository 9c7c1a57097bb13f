/** Gives a crash a place of its own. A start script and a function that panics for others are the same for many bugs. */
import { fileOfOffset } from '../../plan/own-code.ts';
import type { CodeStack } from '../../sim/events.ts';
import { crashedFunction, firstStackIn, ownFunctions, printedFunctions } from './crashed-function.ts';
import { type Crash, type CrashPlace, FRAMES_SHOWN, placeOf, reportStart } from './last-words.ts';
import { framesIn, TRACEBACK } from './runtimes.ts';
import type { CrashScene } from './surroundings.ts';
import { javaStackAt, tracebacksAround } from './thrown-stacks.ts';

/** Functions that only stop the program, and those of loggers. A package `log` may be the replicated log itself. */
const WRAPPERS = [
  /(panic|fatal|assert|unreachable|(and|or)_?die)\w*$/i,
  /(^|[.:])(die|must|fail|bail|bug|crash|abort|throw|crit|critical|check|ensure|invariant)_?(f|ln|(no_?)?err(or)?|on|if|not|now)?$/i,
  /(\b([kg]log|logging|logutils?)|logger\)?)(\.|::)/i,
];
/** Go adds these to the name of a generic function and of a closure. */
const GO_SUFFIX = /\[\.\.\.\]|\.func[.\d]+$/g;
/** The functions of these loggers are left out of a stack, but their files are not. */
const LOGGER_FILE = /^(zerolog|slog)[@/]/;
/** A runtime's report of a signal. The stack that it prints ends where native code begins. */
const ABOUT_SIGNAL = /\b(SIG[A-Z]+)\b|^fatal error: unexpected signal|^Fatal Python error: /;
/** In a static executable, three or four functions of the C library come before the caller of `abort`. */
const OFFSETS_OF_STATIC_ABORT = 6;

export interface Place extends CrashPlace {
  /** A line of the source, or else an executable or library. It is '' for a crash of a script itself. */
  readonly site: string;
  /** Of chained tracebacks, the error of the last one. */
  readonly error?: string;
  /** The kind of error and the function of the first one. */
  readonly causedBy?: string;
}

const isWrapper = (name: string): boolean => WRAPPERS.some((pattern) => pattern.test(name.replace(GO_SUFFIX, '')));

function ofFunctions(names: readonly string[], frames: readonly string[]): CrashPlace {
  return { frames, inFunction: crashedFunction(names), functions: ownFunctions(names) };
}

/** The place from which a wrapper was called, if the crash is in one. */
function behindWrappers({ stackLines, frames }: Crash, own: CodeStack): CrashPlace | undefined {
  const lines = firstStackIn(stackLines);
  const printed = printedFunctions(lines);
  const names = printed.length > 0 ? printed : own.map(({ name }) => name);
  const caller = names.findIndex((name) => !isWrapper(name));
  if (caller < 0 || (caller === 0 && !LOGGER_FILE.test(frames[0]!))) return undefined;
  if (printed.length === 0) return ofFunctions(names.slice(caller), framesIn([own[caller]!.source]));
  const start = lines.findIndex((_, at) => printedFunctions(lines.slice(at + 1)).length < printed.length - caller);
  return placeOf(lines.slice(start), {});
}

/** Nothing shows whether a function without a name aborts for others, so its caller is part of the place. */
function ofScene({ signal, file, functions, hasLeftRuntime }: CrashScene): CrashPlace {
  const place = ofFunctions(functions, []);
  if (signal !== 'SIGABRT' || fileOfOffset(place.inFunction) === undefined) return place;
  const nearest = functions.slice(0, hasLeftRuntime ? 2 : OFFSETS_OF_STATIC_ABORT);
  return { ...place, inFunction: nearest.filter((name) => (fileOfOffset(name) ?? file) === file).join(' < ') };
}

/** `own` has the user's own functions on the stack of the thread, and `program` is the executable that has ended. */
export function ownPlaceOf(crash: Crash, own: CodeStack, scene: CrashScene | undefined, program: string): Place {
  const [isAboutSignal, named = scene?.signal] = ABOUT_SIGNAL.exec(crash.error) ?? [];
  // A handler that reports one signal may then raise another, always in the same place.
  const isRelevant = scene !== undefined && (named === scene.signal || named === crash.error);
  const isNative = isRelevant && scene.functions.length > 0 && !(scene.isInOwnCode && crash.inFunction !== '');
  if (isNative && (isAboutSignal || crash.frames.length === 0)) return { ...ofScene(scene), site: scene.file };
  if (crash.frames.length === 0) return { ...crash, site: (isRelevant && scene.file) || program };
  const caller = behindWrappers(crash, own);
  const place = caller?.frames.length ? caller : crash;
  return { ...place, site: place.frames[0]! };
}

/** A Python function may have any name, so none is taken for a wrapper. */
function ofTracebacks(lines: readonly string[], at: number): Place | undefined {
  const chain = tracebacksAround(lines, at);
  const last = chain.findLast(({ frames }) => frames.length > 0);
  if (last === undefined) return undefined;
  const [first] = chain;
  const { frames, functions } = last;
  const where = first!.functions.length > 0 ? ` in ${first!.functions[0]} (${first!.frames[0] ?? 'a package'})` : '';
  return {
    site: frames[0]!,
    frames: frames.slice(0, FRAMES_SHOWN),
    inFunction: crashedFunction(functions),
    functions,
    error: chain.at(-1)!.error,
    ...(first !== last && { causedBy: first!.error.replace(/:.*/, '') + where }),
  };
}

/** The JVM and Python print several stacks for one exception. Undefined for any other crash. */
export function thrownPlaceOf(crash: Crash, lines: readonly string[]): Place | undefined {
  const start = reportStart(lines);
  const traceback = [start, start + 1].find((at) => TRACEBACK.test(lines[at] ?? ''));
  if (traceback !== undefined) return ofTracebacks(lines, traceback);
  const stackLines = lines[start]?.startsWith('Exception in thread ') ? javaStackAt(lines, start) : [];
  const place = placeOf(stackLines, {});
  if (place.frames.length === 0) return undefined;
  const { frames, inFunction, functions, site } = ownPlaceOf({ ...crash, ...place, stackLines }, [], undefined, '');
  return { frames, inFunction, functions, site };
}
