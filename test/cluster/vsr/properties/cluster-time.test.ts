import { OPERATION } from '../../../../src/cluster/storage/prepare.ts';
import type { Clocks } from '../../../../src/cluster/vsr/properties/log/cluster-time.ts';
import { type Case, CLIENT, corpus, type Stage } from './stage.ts';

/** The primary's monotonic clock stands here, so that times can be compared as they are written. */
const NOW_US = 1_000;

function own(wallUs: number, isPrompt = true): NonNullable<Case['options']> {
  const clocks: Clocks = {
    toleranceUs: 200,
    roundsMax: 2,
    monotonicUs: () => NOW_US,
    wallUs: () => wallUs,
    isPrompt: () => isPrompt,
    quorumOf: () => 2,
  };
  return { clocks };
}

function hear(s: Stage, timeUs: number, roundTripUs = 0): Stage {
  for (const peer of [1, 2]) s.set.onDeliver(peer, 0, s.message('pong', peer, { timeUs, nonce: NOW_US - roundTripUs }));
  return s;
}

function stamp(s: Stage, timestampUs: number): void {
  s.commit({ operation: OPERATION.register, client: CLIENT + s.log.length, timestampUs });
}

/** All clocks were ahead when an entry was made; the peers' have been right for long since. */
function setBack(s: Stage): Stage {
  stamp(hear(s, 9_000), 9_000);
  for (let nonce = 1; nonce <= 6; nonce++) s.send('ping', 0, { nonce });
  return hear(s, 5_000);
}

corpus('INV-CLUSTER-TIME', [
  {
    name: 'the time of the peers, within the tolerance',
    options: own(9_000),
    play: (s) => stamp(hear(s, 5_000), 5_100),
  },
  {
    name: 'an own clock that is ahead',
    options: own(9_000),
    play: (s) => stamp(hear(s, 5_000), 5_110),
    site: 'ahead-of-quorum',
  },
  { name: 'one that is behind', options: own(2_000), play: (s) => stamp(hear(s, 5_000), 4_890), site: 'behind-quorum' },
  {
    name: 'a reading is as vague as its round trip',
    options: own(9_000),
    play: (s) => stamp(hear(s, 5_000, 500), 5_600),
  },
  { name: 'and as its wait on a busy host', options: own(2_000, false), play: (s) => stamp(hear(s, 5_000), 2_000) },
  {
    name: 'a new life has heard nobody',
    options: own(5_000),
    play: (s) => stamp(hear(s, 5_000).restart(0), 5_000),
    site: 'too-few-clocks',
  },
  { name: 'the time of the predecessor', options: own(9_000), play: (s) => stamp(setBack(s), 9_000) },
  {
    name: 'old readings excuse no more',
    options: own(9_000),
    play: (s) => stamp(setBack(s), 9_001),
    site: 'ahead-of-quorum',
  },
]);
