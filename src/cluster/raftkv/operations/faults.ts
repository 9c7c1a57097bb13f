import { choice, type FaultKind, number } from '../../../faults/kind.ts';
import { modelKind } from '../../../faults/own-kind.ts';
import { fired, refused } from '../../../faults/strike.ts';
import { KEY_PATTERNS } from '../cluster.ts';
import type { Fleet } from './fleet/fleet.ts';

const NO_SCENARIO = 'only scenarios have it';

export const SCENARIO_FAULTS: readonly FaultKind[] = [
  modelKind<Fleet | undefined>({
    kind: 'load.keys',
    words: 'all clients turn to other keys',
    isMild: true,
    lasts: 'lasting',
    params: [choice('pattern', KEY_PATTERNS, 'uniform'), number('keys', 1, 100_000_000, 100)],
    strike(strike, fleet) {
      if (fleet === undefined) return refused(NO_SCENARIO);
      const { load } = fleet.cluster;
      const { keyPattern, keyCount } = load;
      Object.assign(load, { keyPattern: strike.choice('pattern'), keyCount: strike.number('keys') });
      return fired(() => Object.assign(load, { keyPattern, keyCount }));
    },
  }),
  modelKind<Fleet | undefined>({
    kind: 'load.idle-connections',
    words: 'connections to the HTTP port are opened and held',
    isMild: true,
    lasts: 'lasting',
    params: [number('count', 1, 10_000_000, 70_000)],
    strike(strike, fleet) {
      if (fleet === undefined) return refused(NO_SCENARIO);
      const add = (count: number): void => {
        for (const service of strike.hosts.flatMap((host) => fleet.services[host] ?? []))
          service.idleConnections += count;
      };
      add(strike.number('count'));
      return fired(() => add(-strike.number('count')));
    },
  }),
  modelKind<Fleet | undefined>({
    kind: 'release.panics',
    words: 'release v1.1.0 does not start on this host',
    lasts: 'instant',
    strike({ hosts }, fleet) {
      if (fleet === undefined) return refused(NO_SCENARIO);
      for (const service of hosts.flatMap((host) => fleet.services[host] ?? [])) service.brokenRelease = 'v1.1.0';
      return fired();
    },
  }),
];
