import { expect, it } from 'vitest';
import { defineSystem, type OperationsDefinition } from '../../src/library/node.ts';
import { withoutResolve } from '../../src/plan/without.ts';
import { fixture, planOn, resultOf, shellOn } from '../support/on-call.ts';

const shop = (more: OperationsDefinition = {}) =>
  defineSystem({
    name: 'shop',
    http: 'portable',
    services: { web: { entry: fixture('contained.ts'), env: { MODE: 'usual' } } },
    clients: { visitor: fixture('visitor.ts') },
    operations: {
      rules: fixture('alerts.yml'),
      services: { web: { name: 'shop-web', metrics: 8080 } },
      pauseMs: 10_000,
      ...more,
    },
  });

const filled = (path: string, on: string, repair: string) => `
inject: [{label: logs, fault: disk.large-file, target: web, params: {path: ${path}, ageDays: 9}}]
signals: {must_fire: [{id: DiskFull, within: 1m}]}
diagnose: [{id: look, on: ${on}, run: "df --output=pcent / | tail -1; du -sh ${path}; curl -s prometheus:9090/api/v1/alerts | jq -r .data.alerts[].labels.instance"}]
resolve: [{id: repair, on: ${on}, run: "${repair}; df --output=pcent / | tail -1"}]
recovered: {within: 3m}`;

it.each([
  ['/var/log/shop/old.log', 'web', 'find /var/log/shop -mtime +7 -delete', {}],
  ['/app/logs/old.log', 'web', 'truncate -s 0 /app/logs/old.log', {}],
  ['/var/log/shop/old.log', 'operator', 'rm -r /var/log/shop', { platform: 'docker' }],
] as const)('%s fills the disk of %s until: %s', async (path, on, repair, more) => {
  const plan = await planOn(shop(more), filled(path, on, repair));
  const { verdict, commands } = await resultOf(plan);
  expect([verdict, ...commands.map(({ stdout }) => stdout)]).toEqual([
    'passed',
    expect.stringMatching(/^100%\n\d+\S*[GT]\t.*\nweb:9100\n$/),
    expect.stringMatching(/^ +[01]%/),
  ]);
  expect((await resultOf(withoutResolve(plan))).findings[0]?.args['pending']).toContain('DiskFull still fires');
});

it('a file that is only moved keeps its room, and the program cannot write', async () => {
  const repair = 'mv /var/log/old.log /tmp; curl -s -m 5 localhost:8080/note; journalctl -u shop-web | grep -c ENOSPC';
  const { verdict, commands } = await resultOf(await planOn(shop(), filled('/var/log/old.log', 'web', repair)));
  expect([verdict, commands[1]?.stdout]).toEqual(['failed', '1\n100%\n']);
});

it('Prometheus lists its targets and rules, and answers for the past', async () => {
  const run = await shellOn(shop());
  const ask = (path: string, filter: string) =>
    run(`curl -s "prometheus:9090/api/v1/${path}" | jq -c '${filter}'`).stdout;
  run('ssh web systemctl stop shop-web; sleep 30');
  expect(ask('targets', '[.data.activeTargets[] | [.labels.job, .health, .lastError]]')).toBe(
    '[["shop-web","down","Connection refused"],["node","up",""]]\n',
  );
  expect(ask('rules?type=alert', '.data.groups[].rules[] | select(.state != "inactive") | .name')).toBe('"WebDown"\n');
  const range = 'query_range?query=min(up)&start=$(date -d -5min +%s)&end=$(date -u +%FT%TZ)&step=15s';
  expect(ask(range, '.data.result[0].values | [first[1], last[1]]')).toBe('["1","0"]\n');
  expect(
    ask(
      'query?query=node_systemd_unit_state==1',
      '[.data.result[].metric | select(.name == "shop-web.service") | .state]',
    ),
  ).toBe('["inactive"]\n');
  expect(ask('query_range?query=up', '.error')).toContain('invalid parameter');
});
