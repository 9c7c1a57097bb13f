/** scripts/compare/crash-states.mjs has recorded these states on the real file systems, under Linux 7.3. */
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { defineSystem, replay } from '../../../src/library/node.ts';
import { everyNth, sweep } from '../../support/sweep.ts';
import { compiled } from '../linux/kit.ts';
import { callOf, lineOf, sequenceOf } from './real-crashes/calls.ts';
import { Comparison, readRecordings, reasonFor } from './real-crashes/compare.ts';
import { FURTHER_CALLS, FURTHER_CALLS_FROM } from './real-crashes/generate.ts';

const RECORDINGS = readRecordings(join(import.meta.dirname, 'real-crashes/recorded.jsonl'));

/** The sequences with the seed 0 are written by hand, and the others are generated. */
const SAMPLE = RECORDINGS.filter(({ seed }) => seed % sweep(2, 1) === 0);

it.each(SAMPLE)('sequence $seed leaves the states of the real $fileSystem, and no other without a reason', (each) => {
  const { missing, unexplained } = new Comparison(each);
  expect({ missing, unexplained }, each.sequence).toEqual({ missing: [], unexplained: [] });
});

it('the comparison tells one file system from the other', () => {
  const swapped = (from: string, fileSystem: 'ext4' | 'xfs') =>
    RECORDINGS.filter((each) => each.fileSystem === from).map((each) => ({ ...each, fileSystem }));
  expect(swapped('xfs', 'ext4').some((each) => new Comparison(each).unexplained.length > 0)).toBe(true);
  expect(swapped('ext4', 'xfs').some((each) => new Comparison(each).missingIn(200).length > 0)).toBe(true);
});

it('a listed rare state explains no other state, sequence or file system', () => {
  const recording = RECORDINGS.find(({ seed, fileSystem }) => seed === 1088 && fileSystem === 'ext4')!;
  const listed = 'a=100p4900_ b=100o d/';
  expect(reasonFor(listed, recording)).toBe('read in the source');
  expect(reasonFor('a=100p4901_ b=100o d/', recording)).toBe('unexplained');
  expect(reasonFor('a=100p4900_ b=100_ d/', recording)).toBe('unexplained');
  expect(reasonFor(listed, { ...recording, sequence: `${recording.sequence}, syncfs` })).toBe('unexplained');
  expect(reasonFor(listed, { ...recording, fileSystem: 'xfs' })).toBe('unexplained');
});

/** A sample in which each of the further calls reaches its handler. Sequences with the seed 0 are written by hand. */
function sampleForHandlers(): typeof RECORDINGS {
  const sample = new Set([...everyNth(24, RECORDINGS), ...RECORDINGS.filter(({ seed }) => seed === 0)]);
  for (const call of FURTHER_CALLS) {
    const recording = [...sample, ...RECORDINGS].find(({ sequence }) => sequence.includes(` ${call} `));
    if (recording === undefined) throw new Error(`No recording has the call ${call}.`);
    sample.add(recording);
  }
  return [...sample];
}

describe('the recorded program, run as a service', () => {
  const root = compiled({ sequence: ['../storage/sequence.c'] });

  it.each(sampleForHandlers())('leaves states of the real $fileSystem after sequence $seed', async (recording) => {
    const { setUp, calls } = sequenceOf(recording.sequence);
    const all = [callOf('begin'), ...setUp, callOf('syncfs'), callOf('sleep'), ...calls, callOf('pause')];
    const input = all.map((call) => `0 ${lineOf(call)}`).join('\n');
    const script = `if [ -d 0 ]; then echo 0 show - - 0 0; else echo '${input}'; fi | ./sequence; exec sleep 999`;
    const system = defineSystem({
      root,
      services: { db: { command: ['sh', '-c', script] } },
      strikes: [{ fault: 'host.power-loss', host: 'db', atMs: 500 }],
      faults: [],
      // The program starts again a second after the power loss, and needs time to print what it finds.
      durationMs: 3_000,
      finalRestart: false,
      fileSystem: recording.fileSystem,
    });
    for (let seed = 1; seed <= (recording.seed < FURTHER_CALLS_FROM ? 3 : sweep(1, 3)); seed++) {
      const state = (await replay(system, seed)).logs('db').join().replace(';', '').trim();
      expect(reasonFor(state, recording), `${state} after ${recording.sequence}`).not.toBe('unexplained');
    }
  });
});
