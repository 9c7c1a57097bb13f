import { choice, type FaultKind, number } from '../../../faults/kind.ts';
import { type ModelKind, modelKind } from '../../../faults/own-kind.ts';
import { fired, type InjectionResult, refused, type Strike } from '../../../faults/strike.ts';
import { HOUR, MINUTE } from '../../../sim/time.ts';
import { ClickHouse } from '../../infrastructure/clickhouse/server.ts';
import { Connection } from '../../infrastructure/postgres/client.ts';
import { Postgres } from '../../infrastructure/postgres/server.ts';
import { PrefectServer } from '../../infrastructure/prefect/server.ts';
import { attempt, type Task } from '../../infrastructure/runtime/tasks.ts';
import type { Application } from '../../infrastructure/spark/application.ts';
import { Spark } from '../../infrastructure/spark/container.ts';
import { FAULT_APPLICATION, type Installation } from '../installation.ts';
import { DAY, HOST, PATH, TABLES, type Table } from '../layout.ts';
import { Job, jobArguments } from '../pipeline/job.ts';
import { compact, expire, repairWatermark } from '../pipeline/maintenance.ts';
import { loginOf } from '../pipeline/site.ts';
import { WATERMARK_SQL } from '../pipeline/watermarks.ts';
import { SERVICE_TROUBLE } from './troubles.ts';
import { within } from './within.ts';

const TABLE = number('table', 0, TABLES.length - 1, 0);

const tableOf = (strike: Strike, { tables }: Installation): string =>
  (tables[strike.number('table') % tables.length] as Table).name;

function launch(
  site: Installation,
  argv: readonly string[],
  program: (application: Application) => Task,
): InjectionResult {
  return within(site, HOST.spark, Spark, (spark) => spark.launch(argv, program));
}

function setMarket(
  strike: Strike,
  { market }: Installation,
  name: 'percent' | 'lateUs',
  usual: number,
): InjectionResult {
  const { layers, fault } = strike;
  market[name] = layers.push(name, HOST.feed, fault.label, strike.number(name));
  return fired(() => {
    market[name] = layers.remove(name, HOST.feed, fault.label, usual);
  });
}

function* damage(strike: Strike, site: Installation, server: Postgres): Task {
  const [how, table] = [strike.choice('how'), tableOf(strike, site)];
  const connection = new Connection(server, loginOf(site, server.host, 'prefect', FAULT_APPLICATION));
  if (how === 'dropped') yield* connection.query('DROP TABLE offload_watermarks');
  else if (how === 'emptied') yield* connection.query('DELETE FROM offload_watermarks');
  else {
    const { read, write } = WATERMARK_SQL[site.settings.schema];
    const atUs = Number((yield* connection.query(read, [table])).rows[0]?.[0] ?? 0);
    const value = how === 'nulled' ? null : atUs + (how === 'future' ? DAY : -HOUR);
    yield* connection.transaction(function* () {
      for (let left = strike.number('copies'); left > 0; left--) yield* connection.query(write, [table, value, 0]);
    });
  }
  connection.close();
}

const KINDS: readonly ModelKind<Installation>[] = [
  {
    kind: 'market.volume',
    words: 'the exchanges trade more, or less, than usual',
    isMild: true,
    lasts: 'lasting',
    params: [number('percent', 0, 100_000, 500)],
    strike: (strike, site) => setMarket(strike, site, 'percent', 100),
  },
  {
    kind: 'market.late',
    words: 'trades arrive after newer ones',
    isMild: true,
    lasts: 'lasting',
    params: [number('lateUs', 0, DAY, 2 * HOUR)],
    strike: (strike, site) => setMarket(strike, site, 'lateUs', 0),
  },
  {
    kind: 'spark.stall',
    words: 'the jobs that run now make no progress',
    lasts: 'lasting',
    strike(_, site) {
      const ends = site.open(HOST.spark, Spark)?.applications.map((each) => each.stall()) ?? [];
      if (ends.length === 0) return refused('no job runs');
      const spark = site.machine(HOST.spark).process;
      return fired(() => {
        if (site.machine(HOST.spark).process === spark) for (const end of ends) site.machine(HOST.spark).act(end);
      });
    },
  },
  {
    kind: 'spark.executor-lost',
    words: 'an executor of each job is killed',
    lasts: 'instant',
    params: [number('executor', 0, 7, 0)],
    strike(strike, site) {
      const victims = (site.open(HOST.spark, Spark)?.applications ?? []).flatMap(
        ({ executors: { alive } }) => alive[strike.number('executor') % alive.length] ?? [],
      );
      if (victims.length === 0) return refused('no executor runs');
      return within(site, HOST.spark, Spark, () => {
        for (const victim of victims) victim.kill();
      });
    },
  },
  {
    kind: 'clickhouse.full-scan',
    words: 'every read of a table scans all of it',
    lasts: 'lasting',
    params: [TABLE, number('scanUs', 0, HOUR, 12 * MINUTE)],
    strike: (strike, site) =>
      within(
        site,
        HOST.clickhouse,
        ClickHouse,
        ({ scanUs }) => scanUs.set(tableOf(strike, site), strike.number('scanUs')),
        ({ scanUs }) => scanUs.delete(tableOf(strike, site)),
      ),
  },
  {
    kind: 'clickhouse.fragments',
    words: 'the warm tables fall into many small parts',
    lasts: 'instant',
    params: [number('parts', 1, 3_000, 300)],
    strike: (strike, site) =>
      within(site, HOST.clickhouse, ClickHouse, (server) =>
        server.spawn(attempt(server.fragment(strike.number('parts')))),
      ),
  },
  {
    kind: 'watermark.damage',
    words: 'the table of the watermarks is lost or gets wrong rows',
    lasts: 'instant',
    params: [
      choice('how', ['dropped', 'emptied', 'nulled', 'future', 'regressed'], 'nulled'),
      TABLE,
      number('copies', 1, 1_000, 1),
    ],
    strike: (strike, site) =>
      within(site, HOST.database, Postgres, (server) => server.spawn(attempt(damage(strike, site, server)))),
  },
  {
    kind: 'operator.run-job',
    words: 'somebody offloads a table by hand',
    lasts: 'instant',
    params: [TABLE],
    strike: (strike, site) =>
      launch(site, jobArguments(tableOf(strike, site)), (application) => new Job(site, application).run()),
  },
  {
    kind: 'operator.run-cycle',
    words: 'somebody runs the scheduler in a terminal, or triggers a flow run',
    lasts: 'lasting',
    strike(_, site) {
      if (site.settings.scheduler === 'prefect') {
        return within(site, HOST.prefect, PrefectServer, (server) => server.spawn(attempt(server.createRun())));
      }
      site.machine(HOST.terminal).start();
      return fired(() => site.machine(HOST.terminal).stop('stop'));
    },
  },
  {
    kind: 'operator.set-watermark',
    words: 'somebody sets a watermark to the newest row of the warm or the cold table',
    lasts: 'instant',
    params: [TABLE, choice('from', ['cold', 'warm'], 'cold')],
    strike: (strike, site) =>
      launch(site, ['spark-shell'], (application) =>
        repairWatermark(site, application, tableOf(strike, site), strike.choice('from')),
      ),
  },
  {
    kind: 'operator.maintain',
    words: 'the maintenance compacts the cold tables and removes what is old',
    lasts: 'instant',
    params: [number('rounds', 1, 100, 1)],
    strike: (strike, site) =>
      launch(site, ['python3', PATH.maintenance], function* (application) {
        for (let left = strike.number('rounds'); left > 0; left--) {
          for (const { name } of site.tables) {
            yield* compact(site, application, name);
            yield* expire(site, application, name);
          }
        }
      }),
  },
];

export const FAULTS: readonly FaultKind[] = [SERVICE_TROUBLE, ...KINDS.map(modelKind)];
