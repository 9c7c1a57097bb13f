import { MS, SECOND, type Us } from '../../sim/time.ts';
import { choice, defineKind, HOUR_US, number, UNTREATED } from '../kind.ts';
import { ALIKE, between } from '../recipe.ts';
import { fired, type InjectionResult, later, type Strike } from '../strike.ts';

const RANDOM = { mode: ['mix', 'unreadable'], bootUs: between(50 * MS, 400 * MS) };

export const HOST_POWER_LOSS = defineKind({
  kind: 'host.power-loss',
  words: 'the host loses power, and with it all unsynced data',
  stops: 'host',
  ways: ['power'],
  // Time in which nothing runs shows nothing.
  strong: { outageUs: 100 * MS, bootUs: 50 * MS },
  needs: [],
  excuses: ['absence'],
  isPlayed: true,
  isRepeatable: true,
  faultClass: 'A',
  lasts: 'instant',
  targets: 'replicas',
  params: [
    choice('mode', ['mix', 'unreadable'], 'mix'),
    number('outageUs', 0, HOUR_US, 500_000),
    number('bootUs', 0, HOUR_US, 200_000),
  ],
  charged: 'tear',
  random: [{ weight: 4, params: { ...RANDOM, outageUs: between(20 * MS, 2 * SECOND) }, outOfAction: () => 3_500 * MS }],
  strike: (strike) => losePower(strike, strike.hosts, strike.number('outageUs')),
});

export const HOST_DOWN = defineKind({
  kind: 'host.down',
  words: 'the host is down for a while',
  stops: 'host',
  ways: ['power'],
  strong: { bootUs: 50 * MS },
  needs: [],
  excuses: ['absence', 'lag'],
  isPlayed: true,
  isRepeatable: true,
  faultClass: 'A',
  lasts: 'lasting',
  targets: 'replicas',
  params: [choice('mode', ['mix', 'unreadable'], 'mix'), number('bootUs', 0, HOUR_US, 200_000)],
  charged: 'tear',
  random: [{ weight: 2, params: RANDOM, outOfAction: () => 2 * SECOND }],
  strike: (strike) => losePower(strike, strike.hosts),
});

export const HOST_DEAD = defineKind({
  kind: 'host.dead',
  words: 'the host dies for good',
  stops: 'host',
  ...UNTREATED,
  isPlayed: true,
  faultClass: 'A',
  lasts: 'instant',
  targets: 'replicas',
  params: [],
  forGood: true,
  random: [],
  strike(strike) {
    if (strike.hosts.some((host) => !strike.machine(host).powered)) return later('the power is off already');
    for (const host of strike.hosts) {
      strike.machine(host).resume(true);
      strike.machine(host).powerLoss(strike.fault.label, 'mix');
    }
    return fired();
  },
});

/** A rack or a zone loses its power: every replica that stands there with the first of the targets. */
export const HOST_SITE_DOWN = defineKind({
  kind: 'host.site-down',
  words: 'a rack or a zone loses its power, with every host in it',
  stops: 'host',
  ...UNTREATED,
  isPlayed: true,
  faultClass: 'A',
  lasts: 'lasting',
  targets: 'replicas',
  params: [
    choice('level', ['rack', 'zone'], 'rack'),
    choice('mode', ['mix', 'unreadable'], 'mix'),
    number('bootUs', 0, HOUR_US, 200_000),
  ],
  random: { never: ALIKE },
  strike(strike) {
    const { topology } = strike.world;
    const level = strike.choice('level') as 'rack' | 'zone';
    const lost = topology.siteOf(strike.hosts[0] as number)[level];
    const hosts = strike.surface.replicaHosts.filter((host) => topology.siteOf(host)[level] === lost);
    return losePower(strike, hosts);
  },
});

/** Cuts the power of all targets at one instant; it returns after `outageUs`, or at the end of the fault. */
function losePower(strike: Strike, hosts: readonly number[], outageUs: Us = -1): InjectionResult {
  const powered = hosts.filter((host) => strike.machine(host).powered);
  if (powered.length === 0) return later('the power is off already');
  const mode = strike.choice('mode') as 'mix' | 'unreadable';
  for (const host of powered) {
    strike.machine(host).resume(true);
    strike.machine(host).powerLoss(strike.fault.label, mode);
  }
  const bootUs = strike.number('bootUs');
  const end = (): void => {
    for (const host of powered) strike.machine(host).powerOn(bootUs);
  };
  return fired(end, outageUs);
}
