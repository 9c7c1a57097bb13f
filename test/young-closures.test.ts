import { expect, test } from 'vitest';
import { withYoungClosures } from '../scripts/build/young-closures.ts';

test.each([
  ['a.b = () => 1;', 'a.b = (0, () => 1);'],
  ['a["µ😀"] ??= function () {};', 'a["µ😀"] ??= (0, function () {});'],
  ['a.b = () =>\n  a.c = (x) => x;', 'a.b = (0, () =>\n  a.c = (0, (x) => x));'],
])('the build wraps the function in %s', (text, wrapped) => {
  expect(withYoungClosures('a.js', text)).toBe(wrapped);
});

test('the build leaves alone the functions that get a name, and texts', () => {
  const text = 'let f = () => 1; f = () => 2; const o = { g: () => "a.b = () => 1" };';
  expect(withYoungClosures('a.js', text)).toBe(text);
});
