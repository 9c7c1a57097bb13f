import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { acceptanceOf } from '../../src/campaign/known-failures/acceptance.ts';
import {
  accepts,
  failuresOf,
  narrowSignatureOf,
  withKeyDigests,
  withSignatureRead,
} from '../../src/campaign/known-failures/failure-key.ts';
import type { System } from '../../src/engine/system.ts';
import { register } from '../../src/engine/systems/known.ts';
import { publishedData } from '../../src/plan/publishing/data.ts';
import { forgetTexts } from '../../src/plan/publishing/knowledge.ts';
import { declareSystem } from '../../src/plan/publishing/mode.ts';
import type { Finding, RunResult } from '../../src/plan/result.ts';

const system = { id: 'app', hosts: () => [{ name: 'alpha' }] } as unknown as System;
const plan = { system: 'app', scenario: 'app-swarm', seed: 1, faults: [], cluster: {} };

beforeEach(() => {
  vi.stubEnv('FIREDRILL_PUBLISH_TEXT', '');
  forgetTexts();
  declareSystem('app', false);
  register(system);
});

afterEach(() => {
  vi.unstubAllEnvs();
  forgetTexts();
  register();
});

const runOf = (property: string, site: string, args: Finding['args']): RunResult =>
  ({ plan, verdict: 'failed', property, findings: [{ property, site, atUs: 0, args }] }) as unknown as RunResult;
const crashWith = (error: string): RunResult =>
  runOf('INV-NO-EXCEPTION', 'crash at db', { error, crashStack: 'load\nmain', linesAround: `ERROR ${error}` });
const stallWith = (words: string): RunResult => runOf('INV-RECOVERS', 'no-progress', { printed: `ERROR ${words}` });

const failureOf = (run: RunResult) => failuresOf(system, run)[0]!;
/** As a merge reads it in another job. */
const asPublished = (run: RunResult): RunResult => publishedData(withKeyDigests(run));

it.each([crashWith, stallWith])(
  'a key has no message, and tells them apart, also once they are withheld: %#',
  (runWith) => {
    const [known, again, other] = ['quokka 7 of alpha', 'quokka 815 of alpha', 'wombat 7 of alpha'].map(runWith);
    const { key } = failureOf(known!);
    expect(JSON.stringify([key, narrowSignatureOf(known!), asPublished(known!)])).not.toContain('quokka');
    const runs = [again!, other!, asPublished(again!), asPublished(other!)];
    expect(runs.map((run) => accepts(key, failureOf(run)))).toEqual([true, false, true, false]);
    expect([failureOf(asPublished(known!)).key, narrowSignatureOf(asPublished(known!))]).toEqual([
      key,
      narrowSignatureOf(known!),
    ]);
  },
);

it.each([
  [
    crashWith,
    { signature: 'INV-NO-EXCEPTION @ crash at db', message: 'quokka # is gone', lines: ['ERROR quokka # is gone'] },
  ],
  [stallWith, { signature: 'INV-RECOVERS @ no-progress', circumstance: 'printing ERROR quokka is gone' }],
])('an entry with the text of its message still matches: %#', (runWith, stored) => {
  const runs = ['quokka 7 is gone', 'wombat 7 is gone'].map(runWith);
  const matches = [...runs, ...runs.map(asPublished)].map((run) =>
    accepts({ scenario: 'app-swarm', ...stored }, failureOf(run)),
  );
  expect(matches).toEqual([true, false, true, false]);
});

it('an entry with digests holds once the config publishes text', () => {
  const keys = [crashWith, stallWith].map((runWith) => failureOf(runWith('quokka')).key);
  declareSystem('app', true);
  const failures = [crashWith, stallWith].map((runWith) => failureOf(runWith('quokka')));
  expect([failures[0]!.key.message, ...failures.map((each, at) => accepts(keys[at]!, each))]).toEqual([
    'quokka',
    true,
    true,
  ]);
});

it('a bad access still identifies its function, whatever its name is', () => {
  const failure = failureOf(
    runOf('INV-NO-EXCEPTION', 'crash at db', { error: 'SIGSEGV at 0x8', crashStack: 'log_append' }),
  );
  expect(acceptanceOf([withSignatureRead(failure.key)], [failure]).isIdentified).toBe(true);
});

it('an entry of 0.7.0 matches the value for which it has a tag', () => {
  const stored = {
    scenario: 'app-swarm',
    signature: 'INV-NO-EXCEPTION @ crash at db',
    message: 'cannot open file mifi here',
  };
  const matches = ['winter horse staple', 'summer horse staple'].map((value) =>
    accepts(stored, failureOf(crashWith(`cannot open file ${value} here`))),
  );
  expect(matches).toEqual([true, false]);
});
