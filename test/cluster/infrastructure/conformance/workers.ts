import { IcebergTable } from '../../../../src/cluster/infrastructure/iceberg/table.ts';
import { ObjectStore } from '../../../../src/cluster/infrastructure/object-store/server.ts';
import type { PostgresOptions } from '../../../../src/cluster/infrastructure/postgres/options.ts';
import { CREATE_RUN, OVERVIEW } from '../../../../src/cluster/infrastructure/prefect/protocol.ts';
import { PREFECT_SCHEMA, PrefectServer } from '../../../../src/cluster/infrastructure/prefect/server.ts';
import { work } from '../../../../src/cluster/infrastructure/prefect/worker.ts';
import { Failure } from '../../../../src/cluster/infrastructure/runtime/failure.ts';
import { method } from '../../../../src/cluster/infrastructure/runtime/packet.ts';
import { Service } from '../../../../src/cluster/infrastructure/runtime/service.ts';
import { retry, sleep } from '../../../../src/cluster/infrastructure/runtime/tasks.ts';
import { EXEC, type Program, Spark } from '../../../../src/cluster/infrastructure/spark/container.ts';
import type { ProcessFactory } from '../../../../src/sim/api.ts';
import { HOUR, MS, SECOND } from '../../../../src/sim/time.ts';
import { postgres } from '../rig.ts';
import { rowsOf } from './analytic-stores.ts';
import type { Store } from './kit.ts';

const TIMEOUT_US = 3 * SECOND;
const WORKER = 2;
const STARTED = method<null, number[]>('test.started');

/** The kit strikes host 0: the service itself, or the store in which it keeps what it has acknowledged. */
type Struck = 'service' | 'store';

const hostsOf = (struck: Struck) => (struck === 'service' ? { service: 0, store: 1 } : { service: 1, store: 0 });

/** A write is a job with a task for each number. In every third, the executors die when the first file is written. */
export function sparkJobs(struck: Struck, commits: 'reported' | 'written' = 'reported'): Store {
  const { service, store } = hostsOf(struck);
  const program: Program = function* ({ container, executors, argv }) {
    const table = new IcebergTable(container, store, 't');
    const written: string[] = [];
    const reported = yield* executors.stage(rowsOf(argv.map(Number)), function* (rows) {
      const file = table.newFile();
      yield* table.write(file, rows);
      if (written.push(file) === 1 && Number(argv[0]) % 3 === 0) for (const each of executors.alive) each.kill();
      return file;
    });
    yield* table.append(yield* table.load(), { reported, written }[commits]);
  };
  // So many cores that a fault finds the jobs at their writes, and not in the start of their JVMs.
  const limits = { memoryBytes: 8e9, cpus: 10_000 };
  const servers: ProcessFactory[] = [];
  servers[service] = (host) => new Spark(host, { startUs: 0, limits, executors: 2, program });
  servers[store] = (host) => new ObjectStore(host);
  return {
    servers,
    *write(client, numbers) {
      const job = { argv: numbers.map(String), timeoutUs: TIMEOUT_US };
      const { code, output } = yield* client.call(service, EXEC, job, TIMEOUT_US);
      if (code !== 0) throw new Failure(/CommitStateUnknown/.test(output.join()) ? 'ECONNRESET' : 'job', output.join());
    },
    *read(client) {
      const table = new IcebergTable(client, store, 't');
      return (yield* table.rows(yield* table.load())).map(({ sequence }) => sequence);
    },
  };
}

function worker(server: number): ProcessFactory {
  return (host) => {
    const service = new Service(host);
    const started: number[] = [];
    function* flow(id: number) {
      started.push(id);
      yield* sleep(MS);
      return true;
    }
    service.answer(STARTED, () => [...started]);
    service.spawn(work(service, { server: () => server, flow, isLimited: () => false }));
    return service;
  };
}

/**
 * A write is a flow run, named by its numbers. It is read as often as the worker has started it. One whose claim got no
 * answer is never started, and counts once because it stays RUNNING for all to see.
 */
export function flowRuns(struck: Struck, options: Partial<PostgresOptions> = {}): Store {
  const { service, store } = hostsOf(struck);
  const database = { user: 'app', server: () => store, timeoutUs: TIMEOUT_US };
  const servers: ProcessFactory[] = [];
  servers[service] = (host) =>
    new PrefectServer(host, {
      startWallMs: 1,
      startUs: 0,
      deployment: 'd',
      intervalUs: HOUR,
      database,
      worker: WORKER,
    });
  servers[store] = postgres({ schema: PREFECT_SCHEMA, ...options });
  return {
    servers: [...servers, worker(service)],
    write: (client, numbers) => client.call(service, CREATE_RUN, numbers.join(), TIMEOUT_US),
    *read(client) {
      // The first finds the pooled connection dead when the database has restarted.
      const { runs } = yield* retry({ attempts: 2, pauseUs: 0 }, () =>
        client.call(service, OVERVIEW, null, TIMEOUT_US),
      );
      const started = yield* client.call(WORKER, STARTED, null, TIMEOUT_US);
      const stranded = runs.filter(({ id, state }) => state === 'RUNNING' && !started.includes(id));
      const all = [...started.flatMap((id) => runs.filter((run) => run.id === id)), ...stranded];
      return all.flatMap(({ name }) => name.split(',').map(Number));
    },
  };
}
