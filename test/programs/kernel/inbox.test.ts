import { expect, it } from 'vitest';
import { Inbox } from '../../../src/programs/kernel/inbox.ts';
import { DOMAIN, mix1 } from '../../../src/sim/mix.ts';

it('does not repeat the bytes of a half-read segment that arrives again', () => {
  const [inbox, segment] = [new Inbox(), { sequence: 0, bytes: Buffer.from('abcd'), sites: [], edges: [] }];
  inbox.put(segment);
  inbox.take(1);
  inbox.put(segment);
  expect(String(inbox.take(inbox.readyBytes()))).toBe('bcd');
});

it('often cuts a long read at each place in its final delimiter, and also far from it', () => {
  const tails = Array.from(
    { length: 2_000 },
    (_, seed) => 5_000 - new Inbox().cut(5_000, mix1(seed, DOMAIN.program, 0)),
  );
  for (const bytes of [1, 2, 3, 4]) expect(tails.filter((each) => each === bytes).length).toBeGreaterThan(140);
  expect(tails.filter((each) => each > 100 && each < 4_900).length).toBeGreaterThan(500);
});
