import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { program } from '../programs/node/programs.ts';
import { firedrill } from '../support/firedrill.ts';

const POLICY = 'version: 1\nname: x\nrandom:\n  seeds: 3\n  system: raftkv\n';
const SCENARIO = readFileSync(new URL('../../scenarios/raftkv/raftkv-op-remove-node.yaml', import.meta.url), 'utf8');
const lint = (text: string) => firedrill('lint', program(text, 'file.yaml'));

it.each([
  POLICY.replace('1', '"1"').replace('3', "'3'").replace('raftkv', 'RaftKV'),
  SCENARIO.replace('system: raftkv', 'system: RAFTKV').replace(/replicas: (\d)/, 'replicas: "$1"'),
  `${POLICY}# a\u00a0comment\n`.replace('name: x', 'name: |\n  a\n  \tb: c'),
])('accepts numbers in quotes and names in capitals: %#', async (text) => {
  expect(await lint(text)).toMatchObject({ code: 0, out: expect.not.stringContaining('warning') });
});

it.each([
  [POLICY.replace('  seeds', '\u00a0\u00a0seeds'), ':4:1: a no-break space'],
  [POLICY.replace('seeds: ', 'seeds:\u00a0'), ':4:9: a no-break space'],
  [POLICY.replace('name: ', 'name:\u00a0'), ':2:6: a no-break space'],
  [POLICY.replaceAll('\n  ', '\n\u00a0\u00a0'), ':4:1: a no-break space'],
  [POLICY.replaceAll('\n  ', '\n\t'), ':4:1: a tab is used as indentation'],
  [`\`\`\`yaml\n${POLICY}\`\`\`\n`, ':1:1: a Markdown code fence'],
  [`${SCENARIO}\`\`\`\n`, ':1: a Markdown code fence'],
])('names what pasting did: %#', async (text, cause) => {
  expect(await lint(text)).toMatchObject({ code: 64, out: expect.stringContaining(cause) });
});

it('rejects a key that the system ignores', async () => {
  expect(await lint(SCENARIO.replace('cluster: {', 'cluster: {journal_slots: 64, '))).toMatchObject({
    code: 64,
    out: expect.stringContaining('cluster.journal_slots: raftkv ignores this key'),
  });
});
