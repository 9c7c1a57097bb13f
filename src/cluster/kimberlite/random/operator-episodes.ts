import { EVERYBODY, following, inLine, next, REACHER } from '../../../faults/script.ts';
import { MS } from '../../../sim/time.ts';
import type { Episode } from './episodes.ts';

/** What a change may lead to: the product refuses even sizes. */
const SIZES: readonly number[] = [1, 3, 3, 5, 7];
/** Each machine costs events, and clients try them one after another. */
const SPARES_MAX = 4;

/** Moments of every change of the voters. */
const CHANGE = [
  'membership-change-prepared',
  'membership-joint',
  'membership-joint-settled',
  'membership-stable',
  'membership-stable-settled',
] as const;

/** Voters are replaced, added or removed, or standbys promoted; blows fall during the change and right after it. */
export const changeMembers: Episode = (script, start, isLast) => {
  const { draw, voters } = script;
  const promotes = script.standbys > 0 && draw.chance(2, 3);
  const available = promotes ? script.standbys : SPARES_MAX - script.spares;
  const add = Math.min(available, draw.pick([voters > 1 ? 0 : 2, 1, 2, 2, 3]));
  const sizes = SIZES.filter((size) => size >= add && size <= voters + add && (add > 0 || size < voters || size === 1));
  const remove = voters + add - (sizes.includes(voters) && draw.chance(1, 2) ? voters : draw.pick(sizes));
  if (draw.chance(1, 3)) script.lag(start, script.anybody(), draw.int(300, 2_000) * MS);
  const params = { remove, add, from: promotes ? 'standbys' : 'spares' };
  const change = script.add('operator.change-members', start, script.anybody(), params);
  if (promotes) script.standbys -= add;
  else script.spares += add;
  if (add > 0 && draw.chance(1, 6)) {
    const cancel = script.add('operator.cancel-change', next('membership-catching-up-settled', change), inLine(0), {});
    script.blow(following(cancel, script.soon()), script.anybody());
    return;
  }
  script.voters += add - remove;
  for (let blows = draw.int(0, 2); blows > 0; blows--) {
    const moment = next(draw.pick(CHANGE), change, script.soon());
    if (isLast && blows === 2) script.add('host.dead', moment, draw.pick([REACHER, script.anybody()]), {});
    else if (draw.chance(1, 5)) script.damage(moment, script.anybody());
    else script.blow(moment, draw.pick([REACHER, script.anybody(), EVERYBODY]));
  }
  const through = next('membership-stable-settled', change, script.soon());
  if (remove > 0 && draw.chance(2, 3)) script.add('operator.switch-off', through, inLine(0), {});
  if (draw.chance(1, 2)) {
    script.restart({ ...through, delayUs: through.delayUs + script.soon() }, draw.pick([inLine(0), EVERYBODY]));
  }
};

/**
 * What automation does: it states the membership again, takes a snapshot of a virtual machine, whose clocks lag
 * afterwards, and restarts the primary. So entries of the protocol's own end a log, and views change within milliseconds.
 */
export const automation: Episode = (script, start) => {
  const { draw } = script;
  const pauseUs = draw.int(100, 900) * MS;
  const snapshot = script.add('process.pause', start, draw.pick([inLine(1), script.anybody()]), { jump: 0 }, pauseUs);
  let label = snapshot;
  let waitUs = pauseUs;
  for (let rounds = draw.int(1, 3); rounds > 0; rounds--) {
    const stated = script.add('operator.change-members', following(label, waitUs), inLine(0), {});
    label = script.restart(following(stated, draw.int(0, 250) * MS), inLine(0));
    waitUs = script.soon();
  }
};

/** One server after the other gets the next release, patiently or not, and a blow falls in between. */
export const rollingUpgrade: Episode = (script, start) => {
  const { draw } = script;
  script.upgrades = true;
  const hosts = draw.shuffle(Array.from({ length: script.firstVoters }, (_none, host) => host));
  let { delayUs } = start;
  const labels = hosts.map((host) => {
    delayUs += draw.int(0, Math.floor(3_000 / hosts.length)) * MS;
    const params = { downUs: draw.int(20, 400) * MS };
    return script.add('operator.upgrade', { ...start, delayUs }, { kind: 'hosts', hosts: [host] }, params);
  });
  const mark = draw.pick(['disk-read', 'release-proposed', 'release-activated']);
  script.blow(next(mark, draw.pick(labels), script.soon()), draw.pick([REACHER, script.anybody(), EVERYBODY]));
};
