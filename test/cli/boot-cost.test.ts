import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { register } from '../../src/cluster/registry/registry.ts';
import { busyboxImage, workFolder, writeLayout } from '../programs/containers/kit.ts';
import { shell, statefulSet, textOf } from '../programs/containers/manifests.ts';
import { compiled, needs } from '../programs/linux/kit.ts';
import { kvStore } from '../programs/linux/kv-store.ts';
import { firedrill } from '../support/firedrill.ts';
import { userProject } from '../support/user-project.ts';

const root = compiled({ kv: ['kv.c', '-DSKIPS=0'], adapter: ['kv-adapter.c'] });
afterAll(() => register());

function boot(more: object, ...flags: string[]) {
  const folder = userProject({
    'firedrill.config.js': `import { defineSystem } from 'firedrill/node';
      export default defineSystem(${JSON.stringify({ ...kvStore(root, 'kv'), ...more })});`,
  });
  return firedrill('boot', '--quiet', '--config', join(folder, 'firedrill.config.js'), ...flags);
}

it('boot computes the cost of a run from its start and its work, and names the largest savings', async () => {
  const { start, work, run, changes } = JSON.parse((await boot({ durationMs: 600_000 }, '--json')).out).cost;
  expect([start.systemCalls > 0, work.systemCalls > 0, work.simulatedSeconds]).toEqual([true, true, 1]);
  expect(run.cpuSeconds).toBeCloseTo(2 * start.cpuSeconds + 600 * work.cpuSeconds, 0);
  expect(changes.length).toBeLessThanOrEqual(3);
  expect(changes).toContainEqual({ kind: 'duration', text: expect.stringContaining('which is 600000') });
  expect(changes).toContainEqual({ kind: 'threads', text: expect.stringMatching(/"kv".* made \d+ % of the system/) });
});

it('boot suggests no change that is already made, and prints no cost for a system that is down', async () => {
  const { out } = await boot({ finalRestart: false });
  expect(out).toMatch(/^The start took .* CPU s.*\nA run without faults has 1 start and 0.5 s of work.*kv is up/s);
  expect(out).not.toMatch(/finalRestart|durationMs/);
  const down = await boot({ services: { n1: { command: ['false'] } }, timeoutMs: 1_000 }, '--json');
  expect(JSON.parse(down.out)).toMatchObject({ up: false, cost: null });
});

it.runIf(needs('busybox'))('boot names the delay of a probe that the start has waited for', async () => {
  const image = join(workFolder(), 'busybox');
  writeLayout(image, busyboxImage());
  const probe = (initialDelaySeconds: number) => ({ tcpSocket: { port: 8080 }, initialDelaySeconds });
  const store = shell('store', 'exec httpd -f -p 8080', { readinessProbe: probe(30), livenessProbe: probe(600) });
  const folder = userProject({
    'log.yaml': textOf([statefulSet({ containers: [store] }, { replicas: 2 })]),
    'firedrill.config.js': `import { defineSystem, kubernetes } from 'firedrill/node';
      export default defineSystem(kubernetes(new URL('./log.yaml', import.meta.url), { images: { store: '${image}' } }));`,
  });
  const { out } = await firedrill('boot', '--quiet', '--config', join(folder, 'firedrill.config.js'));
  expect(out).toMatch(/Lower initialDelaySeconds.* It is 30 in the readinessProbe of store, and the start took 6\d /);
});
