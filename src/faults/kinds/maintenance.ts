import { choice, defineKind, HOUR_US, number, UNTREATED } from '../kind.ts';
import { fired, type InjectionResult, later, refused, type Strike } from '../strike.ts';
import type { Maintenance } from '../surface.ts';

/** Steps of an operator in plans without a shell. They are triggered, labelled and shrunk as faults are. */
const STEP = { ...UNTREATED, faultClass: 'A', lasts: 'instant', targets: 'replicas', random: [] } as const;
const DOWN = number('downUs', 0, HOUR_US, 200_000);

/** An operator whose command is turned down gives it again for a while. */
function step(
  act: (maintenance: Maintenance, host: number, strike: Strike) => string,
): (strike: Strike) => InjectionResult {
  return (strike) => {
    const { maintenance } = strike.surface;
    if (maintenance === undefined) return refused('this run has no maintenance: in a scenario, write it as a step');
    if (strike.hosts.length > 1) return refused('an operator takes one host at a time');
    const problem = act(maintenance, strike.hosts[0] as number, strike);
    return problem === '' ? fired() : later(problem);
  };
}

/** `remove` voters go, the target first, and `add` hosts come. With neither, the membership is stated once more. */
export const OPERATOR_CHANGE_MEMBERS = defineKind({
  ...STEP,
  kind: 'operator.change-members',
  words: 'an operator changes who votes',
  params: [number('remove', 0, 16, 0), number('add', 0, 16, 0), choice('from', ['spares', 'standbys'], 'spares')],
  strike: step((maintenance, host, strike) => {
    const voters = maintenance.voters();
    const first = Math.max(0, voters.indexOf(host));
    const staying = [...voters.slice(first), ...voters.slice(0, first)].slice(strike.number('remove'));
    const coming = maintenance.unused(strike.choice('from') === 'standbys').slice(0, strike.number('add'));
    if (coming.length < strike.number('add')) return `too few ${strike.choice('from')} are left`;
    const wanted = [...staying, ...coming].sort((left, right) => left - right);
    const verdict = strike.budget.admitsVoters(strike.fault, wanted);
    return verdict.ok ? maintenance.change(wanted) : verdict.reason;
  }),
});

export const OPERATOR_CANCEL_CHANGE = defineKind({
  ...STEP,
  kind: 'operator.cancel-change',
  words: 'an operator gives up a change whose newcomers have not caught up',
  params: [],
  strike: step((maintenance) => maintenance.cancel()),
});

export const OPERATOR_SWITCH_OFF = defineKind({
  ...STEP,
  kind: 'operator.switch-off',
  words: 'an operator switches off the hosts that were removed, for good',
  params: [],
  strike: step((maintenance) => maintenance.switchOff()),
});

export const OPERATOR_UPGRADE = defineKind({
  ...STEP,
  kind: 'operator.upgrade',
  words: 'an operator restarts the server with the next release',
  params: [DOWN],
  strike: step((maintenance, host, strike) => maintenance.upgrade(host, strike.number('downUs'))),
});

export const OPERATOR_BACKUP = defineKind({
  ...STEP,
  kind: 'operator.backup',
  words: 'an operator copies the data directory',
  params: [],
  strike: step((maintenance, host) => maintenance.backUp(host)),
});

/** The disk is lost as with `disk.lost`, and that is what the budget and the ledger know; the new one gets the backup. */
export const OPERATOR_RESTORE = defineKind({
  ...STEP,
  kind: 'operator.restore',
  words: 'the disk is gone, and an operator restores the newest backup to a new disk',
  faultClass: 'B',
  charged: 'loss',
  params: [DOWN],
  strike: step((maintenance, host, strike) =>
    maintenance.restore(host, strike.number('downUs'), () => {
      strike.budget.happened(strike.fault, host);
      strike.disk(host).faults.loseDisk(strike.fault.label);
    }),
  ),
});

const NO_LAST_RESORT = 'this system has no such command';

export const OPERATOR_FENCE = defineKind({
  ...STEP,
  kind: 'operator.fence',
  words: 'an operator stops every server and keeps it from starting',
  params: [],
  strike: step(({ lastResort }) => lastResort?.fence() ?? NO_LAST_RESORT),
});

/** With `from: standbys` the first standby takes the place of the target: a failover. */
export const OPERATOR_FORCE_LEADER = defineKind({
  ...STEP,
  kind: 'operator.force-leader',
  words: 'an operator makes one host the only voter, and accepts the loss of the data that it lacks',
  params: [choice('from', ['voters', 'standbys'], 'voters')],
  strike: step((maintenance, target, strike) => {
    const host = strike.choice('from') === 'voters' ? target : maintenance.unused(true)[0];
    if (host === undefined) return 'no standby is left';
    const verdict = strike.budget.admitsVoters(strike.fault, [host]);
    return verdict.ok ? (maintenance.lastResort?.forceLeader(host) ?? NO_LAST_RESORT) : verdict.reason;
  }),
});

export const OPERATOR_RESTORE_CLUSTER = defineKind({
  ...STEP,
  kind: 'operator.restore-cluster',
  words: 'an operator restores every voter from the newest backup, and accepts the loss of later data',
  params: [],
  strike: step(({ lastResort }) => lastResort?.restoreCluster() ?? NO_LAST_RESORT),
});
