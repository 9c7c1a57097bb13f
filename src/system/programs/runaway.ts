import { once } from 'node:events';
import type { Session } from 'node:inspector';
import { getHeapStatistics } from 'node:v8';
import { runInThisContext } from 'node:vm';
import { isMainThread, Worker } from 'node:worker_threads';
import type { Finding } from '../../plan/result.ts';
import { UserError } from '../../plan/user-error.ts';
import type { Image } from '../../programs/node/realm/image.ts';

/** The processor time that one turn of a program may take, unless FIREDRILL_TURN_SECONDS says otherwise. */
const TURN_SECONDS = 10;

/** The places in the memory that both threads share. The first two are the kernel's `Pulse`. */
const [TURN, HOST, RUN, RESIDENT_MB, LIMIT_MS, REPORT_BYTES, LABEL_BYTES, WORDS] = [0, 1, 2, 3, 4, 5, 6, 8];
const TEXT_BYTES = 131_072;

/**
 * The second thread. It looks at the pulse, and uses the inspector only when something is wrong: to read the stack, and
 * to end the execution. It is text because it must run from sources and from a build alike.
 */
const SOURCE = `
  const { workerData: { buffer, heapBytes, canStop, ours } } = require('node:worker_threads');
  const shared = new Int32Array(buffer, 0, ${WORDS});
  const label = Buffer.from(buffer, ${4 * WORDS}, ${TEXT_BYTES});
  const report = Buffer.from(buffer, ${4 * WORDS + TEXT_BYTES});
  const cpuMs = () => { const { user, system } = process.cpuUsage(); return (user + system) / 1000; };

  function warn(what, host) {
    const { seed, hosts } = JSON.parse(label.toString('utf8', 0, shared[${LABEL_BYTES}]));
    require('node:fs').writeSync(2, 'firedrill: seed ' + seed + ', host ' + hosts[host] + ': ' + what + '\\n');
  }

  async function stop(cause, run, isOneTurn, isWrong) {
    const session = new (require('node:inspector/promises').Session)();
    const urls = new Map();
    const alive = setInterval(() => {}, 1000);
    session.connectToMainThread();
    session.on('Debugger.scriptParsed', ({ params }) => urls.set(params.scriptId, params.url));
    const stackAfter = async (...methods) => {
      // An empty loop has no statement at which a step could end.
      const timer = setInterval(() => session.post('Debugger.pause').catch(() => {}), 200);
      const paused = new Promise((resolve) => session.once('Debugger.paused', resolve));
      const [{ params }] = await Promise.all([paused, ...methods.map((method) => session.post(method))]);
      clearInterval(timer);
      return params.callFrames.map(({ location: at, functionName }) => [urls.get(at.scriptId) ?? '', at.lineNumber + 1, at.columnNumber + 1, functionName]);
    };
    let frames = await stackAfter('Debugger.enable', 'Debugger.pause');
    const isInTurn = () => shared[${RUN}] === run && shared[${HOST}] >= 0;
    if (isInTurn() && isWrong(frames, await session.post('Runtime.getHeapUsage'))) {
      // V8 aborts when a termination meets a promise hook. Steps lead into the program's own code, and so to its line.
      for (let step = 0; step < 1000 && isInTurn() && !isOfProgram(frames[0]); step++)
        frames = await stackAfter('Debugger.stepInto');
      if (isInTurn() && isOfProgram(frames[0])) {
        shared[${REPORT_BYTES}] = report.write(JSON.stringify({ cause, isOneTurn, host: shared[${HOST}], frames: frames.slice(0, 30) }));
        await session.post('Debugger.resume', { terminateOnResume: true });
      }
    }
    session.disconnect();
    clearInterval(alive);
  }

  const isOfProgram = ([url]) => !/^(node:|firedrill:|$)/.test(url) && !url.startsWith(ours);
  // Compiling a module and making a context may take long, and are not the program's doing.
  const isCompiling = ([url, , , name]) =>
    /\\/(src|dist)\\/node\\/(loading\\/(translate|typescript)|realm\\/cached-scripts)\\.[jt]s$/.test(url) ||
    (name === 'Realm' && url.startsWith(ours));

  // The driver of a workload is a program of ours. It has no endless loop, but on a slow machine its start takes long.
  const isOfDriver = (frames) => {
    const programs = frames.filter(isOfProgram);
    return programs.length > 0 && programs.every(([url]) => /^(file:\\/\\/)?\\/firedrill\\/node_modules\\//.test(url));
  };
  const mayLoop = (frames) => !frames.some(isCompiling) && !isOfDriver(frames);

  (async () => {
    for (let run = 0, turn = 0, sinceMs = -1, grownMax = 0, hasWarned = false, grownBefore = 0; ; ) {
      if (shared[${RUN}] % 2 === 0) Atomics.wait(shared, ${RUN}, shared[${RUN}] & ~1);
      Atomics.wait(shared, ${WORDS - 1}, 0, 20);
      if (run !== shared[${RUN}]) [run, grownMax, hasWarned] = [shared[${RUN}], heapBytes / 4, false];
      const host = shared[${HOST}];
      if (host < 0) continue;
      const grown = process.memoryUsage.rss() - shared[${RESIDENT_MB}] * 2 ** 20;
      if (turn !== shared[${TURN}]) grownBefore = grown;
      if (grown > grownMax) {
        grownMax = grown + heapBytes / 20;
        if (!hasWarned) warn('memory has grown by ' + Math.round(grown / 2 ** 20) + ' MB in this run', host);
        hasWarned = true;
        const isFull = (_, { usedSize }) => usedSize > heapBytes * 0.4 || grown > Math.max(heapBytes, 2 ** 31);
        if (canStop) await stop('memory', run, grown - grownBefore > heapBytes / 8, isFull);
      }
      if (turn !== shared[${TURN}]) [turn, sinceMs] = [shared[${TURN}], -1];
      else if (sinceMs < 0) sinceMs = cpuMs();
      else if (cpuMs() - sinceMs > shared[${LIMIT_MS}]) {
        if (canStop) await stop('loop', run, true, (frames) => turn === shared[${TURN}] && mayLoop(frames));
        else warn('a program does not return to the event loop', host);
        sinceMs = -1;
      }
    }
  })();`;

/** What the watchdog has stopped. Frames are script, line and column, the innermost first. */
export interface Runaway {
  readonly cause: 'loop' | 'memory';
  /** Whether one turn of the program is to blame. A run that grows slowly is stopped at another event each time. */
  readonly isOneTurn: boolean;
  readonly host: number;
  readonly frames: readonly [script: string, line: number, column: number][];
}

const ENTRY = Symbol.for('firedrill.watchedRun');

/**
 * Stops a program that never returns to its event loop or that fills the heap. A `vm` timeout would start a thread for
 * every turn and name no line. Here a turn costs two stores, and a run one call through the inspector, which is the only
 * place where a termination from another thread can be caught.
 */
class Watchdog {
  readonly online: Promise<unknown>;
  readonly pulse: Int32Array;
  private readonly buffer = new SharedArrayBuffer(4 * WORDS + 2 * TEXT_BYTES);
  private readonly inspector = process.features.inspector ? process.getBuiltinModule('node:inspector') : undefined;
  /** Jest loads modules in a context of its own, whose globals the inspector does not see. */
  private readonly mainGlobal: object = runInThisContext('globalThis');
  private readonly session: Session | undefined;

  constructor() {
    const { buffer, inspector } = this;
    this.pulse = new Int32Array(buffer, 0, WORDS);
    this.session = inspector && isMainThread ? new inspector.Session() : undefined;
    this.session?.connect();
    const ours = new URL('../../', import.meta.url).href;
    const workerData = {
      ours,
      buffer,
      heapBytes: getHeapStatistics().heap_size_limit,
      canStop: this.session !== undefined,
    };
    const worker = new Worker(SOURCE, { eval: true, workerData, execArgv: [], env: {} });
    this.online = once(worker, 'online').then(() => worker.unref());
  }

  /** Returns what `run` returns, or what was stopped. Nothing is stopped while a debugger may be attached. */
  watch<Result>(seed: number, hosts: readonly string[], run: () => Result): { result: Result } | Runaway {
    const { pulse, buffer } = this;
    if (this.inspector?.url() !== undefined) return { result: run() };
    pulse[LABEL_BYTES] = Buffer.from(buffer, 4 * WORDS, TEXT_BYTES).write(JSON.stringify({ seed, hosts }));
    pulse[RESIDENT_MB] = process.memoryUsage.rss() / 2 ** 20;
    pulse[LIMIT_MS] = turnSeconds() * 1_000;
    pulse[HOST] = -1;
    pulse[REPORT_BYTES] = 0;
    Atomics.add(pulse, RUN, 1);
    Atomics.notify(pulse, RUN);
    try {
      return (
        this.stoppable(run) ?? JSON.parse(Buffer.from(buffer, 4 * WORDS + TEXT_BYTES, pulse[REPORT_BYTES]).toString())
      );
    } finally {
      pulse[HOST] = -1;
      Atomics.add(pulse, RUN, 1);
    }
  }

  private stoppable<Result>(run: () => Result): { result: Result } | undefined {
    if (this.session === undefined) return { result: run() };
    let ending: { result: Result } | { error: unknown } | undefined;
    Reflect.set(this.mainGlobal, ENTRY, () => {
      Reflect.deleteProperty(this.mainGlobal, ENTRY);
      try {
        ending = { result: run() };
      } catch (error) {
        ending = { error };
      }
    });
    this.session.post('Runtime.evaluate', { expression: `globalThis[Symbol.for('${ENTRY.description}')]()` });
    if (ending !== undefined && 'error' in ending) throw ending.error;
    return ending;
  }
}

export function turnSeconds(): number {
  const text = process.env['FIREDRILL_TURN_SECONDS'] || TURN_SECONDS;
  if (Number(text) > 0 && Number(text) <= 1_000_000) return Number(text);
  throw new UserError(`FIREDRILL_TURN_SECONDS is ${text}`, 'give seconds above 0 and up to 1000000');
}

let only: Watchdog | undefined;

/** The watchdog of this process. */
export function watchdog(): Watchdog {
  return (only ??= new Watchdog());
}

/** The line at which a program was stopped. `images` are the programs of the host. */
export function runawayPlace({ frames }: Runaway, images: readonly Image[]): string {
  const places = frames.flatMap(([url, line, column]) =>
    images.map(
      ({ locate }) => locate(url, line, column) ?? locate(decodeURI(url.replace(/^file:\/\//, '')), line, column),
    ),
  );
  const place = places.find((each) => each && !each.includes('node_modules/')) ?? places.find(Boolean);
  return place?.replace(/:\d+$/, '') ?? images.map(({ name }) => name).join(' or ');
}

export function runawayAssumption(): string {
  return `no correct turn takes ${turnSeconds()} s of processor time or fills the heap; FIREDRILL_TURN_SECONDS raises the time`;
}

export function runawayError({ cause }: Runaway, place: string, host: string, seed: number): UserError {
  const where = `(host ${host}, seed ${seed})`;
  if (cause === 'memory')
    return new UserError(
      `${place}: the program keeps allocating memory, and was stopped before the heap was full ${where}`,
      'look for a runaway allocation; if the program needs that much, raise --max-old-space-size',
    );
  return new UserError(
    `${place}: the program has not returned to the event loop after ${turnSeconds()} s of processor time ${where}`,
    'look for an endless loop; if the work is that long, raise FIREDRILL_TURN_SECONDS',
    { code: 'long-turn' },
  );
}

/** Whether what the programs wait for may explain a finding. */
export const mayBeHang = ({ property }: Finding): boolean => property === 'INV-RECOVERS' || property === 'INV-CHECK';
