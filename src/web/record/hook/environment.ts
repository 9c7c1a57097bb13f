/** Observes the variables of a process, and the files that it reads them from. */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { resolve } from 'node:path';
import vm from 'node:vm';
import { guarded, log, logOnce, nowUs } from './log.ts';

const ENV_FILE = /(\.env|(^|\/)\.env\.[\w.-]+)$/;

/** Jest gives each test file a copy of `process.env` in a context of its own, and dotenv fills only that copy. */
let sandbox: WeakRef<{ process?: { env?: object } }> | undefined;
let lastLogged = '';

export function currentEnv(): Record<string, string> {
  const env = sandbox?.deref()?.process?.env ?? process.env;
  return Object.fromEntries(Object.entries(env).map(([name, value]) => [name, String(value)]));
}

export function logEnvironment(): void {
  const env = currentEnv();
  const text = JSON.stringify(env);
  if (text !== lastLogged) log({ kind: 'process', atUs: nowUs(), env, argv: process.argv, cwd: process.cwd() });
  lastLogged = text;
}

/** `amend` may add to the text of a file that is read, which is how Jest and `require` get a module's source. */
export function watchEnvironment(amend: (path: string, text: string) => string): void {
  const { createContext } = vm;
  vm.createContext = ((...args: Parameters<typeof createContext>) => {
    const context = createContext(...args);
    if (/jest-environment/.test(new Error().stack ?? '')) sandbox = new WeakRef(context);
    return context;
  }) as typeof createContext;
  const { readFileSync } = fs;
  const note = guarded((path: string, content: unknown) => {
    if (ENV_FILE.test(path)) logOnce({ kind: 'file', path: resolve(path), text: String(content) });
  });
  fs.readFileSync = ((...args: Parameters<typeof readFileSync>) => {
    const content = readFileSync(...args);
    const path = args[0] instanceof URL ? decodeURIComponent(args[0].pathname) : String(args[0]);
    note(path, content);
    return typeof content === 'string' ? amend(path, content) : content;
  }) as typeof readFileSync;
  syncBuiltinESMExports();
}
