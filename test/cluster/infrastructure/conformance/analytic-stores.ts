import { INSERT, SELECT } from '../../../../src/cluster/infrastructure/clickhouse/protocol.ts';
import { ClickHouse } from '../../../../src/cluster/infrastructure/clickhouse/server.ts';
import { IcebergTable } from '../../../../src/cluster/infrastructure/iceberg/table.ts';
import { CREATE, LIST } from '../../../../src/cluster/infrastructure/object-store/protocol.ts';
import { ObjectStore, type ObjectStoreRules } from '../../../../src/cluster/infrastructure/object-store/server.ts';
import type { LogRules } from '../../../../src/cluster/infrastructure/runtime/durable-log.ts';
import { HOUR, SECOND } from '../../../../src/sim/time.ts';
import type { Store } from './kit.ts';

const TIMEOUT_US = 3 * SECOND;
const HONEST: ObjectStoreRules = { syncs: () => true, refusesTakenKey: () => true };

export const rowsOf = (numbers: readonly number[]) => numbers.map((sequence) => ({ sequence, atUs: 1, count: 1 }));

export function clickhouseTable(rules: LogRules = HONEST): Store {
  const tables = [{ name: 't', timeColumn: 'at', sequenceColumn: 'n', ttlUs: HOUR }];
  const limits = { memoryBytes: 8e9, cpus: 1 };
  return {
    servers: [(host) => new ClickHouse(host, { startWallMs: 0, startUs: 0, database: 'app', tables, limits, rules })],
    write: (client, numbers) => client.call(0, INSERT, [{ table: 't', rows: rowsOf(numbers) }], TIMEOUT_US),
    *read(client) {
      const rows = yield* client.call(0, SELECT, { table: 't', afterUs: 0, untilUs: 1 }, TIMEOUT_US);
      return rows.map(({ sequence }) => sequence);
    },
  };
}

export function objects(): Store {
  return {
    servers: [(host) => new ObjectStore(host)],
    write: (client, body) => client.call(0, CREATE, { key: body.join(), body }, TIMEOUT_US),
    *read(client) {
      return (yield* client.call(0, LIST, '', TIMEOUT_US)).flatMap(({ body }) => body as number[]);
    },
  };
}

export function icebergTable(rules = HONEST): Store {
  return {
    servers: [(host) => new ObjectStore(host, { rules })],
    *write(client, numbers) {
      const table = new IcebergTable(client, 0, 't');
      const file = table.newFile();
      yield* table.write(file, rowsOf(numbers));
      yield* table.append(yield* table.load(), [file]);
    },
    *read(client) {
      const table = new IcebergTable(client, 0, 't');
      return (yield* table.rows(yield* table.load())).map(({ sequence }) => sequence);
    },
  };
}
