import { expect, it } from 'vitest';
import { ZERO_SUM } from '../../../../src/cluster/storage/prepare.ts';
import { TIMER } from '../../../../src/cluster/vsr/config.ts';
import { describeLog } from '../../../../src/cluster/vsr/log-suffix.ts';
import { checkAnswer } from '../../../../src/cluster/vsr/properties/steps/duties.ts';
import { checkOwnChange } from '../../../../src/cluster/vsr/properties/steps/log-shape.ts';
import { checkChoice, checkTenures, checkVote } from '../../../../src/cluster/vsr/properties/steps/votes.ts';
import { SECOND } from '../../../../src/sim/time.ts';
import { type Stage, stage } from '../../../support/vsr-stage.ts';

const header = (s: Stage, changes: object) =>
  (s.backup.journal.headers[2] = { ...s.backup.journal.headers[2]!, ...changes });
/** The backup syncs another file in the place of this one. */
function withoutSyncs({ backup: { host } }: Stage, name: string) {
  const fsync = host.fsync.bind(host);
  host.fsync = (file, token, tag) => fsync(file === name ? 'log/prepares' : file, token, tag);
}
function choose(s: Stage, changes: object, votes = [s.vote(), s.vote()]) {
  for (const [from, vote] of votes.entries()) s.backup.viewChange.votes.set(from * 2, vote);
  checkChoice({ ...s.backup, ...changes } as never, s.fail);
  s.backup.viewChange.votes.clear();
}

it.each<[site: string, tamper: (s: Stage) => unknown]>([
  [
    '',
    (s) => [s.restart(), checkVote(s.primary, s.vote({ suffix: describeLog(s.primary), op: s.primary.op }), s.fail)],
  ],
  ['', (s) => choose(s, {})],
  ['log-does-not-chain', (s) => header(s, { parent: ZERO_SUM })],
  ['entry-differs-from-header', (s) => header(s, { sum: ZERO_SUM })],
  ['entry-in-other-slot', (s) => header(s, { op: 3 })],
  ['counts-unsynced-entry', (s) => s.backup.journal.states.fill(0)],
  ['names-other-log', (s) => s.backup.viewHeaders.push({ op: 2, view: 0, sum: ZERO_SUM, parent: ZERO_SUM })],
  ['not-in-own-log', (s) => (s.backup.membership = { ...s.backup.membership, op: 900 })],
  ['step-before-commit', (s) => checkOwnChange({ ...s.backup, former: { op: 900 } } as never, s.fail)],
  ['no-timer-pending', (s) => s.primary.host.cancelTimer(TIMER.abdicate)],
  [
    'leads-without-quorum',
    (s) => [s.cut(), s.primary.host.setTimer(TIMER.abdicate, 60 * SECOND, 0, 0), s.pass(11 * SECOND)],
  ],
  ['state-not-written', (s) => s.backup.recovery.tenure++],
  [
    'read-other-state',
    (s) => [(s.backup.superblock.current = { ...s.backup.superblock.current!, tenure: 9 }), s.restart()],
  ],
  ['vote-given-up-needlessly', (s) => [s.run.world.machines[1]!.disk.removeFile('log/headers'), s.restart()]],
  [
    'synced-entry-written-again',
    (s) => [
      s.run.world.machines[1]!.stop('crash'),
      s.run.world.machines[1]!.disk.poke('log/headers', 2 * 4_096, new Uint8Array(8), true),
      s.pass(2 * SECOND),
    ],
  ],
  ['copy-not-synced', (s) => [withoutSyncs(s, 'superblock'), s.pass(4 * SECOND)]],
  ['promised-without-header', (s) => withoutSyncs(s, 'log/headers')],
  ['checkpoint-without-quorum', (s) => (s.primary.checkpointQuorumOp = 32)],
  ['waits-for-dropped-op', (s) => (s.backup.repair.primaryOp = 900)],
  ['prepare-not-taken', (s) => (s.backup.headSum = () => ZERO_SUM)],
  ['request-unanswered', (s) => [(s.primary.send = () => {}), s.restart()]],
  ['lag-understated', (s) => (s.standby.following!.lag = () => ({ ops: -1, us: 0 }))],
  ['tenures-not-told', (s) => checkVote(s.backup, s.vote({ tenures: null }), s.fail)],
  [
    'vote-misstates-slot',
    (s) => checkVote(s.backup, s.vote({ suffix: { ...describeLog(s.backup), present: [] } }), s.fail),
  ],
  ['told-other-log', (s) => checkAnswer(s.backup, 0, s.vote({ suffix: { first: 1, headers: [] } }), s.fail)],
  ['answered-before-sync', (s) => checkAnswer(s.backup, 0, s.vote({ kind: 'recoveryResponse', id0: 5 }), s.fail)],
  ['dropped-without-denials', (s) => choose(s, { op: s.backup.op - 1 })],
  ['committed-op-dropped', (s) => choose(s, {}, [s.vote({ commit: 900 })])],
  ['other-entry-chosen', (s) => choose(s, {}, [s.vote(), header(s, { sum: ZERO_SUM }) && s.vote()])],
  [
    'stale-vote-kept',
    (s) => {
      s.backup.viewChange.votes.set(0, s.vote({ tenures: [0, 0, 7] })).set(2, s.vote());
      s.backup.recovery.peerTenures[2] = 7;
      checkTenures(s.backup, s.fail);
    },
  ],
])('"%s"', (site, tamper) => {
  const scene = stage();
  tamper(scene);
  if (scene.sites.length === 0) scene.pass(SECOND);
  const sites = [...scene.sites, ...scene.run.findings.map((finding) => finding.site)];
  if (site === '') expect(sites).toEqual([]);
  else expect(sites).toContain(site);
});
