import { expect, test } from 'vitest';
import { hostLabel, nameCell, nameCells } from '../../../src/report/tui/panes/names.ts';
import { smallRun } from './kit.ts';

test('long names that begin alike get labels that differ', () => {
  const names = ['replica-2', 'k2-prefect-db', 'k2-prefect-worker', 'coordinator-10', 'warehouse'];
  expect(names.map((name) => hostLabel(name, 4))).toEqual(['r2', 'kpd', 'kpw', 'c10', 'war~']);
});

test('a name that is cut keeps its number', () => {
  expect(['blockchain-node-3', 'redis-0'].map((name) => nameCell(name, 8))).toEqual(['blockc~3', 'redis-0 ']);
});

test('a wide pane shows the longest name whole', () => {
  const run = smallRun();
  expect([80, 120].map((width) => nameCells(run, 4, width))).toEqual([4, 'replica-0'.length]);
});

test('a label keeps the number of its node', () => {
  const names = ['storage1', 'storage12', 'log-server2', 'my-own-log-server-3'];
  expect(names.map((name) => hostLabel(name, 4))).toEqual(['st~1', 's~12', 'ls2', 'mo~3']);
});
