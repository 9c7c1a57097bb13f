import { expect, it } from 'vitest';
import { bench } from '../../src/cli/bench/bench.ts';
import { childrenSeconds } from '../../src/cli/bench/campaign.ts';
import { listen } from './kit.ts';

it('an unknown workload is refused before anything is measured, with the names that there are', async () => {
  const out = listen();
  await expect(bench({ workloads: ['vsr-swarm', 'fast'], json: false }, out)).rejects.toThrow(
    /there is no workload fast\n {2}remedy: name some of vsr-healthy, vsr-swarm, vsr-day, .*campaign/,
  );
  expect(out.out + out.err).toBe('');
});

it('reads the CPU time of children as dash and bash print it', () => {
  expect(childrenSeconds('5m1.0s left\n0m0.010000s 0m0.000000s\n1m2.500000s 0m3.250000s\n')).toBe(65.75);
  expect(childrenSeconds('0m0,002s 0m0,001s\n0m41,100s 0m1,200s\n')).toBe(42.3);
});
