import { expect, it } from 'vitest';
import { withFewHits } from '../../../src/report/explain/focus.ts';
import { RECORD } from '../../../src/sim/trace.ts';

it.each([
  ['loss nothing loss nothing nothing nothing', [0, 2, 5]],
  ['loss loss kill nothing loss', [1, 2, 4]],
  ['nothing nothing nothing nothing', [1, 2, 3]],
])('of crash points with the effects "%s", the steps keep %j', (text, kept) => {
  const effects = text.split(' ');
  const records = effects.map((effect, atUs) => ({
    kind: RECORD.note,
    atUs,
    event: { type: effect },
  }));
  const hits = effects.map((effect, place) => {
    const kind = effect === 'kill' ? 'process.crash-in-call' : 'host.power-loss-in-call';
    return { kind: 'fault', place, host: 0, weight: 7, fault: { kind, params: { site: 'write of wal' } } };
  });
  const shown = withFewHits({ records } as never, hits as never).filter(({ weight }) => weight > 0);
  expect(shown.map(({ place }) => place)).toEqual(kept);
});
