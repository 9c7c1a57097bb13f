// Prints the ids of the scenarios whose controls CI runs: about one in 24, or all with FIREDRILL_SWEEPS=whole. Build first.
import { crc32 } from 'node:zlib';

const built = new URL('../../dist/', import.meta.url);
const { ownScenarios } = await import(`${built}scenarios/selection/own-scenarios.js`);

// The choice depends on the id alone, so a new scenario does not change which others are taken.
const isTaken = (id) => process.env.FIREDRILL_SWEEPS === 'whole' || crc32(id) % 24 === 0;

for (const { id, variants, aside } of ownScenarios().list())
  if (!variants.includes('swarm') && !aside && isTaken(id)) console.log(id);
