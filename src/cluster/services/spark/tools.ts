import type { Machine } from '../../../sim/host/machine.ts';
import { SECOND } from '../../../sim/time.ts';
import { failed, notModelled, ok } from '../../host/command.ts';
import type { OtherProcess } from '../../host/host-fleet.ts';
import { FOREVER_US, lines, type Steps, type Tool, tool, until } from '../../host/tool.ts';
import { IcebergTable } from '../iceberg/table.ts';
import { failureOf, NOT_MODELLED } from '../runtime/failure.ts';
import { query } from '../sql/query.ts';
import type { Relation } from '../sql/relation.ts';
import { type SampledTable, sampledRelation } from '../sql/sampled-rows.ts';
import { textOf } from '../sql/values.ts';
import type { Application } from './application.ts';
import { type Program, Spark } from './container.ts';

/** Runs an application for an operator. A command that is cut off leaves it behind. */
export function* runApplication(machine: Machine, argv: readonly string[], program: Program): Steps {
  const spark = machine.process;
  if (!(spark instanceof Spark)) return failed(1, `${argv[0]}: ${machine.name} has no Spark\n`);
  let application!: Application;
  machine.act(() => {
    application = spark.launch(argv, program);
  });
  try {
    yield until(() => application.code !== null || machine.process !== spark, FOREVER_US, 2 * SECOND);
    return failed(application.code ?? 137, lines(application.output));
  } finally {
    application.hasClient = () => false;
  }
}

/** For `ps` and `kill`: each application's own command, and its JVM. */
export function sparkProcesses(machine: Machine): OtherProcess[] {
  const spark = machine.process;
  if (!(spark instanceof Spark)) return [];
  return spark.applications.flatMap((application) => {
    const { pid, argv, heapBytes } = application;
    const end = (signal: number): void => machine.act(() => application.exit(128 + signal));
    return [
      { pid, user: 'root', command: argv.join(' '), end },
      { pid: pid + 5_000, user: 'root', command: 'java org.apache.spark.deploy.SparkSubmit', bytes: heapBytes, end },
    ];
  });
}

/** `spark-sql -e` over the Iceberg tables of one namespace. */
export function sparkSql(store: number, namespace: string, tables: readonly SampledTable[]): Tool {
  const spec = { name: 'spark-sql', about: `One SELECT over the tables of ${namespace}.`, options: '-e=! -S,--silent' };
  return tool(spec, function* ({ args, machine, nowMs }) {
    const sql = args.text('-e') as string;
    const relations = new Map<string, Relation>();
    const read = yield* runApplication(machine, ['spark-sql'], function* ({ container }) {
      for (const each of tables.filter(({ name }) => sql.includes(name))) {
        const table = new IcebergTable(container, store, each.name);
        relations.set(`${namespace}.${each.name}`, sampledRelation(each, yield* table.rows(yield* table.load())));
      }
    });
    if (read.code !== 0) return read;
    try {
      const relation = (name: string, schema: string) => relations.get(`${schema}.${name}`);
      const { columns, rows } = query({ relation, nowUs: () => nowMs() * 1_000 }, sql);
      const cells = rows.map((row) => columns.map(({ type }, at) => textOf(row[at] ?? null, type) || 'NULL'));
      return ok(lines(cells.map((row) => row.join('\t'))));
    } catch (thrown) {
      const { code, message } = failureOf(thrown);
      return code === NOT_MODELLED ? notModelled('spark-sql', message) : failed(1, `${message}\n`);
    }
  });
}
