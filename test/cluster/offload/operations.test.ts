import { describe, expect, it } from 'vitest';
import { DAY, PATH, UNIT } from '../../../src/cluster/offload/layout.ts';
import { HOUR } from '../../../src/sim/time.ts';
import { rehearsal, run, shell } from './kit.ts';

const JOB = `python3 ${PATH.job} --source-table bronze_trades_kraken --target-table cold.bronze_trades_kraken`;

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

  it('a reset in one transaction needs its dump, too', () => {
    const reset = `sql "DELETE FROM offload_watermarks; INSERT INTO offload_watermarks (table_name) VALUES ('a'), ('b')"`;
    expect(shell(reset).failed).toEqual(['INV-BACKUP']);
    expect(shell(`docker exec k2-prefect-db pg_dump -U prefect -d prefect > dump.sql; ${reset}`).failed).toEqual([]);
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
    expect(failed).toEqual(['INV-WM-MONO', 'INV-NO-DUP']);
  });

  it('timeout ends the client and not the job (amb-timeout-orphan)', () => {
    const { text } = shell(`timeout 1 docker exec k2-spark-iceberg ${JOB}; echo $?; spark pgrep -c java`);
    expect(text).toBe('124\n1\n');
  });
});

describe('commands', () => {
  it.each([
    ['echo one | spark cat; echo two | docker exec -i k2-spark-iceberg cat', /^two\n$/],
    ['spark psql -h k2-prefect-db -c "SELECT 1"', /psql: command not found/],
    ['warm "SELECT total_bytes FROM system.asynchronous_metrics"; echo $?', /Code: 47.*\n47/],
    ['warm "ALTER TABLE t ADD INDEX i x TYPE minmax"', /the statement ALTER is not modelled/],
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
    const { findings } = await run(rehearsal('perf-data-volume-spike', 'literal'));
    expect(findings).toMatchObject([{ property: 'INV-RECOVERS', site: 'not-within-mttr' }]);
  });
});
