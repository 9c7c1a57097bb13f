import { stripTypeScriptTypes } from 'node:module';
import { expect, it } from 'vitest';
// @ts-expect-error: the script has no types
import { mutationsOf, Switches, withEdits } from '../../../scripts/measure/blind-mutants/mutations.mjs';

const SOURCE = `function step(s: State, a: number, b: number) {
  if (a > 9) s.host.reached('only-tells');
  if (a < b + 1 && s.isOpen) s.count = 0;
  while (s.spins) s.spins = false;
  return s.count;
}`;

const mutations: { id: string; edits(n: number): object[] }[] = mutationsOf('x.ts', SOURCE);
const switches = new Switches(mutations.length);
const edits = mutations.flatMap((each, n) => each.edits(n));
const step = new Function('MUTANTS', `return ${stripTypeScriptTypes(withEdits('x.ts', SOURCE, edits))}`)(switches);

/** The count that is left, and whether the mutant's decision differed. */
function under(change: string, a: number, isOpen = true, spins = false) {
  const n = mutations.findIndex(({ id }) => id.endsWith(change));
  switches.begin(n < 0 ? [] : [n]);
  return [step({ count: 5, isOpen, spins }, a, 1), switches.hasDiffered(n)];
}

it('lists what decides, and nothing that only tells', () => {
  expect(mutations.map(({ id }) => id.replace('x.ts step: ', ''))).toEqual([
    'a < b + 1 [dropped from &&]',
    's.isOpen [dropped from &&]',
    'a < b + 1 [< becomes <=]',
    'a < b + 1 [< becomes <>]',
    'b + 1 [+ 1 dropped]',
    's.count = 0 [dropped]',
    's.spins = false [dropped]',
  ]);
});

it.each([
  ['no mutant', 1, true, [0, false]],
  ['no mutant', 2, true, [5, false]],
  ['[< becomes <=]', 2, true, [0, true]],
  ['[< becomes <=]', 3, true, [5, false]],
  ['[< becomes <>]', 3, true, [0, true]],
  ['[< becomes <>]', 2, true, [5, false]],
  ['[+ 1 dropped]', 1, true, [5, true]],
  ['isOpen [dropped from &&]', 1, false, [0, true]],
  ['+ 1 [dropped from &&]', 3, false, [5, false]],
  ['count = 0 [dropped]', 1, true, [5, true]],
])('%s with a = %i', (change, a, isOpen, expected) => {
  expect(under(change, a, isOpen)).toEqual(expected);
});

it('tells from a run without mutants which ones cannot differ in it', () => {
  under('no mutant', 1);
  const tempted = mutations.filter((_, n) => switches.mayDiffer(n)).map(({ id }) => id.replace('x.ts step: ', ''));
  expect(tempted).toEqual(['b + 1 [+ 1 dropped]', 's.count = 0 [dropped]']);
});

it('builds in several mutations of one comparison, in either order', () => {
  const text = 'function less(a, b) { if (a < b) return 1; return 0; }';
  const both = mutationsOf('x.ts', text).map((each: (typeof mutations)[0], n: number) => each.edits(n));
  for (const order of [both, both.toReversed()]) {
    const less = new Function('MUTANTS', `return ${withEdits('x.ts', text, order.flat())}`)(new Switches(3));
    expect([both.length, less(1, 2), less(2, 1)]).toEqual([3, 1, 0]);
  }
});

it('weakens an equality of numbers, forces a choice, and drops a clamp', () => {
  const text = "function f(a, b) { return [a === b, b === 'x' ? 1 : 2, Math.min(a, b)]; }";
  const all: typeof mutations = mutationsOf('x.ts', text);
  const own = new Switches(all.length);
  const built = withEdits(
    'x.ts',
    text,
    all.flatMap((each, n) => each.edits(n)),
  );
  const f = new Function('MUTANTS', `return ${built}`)(own);
  const results = all.map(({ id }, n) => {
    own.begin([n]);
    return [id.replace('x.ts : ', ''), ...f(3, 4), own.hasDiffered(n)];
  });
  expect(results).toEqual([
    ['a === b [=== becomes <=]', true, 2, 3, true],
    ['a === b [=== becomes >=]', false, 2, 3, false],
    ["b === 'x' [choice is true]", false, 1, 3, true],
    ["b === 'x' [choice is false]", false, 2, 3, false],
    ['Math.min(a, b) [argument 2 dropped]', false, 2, 3, false],
    ['Math.min(a, b) [argument 1 dropped]', false, 2, 4, true],
  ]);
});

it('ends a loop that a mutant makes endless', () => {
  expect(() => under('spins = false [dropped]', 1, true, true)).toThrow('a loop does not end');
});
