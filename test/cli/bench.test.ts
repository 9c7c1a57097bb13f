import { expect, it } from 'vitest';
import { bench } from '../../src/cli/bench/bench.ts';
import { WORKLOADS } from '../../src/cli/bench/workloads.ts';
import { listen } from './kit.ts';

it('an unknown workload is refused before anything is measured, with the names that there are', async () => {
  const out = listen();
  await expect(bench({ workloads: ['vsr-swarm', 'fast'], json: false }, out)).rejects.toThrow(
    `there is no workload fast\n  remedy: name some of ${WORKLOADS.join(', ')}`,
  );
  expect(out.out + out.err).toBe('');
});
