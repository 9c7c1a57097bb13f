import { expect, it } from 'vitest';
import { changeMembership } from '../../../src/cluster/vsr/reconfiguration.ts';
import { SECOND } from '../../../src/sim/time.ts';
import { ChangingCluster } from '../../support/changing-cluster.ts';

const STANDBY = 3;

it('a standby takes no late repair of an entry that its view has cut off', () => {
  const t = new ChangingCluster(1).boot();
  t.rack(STANDBY);
  t.machine(0).act(() => changeMembership(t.replica(0), t.voters, [STANDBY]));
  t.write(2);
  t.runFor(SECOND);

  // Only the primary holds the next entry. The standby learns its header, and its question is under way for long.
  const head = t.replica(0).op;
  t.crash(STANDBY);
  const drops = [t.drop(['prepare', 'repairPrepare'], { from: 0 }), t.drop(['startView'], { to: 0 })];
  t.submit(1);
  t.runUntil('it is prepared', () => t.replica(0).op > head);
  drops.push(t.drop(['request']));
  t.record(({ from, to, message }) => from === STANDBY && to === 0 && message.kind === 'getPrepare');
  t.start(STANDBY);
  t.runUntil('the standby asks', () => t.sent.length > 0);

  t.drop(['heartbeat', 'doViewChange'], { from: 0 });
  t.runUntil('it follows the next view', () => t.replica(STANDBY).view === 1 && t.replica(STANDBY).status === 'normal');
  t.expect(0, { view: 1, op: head + 1 });
  for (const stop of drops) stop();
  t.deliverAgain(t.sent[0]!);
  t.finish();
  expect(t.reaches(() => t.replica(STANDBY).commit === t.replica(1).commit)).toBe(true);
});
