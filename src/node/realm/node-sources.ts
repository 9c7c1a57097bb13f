import { type Context, Script } from 'node:vm';
import type { NodeSource } from '../syscalls.ts';

const TAKEN =
  /^(_http_\w+|http|internal\/(http(\/\w+)?|deps\/undici\/undici|per_context\/primordials|errors|validators|assert|constants|freelist))$/;

const scripts = new Map<string, Script>();

/** The library of the running Node, which carries it as text, for one realm. Undefined for a file that it has not. */
export function nodeSources(context: Context): (name: string) => NodeSource | undefined {
  const texts: Record<string, string> = Reflect.get(process, 'binding')('natives');
  const sources = new Map<string, NodeSource>();
  // All at once: to run a script in the midst of a turn would drain the realm's promises too early.
  for (const name of Object.keys(texts).filter((each) => TAKEN.test(each))) {
    const code = `(function (exports, require, module, process, internalBinding, primordials) {${texts[name]}\n})`;
    if (!scripts.has(name)) scripts.set(name, new Script(code, { filename: `node:${name}` }));
    sources.set(name, scripts.get(name)?.runInContext(context));
  }
  return (name) => sources.get(name);
}
