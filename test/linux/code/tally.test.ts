import { expect, it } from 'vitest';
import { BinaryTally } from '../../../src/campaign/code-coverage/binary-tally.ts';

it('an untested async function of Rust is listed once, with its body', () => {
  const names = ['log::purge', 'log::purge::{{closure}}'];
  const functions = names.map((name) => ({ name, package: 'log', file: 'log.rs', line: 1, bytes: 100 }));
  const tally = new BinaryTally('server', { functions, places: [[[0, 1]], [[1, 1]], [[1, 2]]], lack: '' });
  expect(tally.summary().untested).toMatchObject([{ name: names[1], lines: 2 }]);
});
