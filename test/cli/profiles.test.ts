// @module-tag rare

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { LITERAL } from '../../src/campaign/strategy.ts';
import { plansOf } from '../../src/campaign/workers/expand.ts';
import { firedrill } from '../support/firedrill.ts';

const reports = mkdtempSync(join(tmpdir(), 'firedrill-'));
afterAll(() => rmSync(reports, { recursive: true }));

const command = (line: string) => firedrill(...line.split(' '), '--reports', reports, '--jobs', '1');

test.each([
  ['run swarm --profile as_built_seekfix', 'is not a profile of kimberlite'],
  ['fuzz --system offload --profile as_built', 'use one of intended, as_written'],
  ['fuzz --system raftkv --variant literal', 'have one form only'],
  ['fuzz --system offload --variant literal --strategy swarm', 'leave out --strategy'],
])('%s is refused', async (line, told) => {
  expect(await command(line)).toMatchObject({ code: 64, err: expect.stringContaining(told) });
});

test('--profile all runs each profile of the system', async () => {
  const { out } = await command('run raftkv-swarm --seed 1 --profile all --json');
  expect(JSON.parse(out).runs).toMatchObject(
    ['intended', 'as_built', 'as_built_seekfix'].map((profile) => ({ profile })),
  );
});

test('a procedure that fails in a profile, as declared, is not said to pass', async () => {
  const { code, out } = await command('run raftkv-alert-service-down --variant safe --seed 1 --profile all');
  expect(code).toBe(0);
  expect(out).toContain('In as_built: The procedure did not pass.');
});

test('a campaign runs in the profile that it names', async () => {
  expect((await command('fuzz --system raftkv --seeds 1..8 --profile as_built')).code).toBe(1);
  expect((await command('fuzz --system raftkv --seeds 1..8')).code).toBe(0);
});

test('the literal form of a drawn plan lacks the guards', async () => {
  const range = {
    kind: 'seeds',
    scenario: 'offload-swarm',
    variant: 'swarm',
    seedFrom: 1,
    unrestricted: false,
  } as const;
  expect((await plansOf({ ...range, strategy: LITERAL }, 1))[0]?.guardsOff).toContain('cold-cursor');
  expect((await plansOf({ ...range, strategy: 'portfolio' }, 1))[0]?.guardsOff).toEqual([]);
});
