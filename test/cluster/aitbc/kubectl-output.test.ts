import { describe, expect, it } from 'vitest';
import { healthyPlan, visit } from '../../../src/scenarios/rehearsal/visit.ts';

describe('what runbooks ask of kubectl', { timeout: 120_000 }, () => {
  const { shells } = visit(healthyPlan('aitbc', 1), null);
  const run = (script) => shells.run(script, 'operator', 120_000_000);

  it.each([
    ['kubectl get pvc postgresql-data -o json | jq -r .spec.storageClassName', /^gp3\n$/],
    ["kubectl get pods -o json | jq -c '[.items[].spec.volumes]'", /"claimName":"postgresql-data"/],
    ['kubectl get nodes -o json | jq -c .items[0].status', /"status":"True","type":"Ready"/],
    ['kubectl get deploy coordinator -o yaml', /^apiVersion: apps\/v1\nkind: Deployment\n.*containers:\n {6}- env:/s],
    ['kubectl get netpol redis-netpol -o yaml | kubectl apply -f -', /redis-netpol configured/],
    ['kubectl exec deploy/postgresql -- psql postgresql://aitbc@localhost:5432/aitbc -tAc "SELECT 7"', /^7\n$/],
    ['kubectl describe deployment coordinator', /3 desired \| 3 updated \| 3 total \| 3 available/],
    ['kubectl get endpoints coordinator --no-headers', /^coordinator +([\d.]+:\d+,?){3} /],
    ['kubectl get pods --show-labels', /LABELS\n.*app.kubernetes.io\/name=/],
    ['kubectl logs -l app.kubernetes.io/name=coordinator --tail=1 | wc -l', /^3\n$/],
    ["kubectl top pods --sort-by=memory --no-headers | awk '{print $3+0}' | sort -rnc && echo sorted", /^sorted/],
    [
      '(sleep 2; kubectl rollout restart deploy/coordinator) & timeout 9 kubectl get pods -w',
      /restarted\n.*coordinator-\S+ +0\/1/s,
    ],
  ])('%s', (script, printed) => {
    expect(run(script)).toMatchObject({ stdout: expect.stringMatching(printed), complaints: [] });
  });

  it.each([
    ['kubectl get pods -o json', 'only the fields that are modelled'],
    ["kubectl get pods -o jsonpath='{.items[*].spec.tolerations}'", 'no field that is modelled'],
    ['cat /proc/meminfo', '/proc/meminfo has only what is modelled'],
    ['cat /proc/interrupts', '/proc/interrupts is not modelled'],
  ])('%s says what it lacks', (script, notice) => expect(run(script).stderr).toContain(notice));
});
