import { expect, it } from 'vitest';
import type { Script } from '../../src/cluster/kimberlite/random/script.ts';
import { inLine } from '../../src/faults/script.ts';
import { MS, SECOND } from '../../src/sim/time.ts';
import { at, run } from './scripted.ts';

const STANDBY = { count: 1, spare: 0, latencyUsMin: MS, latencyUsMean: MS, dnsTtlUs: SECOND };
/** No checkpoint: every entry is read again at a start. */
const LONG_LOG = { journalSlots: 512, checkpointOps: 256 };

function force(script: Script, from = 'voters'): void {
  script.add('operator.fence', at(5), inLine(0), {});
  script.add('operator.force-leader', at(6), inLine(2), { from });
}

it('nobody is forced to lead while the others may run', async () => {
  const { faultsFired } = await run((script) => script.add('operator.force-leader', at(4), inLine(1), {}));
  expect(faultsFired).toEqual([]);
});

it('what a forced survivor lacks is declared lost', async () => {
  const { marks } = await run((script) => {
    script.cut(at(4), inLine(2), 2 * SECOND);
    force(script);
  });
  expect(marks.get('data-loss-declared')).toBe(1);
});

it.each(['voters', 'standbys'])('one of the %s leads alone, whichever voters its log names', async (from) => {
  const { faultsFired } = await run(
    (script) => {
      script.add('operator.change-members', at(4), inLine(0), {});
      force(script, from);
    },
    { ...LONG_LOG, standbys: STANDBY },
  );
  expect(faultsFired).toHaveLength(3);
});

it('a cluster goes on from a backup', async () => {
  const { marks } = await run((script) => {
    script.add('operator.backup', at(4), inLine(1), {});
    script.add('operator.fence', at(5), inLine(0), {});
    script.add('operator.restore-cluster', at(6), inLine(0), {});
  });
  expect([marks.get('cluster-restored'), marks.get('data-loss-declared')]).toEqual([1, 1]);
});
