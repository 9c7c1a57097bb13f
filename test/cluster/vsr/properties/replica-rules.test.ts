import { expect, it } from 'vitest';
import { TIMER } from '../../../../src/cluster/vsr/config.ts';
import { SECOND } from '../../../../src/sim/time.ts';
import { type Stage, stage } from '../../../support/vsr-stage.ts';

type Replica = Stage['primary'];

/** Changes or drops what a replica sends, as a bug in its handler would. */
function garble({ host }: Replica, kind: string, changes: object | null) {
  const send = host.send.bind(host);
  host.send = (to, message) => {
    if (message.kind !== kind) send(to, message);
    else if (changes !== null) send(to, { ...message, ...changes });
  };
}
const decide = ({ primary }: Stage, rules: object) =>
  Object.assign(primary.config, { rules: { ...primary.config.rules, ...rules } });
const crashPrimary = (s: Stage) => [s.run.world.machines[0]!.stop('crash'), s.pass(4 * SECOND)];
const lose = (s: Stage, file: string) => [
  s.run.world.machines[1]!.disk.removeFile(file),
  s.restart(),
  s.pass(2 * SECOND),
];
/** The backup is down while the others go on. */
function fallBehind(s: Stage, us: number) {
  const machine = s.run.world.machines[1]!;
  machine.enabled = false;
  machine.stop('crash');
  s.pass(us);
  machine.enabled = true;
  machine.scheduleStart(0);
  s.pass(2 * SECOND);
}

it.each<[site: string, tamper: (s: Stage) => unknown]>([
  ['', (s) => [crashPrimary(s), lose(s, 'log/headers'), fallBehind(s, 20 * SECOND)]],
  ['client-not-answered', (s) => garble(s.primary, 'reply', null)],
  ['wrong-reply', (s) => garble(s.primary, 'reply', { timeUs: 1 })],
  [
    'request-not-prepared',
    (s) => (s.primary.primary.inPipeline.requestOf = (client) => s.primary.sessions.get(client)!.request + 1),
  ],
  ['acknowledgement-withheld', (s) => garble(s.backup, 'prepareOk', null)],
  ['heartbeat-not-answered', (s) => garble(s.backup, 'heartbeatAck', { op: 0 })],
  ['commit-not-applied', (s) => decide(s, { clampCommit: () => 0 })],
  ['prepare-not-sent', (s) => garble(s.primary, 'prepare', null)],
  ['heartbeat-not-sent', (s) => garble(s.primary, 'heartbeat', { commit: 0 })],
  ['commit-withheld', (s) => decide(s, { countOks: () => 0 })],
  [
    'acknowledgement-made-up',
    (s) => [s.primary.primary.okMasks.fill(7), Object.assign(s.primary, { op: s.primary.op + 1 })],
  ],
  ['sender-misstated', (s) => garble(s.backup, 'ping', { checkpointOp: 900 })],
  [
    'lost-quorum-misjudged',
    (s) => [
      s.cut(),
      decide(s, {}),
      (s.primary.hooks.onViewChange = () => (s.primary.viewChange.proposed = 0)),
      s.pass(6 * SECOND),
    ],
  ],
  ['proposal-not-sent', (s) => [garble(s.backup, 'startViewChange', null), crashPrimary(s)]],
  ['wanted-view-not-entered', (s) => [decide(s, { joins: () => false }), crashPrimary(s)]],
  ['vote-withheld', (s) => [garble(s.run.cluster.nodes[2]!.vsr.replica, 'doViewChange', null), crashPrimary(s)]],
  [
    'chosen-without-quorum',
    (s) => [
      decide(s, { viewQuorum: () => 1 }),
      garble(s.run.cluster.nodes[2]!.vsr.replica, 'doViewChange', null),
      (s.run.world.machines[0]!.enabled = false),
      crashPrimary(s),
    ],
  ],
  ['view-change-not-ended', (s) => [decide(s, { forgetsVotes: () => false }), crashPrimary(s)]],
  ['start-view-not-adopted', (s) => [decide(s, { adoptedHead: (head: number) => head + 1 }), s.restart()]],
  ['started-wrongly', (s) => [decide(s, { restartedPrimaryYields: () => false }), crashPrimary(s)]],
  ['recovery-not-answered', (s) => [garble(s.primary, 'recoveryResponse', { suffix: null }), lose(s, 'log/headers')]],
  ['recovered-too-early', (s) => [decide(s, { recoveryQuorum: () => 1 }), lose(s, 'log/headers')]],
  ['repair-answer-wrong', (s) => [garble(s.primary, 'repairPrepare', null), fallBehind(s, SECOND)]],
  [
    'repair-given-up',
    (s) => {
      const setTimer = s.backup.host.setTimer.bind(s.backup.host);
      s.backup.host.setTimer = (timer, least, most, key) =>
        timer === TIMER.repair && least > 1_000 ? undefined : setTimer(timer, least, most, key);
      fallBehind(s, SECOND);
    },
  ],
  ['checkpoint-answer-wrong', (s) => [decide(s, { transfers: () => false }), fallBehind(s, 30 * SECOND)]],
  ['wrong-members', (s) => (s.backup.peers = [0, 1])],
  ['ping-not-answered', (s) => garble(s.backup, 'pong', { timeUs: 1 })],
  ['time-without-agreement', (s) => [(s.backup.clock.nowUs = () => 1), s.pass(10 * SECOND)]],
])('"%s"', (site, tamper) => {
  const scene = stage();
  tamper(scene);
  scene.pass(3 * SECOND);
  const sites = scene.run.findings.filter(({ property }) => property === 'INV-REPLICA-RULES').map((each) => each.site);
  if (site === '') expect(sites).toEqual([]);
  else expect(sites).toContain(site);
});
