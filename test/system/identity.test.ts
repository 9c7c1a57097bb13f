import { expect, it } from 'vitest';
import { keyDigestsOf } from '../../src/system/definition/identity.ts';
import type { SystemDefinition } from '../../src/system/definition/programs.ts';

function digests(keys: object = {}, more: object = {}, checkout = '/one') {
  const n1 = { command: [`${checkout}/server`], files: { conf: new URL(`file://${checkout}/conf`) }, ...keys };
  return keyDigestsOf({ root: new URL(`file://${checkout}/`), services: { n1 }, ...more } as SystemDefinition, 'v2');
}

it.each([
  [{ ioUring: true }, {}],
  [{ restart: 'no' }, {}],
  [{ aKeyOfTheFuture: 1 }, {}],
  [{}, { logLines: { harmless: [/./] } }],
  [{}, { atEnd() {} }],
  [{}, { operations: { releases: { v2: { cores: 4 } } } }],
])('the identity of a definition changes with %o and %o', (keys, more) => {
  expect(digests(keys, more)).not.toEqual(digests());
});

it('it does not change with the checkout, or with another release', () => {
  const withRelease = (cores: number) => ({ operations: { releases: { v3: { cores } } } });
  expect(digests({}, withRelease(1), '/other')).toEqual(digests({}, withRelease(2)));
});
