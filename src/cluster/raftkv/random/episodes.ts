import { EVERYBODY, following, inLine, next, REACHER } from '../../../faults/script.ts';
import { drawDuration, drawParams, RECIPES } from '../../../faults/swarm-recipes.ts';
import type { Trigger } from '../../../plan/plan.ts';
import { MS, SECOND, type Us } from '../../../sim/time.ts';
import { AN_ELECTION, LEADER, type Script, TWO_ELECTIONS } from './script.ts';

/** Adds faults from a time on, and returns for how long they go on. */
export type Episode = (script: Script, atUs: Us) => Us;

const at = (atUs: Us): Trigger => ({ kind: 'at', atUs });

/** Of class A (R1). Neither Raft nor the store has a defence against a disk that lies. */
const WEATHER =
  /^(process\.(crash|pause|slow-cpu)|host\.|net\.|clock\.|disk\.(slow|iops-cap|stall|full|write-error|fsync-error))/;

/** The steps of an election, and of what its winner does first. */
const ELECTION_MARKS = [
  'votes-requested',
  'vote-granted',
  'leader-elected',
  'follower-matched',
  'term-established',
] as const;

/** Faults of the general recipes, at any time. */
export const weather: Episode = (script, atUs) => {
  const { draw, voters } = script;
  const recipes = RECIPES.filter(({ kind }) => WEATHER.test(kind) && (voters > 1 || kind !== 'net.partition'));
  for (let count = draw.int(2, 5); count > 0; count--) {
    const recipe = draw.pick(recipes);
    const params = { ...drawParams(draw, recipe), ...(recipe.kind.startsWith('host.') && { mode: 'mix' }) };
    const lastsUs = Math.min(drawDuration(draw, recipe) ?? draw.int(100 * MS, recipe.durationUsMax), AN_ELECTION);
    script.add(recipe.kind, at(atUs + draw.int(0, 3 * SECOND)), draw.pick([LEADER, script.some(1)]), params, lastsUs);
  }
  return 5 * SECOND;
};

/** One leader after the other is cut off as it begins, so that logs come to differ in many terms. */
export const relay: Episode = (script, atUs) => {
  const { draw } = script;
  const links = draw.pick([1, 1, 2, 2, 3]);
  // With one entry a message, a leader can be stopped between any two.
  if (draw.chance(3, 4)) script.settings.appendEntriesMax = 1;
  let label = script.cut(at(atUs), LEADER, TWO_ELECTIONS);
  for (let link = 1; link <= links; link++)
    label = script.cutNext(link < links ? 'leader-elected' : 'follower-matched', label);
  // A follower that starts anew is loyal to nobody, so any candidate has a chance with it.
  if (links === 1 || draw.chance(2, 3)) script.restart(following(label, draw.int(700 * MS, 1_500 * MS)), EVERYBODY);
  script.restart(next('log-conflict', label, draw.int(0, 3 * MS)), REACHER);
  return (links + 1) * 3 * SECOND;
};

/** A bare majority commits. Then the leader goes, the others start anew, and those who were away are back. */
export const bareMajority: Episode = (script, atUs) => {
  const { draw, voters } = script;
  const away = Array.from({ length: (voters - 1) >> 1 }, (_, nth) =>
    script.cut(at(atUs), inLine(nth + 1), TWO_ELECTIONS),
  );
  const forUs = draw.int(SECOND, AN_ELECTION);
  const gone = script.add('host.down', at(atUs + forUs), LEADER, {}, AN_ELECTION);
  script.end(away, following(gone));
  const restart = script.restart(following(gone), EVERYBODY);
  if (draw.chance(2, 3)) script.oldPackets(following(restart, 600 * MS), EVERYBODY);
  return forUs + AN_ELECTION;
};

/** The leader goes with its last answer, and the election that follows meets stalled disks or a loss of power. */
export const succession: Episode = (script, atUs) => {
  const { draw } = script;
  const slow = script.add('disk.slow', at(atUs), EVERYBODY, { factorPermille: 2_000 }, SECOND);
  const gone = script.add('host.down', next('write:wal', slow, 20 * MS), LEADER, {}, AN_ELECTION);
  if (draw.chance(1, 2)) script.add('disk.stall', next('leader-elected', gone), EVERYBODY, {}, 2 * SECOND);
  else for (const nth of [1, 2, 3]) script.powerLoss(next('vote-granted', gone, 0, nth), EVERYBODY);
  script.settings.keyCount = draw.int(1, 3);
  return 2 * AN_ELECTION;
};

/** All start at once on a slow network: nobody is loyal to a leader, and candidates meet. */
export const blackout: Episode = (script, atUs) => {
  const { draw } = script;
  const label = script.powerLoss(at(atUs), EVERYBODY);
  const latencyUsMin = draw.int(20, 150) * MS;
  script.add(
    'net.degrade',
    following(label),
    EVERYBODY,
    { latencyUsMin, latencyUsMean: 2 * latencyUsMin },
    AN_ELECTION,
  );
  if (draw.chance(1, 2)) script.powerLoss(next(draw.pick(ELECTION_MARKS), label), draw.pick([REACHER, EVERYBODY]));
  return 5 * SECOND;
};

function compactEagerly({ settings, draw }: Script): void {
  Object.assign(settings, {
    trailingLogs: draw.int(0, 4),
    raftSnapshotEntries: 4,
    stalePercent: 60,
    raftSnapshotIntervalUs: SECOND,
  });
}

/** A follower falls behind a leader that compacts, and something happens while it catches up. */
export const straggler: Episode = (script, atUs) => {
  const { draw } = script;
  compactEagerly(script);
  const away = draw.chance(3, 4)
    ? script.cut(at(atUs), draw.pick([LEADER, script.follower()]), draw.int(2 * SECOND, 5 * SECOND))
    : script.down(at(atUs), script.follower());
  const mark = draw.pick(['snapshot-chunk-taken', 'snapshot-installed', 'snapshot-installed', 'log-compacted']);
  if (draw.chance(2, 3)) script.blow(next(mark, away, script.soon()), draw.pick([REACHER, REACHER, LEADER]));
  return 6 * SECOND;
};

/** A follower catches up by a snapshot, is cut off again at once, and serves stale reads from what it was sent. */
export const latecomer: Episode = (script, atUs) => {
  const { draw } = script;
  compactEagerly(script);
  const away = script.cut(at(atUs), script.follower(), draw.int(3 * SECOND, 5 * SECOND));
  script.cut(next('snapshot-installed', away), REACHER, 2 * SECOND);
  return 8 * SECOND;
};

/** A leader is cut off with many entries, and its successor compacts its log at once. */
export const stranded: Episode = (script, atUs) => {
  const { draw } = script;
  script.isHasty = true;
  script.settings.trailingLogs = draw.int(0, 1);
  const label = script.cut(at(atUs), LEADER, AN_ELECTION);
  script.add('operator.backup', next('term-established', label, draw.int(50, 400) * MS), REACHER, {});
  return AN_ELECTION;
};

/** The leader is cut off for just so long that it resigns, and may well be elected again. An operator meets it then. */
export const hiccup: Episode = (script, atUs) => {
  const { draw } = script;
  const label = script.cut(at(atUs), LEADER, draw.int(600, 1_200) * MS, draw.pick(['both', 'in', 'out']));
  const trigger = following(label, draw.int(0, 400) * MS);
  if (draw.chance(2, 3)) script.add('operator.transfer-lead', trigger, script.follower(), {});
  else script.change(trigger, draw.pick([LEADER, script.follower()]), 1, 0);
  return AN_ELECTION;
};

/** A server dies for good amid an election, and the rest have to agree with whatever terms and logs they have. */
export const death: Episode = (script, atUs) => {
  const away = script.cut(at(atUs), LEADER, TWO_ELECTIONS);
  const label = script.add('host.dead', next(script.draw.pick(ELECTION_MARKS), away), REACHER, {});
  script.isHasty = script.draw.chance(1, 2);
  // What it has just sent dies with it.
  script.cut(following(label), REACHER, SECOND);
  script.end([away], following(label));
  return AN_ELECTION;
};

/** The leader's wall clock is wrong for moments, while many keys have a time to live. */
export const wrongTime: Episode = (script, atUs) => {
  const { draw } = script;
  Object.assign(script.settings, { ttlPercent: 70, ttlUs: 2 * SECOND });
  for (const second of [0, 1, 2]) {
    script.add('clock.skew', at(atUs + second * SECOND), LEADER, { ms: draw.pick([-3_000, 3_000]) }, 500 * MS);
  }
  return 3 * SECOND;
};

/** The leader stands still, its clock with it, and goes on cut off from those who have replaced it. */
export const sleeper: Episode = (script, atUs) => {
  const { draw } = script;
  const lastsUs = draw.int(3 * SECOND, AN_ELECTION);
  const label = script.add('process.pause', at(atUs), LEADER, { jump: 0 }, lastsUs);
  script.cut(following(label), REACHER, lastsUs + SECOND, draw.pick(['both', 'in']));
  return 5 * SECOND;
};

/** A leader is cut off with a change in its log, and so is its successor with another. */
export const rivalChanges: Episode = (script, atUs) => {
  const first = script.cut(at(atUs), LEADER, AN_ELECTION);
  script.change(following(first), script.follower(), 1, 0);
  const second = script.split(next('leader-elected', first));
  script.end([first], following(second));
  script.change(following(second), script.follower(), 1, 0);
  return 7 * SECOND;
};

/** A write is cut short or refused, the server goes on or starts anew, and then once more. */
export const badWrite: Episode = (script, atUs) => {
  const { draw } = script;
  const victim = script.some(1);
  const zone = draw.pick(script.voters === 1 ? ['wal', 'any'] : ['wal', 'raft-log', 'any']);
  const which = draw.int(1, 5);
  let label: string;
  if (which <= 2) {
    const slow = script.add('disk.slow', at(atUs), victim, { factorPermille: 2_000 }, SECOND);
    label = script.powerLoss(next(`write:${zone}`, slow), REACHER);
  } else if (which === 3) label = script.add('disk.full', at(atUs), victim, {}, draw.int(300, 1_500) * MS);
  else if (which === 4) label = script.add('disk.short-write', at(atUs), victim, { zone, percent: draw.int(1, 99) });
  else label = script.add('disk.fsync-error', at(atUs), victim, { zone, semantics: draw.pick(['ext4', 'btrfs']) });
  script.restart(following(label, draw.int(SECOND, 2 * SECOND)), REACHER);
  return 4 * SECOND;
};

/** Damage to the store's own files, which a member of a cluster has to make good from Raft's. */
export const decay: Episode = (script, atUs) => {
  const { draw } = script;
  const victim = script.some(1);
  const zone = draw.pick(['wal', 'snapshots']);
  if (zone === 'snapshots') script.add('operator.backup', at(atUs), victim, {});
  const kind = draw.pick(['disk.bit-rot', 'disk.bit-rot', 'disk.zeroed', 'disk.latent-error'] as const);
  const label = script.add(kind, at(atUs + 500 * MS), victim, { zone, units: draw.int(1, 3) });
  script.restart(following(label), victim);
  return 3 * SECOND;
};

/** A backup, and the way back to it. */
export const restore: Episode = (script, atUs) => {
  const { draw } = script;
  const first = { kind: 'hosts', hosts: [0] } as const;
  const backup = script.add('operator.backup', at(atUs), first, {});
  const label = script.add('operator.restore-all', following(backup, draw.int(100, 1_000) * MS), first, {});
  if (draw.chance(1, 2)) script.restart(next('cluster-formed', label, draw.int(0, SECOND)), LEADER);
  return 6 * SECOND;
};
