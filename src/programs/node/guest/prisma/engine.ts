import { datasourceOf, type EngineOptions } from '../../../../plan/prisma-datasource.ts';
import { PRISMA_HOOK } from '../../sources.ts';
import { builtin, type Loose, sources } from '../loader/files.ts';
import { life, perLife } from '../runtime/life.ts';
import { unsupported } from '../runtime/unsupported.ts';
import { Adapter, isAtLeast } from './adapter.ts';
import { asked, type Call, lazily, originNow, originOf, state, turnOf } from './calls.ts';
import { NativeError, startError } from './errors.ts';
import { Pool } from './pool.ts';
import { rawTypesOf } from './values.ts';

/**
 * The stand-in for the native query engine of Prisma 5 and 6, which opens real sockets. It is the WebAssembly build of the
 * same engine, from the project's own @prisma/client. src/programs/node/loading/prisma.ts makes the client load it.
 */

/** The engine takes an adapter only if some generator of the schema names this feature. */
const GENERATOR =
  '\ngenerator firedrill {\n  provider = "prisma-client-js"\n  previewFeatures = ["driverAdapters"]\n}\n';
const GLUE = './query_engine_bg.js';

/** The script that binds the WebAssembly module, compiled once for a realm. Its state belongs to one instance. */
const scripts = new Map<string, Loose>();
const instances = perLife(() => new Map<string, Loose>());

/** The engine's timers end transactions. Those of the native engine keep no program running. */
function backgroundTimeout(action: () => void, delayMs: number): unknown {
  const run = (): void => {
    state().working = null;
    action();
  };
  return builtin('timers').setTimeout(run, delayMs).unref();
}

/** The class of the engine in the files that start with `stem`. */
function instantiate(stem: string, module: object): Loose {
  const text = sources.text(`${stem}.js`)!;
  if (!scripts.has(text)) scripts.set(text, new Function('module', 'setTimeout', text));
  const glue: Loose = {};
  scripts.get(text)(glue, backgroundTimeout);
  const { exports } = new (Reflect.get(globalThis, 'WebAssembly').Instance)(module, { [GLUE]: glue.exports });
  glue.exports.__wbg_set_wasm(exports);
  exports.__wbindgen_start?.();
  return glue.exports.QueryEngine;
}

interface Transaction {
  readonly begun: Call;
  readonly startedUs: number;
  /** The engine runs the requests of a transaction one after the other. They wait here, so that each keeps its line. */
  last: Promise<unknown>;
}

class QueryEngine {
  private readonly engine: Loose;
  private readonly options: EngineOptions;
  /** Null when the program brings its own driver adapter. */
  private readonly adapter: Adapter | null;
  private readonly transactions = new Map<string, Transaction>();

  constructor(Engine: Loose, version: string, options: EngineOptions, log: unknown, given: unknown) {
    const source = datasourceOf(options);
    this.options = { ...options, env: { ...options.env } };
    this.adapter = given ? null : new Adapter(version);
    if (this.adapter && typeof source !== 'string') this.adapter.schema = source.parameters.get('schema') ?? 'public';
    const datamodel = options.datamodel + GENERATOR;
    this.engine = new Engine({ ...this.options, datamodel }, log, given ?? this.adapter?.bound());
  }

  /** Unlike the WebAssembly engine, the native one opens its first connection here. */
  connect(...args: unknown[]): Promise<unknown> {
    const call = { origin: originNow() };
    return this.run(call, async () => {
      if (this.adapter === null) return this.engine.connect(...args);
      const source = datasourceOf(this.options);
      if (typeof source === 'string')
        throw startError(new NativeError(source.startsWith('error') ? 'P1012' : 'P1013', source));
      const pool = new Pool(source);
      pool.give(await pool.take(call).catch((error) => Promise.reject(startError(error))));
      this.adapter.pool = pool;
      return this.engine.connect(...args);
    });
  }

  async disconnect(...args: unknown[]): Promise<void> {
    await this.run({ origin: originNow() }, () => this.engine.disconnect(...args));
    this.adapter?.pool?.close();
  }

  async query(body: string, trace: string, id: string | undefined, ...rest: unknown[]): Promise<string> {
    const request = JSON.parse(body);
    const queries = request.batch ?? [request];
    const call: Call = { origin: originOf(queries), body, rawTypes: rawTypesOf(queries) };
    const answer = await this.within(id, call, () => this.engine.query(body, trace, id, ...rest));
    call.rollBack?.();
    return answer;
  }

  async startTransaction(...args: unknown[]): Promise<string> {
    const begun: Call = { origin: originNow(), waitSeconds: JSON.parse(args[0] as string).max_wait / 1_000 };
    const answer = await this.within(undefined, begun, () => this.engine.startTransaction(...args));
    const { id } = JSON.parse(answer);
    if (id === undefined) begun.rollBack?.();
    else this.transactions.set(id, { begun, startedUs: life.host.loopUs(), last: Promise.resolve() });
    return answer;
  }

  commitTransaction(id: string, ...rest: unknown[]): Promise<string> {
    return this.end(id, () => this.engine.commitTransaction(id, ...rest));
  }

  rollbackTransaction(id: string, ...rest: unknown[]): Promise<string> {
    return this.end(id, () => this.engine.rollbackTransaction(id, ...rest));
  }

  async trace(id: string): Promise<unknown> {
    return (await this.engine.trace?.(id)) ?? null;
  }

  async metrics(): Promise<never> {
    return unsupported("Prisma's $metrics");
  }

  private async end(id: string, action: () => Promise<string>): Promise<string> {
    const begun = this.transactions.get(id)?.begun;
    const answer = await this.within(id, { origin: begun?.origin ?? originNow() }, action);
    begun?.rollBack?.();
    this.transactions.delete(id);
    return answer;
  }

  private async within(id: string | undefined, call: Call, action: () => Promise<string>): Promise<string> {
    const transaction = this.transactions.get(id ?? '');
    const run = () => this.run(call, action);
    const answer = transaction === undefined ? run() : (transaction.last = transaction.last.then(run, run));
    return this.asNative(await answer, transaction);
  }

  private async run<Value>(call: Call, action: () => Promise<Value>): Promise<Value> {
    life.holds++;
    try {
      await turnOf(call);
      return await action();
    } finally {
      life.holds--;
    }
  }

  /** Puts the errors of connections in their places, and the time that the WebAssembly engine does not measure. */
  private asNative(answer: string, transaction: Transaction | undefined): string {
    if (!/"error_code":"P20(36|28)"/.test(answer)) return answer;
    const passedMs = Math.floor((life.host.loopUs() - (transaction?.startedUs ?? life.host.loopUs())) / 1_000);
    const replace = (_: string, value: Loose): unknown => {
      if (value?.error_code === 'P2036') return this.adapter?.errors[value.meta?.id] ?? value;
      if (value?.error_code !== 'P2028') return value;
      return JSON.parse(JSON.stringify(value).replaceAll('however 0 ms passed', `however ${passedMs} ms passed`));
    };
    return JSON.stringify(JSON.parse(answer, replace));
  }
}

/** What the native library exports. `config` is that of the generated client. */
function library({ activeProvider, clientVersion, dirname }: Loose): object {
  const name = `the native query engine of Prisma ${clientVersion}`;
  if (!life.host.isOffered()) unsupported(name);
  if (activeProvider !== 'postgresql' && activeProvider !== 'postgres') unsupported(`${name} for ${activeProvider}`);
  if (!isAtLeast(clientVersion, 5, 11)) unsupported(`${name} (releases from 5.11 on have a stand-in)`);
  const manifest = [dirname, life.folder]
    .map((folder) => sources.resolve('@prisma/client/package.json', `${folder}/[none]`, 'require'))
    .find((found) => typeof found === 'string');
  const stem = manifest?.replace(/package\.json$/, 'runtime/query_engine_bg.postgresql') ?? '';
  const module = stem === '' ? undefined : (sources.wasm(`${stem}.wasm`) ?? sources.wasm(`${stem}.wasm-base64.js`));
  if (module === undefined)
    return unsupported(`${name} (install @prisma/client ${clientVersion}, which holds its stand-in)`);
  const { version } = JSON.parse(sources.text(manifest as string)!);
  life.host.caveat(
    `Prisma ${version} ran on its WebAssembly query engine, as a stand-in for the native one. Its connections and their errors are firedrill's model of the native engine's.`,
  );
  if (!instances().has(stem)) instances().set(stem, instantiate(stem, module));
  return {
    QueryEngine: QueryEngine.bind(null, instances().get(stem), version),
    version: () => ({ commit: 'wasm', version }),
  };
}

export function offerPrismaEngine(): void {
  const binary = (): never => unsupported(`Prisma's engineType = "binary" (the default engine has a stand-in)`);
  Object.defineProperty(globalThis, PRISMA_HOOK, { value: { library, lazily, asked, binary } });
}
