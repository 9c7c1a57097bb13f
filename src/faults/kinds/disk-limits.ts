import { DiskBurst } from '../../sim/disk/burst.ts';
import { SECOND } from '../../sim/time.ts';
import { defineKind, number, UNTREATED } from '../kind.ts';
import { ALIKE, between, SOON } from '../recipe.ts';
import { fired } from '../strike.ts';

export const DISK_SLOW = defineKind({
  kind: 'disk.slow',
  words: 'the disk is slow',
  disturbs: 'progress',
  ways: ['disk'],
  // A sync must take far longer than an answer, or than a runtime needs to notice that a thread is blocked.
  strong: { factorPermille: 200_000 },
  needs: [],
  excuses: [],
  isPlayed: false,
  isRepeatable: true,
  faultClass: 'A',
  lasts: 'lasting',
  targets: 'replicas',
  params: [number('factorPermille', 1, 10_000_000, 5_000)],
  random: [{ weight: 3, params: { factorPermille: [2_000, 5_000, 20_000] }, durationUsMax: 4 * SECOND }],
  strike(strike) {
    return strike.override('factorPermille', 1_000, (host, to) => (strike.disk(host).queue.slowFactorPermille = to));
  },
});

export const DISK_IOPS_CAP = defineKind({
  kind: 'disk.iops-cap',
  words: 'the disk serves a limited number of requests a second',
  isMild: true,
  ...UNTREATED,
  faultClass: 'A',
  lasts: 'lasting',
  targets: 'replicas',
  params: [number('iops', 1, 1_000_000, 100)],
  random: [{ weight: 1, params: { iops: between(50, 500) }, durationUsMax: 3 * SECOND }],
  strike(strike) {
    return strike.override('iops', 0, (host, to) => (strike.disk(host).queue.iopsMax = to));
  },
});

/** Nothing ends on the device until the duration is over; what was due meanwhile ends then. */
export const DISK_STALL = defineKind({
  kind: 'disk.stall',
  words: 'the disk answers nothing for a while',
  disturbs: 'progress',
  ways: ['disk'],
  strong: null,
  needs: [],
  excuses: [],
  isPlayed: true,
  isRepeatable: true,
  faultClass: 'A',
  lasts: 'lasting',
  targets: 'replicas',
  params: [],
  needsDuration: true,
  random: [
    { weight: 2, outOfAction: SOON, durationUsMax: 3 * SECOND },
    // Longer than any timeout: the others have to go on without this host.
    { weight: 1, outOfAction: SOON, durationUs: between(60 * SECOND, 300 * SECOND) },
  ],
  strike(strike) {
    const { label, durationUs } = strike.fault;
    for (const host of strike.hosts) {
      const untilUs = strike.layers.push('stall', host, label, strike.world.nowUs + durationUs);
      const { queue } = strike.disk(host);
      queue.stallUntilUs = Math.max(queue.stallUntilUs, untilUs);
    }
    return fired(() => {
      for (const host of strike.hosts) {
        strike.disk(host).queue.stallUntilUs = strike.layers.remove('stall', host, label, 0);
      }
    });
  },
});

/** Something outside the simulation fills the disk; it is gone again at the end. */
export const DISK_FULL = defineKind({
  kind: 'disk.full',
  words: 'the data volume fills up',
  ways: ['disk'],
  // Space that a compaction frees must not end the fault.
  strong: { percent: 100, greedy: 1 },
  needs: [],
  excuses: ['disk-error', 'full-disk'],
  isPlayed: true,
  faultClass: 'A',
  lasts: 'lasting',
  targets: 'replicas',
  // `greedy`: whoever fills it takes what is freed, too.
  params: [number('percent', 1, 100, 100), number('greedy', 0, 1, 0)],
  random: [{ weight: 1, outOfAction: SOON, durationUsMax: 5 * SECOND }],
  strike(strike) {
    const { label } = strike.fault;
    for (const host of strike.hosts) {
      strike.disk(host).setFull(label, strike.layers.push('full', host, label, strike.number('percent')));
      if (strike.number('greedy') === 1) strike.disk(host).setFill(strike.disk(host).capacityBytes);
      if (strike.disk(host).journal?.ownDisks.length) strike.disk(host).aimFill(strike.draw(0, host));
    }
    return fired(() => {
      for (const host of strike.hosts) {
        const percent = strike.layers.remove('full', host, label, 0);
        if (percent > 0) strike.disk(host).setFull(label, percent);
        else strike.disk(host).setFill(0);
      }
    });
  },
});

/** The block layer lets the device serve fewer requests at one time than it could. */
export const DISK_QUEUE_DEPTH = defineKind({
  kind: 'disk.queue-depth',
  words: 'the disk takes a limited number of requests at a time',
  isMild: true,
  ...UNTREATED,
  faultClass: 'A',
  lasts: 'lasting',
  targets: 'replicas',
  params: [number('requests', 1, 1_024, 1)],
  random: { never: ALIKE },
  strike(strike) {
    const requests = strike.number('requests');
    for (const host of strike.hosts) strike.disk(host).queue.setDepth(requests);
    return fired(() => {
      for (const host of strike.hosts) {
        const { queue, options } = strike.disk(host);
        if (queue.depth === requests) queue.setDepth(options.queueDepth);
        else queue.keepDepthAtBoot(options.queueDepth);
      }
    });
  },
});

/** The volume is one of a provider that limits its requests, with credits for a burst. */
export const DISK_IOPS_BURST = defineKind({
  kind: 'disk.iops-burst',
  words: 'the volume is fast until its burst credits are used up',
  isMild: true,
  ...UNTREATED,
  faultClass: 'A',
  lasts: 'lasting',
  targets: 'replicas',
  params: [
    number('baselineIops', 1, 1_000_000, 3_000),
    number('burstIops', 1, 1_000_000, 10_000),
    number('creditsMax', 0, 100_000_000, 5_400_000),
    number('credits', 0, 100_000_000, 0),
  ],
  random: { never: ALIKE },
  strike(strike) {
    for (const host of strike.hosts) {
      const [baseline, burst] = [strike.number('baselineIops'), strike.number('burstIops')];
      const [most, credits] = [strike.number('creditsMax'), strike.number('credits')];
      strike.disk(host).queue.burst = new DiskBurst(baseline, burst, most, credits, strike.world.nowUs);
    }
    return fired(() => {
      for (const host of strike.hosts) strike.disk(host).queue.burst = null;
    });
  },
});
