import { expect, it } from 'vitest';
import type { RunPlan } from '../../../src/plan/plan.ts';
import { healthyPlan, visit } from '../../../src/scenarios/running/visit.ts';
import { knownNames } from '../../../src/scenarios/selection/known-names.ts';
import { HOUR, SECOND } from '../../../src/sim/time.ts';

/** The operator's shell on a platform where nothing is broken. `run` gives all that a script prints. */
function open(changes: Partial<RunPlan> = {}) {
  const plan = healthyPlan('aitbc', 1);
  const workload = { ...plan.workload, thinkUsMin: 10 * SECOND, thinkUsMax: 20 * SECOND };
  const { engine, shells } = visit({ ...plan, workload, ...changes }, null);
  const run = (script: string): string => shells.run(`exec 2>&1; ${script}`, 'operator', HOUR)?.stdout ?? '';
  return { engine, run, sites: () => engine.findings.map(({ site }) => site) };
}

const of = (app: string): string => `-l app.kubernetes.io/name=${app}`;

it('an image that cannot be pulled leaves the old pods, and an undo ends it', () => {
  const { run, engine } = open();
  run('kubectl set image deploy/coordinator coordinator=nowhere:v1; sleep 20');
  expect(run(`kubectl get pods ${of('coordinator')} --no-headers | awk '{ print $3 }' | sort | xargs`)).toBe(
    'ImagePullBackOff Running Running Running\n',
  );
  expect(run('kubectl rollout undo deploy/coordinator --to-revision=7')).toContain(
    'unable to find specified revision 7',
  );
  expect(run('kubectl rollout undo deploy/coordinator; kubectl rollout status deploy/coordinator')).toContain(
    'successfully rolled out',
  );
  expect(run('kubectl rollout history deploy/coordinator')).toMatch(/2 +nowhere:v1\n3 +aitbc/);
  expect(engine.findings).toEqual([]);
});

it('a container that keeps dying waits twice as long each time', () => {
  const script = `for nth in 1 2 3; do
    kubectl exec deploy/reporting -- kill 1; SECONDS=0
    until kubectl exec deploy/reporting -- true 2>/dev/null; do sleep 1; done; echo $((SECONDS / 5 * 5))
  done`;
  expect(open().run(script)).toBe('10\n20\n40\n');
});

it('a pod that stands still leaves the endpoints, and is then restarted in place', () => {
  const { run, engine } = open();
  engine.world.machine('redis-0')?.pause();
  expect(run('sleep 20; kubectl describe service redis')).toMatch(/Endpoints: +\n/);
  expect(run(`sleep 30; kubectl describe pod ${of('redis')}`)).toMatch(
    /Ready: +True\s+Restart Count: +1.*Liveness probe failed/s,
  );
});

it('the autoscaler takes back a number that was set by hand', () => {
  const { run } = open({ settings: { autoscaleMax: 4 } });
  const after = (count: number): string =>
    run(`kubectl scale deploy/coordinator --replicas=${count} >/dev/null; sleep 16
      kubectl get deploy coordinator -o jsonpath={.spec.replicas}`);
  expect([after(1), after(8)]).toEqual(['3', '4']);
});

it('a policy allows its own port only', () => {
  const { run } = open();
  const withPort = (port: number): string =>
    run(`kubectl get netpol redis-netpol -o json | jq '.spec.ingress[0].ports[0].port = ${port}' | kubectl apply -f - >/dev/null
      kubectl exec deploy/coordinator -- nc -z -w 1 redis 6379; echo $?`);
  expect([withPort(6380), withPort(6379)]).toEqual(['1\n', '0\n']);
});

it('five validators go on with four, and stand with three', () => {
  const { run } = open({ settings: { nodeProfile: 'multi_validator' } });
  const height = (): number => Number(run('sleep 25; curl -s blockchain-node-0:8080/rpc/head | jq .height'));
  const grows = (count: number): boolean => {
    run(`kubectl scale deploy/blockchain-node --replicas=${count}`);
    const before = height();
    return height() > before;
  };
  expect([grows(4), grows(3)]).toEqual([true, false]);
});

it('kubectl turns down what the API would, and names what the model lacks', () => {
  const { run } = open();
  expect(run('kubectl scale deploy/redis --replicas=-1')).toContain('greater than or equal to 0');
  expect(run(`kubectl patch pvc redis-data -p '{"spec":{"resources":{"requests":{"storage":"much"}}}}'`)).toContain(
    'must be a quantity',
  );
  expect(run(`kubectl patch deploy redis -p '{"spec":{"minReadySeconds":5}}'`)).toContain(
    'a patch of minReadySeconds is not modelled',
  );
  expect(run('kubectl delete service redis')).toContain('a Service is not modelled');
  expect(run('kubectl apply -f /tmp/none')).toContain('does not exist');
});

it("as built, the runbook's commands fail on a healthy platform", () => {
  const { run } = open({ profile: 'as_built' });
  expect(run('kubectl exec deployment/postgresql -- pg_isready')).toContain('NotFound');
  expect(run('kubectl exec aitbc-postgresql-0 -- pg_isready')).toContain('accepting connections');
  expect(run('kubectl exec deployment/blockchain-node -- curl -s localhost:8080/v1/peers | jq length')).toBe('1\n');
  expect(run('kubectl exec deployment/blockchain-node -- iptables -F')).toContain('Permission denied');
  expect(run('kubectl describe cronjob log-cleanup')).toContain('NotFound');
});

it('none of the 26 rules fires on a healthy platform, and the checklist follows the run', () => {
  const rules = knownNames().alerts?.('aitbc') ?? [];
  expect(rules).toHaveLength(26);
  const { run } = open({ alerts: { rules, mustFire: [], mayFire: [] } });
  expect(run('sleep 360; post-incident-checklist')).toContain(
    '[x] Service restored\n[x] Monitoring normal\n[ ] Status page updated',
  );
  expect(
    run('kubectl scale deploy/redis --replicas=0; set-status-page Outage; sleep 90; post-incident-checklist'),
  ).toMatch(/restored: Redis does not run\n.*PlaybookServiceDown.*\n\[x\] Status page/);
});

const SUBMIT = "curl -s -o /dev/null -w '%{http_code}' -X POST coordinator-0:8011/v1/jobs";

it.each([
  [[], '201'],
  [['leave-standby'], '500'],
])('a pool with a connection to a standby, and the guards %j off, answers %s', (guardsOff, code) => {
  const select = (app: string): string =>
    `kubectl patch service postgresql -p '{"spec":{"selector":{"app.kubernetes.io/name":"${app}"}}}'`;
  const { run, engine } = open({ guardsOff });
  engine.world.machine('coordinator-0')?.stop('crash');
  run(`${select('postgresql-replica')}; sleep 12; ${SUBMIT}; ${select('postgresql')}`);
  expect(run(SUBMIT)).toBe(code);
});

it.each([
  ['after the last write, with the primary off', false, false, []],
  ['before the last write', true, false, ['lost-by-promotion']],
  ['while the host of the primary answers', false, true, ['avoidable-loss']],
])('a loss that is approved %s', (_, isEarly, hasPower, expected) => {
  const { run, engine, sites } = open();
  const approve = 'approve --what data-loss --by commander';
  run(`ssh postgresql-0 iptables -A OUTPUT -d postgresql-replica-0 -j DROP; ${approve}; ${SUBMIT}
    kubectl scale deploy/postgresql --replicas=0; sleep 3; ${isEarly ? '' : approve}`);
  if (!hasPower) engine.world.machine('postgresql-0')?.powerLoss('off', 'mix');
  run('kubectl exec deploy/postgresql-replica -- pg_ctl promote');
  expect(sites()).toEqual(expected);
  expect(engine.world.marks.has('declared-loss')).toBe(!isEarly);
});

it.each([
  ['has died', ['expired-forgotten']],
  ['is still at it', []],
])('a running job expires whose miner %s', (fate, expected) => {
  const { run, engine, sites } = open({ settings: { jobUs: 60 * SECOND } });
  const { world, subject } = engine;
  run(`${SUBMIT}; sleep 4`);
  const miner = world.machines.find(({ id, name }) => name.startsWith('miner') && subject.lookAtClient(id)?.request);
  if (fate === 'has died') miner?.powerLoss('off', 'mix');
  const psql = 'kubectl exec deploy/postgresql -- psql -U aitbc -tAc';
  expect(run(`${psql} "UPDATE jobs SET state = 'EXPIRED' WHERE state = 'RUNNING'"`)).toMatch(/UPDATE [12]/);
  expect(sites()).toEqual(expected);
});

it.each([
  ['true', ['fell']],
  ['approve --what resync --by commander', []],
])('a chain node comes back empty after `%s`', (before, expected) => {
  const { run, sites } = open({ guardsOff: ['chain-volume'] });
  run(`${before}; kubectl delete $(kubectl get pods ${of('blockchain-node')} -o name | tail -1); sleep 5`);
  expect(sites()).toEqual(expected);
});

it('under systemd a drop-in holds from the reload on, and what is not modelled is named', () => {
  const { run, sites } = open({ deployment: { platform: 'systemd', releases: [], volume: 'claim', joining: 0 } });
  const unit = 'aitbc-coordinator-api';
  const there = (script: string): string => run(`ssh coordinator-0 '${script}'`);
  const limitsAfter = (text: string): string =>
    there(`mkdir -p /etc/systemd/system/${unit}.service.d; printf "${text}" > /etc/systemd/system/${unit}.service.d/a.conf
      systemctl show ${unit} -P MemoryMax; systemctl daemon-reload; systemctl show ${unit} -P MemoryMax`);
  expect(limitsAfter('MemoryMax=2G')).toBe('1073741824\n1073741824\n');
  expect(limitsAfter('[Service]\\nMemoryMax=2G')).toBe('1073741824\n2147483648\n');
  expect(limitsAfter('[Service]\\nNice=5')).toContain('Nice=5 is not modelled');
  expect(there('git tag')).toContain('not a git repository');
  expect(there('cd /opt/aitbc; git checkout v9')).toContain('did not match');
  expect(run('ssh postgresql-0 pg_basebackup -h postgresql-replica-0 -RD /var/lib/postgresql/data')).toContain(
    'not empty',
  );
  run(`for nth in 0 1 2; do ssh coordinator-$nth systemctl stop ${unit}; done`);
  expect(sites()).toEqual(['last-endpoint']);
});
