import { describe, expect, it } from 'vitest';
import { healthyPlan, visit } from '../../../src/scenarios/running/visit.ts';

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
    ['kubectl get deploy,svc -o name | grep redis', /^deployment.apps\/redis\nservice\/redis\n$/],
    ["kubectl get pods -l 'app.kubernetes.io/name in (redis, reporting)' -o name | wc -l", /^2\n$/],
    [
      "kubectl create secret generic s --from-literal=k=v --dry-run=client -o yaml | kubectl apply -f -; kubectl get secret s -o jsonpath='{.data.k}' | base64 -d",
      /^secret\/s created\nv$/,
    ],
    [
      `kubectl create configmap c --from-literal=a=1; kubectl patch cm c -p '{"data":{"a":null,"b":"2"}}'; kubectl get cm c -o json | jq -c .data`,
      /patched\n\{"b":"2"\}\n$/,
    ],
    [
      `kubectl set resources deploy/reporting --limits=memory=3Gi; kubectl patch deploy reporting --type=json -p '[{"op":"replace","path":"/spec/template/spec/containers/0/resources/limits/cpu","value":"2"}]'; kubectl describe deploy reporting`,
      /cpu: +2000m\n +memory: +3072Mi/,
    ],
    [
      'kubectl set env deploy/reporting A=1 B=2; kubectl set env deploy/reporting A-; kubectl set env deploy/reporting --list',
      /updated\n(?!A=)(.*\n)*B=2\n$/,
    ],
    ['kubectl label node node-0 a=b; kubectl get nodes -l a -o name', /labeled\nnode\/node-0\n$/],
    [
      'echo x >f; P=$(kubectl get pods -o name | grep redis); kubectl cp f $(basename $P):/tmp/g; kubectl exec $P -- cat /tmp/g',
      /^x\n$/,
    ],
    [
      'kubectl port-forward svc/blockchain-node 1234:8080 >/dev/null & sleep 1; curl -s localhost:1234/rpc/head; kill $!',
      /"height"/,
    ],
    [
      'kubectl drain node-2 --ignore-daemonsets >/dev/null; kubectl get pods -o wide | grep -c node-2; kubectl uncordon node-2',
      /^0\n/,
    ],
    [
      "P=$(kubectl get pods -o name | head -1); kubectl delete $P --wait=false; kubectl get $P -o jsonpath='{.metadata.deletionTimestamp}'",
      /\n2026-.*Z$/,
    ],
  ])('%s', (script, printed) => {
    expect(run(script)).toMatchObject({ stdout: expect.stringMatching(printed), complaints: [] });
  });

  it('has every fact of a table in its JSON', () => {
    run('kubectl autoscale deploy/reporting --max=2; kubectl set image deploy/coordinator *=none; sleep 20');
    // Ages, counts and abbreviations are computed from other fields.
    const computed = /^(\(?\d+[smhd](\d+[sm])?|ago\)|\d+|<\w+>|RWO|False|cpu:|SchedulingDisabled|Terminating)$/;
    const types = run('kubectl api-resources').stdout.split('\n').slice(1, -1);
    const lacking = types.flatMap((type) => {
      const { stdout } = run(`kubectl get ${type} -o wide --no-headers; echo '#'; kubectl get ${type} -o json`);
      const [table, json] = stdout.split(/^#$/m);
      const cells = table.split(/[\s,/="]+|:(?=\d)/).filter((cell) => cell !== '' && !computed.test(cell));
      return cells.filter((cell) => !json.toLowerCase().includes(cell.toLowerCase())).map((cell) => `${type}: ${cell}`);
    });
    expect([types.length > 20, lacking]).toEqual([true, []]);
  });

  it.each([
    ['kubectl get pods -o json', 'only the fields that are modelled'],
    ["kubectl get pods -o jsonpath='{.items[*].spec.tolerations}'", 'no field that is modelled'],
    ['cat /proc/meminfo', '/proc/meminfo has only what is modelled'],
    ['cat /proc/interrupts', '/proc/interrupts is not modelled'],
  ])('%s says what it lacks', (script, notice) => expect(run(script).stderr).toContain(notice));
});
