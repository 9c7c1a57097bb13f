/** A set of pods as `kubectl` and a gate see it. */
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { register } from '../../../src/cluster/registry/registry.ts';
import { upgradePlans } from '../../../src/commands/gate/upgrade-plans.ts';
import { prepared } from '../../../src/engine/systems/defined.ts';
import { defineSystem } from '../../../src/library/node.ts';
import { inProcess } from '../../support/in-process.ts';
import { resultOf } from '../../support/on-call.ts';
import { scratch } from '../../support/scratch.ts';
import { userProject } from '../../support/user-project.ts';
import { needs } from '../linux/kit.ts';
import { busyboxImage, workFolder, writeLayout } from './kit.ts';
import { claim, mount, read, shell, statefulSet, textOf } from './manifests.ts';

const timeout = 300_000;
const root = workFolder();
const imageOf = (release: string): string => join(root, release);
if (needs('busybox'))
  beforeAll(() => {
    for (const release of ['one', 'two']) writeLayout(imageOf(release), busyboxImage({ release }));
    writeLayout(imageOf('broken'), busyboxImage());
  });

const SCRIPT = 'cat /release; echo " at $(date +%s)"; trap exit TERM; sleep 9999 & wait';
const readinessProbe = { exec: { command: ['cat', '/release'] }, initialDelaySeconds: 2 };
const SET = statefulSet(
  { containers: [shell('store', SCRIPT, { readinessProbe, volumeMounts: [mount('data', '/data')] })] },
  { replicas: 3, podManagementPolicy: 'Parallel', volumeClaimTemplates: [claim('data', '2Gi')] },
);

async function shellOf(definition: string, script: string): Promise<string> {
  const config = `import { defineSystem, kubernetes } from 'firedrill/node';\nexport default defineSystem(${definition});`;
  const { out, err } = await inProcess(
    userProject({ 'log.yaml': textOf([SET]), 'firedrill.config.mjs': config }),
    'shell',
    '-c',
    script,
  );
  return out + err;
}

it('kubectl sees one set, which rolls from the highest ordinal down', { timeout }, async () => {
  const definition = `{ ...kubernetes('log.yaml', { images: { store: '${imageOf('one')}' } }), operations: { releases: { v2: '${imageOf('two')}' } } }`;
  const script = `kubectl get sts,pvc; kubectl set image sts/log store=store:v2; kubectl rollout status sts/log
    for i in 0 1 2; do echo "$i $(kubectl logs log-$i | tail -n 1)"; done`;
  const out = await shellOf(definition, script);
  expect(out).toMatch(/log +3\/3[\s\S]*data-log-2 +Bound +\S+ +2Gi/);
  const [last = 0, second = 0, first = 0] = [...out.matchAll(/^\d two at (\d+)$/gm)].map(([, time]) => Number(time));
  expect([first > 0, second - first >= 2, last - second >= 2], out).toEqual([true, true, true]);
});

it.each(['StatefulSet', 'Deployment'])('a pod of a %s has its own name as host name', { timeout }, async (workload) => {
  const operations = `{ platform: 'kubernetes', services: { log: { replicas: 2, container: { workload: '${workload}' } } } }`;
  const definition = `{ services: { log: { command: ['sh', '-c', 'uname -n; exec sleep 999'] } }, operations: ${operations} }`;
  const out = await shellOf(
    definition,
    'for pod in $(kubectl get pods -o name); do echo "$pod pod/$(kubectl logs $pod)"; done',
  );
  expect(out.match(/^(pod\/\S+) \1$/gm), out).toHaveLength(2);
});

it("a gate's upgrade deploys the set once, and fails if the new pods never get ready", { timeout }, async () => {
  const adapter = 'const all = []; export default { add: ({ value }) => void all.push(value), list: () => all };';
  const defined = defineSystem({
    name: 'pods',
    root,
    ...read([SET], { images: { store: imageOf('one') } }),
    workload: {
      kind: 'set',
      clients: 1,
      everyMs: 1_000,
      adapter: join(scratch({ 'adapter.mjs': adapter }), 'adapter.mjs'),
    },
    operations: { releases: { two: imageOf('two'), broken: imageOf('broken') }, tolerates: { recoveryMs: 5_000 } },
  });
  const system = (await prepared(defined))!;
  register(system);
  const plansTo = (to: string) => upgradePlans({ system, from: 'v1', to, rollback: true, seeds: 1 }, 1);
  const [whole, halfway, , back] = plansTo('two');
  const partitionsIn = ({ faults }: NonNullable<typeof whole>) =>
    faults.filter(({ kind }) => kind === 'release.deploy').map(({ params }) => Number(params['partition'] ?? 0) > 0);
  expect([whole!, halfway!, back!].map(partitionsIn)).toEqual([[false], [true], [true, false]]);
  expect(await resultOf(back!)).toMatchObject({ verdict: 'passed' });
  const { findings } = await resultOf(plansTo('broken')[0]!);
  expect(JSON.stringify(findings)).toContain('the pod log-2 is not at work');
});
