import { isBuiltin } from 'node:module';
import stream from 'node:stream';
import type { Guest, Main, Syscalls } from '../syscalls.ts';
import { loadEnvFile } from './fs/contents.ts';
import { guarded, installGlobals } from './globals.ts';
import { events } from './library/events.ts';
import { makeModule } from './modules.ts';
import { NodeLibrary, type Sources } from './node-http/library.ts';
import { coded, refuse, refusing } from './runtime/errors.ts';
import { Life, life, setLife } from './runtime/life.ts';
import { currentProcess, exit, onSignal, onUncaught, Process } from './runtime/process.ts';
import { nextUnhandled, onSettled } from './runtime/rejections.ts';
import { keep, restoreAll } from './runtime/snapshot.ts';

/** Node's exit code when nothing is left to do while a top-level `await` still waits. */
const UNSETTLED = 13;

const { set } = Reflect;

/** What `import *` gives of a module. */
function namespaceOf(module: object): object {
  const namespace = { default: module };
  for (const key of Object.keys(module))
    Object.defineProperty(namespace, key, { get: () => Reflect.get(module, key), enumerable: true });
  return Object.freeze(namespace);
}

/** The event loop of the program that lives in this realm, a turn at a time. */
export class EventLoop implements Guest {
  readonly onSettled = onSettled;
  readonly signal = onSignal;
  private readonly real: (name: string) => object;
  private readonly modules = new Map<string, object>();
  private readonly namespaces = new Map<unknown, object>();
  private readonly nodeLibrary: NodeLibrary | null;
  private missing: readonly string[] = [];
  private isLoaded = false;
  private isLeaving = false;

  constructor(outside: typeof globalThis, real: (name: string) => object, sources: Sources | null) {
    this.real = real;
    installGlobals(outside);
    this.nodeLibrary = sources && new NodeLibrary(sources, real, (name) => this.load(name));
    this.nodeLibrary?.installGlobals();
    keep(globalThis);
    keep(Process);
    // `process` leads to these without an import.
    for (const name of ['events', 'stream']) this.load(name);
  }

  begin(host: Syscalls, main: Main, missing: readonly string[]): void {
    setLife(new Life(host));
    this.missing = missing;
    this.isLoaded = this.isLeaving = false;
    events.defaultMaxListeners = 10;
    stream.setDefaultHighWaterMark(false, 65_536);
    stream.setDefaultHighWaterMark(true, 16);
    const getBuiltinModule = (name: string) => (isBuiltin(name) ? this.load(name) : undefined);
    set(globalThis, 'process', Object.assign(currentProcess(), { getBuiltinModule, loadEnvFile }));
    const require = Object.assign((name: string) => this.load(name), {
      cache: {},
      namespaceOf: (module: unknown) => this.namespaces.get(module),
      resolve: refusing('require.resolve'),
    });
    main(require, host.argv[0] as string).then(() => (this.isLoaded = true), onUncaught);
  }

  call(action: () => void): void {
    life.readings = 0;
    guarded(action);
    while (life.ticks.length > 0 && !life.isOver) {
      const { ticks } = life;
      life.ticks = [];
      for (const tick of ticks) guarded(tick);
    }
  }

  settle(): boolean {
    if (life.ticks.length > 0 && !life.isOver) return this.goOn(() => {});
    const unhandled = nextUnhandled();
    if (life.isOver) return unhandled !== undefined;
    if (unhandled !== undefined) {
      return this.goOn(
        () =>
          currentProcess().emit('unhandledRejection', ...unhandled) || onUncaught(unhandled[0], 'unhandledRejection'),
      );
    }
    if (life.holds > 0) return (this.isLeaving = false);
    const process = currentProcess();
    if (this.isLeaving) return this.goOn(() => exit(process.exitCode ?? (this.isLoaded ? 0 : UNSETTLED)));
    this.isLeaving = true;
    return this.goOn(() => process.emit('beforeExit', process.exitCode ?? 0));
  }

  end(): boolean {
    // Each life has its own; the global object is the dearest to restore.
    set(globalThis, 'process', undefined);
    const isWhole = restoreAll();
    for (let at = 0; at < life.borrowed.length; at++) life.borrowed[at]!.close();
    setLife(undefined);
    return isWhole;
  }

  private goOn(action: () => void): true {
    this.call(action);
    return true;
  }

  private load(specifier: string): object {
    const name = specifier.replace(/^node:/, '');
    if (name === 'process') return currentProcess();
    if (this.nodeLibrary !== null && /^(http$|_http_)/.test(name)) return this.nodeLibrary.require(name);
    if (this.missing.includes(specifier)) throw coded('MODULE_NOT_FOUND', `Cannot find module '${specifier}'`);
    if (!isBuiltin(specifier) && name !== 'firedrill/probes') {
      refuse(name.endsWith('.node') ? `the native addon ${name}` : `loading a module whose name is computed (${name})`);
    }
    let made = this.modules.get(name);
    if (made === undefined) {
      made = makeModule(name, this.real, (other) => this.load(other));
      this.modules.set(name, made);
      this.namespaces.set(made, namespaceOf(made));
      keep(made);
      // Requests and responses lead to sockets.
      if (name === 'http') this.load('net');
    }
    return made;
  }
}
