import { expect, it } from 'vitest';
import { BinaryTally } from '../../../../src/campaign/code-coverage/binary-tally.ts';

it('an untested async function of Rust is listed once, with its body', () => {
  const names = ['log::purge', 'log::purge::{{closure}}'];
  const functions = names.map((name) => ({ name, package: 'log', file: 'log.rs', line: 1, bytes: 100 }));
  const tally = new BinaryTally('server', { functions, places: [[[0, 1]], [[1, 1]], [[1, 2]]], lack: '' });
  expect(tally.summary().untested).toMatchObject([{ name: names[1], lines: 2 }]);
});

it('destructors and formatting count as unreached, and are not listed as untested', () => {
  const names = ['core::ptr::drop_in_place<log::Snapshot>', 'log::Entry::fmt', 'log.(*Entry).String', 'log::fmt::scan'];
  const functions = names.map((name) => ({ name, file: 'log.rs', line: 1, package: 'log', bytes: 100 }));
  const summary = new BinaryTally('server', { functions, places: [], lack: '' }).summary();
  expect(summary).toMatchObject({ functions: 4, untested: [{ name: 'log::fmt::scan' }] });
});
