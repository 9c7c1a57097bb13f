import * as fc from 'fast-check';
import { beforeEach, expect, it } from 'vitest';
import { declarePublic, declareSecret, forgetSecrets, masked, maySplitSecret } from '../../src/plan/secrets/masking.ts';

beforeEach(forgetSecrets);

const inJson = (text: string) => JSON.stringify(text).slice(1, -1);
const ENCODERS = [
  (text: string) => text,
  inJson,
  (text: string) => inJson(inJson(text)),
  encodeURI,
  encodeURIComponent,
  (text: string) => String(new URLSearchParams({ a: text })).slice(2),
  (text: string) => text.replaceAll("'", "''"),
  ...(['base64', 'base64url', 'hex', 'latin1'] as const).map(
    (form) => (text: string) => Buffer.from(text).toString(form),
  ),
];

it('masks any secret in each encoding, and only once', async () => {
  const unit = fc.constantFrom(...'aZ7 "\'\\%+/&=<ä😀');
  const property = fc.property(fc.string({ unit, minLength: 6 }), (middle) => {
    forgetSecrets();
    declareSecret('KEY', `k${middle}9`);
    for (const encode of ENCODERS) expect(masked(masked(`(${encode(`k${middle}9`)})`))).toBe('(<secret:KEY>)');
    for (const user of ['a', 'an', 'ann'])
      expect(masked(Buffer.from(`${user}:k${middle}9!`).toString('base64'))).toMatch(/^.{1,6}<secret:KEY>.{0,6}$/);
  });
  await fc.assert(property, { seed: 1 });
});

it.each([
  ['madeUp0123456789', "key = 'madeUp...'", "key = '<secret:KEY>...'"],
  ['madeUp0123456789', 'made up, madeUp0123', 'made up, <secret:KEY>'],
  ['shop', "shop-swarm has 'shop', app:shop@db", "shop-swarm has '<secret:KEY>', app:<secret:KEY>@db"],
  ['swordfish', 'AUTH\\r\\nswordfish a%3Dswordfish', 'AUTH\\r\\n<secret:KEY> a%3D<secret:KEY>'],
  ['4821', '{ pin: 4821, after 4821 }', '{ pin: <secret:KEY>, after 4821 }'],
  ['Up12', '<Buffer 55 70 31 32> [85,112,49,50]', '<Buffer <secret:KEY>> [<secret:KEY>]'],
  ['postgres', "'postgres'", "'postgres'"],
  ['4821', 'pin=4821 after 4821 events', 'pin=<secret:KEY> after 4821 events'],
])('with the secret %s, masks %s', (secret, text, expected) => {
  declareSecret('KEY', secret);
  expect(masked(text)).toBe(expected);
});

it('masks secrets that overlap', () => {
  for (const secret of ['made/Up12', 'Up12/more']) declareSecret('KEY', secret);
  expect(masked('got made/Up12/more')).toBe('got <secret:KEY>');
});

it('masks each line of a secret, and leaves the names of hosts alone', () => {
  declarePublic(['inventory']);
  for (const secret of ['inventory', 'first made-up line\nsecond made-up line']) declareSecret('KEY', secret);
  expect(masked('inventory got second made-up line')).toBe('inventory got <secret:KEY>');
});

it.each([1, 2, 4, 7])('recognises a secret that is read %i letters at a time', (size) => {
  declareSecret('KEY', 'MADEUP4TEST91');
  const pieces = 'the key is MADEUP4TEST91 for now'.match(new RegExp(`.{1,${size}}`, 'g'))!;
  expect(pieces.filter((piece) => !maySplitSecret(piece)).join(' ')).not.toMatch(/([A-Z\d].*){3}/);
  expect(maySplitSecret('other data')).toBe(false);
});
