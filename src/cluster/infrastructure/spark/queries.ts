import { widthOf } from '../../../platform/host/columns.ts';
import { ok, readingInput } from '../../../platform/host/command.ts';
import { Ending } from '../../../platform/host/misuse.ts';
import { type Call, fail, gap, lines, type Steps, type Tool, tool } from '../../../platform/host/tool.ts';
import { MINUTE } from '../../../sim/time.ts';
import { CLICKHOUSE_PORT, STATEMENT } from '../clickhouse/protocol.ts';
import { IcebergTable } from '../iceberg/table.ts';
import { Failure, failureOf, NOT_MODELLED } from '../runtime/failure.ts';
import type { Task } from '../runtime/tasks.ts';
import { query } from '../sql/query.ts';
import type { Relation, Result } from '../sql/relation.ts';
import { type SampledTable, sampledRelation } from '../sql/sampled-rows.ts';
import { textOf } from '../sql/values.ts';
import type { Application } from './application.ts';
import { readingOf } from './data-frames.ts';
import { runApplication } from './tools.ts';

/** What a container's Spark can read. */
export interface Sources {
  /** The host of the object store. */
  readonly store: number;
  readonly namespace: string;
  readonly tables: readonly SampledTable[];
  /** The jar of ClickHouse's JDBC driver. */
  readonly driverPath: string;
}

/** The default of spark.driver.memory, which the Scala compiler in a shell uses up. */
const SHELL_BYTES = 1_073_741_824;
const SHOWN_ROWS = 20;

export function sparkSql(sources: Sources): Tool {
  const about = `One SELECT over the tables of ${sources.namespace}.`;
  return tool({ name: 'spark-sql', about, options: '-e=! -S,--silent' }, function* (call) {
    const sql = call.args.text('-e') as string;
    const result = yield* inApplication(call, (application) => select(call, sources, application, sql));
    return ok(lines(cellsOf(result).map((row) => row.join('\t'))));
  });
}

export function sparkShell(sources: Sources): Tool {
  const about = 'Shows one data frame, given by -e or as input. Master, packages and catalog stay those of the image.';
  const command = tool({ name: 'spark-shell', about, options: '-e= --master= --packages= --conf=' }, function* (call) {
    const text = (call.args.text('-e') ?? call.stdin).trim();
    const { sql, url } = readingOf(text) ?? gap(call.args, text === '' ? 'the prompt' : `the expression ${text}`);
    const result = yield* inApplication(call, (application) => {
      application.allocate(SHELL_BYTES);
      if (url === undefined) return select(call, sources, application, sql);
      return application.container.call(serverAt(url, call, sources), STATEMENT, sql, MINUTE);
    });
    return ok(shown(result));
  });
  return readingInput(command, (argv) => !argv.includes('-e') && argv[0] !== '--help');
}

function* inApplication({ args, machine }: Call, ask: (application: Application) => Task<Result>): Steps<Result> {
  let outcome!: Result | Failure;
  const exit = yield* runApplication(machine, [args.name], function* (application) {
    try {
      outcome = yield* ask(application);
    } catch (thrown) {
      outcome = failureOf(thrown);
    }
  });
  if (exit.code !== 0) throw new Ending(exit);
  if (!(outcome instanceof Failure)) return outcome;
  return outcome.code === NOT_MODELLED ? gap(args, outcome.message) : fail(1, outcome.message);
}

function* select({ nowMs }: Call, sources: Sources, { container }: Application, sql: string): Task<Result> {
  const relations = new Map<string, Relation>();
  for (const each of sources.tables.filter(({ name }) => sql.includes(name))) {
    const table = new IcebergTable(container, sources.store, each.name);
    const rows = yield* table.rows(yield* table.load());
    relations.set(`${sources.namespace}.${each.name}`, sampledRelation(each, rows, sql));
  }
  return query({ relation: (name, schema) => relations.get(`${schema}.${name}`), nowUs: () => nowMs() * 1_000 }, sql);
}

function serverAt(url: string, { fleet, onHost, readFile }: Call, { driverPath }: Sources): number {
  const [, name, port = CLICKHOUSE_PORT] = /^jdbc:clickhouse:\/\/([^:/]+)(?::(\d+))?/.exec(url) ?? [];
  if (name === undefined || readFile(driverPath) === null)
    throw new Failure('driver', 'java.sql.SQLException: No suitable driver');
  const machine = fleet.machineOf(name, onHost);
  if (machine === null) throw new Failure('dns', `java.net.UnknownHostException: ${name}`);
  return Number(port) === CLICKHOUSE_PORT ? machine.id : -1;
}

function cellsOf({ columns, rows }: Result): string[][] {
  return rows.map((row) => columns.map(({ type }, at) => textOf(row[at] ?? null, type) || 'NULL'));
}

/** As `show()` frames it. A constant's column is named by its value. */
function shown(result: Result): string {
  const body = cellsOf(result).slice(0, SHOWN_ROWS);
  const head = result.columns.map(({ name }, at) => (name === '?column?' ? (body[0]?.[at] ?? '') : name));
  const widths = head.map((_, at) => Math.max(3, widthOf([head, ...body], at)));
  const rule = `+${widths.map((width) => '-'.repeat(width)).join('+')}+`;
  const line = (row: readonly string[]) => `|${row.map((cell, at) => cell.padStart(widths[at] ?? 0)).join('|')}|`;
  const more = result.rows.length > SHOWN_ROWS ? [`only showing top ${SHOWN_ROWS} rows`] : [];
  return lines([rule, line(head), rule, ...body.map(line), rule, ...more, '']);
}
