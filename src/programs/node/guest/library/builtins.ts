import { cluster } from '../processes/cluster.ts';
import { ownThread } from '../processes/threads.ts';
import { life, perLife } from '../runtime/life.ts';
import { here } from '../runtime/sites.ts';
import { keep } from '../runtime/snapshot.ts';
import { evaluate, process, required } from './library.ts';

/** `src/library/probes.ts` as it is within a run. */
const probes = {
  sometimes(name: string, ...fact: unknown[]): void {
    life.host.sometimes(name, fact.length === 0 || Boolean(fact[0]));
  },
  always(name: string, fact: unknown, detail?: unknown): void {
    life.host.asserted(name);
    if (!fact) life.host.violated(name, JSON.stringify(detail) ?? '', here());
  },
  exposeState(read: () => unknown): void {
    const site = here();
    let told = '';
    life.afterTurn = () => {
      let text: string;
      try {
        text = JSON.stringify({ exposed: true, state: read() });
      } catch (error) {
        text = JSON.stringify({ exposed: true, error: `exposeState at ${site} throws ${error}` });
      }
      if (text !== told) life.host.ask((told = text));
    };
  },
  ask: (question: string): string => life.host.ask(question),
  async operation(input: unknown, perform: () => unknown): Promise<unknown> {
    const end = life.host.invoke(JSON.stringify(input ?? null));
    const output = await perform();
    end(JSON.stringify(output ?? null));
    return output;
  },
};

/** What a program can reach, and so change, through the getters and the objects of a module. */
const LEADS_TO: Readonly<Record<string, readonly string[]>> = {
  dns: ['dns/promises'],
  fs: ['fs/promises', 'internal/fs/streams'],
  http: ['net'],
  https: ['http', 'tls'],
  stream: ['stream/promises'],
  tls: ['net'],
};

/** To load it changes every emitter, so each life loads it anew. */
const domain = perLife((): object => {
  const module = { exports: {} };
  evaluate('domain', module, {}, () => {});
  return module.exports;
});

const offered = new Map<string, object>([['process', process]]);

export function offer(name: string, module: object): object {
  offered.set(name, module);
  keep(module);
  return module;
}

/** One of Node's public modules, as a program gets it. */
export function builtin(specifier: string): object {
  const name = specifier.replace(/^node:/, '');
  if (name === 'cluster') return cluster();
  if (name === 'worker_threads' && life?.host.processes.birth?.thread) return ownThread();
  const found = offered.get(name);
  if (found !== undefined) return found;
  if (name === 'domain') return domain();
  const module = offer(name, name === 'firedrill/probes' ? probes : required(name));
  for (const other of LEADS_TO[name] ?? []) builtin(other);
  return module;
}
