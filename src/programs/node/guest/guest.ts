import { isBuiltin } from 'node:module';
import type { Guest, Syscalls } from '../syscalls.ts';
import { listeners, watchPromises } from './bindings/async.ts';
import { BINDINGS } from './bindings/table.ts';
import { installGlobals } from './globals.ts';
import { builtin, offer } from './library/builtins.ts';
import { AMENDED, REPLACED } from './library/changes.ts';
import { assemble, evaluate, loading, process, required } from './library/library.ts';
import { beginProcess, completeProcess, describeProcess } from './library/process.ts';
import { resetVariables } from './library/variables.ts';
import { setSources } from './loader/files.ts';
import { installLoader, Module, runMain } from './loader/loader.ts';
import { outside } from './outside.ts';
import { offerPrismaEngine } from './prisma/engine.ts';
import { beginChild } from './processes/begin.ts';
import { onSignal, onUncaught } from './runtime/ending.ts';
import { tameLanguage } from './runtime/language.ts';
import { Life, life, setLife } from './runtime/life.ts';
import { endTurn, loop, resetLoop, step, timersBinding } from './runtime/loop.ts';
import { forgetShortNames, resetStacks } from './runtime/sites.ts';
import { keep, keepTree, restoreAll } from './runtime/snapshot.ts';
import { noteWaits, watchWaits } from './trace/waits.ts';

/** Starts Node within this realm, once for all the lives that it will serve. */
function startNode(): void {
  tameLanguage();
  installLoader(outside.files, builtin);
  offerPrismaEngine();
  assemble({ bindings: BINDINGS, replaced: REPLACED, amended: AMENDED });
  loading(() => {
    evaluate('internal/per_context/primordials', { exports: {} }, {}, () => {});
    describeProcess();
    completeProcess();
    process.getBuiltinModule = (name: string) => (isBuiltin(name) ? builtin(name) : undefined);
    // To ask makes the library choose its way of keeping asynchronous context.
    required('internal/async_context_frame').enabled;
    installGlobals();
  });
  keepTree(process);
  keep(globalThis);
  offer('module', Module);
  // `process` leads to these without an import.
  for (const name of ['events', 'stream']) builtin(name);
}

startNode();

const NOTHING = /(?:)/;

/** The event loop of the program that lives in this realm, a turn at a time. */
export const guest: Guest = {
  begin(host: Syscalls): void {
    setLife(new Life(host));
    resetLoop();
    beginProcess();
    // `RegExp.$1` and its like would show the last match of the life before.
    NOTHING.exec('');
    this.takeTurn(() => {
      required('internal/util/debuglog').initializeDebugEnv(process.env.NODE_DEBUG);
      if (host.processes.birth !== undefined) beginChild(host.processes.birth);
      const evaluated = runMain(host.argv[0] as string);
      loop.isEvaluating = true;
      evaluated.then(
        () => (loop.isEvaluating = false),
        (error) => {
          loop.isEvaluating = false;
          onUncaught(error, true);
        },
      );
    });
  },

  takeTurn(action: () => void): void {
    watchWaits(true);
    watchPromises(true);
    step(action);
    endTurn();
    if (!life.isOver) life.afterTurn?.();
    // What a program that has ended has left in the queue must not run in the next life.
    if (life.isOver) outside.drain();
    watchWaits(false);
  },

  noteWaits: () => noteWaits(timersBinding.timeoutInfo[0] as number),

  onRejection: (...args) => listeners.onRejection(...args),
  stopWatching: () => watchPromises(false),
  signal: onSignal,

  end(): boolean {
    // A turn that was cut off has left them on.
    watchWaits(false);
    const isWhole = restoreAll();
    if (isWhole) resetVariables();
    resetStacks();
    for (let at = 0; at < life.borrowed.length; at++) life.borrowed[at]!.close();
    // An idle realm would keep the whole run alive through its timer.
    resetLoop();
    setLife(undefined);
    return isWhole;
  },

  turnTo(files, scripts): void {
    Object.assign(outside, { files, scripts });
    setSources(files, builtin);
    forgetShortNames();
  },
};
