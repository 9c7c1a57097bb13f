import { describe, expect, it } from 'vitest';
import { DAY, DEPLOYMENT, HOST, PATH, UNIT } from '../../../src/cluster/offload/layout.ts';
import { HOUR } from '../../../src/sim/time.ts';
import { fault, rehearsal, run, shell } from './kit.ts';

const JOB = `python3 ${PATH.job} --source-table bronze_trades_kraken --target-table cold.bronze_trades_kraken`;
const JDBC = `spark spark-shell -e 'spark.read.format("jdbc").option("url", "jdbc:clickhouse://k2-clickhouse:8123/k2").option("query", "SELECT 1").load().show()'`;
const DUMP = 'docker exec k2-prefect-db pg_dump -U prefect -d prefect';
const AT_ONCE = { kind: 'at', atUs: 19_000_000 } as const;

describe('watermarks that an operator replaces', () => {
  const reset = `sql "DELETE FROM offload_watermarks; INSERT INTO offload_watermarks (table_name) VALUES ('a'), ('b')"`;

  it.each([
    [`${DUMP} > dump.sql`, []],
    [`${DUMP} -a --inserts | gzip > dump.gz`, []],
    [`${DUMP} -f /tmp/dump.sql`, []],
    [`${DUMP} > dump.sql; rm dump.sql`, ['INV-BACKUP']],
    [`${DUMP} | grep -v ^COPY > dump.sql`, ['INV-BACKUP']],
    [`${DUMP} | gzip | head -c 200 > dump.gz`, ['INV-BACKUP']],
    [`${DUMP} > dump.sql; sleep 900`, ['INV-BACKUP']],
  ])('need a file that restores them: %s fails %j', (backUp, failed) => {
    expect(shell(`${backUp}; ${reset}`).failed).toEqual(failed);
  });

  it('go back through a deletion, unless they are raised before a job reads them', () => {
    const restore = (file: string) => `docker exec -i k2-prefect-db psql -U prefect -d prefect < ${file}`;
    const older = `${DUMP} -c > old; sleep 900; ${DUMP} -c > new; ${restore('old')}`;
    expect(shell(`${older}; spark ${JOB}`, { guardsOff: [] }).failed).toEqual(['INV-WM-MONO']);
    expect(shell(`${older}; ${restore('new')}; spark ${JOB}`).failed).toEqual([]);
  });
});

describe('what the runbooks get wrong beside their scenarios', () => {
  it('their queries name columns that the deployed table has not (amb-schema-mismatch)', () => {
    expect(shell('sql "SELECT max_timestamp FROM offload_watermarks"').text).toMatch(/"max_timestamp" does not exist/);
  });

  it('pruning by age deletes the only rows (amb-prune-age)', () => {
    const { text, failed } = shell(`sleep 4000
      sql "DELETE FROM offload_watermarks WHERE created_at < now() - INTERVAL '1 hour'"; spark ${JOB}`);
    expect(text).toMatch(/DELETE 2\n.*watermark not found/);
    expect(failed).toEqual(['INV-BACKUP']);
  });

  it('OPTIMIZE drops overdue rows of a backlog that is too large to move (amb-optimize-ttl)', () => {
    const behind = { settings: { backlogUs: 7 * DAY + HOUR } };
    expect(shell('sleep 60', behind).failed).toEqual([]);
    expect(shell('warm "OPTIMIZE TABLE k2.bronze_trades_binance FINAL"', behind).failed).toEqual(['INV-TTL']);
  });

  it('the audit only warns of a table that has every row twice (amb-audit-blind-to-surplus)', () => {
    const { text, failed } = shell(`sql "UPDATE offload_watermarks SET last_offload_timestamp = '1970-01-01'"
      spark ${JOB}; spark python3 ${PATH.maintenance} audit`);
    expect(text).toContain('kraken: WARNING');
    expect(failed).toEqual(['INV-WM-MONO', 'INV-BACKUP', 'INV-NO-DUP']);
  });

  it('a rotation without copytruncate leaves the scheduler on the old file (amb-logrotate)', () => {
    const { text } = shell(`for how in copytruncate create; do
      printf '%s\\n' '${PATH.log} {' 'rotate 1' $how } > rule; logrotate -f rule
      sleep 900; echo $(grep -hc COMPLETED ${PATH.log}*); done`);
    expect(text).toBe('1 1\n0 2\n');
  });

  it('timeout ends the client and not the job (amb-timeout-orphan)', () => {
    const { text } = shell(`timeout 1 docker exec k2-spark-iceberg ${JOB}; echo $?; spark pgrep -c java`);
    expect(text).toBe('124\n1\n');
  });
});

describe('commands', () => {
  it('an index ends a full scan once it is materialised, which outlasts a restart', () => {
    const scan = fault('clickhouse.full-scan', HOST.clickhouse, '', { trigger: AT_ONCE, params: { table: 1 } });
    const { text } = shell(
      `alter() { warm "ALTER TABLE bronze_trades_kraken $1"; }
      plan() { echo $(warm "EXPLAIN indexes = 1 SELECT * FROM bronze_trades_kraken WHERE exchange_timestamp > now()" | tail -n +6); }
      job() { timeout 60 docker exec k2-spark-iceberg ${JOB} 2>/dev/null; echo $?; }
      alter 'ADD INDEX i exchange_timestamp TYPE minmax GRANULARITY 4'; plan; job
      alter 'MATERIALIZE INDEX i'; sleep 60; plan; job
      alter 'MATERIALIZE INDEX i'; docker restart k2-clickhouse; sleep 60; warm 'SELECT is_done FROM system.mutations'`,
      { faults: [scan] },
    );
    expect(text).toMatch(/^Condition: true Granules: 1\/1\n124\n.*Skip Name: i .* 0\/1\n0\nk2-clickhouse\n1\n$/);
  });

  it('the check for duplicates finds none until there are some', () => {
    const check = `spark spark-shell -e 'spark.read.table("cold.bronze_trades_kraken").groupBy("sequence_number").count().where("count > 1").show()' | grep -c '[0-9]|$'`;
    const again = `sql "UPDATE offload_watermarks SET last_offload_timestamp = '1970-01-01'"; spark ${JOB}`;
    expect(shell(`${check}; ${again}; ${check}`).text).toMatch(/^0\n.*\n5\n$/s);
  });

  it('a task is tried four times on executors, and once in local mode', () => {
    const script = `docker stop k2-clickhouse; spark ${JOB} & sleep 1; spark pgrep -c java; wait`;
    expect(shell(script, { settings: { executors: 2 } }).text).toMatch(
      /\n3\n.*\n(WARN Lost task.*\n){3}.*failed 4 times/,
    );
    expect(shell(script).text).toMatch(/\n1\n.*\nERROR (?!Job aborted)/);
  });

  it('an edit of the unit counts once it is reloaded', () => {
    const crash = `systemctl start ${UNIT}; systemctl kill -s SIGKILL ${UNIT}; sleep 31; systemctl is-active ${UNIT}`;
    const { text } = shell(`echo Restart=no >> ${PATH.unit}; systemctl daemon-reload; mkdir ${PATH.unit}.d
      printf '[Service]\\nRestart=always\\nRestartSec=30\\n' > ${PATH.unit}.d/again.conf
      ${crash}; systemctl daemon-reload; ${crash}`);
    expect(text).toBe('failed\nactive\n');
  });

  it('deploying anew ends a pause', () => {
    const { text } = shell(
      `offload-hold; docker start k2-prefect-worker; docker exec k2-prefect-worker python ${PATH.deploy}
      docker exec k2-prefect-worker prefect deployment inspect ${DEPLOYMENT}`,
      { settings: { scheduler: 'prefect' } },
    );
    expect(text).toContain("'active': True");
  });

  it('nethogs names who fills the link, but not on docker0', () => {
    const busy = fault('pipeline.trouble', HOST.spark, '', { trigger: AT_ONCE, params: { how: 'bridge-busy' } });
    const { text } = shell('for on in eth0 docker0; do nethogs -t -c 2 $on | grep -c ^rsync/; done', {
      faults: [busy],
    });
    expect(text).toBe('2\n0\n');
  });

  it.each([
    ['echo one | spark cat; echo two | docker exec -i k2-spark-iceberg cat', /^two\n$/],
    ['spark psql -h k2-prefect-db -c "SELECT 1"', /psql: command not found/],
    ['warm "SELECT total_bytes FROM system.asynchronous_metrics"; echo $?', /Code: 47.*\n47/],
    ['warm "ALTER TABLE bronze_trades_kraken DROP COLUMN x"', /DROP COLUMN x is not modelled/],
    ['warm "ALTER TABLE bronze_trades_kraken MATERIALIZE INDEX i"; echo $?', /Unknown index: i.*\n36/],
    ['warm "EXPLAIN SELECT x FROM bronze_trades_kraken"', /Code: 47/],
    [`spark spark-shell -e 'println(1)'`, /println\(1\) is not modelled/],
    [`${JDBC}; spark rm ${PATH.driver}; ${JDBC}`, /\+---\+\n\| {2}1\|\n\+---\+\n\n.*No suitable driver/],
    [`systemctl restart ${UNIT}; sleep 2; pgrep -fc 'docker exec k2-[s]park'`, /^1\n$/],
    [`echo Nice=5 >> ${PATH.unit}; systemctl daemon-reload`, /Nice=5 is not modelled/],
    ['spark spark-sql -e "SELECT 1 FROM cold.nothing"; echo $?', /does not exist\n1/],
    [`spark python3 ${PATH.job} --layer bronze`, /--source-table is missing/],
    ['docker network connect k2_k2-net k2-clickhouse', /already exists in network/],
    ['docker update -m 6g k2-clickhouse; docker stats --no-stream k2-clickhouse', /\/ 6GiB/],
    [
      'docker stop k2-clickhouse >/dev/null; systemctl restart docker; docker ps --format {{.Names}}',
      /^k2-prefect-db\nk2-spark-iceberg\n$/,
    ],
    ['curl -s localhost:8000/metrics', /seconds_bucket\{le="10.0"\} 0\n.*seconds_bucket\{le="15.0"\} 1\n/],
    [`sed -i s/600/0/ ${PATH.scheduler}; systemctl restart ${UNIT}; sleep 2; journalctl -n 1`, /ValueError: TIMEOUT/],
  ])('%s', (script, printed) => {
    expect(shell(script).text).toMatch(printed);
  });
});

describe('monitoring', () => {
  const plan = rehearsal('scheduler-crashed');
  const alerts = { rules: plan.alerts?.rules ?? [], mustFire: [], mayFire: [] };

  it.each([
    ['intended', 'systemd', []],
    ['intended', 'prefect', []],
    ['as_written', 'systemd', ['ALERT-THROUGHPUT']],
    ['as_written', 'prefect', ['ALERT-DOWN']],
    ['as_written_exporter_on', 'prefect', ['ALERT-THROUGHPUT']],
  ])('of a healthy pipeline, %s under %s, fires %j', async (profile, scheduler, firing) => {
    const healthy = { ...plan, alerts, faults: [], operator: null, faultPhaseUs: 1.5 * HOUR };
    const result = await run({ ...healthy, profile, settings: { scheduler, tables: 4 } });
    expect([...new Set(result.alerts.map(({ id }) => id))]).toEqual(firing);
  });

  it('does not take one short cycle for a recovery', async () => {
    const literal = rehearsal('perf-data-volume-spike', 'literal');
    const steps = literal.operator!.steps.filter(({ id }) => id !== 'jobs-still-succeed');
    const { findings } = await run({ ...literal, operator: { ...literal.operator!, steps } });
    expect(findings).toMatchObject([{ property: 'INV-RECOVERS', site: 'not-within-mttr' }]);
  });
});
