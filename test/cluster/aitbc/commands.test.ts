import { expect, it } from 'vitest';
import { knownNames } from '../../../src/cli/scenarios/known-names.ts';
import type { RunPlan } from '../../../src/plan/plan.ts';
import { healthyPlan, visit } from '../../../src/scenarios/rehearsal/visit.ts';
import { HOUR, SECOND } from '../../../src/sim/time.ts';

/** The operator's shell on a platform where nothing is broken. `run` gives all that a script prints. */
function open(changes: Partial<RunPlan> = {}) {
  const plan = healthyPlan('aitbc', 1);
  const workload = { ...plan.workload, thinkUsMin: 10 * SECOND, thinkUsMax: 20 * SECOND };
  const { engine, shells } = visit({ ...plan, workload, ...changes }, null);
  const run = (script: string): string => shells.run(`exec 2>&1; ${script}`, 'operator', HOUR)?.stdout ?? '';
  return { engine, run };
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
  expect(run(`kubectl patch deploy redis -p '{"spec":{"paused":true}}'`)).toContain(
    'a patch of paused is not modelled',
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
