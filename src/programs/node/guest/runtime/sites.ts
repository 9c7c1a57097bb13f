import { printedFrames } from '../../../../plan/thrown-stack.ts';
import type { CodeStack, RuntimeEvent } from '../../../../sim/events.ts';
import { outside } from '../outside.ts';
import { life, type Origin } from './life.ts';

/** The name of the script that this folder is bundled into. */
const GUEST = 'node:firedrill';
/** V8 counts the frames of firedrill and of its caller too. With so many, those of `await` still fit in behind them. */
const FRAMES = 100;
/** A site is a part of a result, and must not depend on how many frames the caller of the simulation has. */
const FRAMES_OF_SITE = 1_000;
/** As many as Node shows. */
const FRAMES_SHOWN = 10;

type Frame = NodeJS.CallSite;
type Prepare = (error: Error, frames: Frame[]) => unknown;

/** A program may send a stack somewhere, so a stack must not depend on who runs the simulation, or from which folder. */
function ownFrames(frames: readonly Frame[]): Frame[] {
  const own: Frame[] = [];
  const showsAwaits = Error.stackTraceLimit >= FRAMES;
  let isOutside = false;
  for (let at = 0; at < frames.length; at++) {
    const frame = frames[at]!;
    const file = frame.getFileName() ?? '';
    isOutside ||= file === GUEST && frame.getFunctionName() === 'takeTurn';
    if (frame.isAsync() ? !showsAwaits : isOutside) continue;
    if (file === GUEST || file.startsWith(outside.root)) continue;
    if (outside.http === 'node' || !file.startsWith('node:')) own.push(frame);
  }
  return own;
}

function placeOf(frame: Frame): string | null {
  return life?.host.locate(frame.getFileName() ?? '', frame.getLineNumber() ?? 0, frame.getColumnNumber() ?? 0) ?? null;
}

/** The short name in traces of each file that a stack has named. */
const shortNames = new Map<string, string>();

export const forgetShortNames = (): void => shortNames.clear();

/** A frame as Node shows it, but with the line and column of the source. */
function lineOf(frame: Frame): string {
  const text = String(frame);
  const place = placeOf(frame);
  if (place === null) return text;
  const [, name = '', position] = /^(.*)(:\d+:\d+)$/.exec(place) ?? [];
  const file = frame.getFileName() ?? '';
  shortNames.set(file, name);
  return text.replace(`${file}:${frame.getLineNumber()}:${frame.getColumnNumber()}`, () => file + position);
}

/** Stands for the mark that Node's library puts on its errors, which is known once that is loaded. */
export const nodeErrors = { mark: Symbol() };

function formatStack(error: Error, frames: Frame[]): string {
  const { name, code, message } = error as NodeJS.ErrnoException;
  let text = nodeErrors.mark in error ? `${name} [${code}]: ${message}` : Error.prototype.toString.call(error);
  const isOwnCode = (frame: Frame) => !/node_modules\/|^node:/.test(frame.getFileName() ?? 'node:');
  // The first line of the user's own code names a crash, however deep a framework has buried it.
  const firstOwn = frames.findIndex(isOwnCode);
  const limit = Error.stackTraceLimit === FRAMES ? FRAMES_SHOWN : Infinity;
  for (const [at, frame] of frames.entries()) if (at < limit || at === firstOwn) text += `\n    at ${lineOf(frame)}`;
  return text;
}

const usual: Prepare = (error, frames) => formatStack(error, ownFrames(frames));
const wrappers = new WeakSet<object>([usual]);
let prepare = usual;

/** Whatever function a program installs as `Error.prepareStackTrace` sees only the program's own frames. */
export function installStacks(): void {
  Error.stackTraceLimit = FRAMES;
  Object.defineProperty(Error, 'prepareStackTrace', {
    configurable: true,
    get: () => prepare,
    set(given: Prepare) {
      if (typeof given !== 'function') prepare = usual;
      else if (wrappers.has(given)) prepare = given;
      else wrappers.add((prepare = (error, frames) => given(error, ownFrames(frames))));
    },
  });
}

/**
 * `Error` for the parts of Node's library that make one for every timeout and every closed connection. Their stacks hold
 * no line of the program, and to walk through all frames would cost a tenth of a run.
 */
export function ShallowError(...args: unknown[]): Error {
  const limit = Error.stackTraceLimit;
  Error.stackTraceLimit = Math.min(limit, FRAMES_SHOWN);
  const error = Reflect.construct(Error, args, new.target ?? ShallowError);
  Error.stackTraceLimit = limit;
  return error;
}
ShallowError.prototype = Error.prototype;
Object.setPrototypeOf(ShallowError, Error);

export function resetStacks(): void {
  prepare = usual;
}

/** The frames of the program and of Node's library that are on the stack now. */
export function framesHere(): Frame[] {
  const limit = Error.stackTraceLimit;
  Error.stackTraceLimit = FRAMES_OF_SITE;
  const error = new Error();
  Error.stackTraceLimit = limit;
  return framesOf(error);
}

/** The same of a stack that was captured earlier and has not been read since. */
export function framesOf(captured: { readonly stack?: unknown }): Frame[] {
  const [before, limit] = [prepare, Error.stackTraceLimit];
  prepare = (_, frames) => ownFrames(frames);
  Error.stackTraceLimit = FRAMES;
  const { stack } = captured;
  prepare = before;
  Error.stackTraceLimit = limit;
  return Array.isArray(stack) ? stack : [];
}

/** The innermost file and line; where that is a package's, also the user's line that led there. */
function siteAmong(places: readonly string[]): string {
  const own = places.find((place) => !place.includes('node_modules/'));
  return own === undefined || own === places[0] ? (places[0] ?? '') : `${own} via ${places[0]}`;
}

/** The frames of a printed stack that are in the program's files, from the innermost. */
export function framesIn(stack: unknown): CodeStack {
  return printedFrames(stack).flatMap(({ name, file, line, column }) => {
    const located = life.host.locate(file, line, column);
    // A stack that another process has sent names files that this realm may never have seen.
    const short = shortNames.get(file) ?? located?.replace(/:\d+:\d+$/, '');
    // A program that formats stacks by itself has the places of the generated code.
    const source = prepare === usual ? short && `${short}:${line}` : located?.replace(/:\d+$/, '');
    return source ? { name, source } : [];
  });
}

export const siteIn = (frames: CodeStack): string => siteAmong(frames.map(({ source }) => source));

export function siteOf(frames: readonly Frame[]): string {
  return siteAmong(frames.flatMap((frame) => placeOf(frame)?.replace(/:\d+$/, '') ?? []));
}

/** The program's line that is running, or else the one that led to this callback. */
export function here(): string {
  return originHere().site;
}

export function originHere(): Origin {
  const frames = framesHere();
  const site = siteOf(frames);
  if (isOwn(site)) return originOf(site, frames);
  const cause = causeOfJob();
  if (cause === undefined) return originInPackages(site, frames);
  const line = siteOf(cause).split(' via ')[0]!;
  return originOf(site === '' ? line : `${line} via ${site}`, cause);
}

/** The drivers, pools, query builders and ORMs of stores, which only pass on what their caller asks for. */
const STORE_LIBRARY =
  /node_modules\/(pg(-(pool|promise|cursor|query-stream|protocol))?|postgres|mysql2?|knex|tarn|generic-pool|bluebird|objection|bookshelf|sequelize|retry-as-promised|typeorm|drizzle-orm|kysely|slonik|ioredis|redis|mongodb|mongoose|kareem|mquery|@(redis|prisma|mikro-orm|sequelize)\/[^/]+)\/(?!.*node_modules\/)/;

/** No line of the user's leads here, as when the whole service is a package. A statement is then named after the driver's caller. */
function originInPackages(site: string, frames: readonly Frame[]): Origin {
  const { origin } = life;
  let line = callerAmong(frames);
  for (let job = life.job, count = 0; line === '' && job !== undefined && count < JOBS_MAX; job = job.cause, count++)
    line = callerAmong(framesOf(job));
  // The origin of a callback may be as old as the start of the program, so a caller says more.
  if (line !== '') return { site: origin.site || site, statement: line };
  return origin.site === '' ? { site, statement: site } : origin;
}

function callerAmong(frames: readonly Frame[]): string {
  const lines = frames.map((frame) => siteOf([frame])).filter((line) => line !== '' && !STORE_LIBRARY.test(line));
  const caller = lines.find((line) => line !== lines[0]);
  return caller === undefined ? (lines[0] ?? '') : `${lines[0]} from ${caller}`;
}

/** Most origins never lead to a statement, so its frames are looked at only when it is asked for. */
function originOf(site: string, frames: readonly Frame[]): Origin {
  return {
    site,
    get statement() {
      return statementSite(site, frames);
    },
  };
}

/**
 * Two lines of the user's code. It is `route.js:12 via db.js:5` where the inner line only passes the statement on, and
 * `users.js:7 via pg/lib/client.js:9 from route.js:12` where the inner line has written it.
 */
function statementSite(site: string, frames: readonly Frame[]): string {
  const own = frames.filter((frame) => isOwn(siteOf([frame])));
  const lines = own.map((frame) => siteOf([frame]));
  const author = own.findIndex((frame) => !life.host.isWrapper(frame.getFileName() ?? '', frame.getLineNumber() ?? 0));
  if (author > 0 && lines[author] !== lines[0]) return `${lines[author]} via ${lines[0]}`;
  const caller = lines.find((line) => line !== lines[0]);
  return caller === undefined ? site : `${site} from ${caller}`;
}

const isOwn = (site: string): boolean => site !== '' && !/^\S*node_modules\//.test(site);

/** A line that lies more promises back says little about what a library does now. */
const JOBS_MAX = 6;

/** The queries of postgres.js and of query builders start when they are awaited, and then no frame leads to their caller. */
function causeOfJob(): Frame[] | undefined {
  for (let job = life.job, count = 0; job !== undefined && count < JOBS_MAX; job = job.cause, count++) {
    const frames = framesOf(job);
    if (isOwn(siteOf(frames))) return frames;
  }
  return undefined;
}

/** {@link here}, if anybody will read it. */
export function recordedSite(): string {
  return life.host.isRecording ? here() : '';
}

/** A line for the story of the run. */
export function note(text: () => string, site?: string, event?: RuntimeEvent): void {
  if (life.host.isRecording) life.host.note(text(), site ?? here(), event);
}
