import { expect, it } from 'vitest';
import { mayChangeOuterState } from '../../../../src/programs/node/loading/outer-state.ts';

// As text, because the test runner would rewrite a function's references.
const made = (text: string) => new Function(`return ${text}`)();

it.each([
  'undefined',
  '({ logs, fail }) => { const seen = new Set(); for (const line of logs("a")) seen.add(line); if (seen.size < 2) fail("few") }',
  '({ atEnd({ sql, fail }) { if (sql("db", "SELECT " + COLUMN).length > LIMIT) fail("this is too much") } }).atEnd',
  'function ({ logs }) { assert.equal(JSON.parse(logs("a")[0]).seen, 1) }',
])('%s changes nothing outside', (text) => {
  expect(mayChangeOuterState(made(text))).toBe(false);
});

it.each([
  '() => { runs++ }',
  '() => { if ((runs += 1) > 3) return }',
  '({ logs }) => { seen.push(logs("a")) }',
  '() => { const list = seen; list.length = 0 }',
  '() => { if (counts.runs++ > 3) return }',
  '(outcome) => helper(outcome)',
  '() => { globalThis.runs = 1 }',
  '() => console.log(1)',
  '() => { { let seen } seen.clear() }',
  '({ atEnd() { this.runs = 1 } }).atEnd',
  '(() => {}).bind(null)',
])('%s may change something outside', (text) => {
  expect(mayChangeOuterState(made(text))).toBe(true);
});
