import { expect, it } from 'vitest';
import { packetOf } from '../../src/programs/kernel/packet.ts';
import { LostSegments } from '../../src/replicated/errors/lost-segments.ts';

const FLOW = { connection: 1, fromPort: 1, toPort: 2, address: '' };
const segment = (sequence: number) => packetOf('data', FLOW, sequence);

it('a connection waits for its lost segment, although later ones arrive', () => {
  const losses = new LostSegments();
  expect(losses.onSend(0, 1, segment(5), 100)).toBeUndefined();
  losses.onArrival(0, 1, segment(6));
  expect(losses.onSend(0, 1, segment(7), 200)).toBe(100);
  expect(losses.onSend(1, 0, segment(0), 200)).toBeUndefined();
  losses.onArrival(0, 1, segment(5));
  expect(losses.onSend(0, 1, segment(8), 300)).toBeUndefined();
});

it('it does not wait for a segment that the peer has read', () => {
  const losses = new LostSegments();
  losses.onSend(0, 1, segment(5), 100);
  losses.onSend(1, 0, packetOf('ack', FLOW, 0, 5), 150);
  expect(losses.onSend(0, 1, segment(6), 200)).toBe(100);
  losses.onSend(1, 0, packetOf('ack', FLOW, 0, 6), 250);
  expect(losses.onSend(0, 1, segment(7), 300)).toBeUndefined();
});
