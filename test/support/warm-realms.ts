/**
 * Most tests define a system of their own and run it a few times. In new realms, loading Node's library and running it
 * cold would be most of their cost, so each test and each command leaves its realms to the next.
 */
import { expect } from 'vitest';
import type { Image } from '../../src/programs/node/realm/image.ts';
import { Realm, releaseRealms } from '../../src/programs/node/realm/realm.ts';

/** These test Node's runtime itself, with programs that try to spoil their realm. */
const KEEPS_ITS_REALMS = /test\/programs\/node\//;

/** vitest evaluates this file again for each test file, but the sources only once for a process. */
const USED = Symbol.for('images that have run');

function watchRealms(): Set<Image> {
  const images = new Set<Image>();
  const { take } = Realm;
  Realm.take = (image) => {
    images.add(image);
    return take(image);
  };
  return images;
}

const used: Set<Image> = (Realm[USED] ??= watchRealms());

export function passRealmsOn(): void {
  if (!KEEPS_ITS_REALMS.test(expect.getState().testPath ?? '')) for (const image of used) releaseRealms(image);
  used.clear();
}
