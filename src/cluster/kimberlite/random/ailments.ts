import { EVERYBODY, following, inLine, next, REACHER } from '../../../faults/script.ts';
import { MS, SECOND } from '../../../sim/time.ts';
import type { Episode } from './episodes.ts';

/* Episodes of hosts that go on talking while something is wrong with them. */

/** Longer than a cluster of three may be silent (R12a), with the timeouts of an ordeal. */
export const LINGERING_US = 26 * SECOND;
/** In this time the slow load of most ordeals fills a journal. */
const ROUND_US = 6 * SECOND;
/** Records of several units, so that a tear can leave a part. */
const LARGE_BODY_BYTES = 3_000;

/** The primary is cut off from its peers, but not from the clients: some stay with it while others find its successor. */
export const deposed: Episode = (script, start) => {
  script.stragglers = true;
  script.cut(start, inLine(0), script.draw.int(3_000, 4_000) * MS, script.draw.pick(['both', 'out']));
};

/** The primary's disk hangs or its clock is wrong, and nobody comes to help. */
export const ailingPrimary: Episode = (script, start, isLast) => {
  const { draw } = script;
  if (isLast) {
    script.add('disk.stall', start, inLine(0), {}, LINGERING_US);
    script.lingersUs = LINGERING_US;
  } else script.add('clock.skew', start, inLine(0), { ms: draw.pick([-1, 1]) * draw.int(1_000, 20_000) }, 5 * SECOND);
};

/** Appends go wrong, one after the other: a sync fails, or the power does while records are on their way to the disks. */
export const badAppends: Episode = (script, start) => {
  const { draw } = script;
  script.bodyBytesMin = LARGE_BODY_BYTES;
  const failure = { zone: 'journal-prepares', semantics: draw.pick(['ext4', 'xfs', 'btrfs']) };
  const failed = script.add('disk.fsync-error', start, script.anybody(), failure);
  const slow = script.add('disk.slow', following(failed, SECOND), EVERYBODY, { factorPermille: 20_000 }, SECOND);
  const outage = { mode: 'mix', outageUs: draw.int(10, 300) * MS, bootUs: 50 * MS };
  script.add('host.power-loss', next('write:journal-prepares', slow, draw.int(2 * MS, 8 * MS), 2), EVERYBODY, outage);
};

/** Each primary is cut off soon after it has begun, until the role comes back to one that remembers its former turn. */
export const roundOfViews: Episode = (script, start) => {
  let cut = script.cut(start, inLine(0), 3 * SECOND);
  for (let turn = 0; turn < script.voters; turn++) {
    script.end([cut], next('view-started', cut));
    cut = script.cut(next('view-started', cut, script.draw.int(200, 600) * MS), inLine(0), 2 * SECOND);
  }
};

/** The primary hears nothing, too briefly for anybody to give up: what was said to it meanwhile must be said again. */
export const deafMoment: Episode = (script, start) => {
  script.cut(start, inLine(0), script.draw.int(700, 1_200) * MS, 'in');
};

/** A backup must repair what a new view has committed, and reaches only the old primary, whose log has other entries there. */
export const rivalRepair: Episode = (script, start) => {
  const first = script.cut(start, inLine(0), 4 * SECOND);
  const turn = next('ack', script.oldPackets(next('view-started', first), inLine(1)), 0);
  script.add('disk.bit-rot', turn, inLine(1), { zone: 'journal-prepares', slot: 'newest' });
  const back = next('repair-asked', script.add('process.crash', turn, inLine(1), { cause: 'crash' }));
  script.end([first], back);
  script.cut(back, inLine(0), 400 * MS);
};

/** A backup is cut off until the journals of the others have gone round: nobody holds the entries that it lacks. */
export const leftBehind: Episode = (script, start) => {
  script.lingersUs = ROUND_US;
  script.cut(start, inLine(script.draw.pick(script.backups())), ROUND_US + 2 * SECOND);
};

/** A view is so young that its log still holds entries of the one before. A backup starts anew and must vote from its disk. */
export const youngView: Episode = (script, start) => {
  const first = script.add('process.crash', start, inLine(0), { cause: 'crash' });
  const turn = next('ack', script.oldPackets(next('view-joined', first, 0, 2), REACHER), 30 * MS);
  script.add('process.crash', turn, inLine(2), { cause: 'crash' });
  script.cut(turn, inLine(0), 1_500 * MS);
};
