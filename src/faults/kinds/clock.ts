import { DRIFT_PPM_MAX, SLEW_PPM_MAX } from '../../sim/clock.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { MS, type Us } from '../../sim/time.ts';
import { choice, defineKind, number, UNTREATED } from '../kind.ts';
import { between } from '../recipe.ts';
import { fired, type InjectionResult, refused, type Strike } from '../strike.ts';

const WEEK_MS = 604_800_000;
const OFFSET_MS = number('ms', -WEEK_MS, WEEK_MS, 1_000);
/** Within the tolerance of a cluster's clocks and far beyond it, both ways. */
const ms = [between(20, 400), between(-400, -20), between(600, 30_000), between(-30_000, -600)] as const;

export const CLOCK_STEP = defineKind({
  kind: 'clock.step',
  words: 'the wall clock jumps',
  disturbs: 'clock',
  ways: ['clock'],
  strong: null,
  needs: [],
  excuses: [],
  isPlayed: false,
  faultClass: 'A',
  lasts: 'instant',
  targets: 'hosts',
  params: [OFFSET_MS],
  random: [{ weight: 1, victims: 'clocks', params: { ms } }],
  strike: (strike) => moveClocks(strike, (clock, deltaUs) => clock.stepWall(deltaUs)),
});

export const CLOCK_SKEW = defineKind({
  kind: 'clock.skew',
  words: 'the wall clock is wrong',
  disturbs: 'clock',
  ...UNTREATED,
  faultClass: 'A',
  lasts: 'lasting',
  targets: 'hosts',
  params: [OFFSET_MS],
  random: [{ weight: 1, victims: 'clocks', params: { ms } }],
  strike: (strike) =>
    moveClocks(
      strike,
      (clock, deltaUs) => clock.stepWall(deltaUs),
      () => {
        for (const host of strike.hosts) strike.machine(host).clock.stepWall(-strike.number('ms') * MS);
      },
    ),
});

export const CLOCK_SLEW = defineKind({
  kind: 'clock.slew',
  words: 'the time daemon moves the clock gradually',
  disturbs: 'clock',
  ...UNTREATED,
  faultClass: 'A',
  lasts: 'lasting',
  targets: 'hosts',
  params: [OFFSET_MS, number('ppm', 1, SLEW_PPM_MAX, 500)],
  random: [{ weight: 1, victims: 'clocks', params: { ms, ppm: between(500, 50_000) } }],
  strike: (strike) => moveClocks(strike, (clock, deltaUs) => clock.slewWall(deltaUs, strike.number('ppm'))),
});

function moveClocks(
  strike: Strike,
  move: (clock: Machine['clock'], deltaUs: Us) => void,
  end = () => synchronise(strike),
): InjectionResult {
  const deltaUs = strike.number('ms') * MS;
  if (deltaUs === 0) return refused('ms is 0: the clock would not move');
  for (const host of strike.hosts) move(strike.machine(host).clock, deltaUs);
  return fired(end);
}

export const CLOCK_DRIFT = defineKind({
  kind: 'clock.drift',
  words: 'the clock runs fast or slow',
  disturbs: 'clock',
  ways: ['clock'],
  strong: null,
  needs: [],
  excuses: [],
  isPlayed: false,
  faultClass: 'A',
  lasts: 'lasting',
  targets: 'hosts',
  params: [number('ppm', -DRIFT_PPM_MAX, DRIFT_PPM_MAX, 500)],
  random: [{ weight: 1, victims: 'clocks', params: { ppm: [between(200, 20_000), between(-20_000, -200)] } }],
  strike(strike) {
    const { label } = strike.fault;
    const ppm = strike.number('ppm');
    for (const host of strike.hosts) {
      strike.machine(host).clock.setDriftPpm(strike.layers.push('drift', host, label, ppm));
    }
    return fired(() => {
      for (const host of strike.hosts) {
        const ordinaryPpm = strike.surface.driftPpm?.(host) ?? 0;
        strike.machine(host).clock.setDriftPpm(strike.layers.remove('drift', host, label, ordinaryPpm));
      }
      synchronise(strike);
    });
  },
});

export const CLOCK_FREEZE = defineKind({
  kind: 'clock.freeze',
  words: 'the clock stands still',
  disturbs: 'clock',
  ...UNTREATED,
  faultClass: 'A',
  lasts: 'lasting',
  targets: 'hosts',
  params: [],
  random: [{ weight: 1, victims: 'clocks' }],
  strike(strike) {
    for (const host of strike.hosts) strike.machine(host).clock.freezeWall();
    return fired(() => {
      for (const host of strike.hosts) strike.machine(host).clock.unfreezeWall();
      synchronise(strike);
    });
  },
});

/** The time server is wrong by `ms`, and the hosts' daemons believe it at once, as after a restart. */
export const CLOCK_NTP_WRONG = defineKind({
  kind: 'clock.ntp-wrong',
  words: 'the time server gives a wrong time',
  disturbs: 'clock',
  ...UNTREATED,
  faultClass: 'A',
  lasts: 'lasting',
  targets: 'hosts',
  params: [OFFSET_MS],
  random: [{ weight: 1, victims: 'clocks', params: { ms } }],
  strike(strike) {
    const { label } = strike.fault;
    const errorUs = strike.number('ms') * 1_000;
    for (const host of strike.hosts) {
      const { clock } = strike.machine(host);
      clock.setNtp({ serverErrorUs: strike.layers.push('ntp', host, label, errorUs) });
      clock.stepToServer();
    }
    return fired(() => {
      for (const host of strike.hosts) {
        strike.machine(host).clock.setNtp({ serverErrorUs: strike.layers.remove('ntp', host, label, 0) });
      }
      synchronise(strike);
    });
  },
});

/** The time daemon dies, until somebody restarts it, or its server does not answer. */
export const CLOCK_NTP_DOWN = defineKind({
  kind: 'clock.ntp-down',
  words: 'the time daemon does not run',
  disturbs: 'clock',
  ...UNTREATED,
  faultClass: 'A',
  lasts: 'lasting',
  targets: 'hosts',
  params: [choice('cause', ['daemon', 'server'], 'daemon')],
  random: { never: 'stops a time daemon; runs with random faults have none, and use clock.drift' },
  strike(strike) {
    const { label } = strike.fault;
    const server = strike.choice('cause') === 'server';
    for (const host of strike.hosts) {
      const { clock } = strike.machine(host);
      if (server) clock.setNtp({ reachable: strike.layers.push('ntp-server', host, label, 0) === 1 });
      else clock.stopNtp('failed');
    }
    return fired(() => {
      for (const host of strike.hosts) {
        const { clock } = strike.machine(host);
        if (server) clock.setNtp({ reachable: strike.layers.remove('ntp-server', host, label, 1) === 1 });
      }
      synchronise(strike);
    });
  },
});

/** Sets the hosts' wall clocks by their time servers, as a restarted daemon does. */
function synchronise(strike: Strike): void {
  for (const host of strike.hosts) strike.machine(host).clock.stepToServer();
}
