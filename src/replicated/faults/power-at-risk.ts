import { choice, type FaultKind, HOUR_US, number } from '../../faults/kind.ts';
import { refused } from '../../faults/strike.ts';
import { POWER_CUT, RISKY_MOMENTS } from '../copies/risks.ts';
import { clusterKind } from './kind.ts';

export const POWER_AT_RISK: FaultKind = {
  ...clusterKind({
    kind: POWER_CUT,
    words: 'the hosts lose power, and with it all unsynced data',
    stops: 'host',
    ways: [],
    strong: null,
    needs: ['host.power-loss'],
    excuses: [],
    isPlayed: true,
    isRepeatable: true,
    lasts: 'lasting',
    params: [
      choice('moment', ['any', ...RISKY_MOMENTS], 'any'),
      { kind: 'text', name: 'file', default: '' },
      number('withinUs', 0, HOUR_US, HOUR_US),
    ],
    strike: (strike, { powerCut }) => powerCut?.arm(strike) ?? refused('the nodes have no file systems'),
  }),
  needsDuration: true,
};
