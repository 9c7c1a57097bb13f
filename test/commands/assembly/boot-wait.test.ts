import { expect, it } from 'vitest';
import { watchBoot } from '../../../src/commands/assembly/boot-wait.ts';

it('a slow boot shows the last lines, and the calls and folders that take its time', () => {
  const world = { nowUs: 0, machines: [{ name: 'n1' }, { name: 'n2' }], onSystemCall: null };
  const evidence = { logs: (host) => (host === 0 ? ['starting', 'loading modules'] : []) };
  const report = watchBoot({ world, servers: [0, 1], evidence, restUsMax: 60e6 } as never);
  expect(report()).toEqual(['n1 last printed: loading modules', 'n2 has printed nothing']);

  for (let nth = 0; world.onSystemCall !== null; nth++) {
    const lookup = `openat(AT_FDCWD, "/opt/lib/app${nth % 100}/a.beam", O_RDONLY) = -1 ENOENT`;
    world.onSystemCall(0, `[7] ${nth % 10 === 0 ? 'write(3</app/log>, "/private/text", 13) = 13' : lookup}`);
  }
  world.nowUs = 1_000;

  expect(report().slice(2)).toEqual([
    '90 % of 2000 recent calls: openat with ENOENT by n1 on 90 paths in 90 folders below /opt/lib, such as /opt/lib/app99/a.beam',
    '10 % of 2000 recent calls: write by n1 on /app/log',
    expect.stringMatching(/^a simulated second now takes .*the whole timeout of 1 min 00 s would take /),
  ]);
});
