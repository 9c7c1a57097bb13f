import { expect, it } from 'vitest';
import type { Script } from '../../src/cluster/kimberlite/random/script.ts';
import type { Target } from '../../src/plan/plan.ts';
import { MS, SECOND } from '../../src/sim/time.ts';
import { at, HEALTHY, run } from './scripted.ts';

const on = (...hosts: number[]): Target => ({ kind: 'hosts', hosts });

function mute(script: Script, from: number, to: number, seconds = 4): void {
  script.add('net.degrade', at(seconds), on(from, to), { links: 'one', direction: 'out', lossPer65536: 65_536 });
}

it.each([
  ['its disk hangs', 3, 'disk.stall', 0, {}, 10],
  ['its clock is wrong', 3, 'clock.skew', 0, { ms: 5_000 }, 42],
  ['the disk of one that it hears hangs', 5, 'disk.stall', 4, {}, 10],
] as const)(
  'a primary that hears a bare quorum gives up when %s',
  async (_name, replicaCount, kind, host, params, seconds) => {
    const { marks } = await run(
      (script) => {
        for (let backup = 1; 2 * backup < replicaCount; backup++) mute(script, backup, 0);
        script.add(kind, at(4), on(host), params, seconds * SECOND);
      },
      { replicaCount },
      { faultPhaseUs: seconds * SECOND },
    );
    expect(marks.get('stalled-primary-abdicated')).toBe(1);
  },
);

it('and stays while that quorum serves', async () => {
  const { marks } = await run((script) => mute(script, 1, 0, 3));
  expect(marks.has('stalled-primary-abdicated')).toBe(false);
});

it('a recovering replica of an idle cluster does not wait for an op that the next view has dropped', async () => {
  const { marks } = await run(
    (script) => {
      for (const backup of [1, 2, 3]) mute(script, 0, backup, 7);
      script.add('operator.change-members', at(7), on(0), {});
      script.add('disk.file-lost', at(7), on(4), {});
      script.add('host.down', at(8), on(0), {});
    },
    { replicaCount: 5, restartDelayUs: 20 * MS, electionTimeoutUs: 2 * SECOND },
    { faultPhaseUs: 14 * SECOND, workload: { ...HEALTHY.workload, operationsMax: 25 } },
  );
  expect([marks.has('log-truncated'), marks.get('vote-regained')]).toEqual([true, 1]);
});

it.each([
  [null, []],
  ['joins-on-one-message', ['left-against-quorum']],
])('a deaf backup and the planted bug %s: %j', async (mutant, sites) => {
  const { findings } = await run((script) => script.cut(at(4), on(2), 2 * SECOND, 'in'), {}, { mutant });
  expect(findings.slice(0, 1).map(({ site }) => site)).toEqual(sites);
});
