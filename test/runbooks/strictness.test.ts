// @module-tag rare

// The platforms must be as strict as the real ones, or a procedure passes here and fails in production.
import { describe, expect, it } from 'vitest';
import { defineSystem, type OperationsDefinition } from '../../src/library/node.ts';
import { fixture, planOn, resultOf, shellOn } from '../support/on-call.ts';

type Service = NonNullable<OperationsDefinition['services']>[string];

const system = (operations: OperationsDefinition, services: Record<string, object> = {}) =>
  defineSystem({
    name: 'shop',
    http: 'portable',
    services: { web: { entry: fixture('contained.ts'), env: { MODE: 'usual' } }, ...services },
    clients: {},
    operations,
  });
const WITH_API = { api: { entry: fixture('dependent.ts') } };

async function terminal(...given: Parameters<typeof system>) {
  const run = await shellOn(system(...given));
  return (script: string, host?: string) => run(`{ ${script}; } 2>&1`, host).stdout;
}

describe('systemd', () => {
  const outage = 'ssh web systemctl stop web; sleep 5; ssh web systemctl start web; sleep 70';

  it('gives a unit up after five starts in ten seconds', async () => {
    const run = await terminal({}, WITH_API);
    expect(run(`${outage}; systemctl is-active api; systemctl show -p Restart api`, 'api')).toBe(
      'failed\nRestart=on-failure\n',
    );
    const failed = 'query=node_systemd_unit_state{state="failed"}==1';
    expect(run(`curl -sG prometheus:9090/api/v1/query --data-urlencode '${failed}'`)).toContain('api.service');
    expect(run('journalctl -u api | grep -c "repeated too quickly"', 'api')).toBe('1\n');
    expect(run('systemctl reset-failed; systemctl is-active api', 'api')).toBe('inactive\n');
    expect(run('systemctl start api; sleep 1; systemctl is-active api', 'api')).toBe('active\n');
  });

  it('counts starts by hand too, until reset-failed', async () => {
    const run = await terminal({});
    const restarts = 'for i in 1 2 3 4 5 6; do systemctl restart web 2>/dev/null; echo -n $?; done';
    expect(run(`${restarts}; systemctl show -P Result web`, 'web')).toBe('000001start-limit-hit\n');
    expect(run('systemctl reset-failed web; systemctl start web; systemctl is-active web', 'web')).toBe('active\n');
  });

  it.each([
    ['[Service]\nType=simple', 'failed'],
    ['[Service]\nRestart=always\nRestartSec=3', 'active'],
    ['[Unit]\nStartLimitIntervalSec=0\n[Service]\nRestart=always', 'active'],
    ['[Service]\nStartLimitIntervalSec=0\nRestart=always', 'failed'],
  ])("follows the team's unit file %j", async (text, state) => {
    const run = await terminal({ files: { 'deploy/api.service': text } }, WITH_API);
    expect(run(`${outage}; systemctl is-active api`, 'api')).toBe(`${state}\n`);
  });

  it('takes away a variable whose line is removed', async () => {
    const run = await terminal({});
    const script = 'sed -i /MODE/d /etc/default/web; systemctl restart web; sleep 1; curl -s localhost:8080';
    expect(run(script, 'web')).toBe('undefined\n');
  });
});

describe('Compose', () => {
  const project = (api: string, top = '') =>
    terminal(
      { platform: 'docker', files: { 'compose.yaml': `${top}\nservices: {web: {image: 'web:v1'}, api: {${api}}}` } },
      WITH_API,
    );
  const STATE = "docker inspect -f '{{.State.Status}}' api";
  const outage = `docker compose stop web >/dev/null 2>&1; sleep 5; docker start web >/dev/null; sleep 70; ${STATE}`;

  it.each([
    ["image: 'api:v1'", 'exited'],
    ['restart: no', 'exited'],
    ['restart: on-failure:2', 'exited'],
    ['restart: on-failure', 'running'],
    ['<<: *usual', 'running'],
    ['restart: always, deploy: {restart_policy: {condition: none}}', 'exited'],
  ])('leaves a crashed container with {%s} %s', async (api, state) => {
    expect((await project(api, 'x-usual: &usual {restart: unless-stopped}'))(outage)).toBe(`${state}\n`);
  });

  it('takes a new policy from docker update or a new container, and not from a changed file', async () => {
    const run = await project('restart: no, depends_on: [web]');
    expect(run(`sed -i 's/restart: no/restart: always/' compose.yaml; ${outage}`)).toBe('exited\n');
    expect(run(`docker stop web; docker compose up -d api; ${outage}`)).toMatch(/web {2}Started.*\nrunning\n$/s);
    expect(run(`docker update --restart no api; ${outage}`)).toBe('api\nexited\n');
    expect(run('docker compose rm -f api; docker compose start api')).toContain('has no container to start');
  });

  it('brings back after a restart of the daemon only what its policy covers', async () => {
    const run = await project('restart: always');
    expect(run('systemctl restart docker; docker compose ps --services')).toBe('api\n');
  });

  it('rejects a policy that does not exist', async () => {
    await expect(project('restart: sometimes')).rejects.toThrow(/compose.yaml: service api: invalid restart policy/);
  });
});

describe('Kubernetes', () => {
  const releases = { v2: { env: { MODE: 'failing' } }, v3: { env: { MODE: 'crashing' } } };
  const cluster = (web: Service) => terminal({ platform: 'kubernetes', services: { web: { releases, ...web } } });
  const readiness = { port: 8080, path: '/' };
  const IMAGES = "kubectl get pods -o jsonpath='{.items[*].spec.containers[0].image}' | tr ' ' '\\n' | sort | xargs";
  const series = (query: string, label: string) =>
    `curl -sG prometheus:9090/api/v1/query --data-urlencode 'query=${query}' | jq -r '.data.result[].metric.${label}'`;

  it('counts a container without a probe as ready, although it never listens', async () => {
    const services = { api: { releases: { v2: { env: { MODE: 'hanging' } } } } };
    const run = await terminal({ platform: 'kubernetes', services }, WITH_API);
    expect(run('release api v2; kubectl rollout status deploy/api; sleep 5; curl -s api:3000; echo $?')).toMatch(
      /successfully rolled out\n7\n$/,
    );
  });

  it('sends probes at the times that the config gives', async () => {
    const run = await cluster({ container: { readiness: { ...readiness, initialDelaySeconds: 40 } } });
    expect(
      run('SECONDS=0; kubectl rollout restart deploy/web; kubectl rollout status deploy/web; echo $SECONDS'),
    ).toMatch(/\n4\d\n$/);
  });

  it.each([
    ['OrderedReady', 'web:v1 web:v3\n'],
    ['Parallel', 'web:v1 web:v1\n'],
  ] as const)('undoes the rollout of a stateful set that is %s', async (podManagementPolicy, images) => {
    const run = await cluster({ replicas: 2, container: { volume: true, readiness, podManagementPolicy } });
    run('release web v3; sleep 30; kubectl rollout undo sts/web; sleep 120');
    expect(run(IMAGES)).toBe(images);
    expect(run(`kubectl delete pod web-1 >/dev/null; sleep 20; ${IMAGES}`)).toBe('web:v1 web:v1\n');
    expect(run('kubectl rollout pause sts/web')).toContain('pausing is not supported');
  });

  it('holds a paused deployment at its old template, and refuses to undo or restart it', async () => {
    const run = await cluster({});
    run('kubectl rollout pause deploy/web; release web v3; release web v2');
    run('kubectl delete pod --all; kubectl scale deploy/web --replicas 2; sleep 10');
    expect(run(IMAGES)).toBe('web:v1 web:v1\n');
    expect(run('for verb in undo restart pause; do kubectl rollout $verb deploy/web; done')).toMatch(
      /cannot rollback a paused.*\n.*can't restart paused.*\n.*is already paused\n$/,
    );
    expect(run(`kubectl rollout resume deploy/web; sleep 20; ${IMAGES}`)).toMatch(/resumed\nweb:v2 web:v2\n$/);
    expect(run(`kubectl rollout undo deploy/web; sleep 20; ${IMAGES}`)).toMatch(/back\nweb:v1 web:v1\n$/);
    expect(run('kubectl rollout undo deploy/web --to-revision 3')).toContain('skipped rollback');
  });

  it('reports a rollout that has been stuck for ten minutes, and keeps its old pods', async () => {
    const run = await cluster({ container: { readiness } });
    const waiting = series('kube_pod_container_status_waiting_reason', 'reason');
    expect(run(waiting)).toBe('');
    run('old=$(kubectl get pods -o name); release web v3; sleep 20; kubectl delete $old; sleep 270');
    expect(run(`${IMAGES}; ${waiting}`)).toBe('web:v1 web:v3\nCrashLoopBackOff\n');
    expect(run('sleep 200; kubectl rollout status deploy/web --watch=false')).toMatch(/^Waiting/);
    expect(run('kubectl rollout status deploy/web; echo $?')).toMatch(/exceeded its progress deadline\n1\n$/);
    expect(run(`sleep 15; ${series('kube_deployment_status_condition{status="false"}==1', 'condition')}`)).toBe(
      'Progressing\n',
    );
  });

  it.each([
    ['condition=available deploy/web', 0],
    ['condition=ready deploy/web', 1],
    ['condition=Ready pod --all', 0],
    ['condition=available pod --all', 1],
    ['condition=ready=false pod --all', 1],
    ["jsonpath='{.status.readyReplicas}'=1 deploy/web", 0],
    ["jsonpath='{.status.phase}'=Pending pod --all", 1],
    ['delete pod/gone', 0],
    ['delete pod --all', 1],
  ])('kubectl wait --for=%s exits with %i', async (words, code) => {
    const run = await cluster({});
    expect(run(`kubectl wait --timeout 5s --for=${words} >/dev/null 2>&1; echo $?`)).toBe(`${code}\n`);
  });
});

describe('a scenario', () => {
  const crash = 'inject: [{label: crash, fault: process.crash, target: web}]\n';

  it('lists what its pass rests on', async () => {
    const files = { 'compose.yaml': 'services: {web: {restart: always, healthcheck: {test: x}}, proxy: {}}' };
    const steps = `heals_alone: The step only looks.
resolve:
  - id: look
    run: |
      docker logs nobody
      docker logs nobody || true
      if docker logs nobody; then :; fi
      cd /nowhere && echo skipped
      cat /nothing | wc -l
      pager`;
    const defined = system({ platform: 'docker', files, stubs: { pager: 'false; true', unused: '' } });
    const { verdict, restsOn } = await resultOf(await planOn(defined, crash + steps));
    expect([verdict, restsOn]).toEqual([
      'passed',
      [
        'Line 1 of the step look failed with exit code 1, and the step went on: docker logs nobody',
        'Line 4 of the step look failed with exit code 1, and the step went on: cd /nowhere && echo skipped',
        'Line 5 of the step look failed with exit code 1, and the step went on: cat /nothing | wc -l',
        'The command pager is a stand-in from operations.stubs.',
        'In compose.yaml, firedrill ignored the service proxy, web.healthcheck.',
      ],
    ]);
  });

  it('says that a restart rests on the default policy, unless the team has given one', async () => {
    const restsOn = async (operations: OperationsDefinition) =>
      (await resultOf(await planOn(system(operations), crash))).restsOn;
    expect(await restsOn({})).toEqual([expect.stringContaining('web was restarted by the default policy')]);
    expect(await restsOn({ files: { 'web.service': '[Service]\nRestart=always\nWatchdogSec=5' } })).toEqual([
      'In web.service, firedrill ignored WatchdogSec.',
    ]);
  });

  it('begins the steps under prepare when the services are up', async () => {
    const yaml = `${crash}prepare: [{id: fill, run: 'curl -sS web:8080'}]`;
    expect((await resultOf(await planOn(system({}), yaml))).commands[0]?.stdout).toBe('usual\n');
  });

  it.each([
    ['Threshold', /^the left side of "> 100" was between \d+ and [1-9]$/],
    ['WrongLabel', /no series matches web_errors_total\{job="shop"\} \(there is web_errors_total\{.*job="web"/],
    ['Unpaired', /the labels on the two sides of "\/" do not match/],
    ['Patient', /^the expression held for \d+ s, and the rule waits for 600 s/],
  ])('shows the value of the silent alert %s', async (alert, value) => {
    const services = { web: { metrics: 8080, releases: { v1: { env: { MODE: 'failing' } } } } };
    const script = 'for i in 1 2 3; do curl -s web:8080; sleep 10; done';
    const yaml = `inject: [{label: errors, fault: operator.mistake, target: operator, params: {script: '${script}'}}]
signals: {must_fire: [{id: ${alert}, within: 1m}]}
diagnose: [{id: look, run: 'true'}]`;
    const { findings } = await resultOf(await planOn(system({ rules: fixture('silent-alerts.yml'), services }), yaml));
    expect(findings[0]?.args['value']).toMatch(value);
  });
});
