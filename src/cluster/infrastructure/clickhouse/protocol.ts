import { SECOND, type Us } from '../../../sim/time.ts';
import { method } from '../runtime/packet.ts';
import type { Service } from '../runtime/service.ts';
import { NEVER, sleep, type Task } from '../runtime/tasks.ts';
import type { Result } from '../sql/relation.ts';
import { countOf, ROW_BYTES, type SampledRow } from '../sql/sampled-rows.ts';

export const CLICKHOUSE_PORT = 8123;

export interface Block {
  readonly table: string;
  readonly rows: readonly SampledRow[];
}

/** The rows with an event time in (afterUs, untilUs], oldest first. */
export interface Range {
  readonly table: string;
  readonly afterUs: Us;
  readonly untilUs: Us;
  /** `LIMIT ... WITH TIES`. */
  readonly limit?: number;
}

/** Answers when the blocks are durable. A row that a table has had before is dropped, so an insert may be repeated. */
export const INSERT = method<readonly Block[], void>('clickhouse.insert');
export const SELECT = method<Range, readonly SampledRow[]>('clickhouse.select');
export const STATEMENT = method<string, Result>('clickhouse.statement');
export const PING = method<null, void>('clickhouse.ping');

const CONNECT_US: Us = 30 * SECOND;
const TCP_WINDOW_BYTES = 131_072;

/** Reads as a driver does. The rows come in one packet; it waits the round trip for each TCP window that they would fill. */
export function* readRange(client: Service, server: number, range: Range): Task<readonly SampledRow[]> {
  const roundTripUs = Math.min(yield* ping(client, server), yield* ping(client, server));
  const rows = yield* client.call(server, SELECT, range, NEVER);
  yield* sleep(Math.floor((countOf(rows) * ROW_BYTES) / TCP_WINDOW_BYTES) * Math.min(roundTripUs, SECOND));
  return rows;
}

function* ping(client: Service, server: number): Task<Us> {
  const sentUs = client.host.monotonicUs();
  yield* client.call(server, PING, null, CONNECT_US);
  return client.host.monotonicUs() - sentUs;
}
