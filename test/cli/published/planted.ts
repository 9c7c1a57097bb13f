/** A project with random text in every place that can hold a setting. No name or shape marks any of it as a secret. */
import { execFileSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { chmodSync, mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { program } from '../../support/programs.ts';
import { scratch } from '../../support/scratch.ts';

const FIXTURE = join(import.meta.dirname, '../../fixtures/talkative');

/** The node gets these, and tells them. `literal` is in the start script, or in the source of the Node program. */
export const TOLD = [
  'variable',
  'outer',
  'url',
  'argument',
  'option',
  'choice',
  'given',
  'file',
  'json',
  'literal',
] as const;
const UNTOLD = [
  'dotenv',
  'config',
  'script',
  'adapter',
  'release',
  'operator',
  'excluded',
  'step',
  'mistake',
  'pattern',
  'runbook',
] as const;

type Place = (typeof TOLD)[number] | (typeof UNTOLD)[number];
export type Planted = Readonly<Record<Place, string>>;

/** A message loses its words with digits on the way to a signature, so every other value has only small letters. */
const SMALL = 'abcdefghijklmnopqrstuvwxyz';
const ALPHABETS = [SMALL, `${SMALL}${SMALL.toUpperCase()}0123456789`];

export function plantedBy(seed: number): Planted {
  const values = [...TOLD, ...UNTOLD].map((place, at) => {
    const alphabet = ALPHABETS[(at + seed) % 2]!;
    const bytes = hash('sha256', `${seed} ${place}`, 'buffer').subarray(0, 24);
    return [place, Array.from(bytes, (byte) => alphabet[byte % alphabet.length]).join('')];
  });
  return Object.fromEntries(values);
}

const configOf = (value: Planted, more: string): string => `import { defineSystem } from 'firedrill/node';
// ${value.config}
const args = ['${value.argument}', '--motto=${value.option}', '{{motto}}'];
const programs = {
  node: { entry: new URL('./server.mjs', import.meta.url), args },
  linux: { command: ['sh', 'start.sh', ...args] },
};
export default defineSystem({
  name: 'set',
  exclude: ['notes'],
  services: { n1: {
    ...programs[process.env.RUNTIME],
    env: { FAILS: process.env.FAILS, MOTTO: '${value.variable}', GREETING: process.env.GREETING, PEER: 'https://peer/${value.url}' },
    files: { 'given.conf': 'motto ${value.given}' },
  } },
  settings: { motto: ['${value.choice}'] },
  operations: { releases: { v2: { env: { MOTTO: '${value.release}' } } }, env: { MOTTO: '${value.operator}' } },
  workload: { kind: 'set', adapter: new URL('./adapter.mjs', import.meta.url), clients: 1, burstMax: 5, timeoutMs: 10_000 },
  ready: { port: 7000 }, faults: ['host.power-loss'], episodes: 1, durationMs: 500, timeoutMs: 3_000, ${more}
});`;

const scenarioOf = (value: Planted): string => `id: look
title: The operator reads the log and the settings
inject:
  - { label: cut, fault: host.power-loss, target: n1, on: { mark: cluster-healthy, after: 1s } }
  - { label: oops, fault: operator.mistake, target: n1, at: 500ms, params: { script: 'echo ${value.mistake}' } }
operator: { start: 7s, reaction: 1s }
recovered: { within: 5s }
resolve: [{ id: read, run: 'journalctl; echo $MOTTO ${value.step}', expect: { no_match: [${value.pattern}] } }]`;

export interface Project {
  readonly cwd: string;
  /** The files that the user has written. */
  readonly inputs: readonly string[];
}

/** `more` are further keys of the definition. */
export function projectWith(value: Planted, more = ''): Project {
  const fixture = (name: string): string => readFileSync(join(FIXTURE, name), 'utf8');
  const files = {
    'firedrill.config.mjs': configOf(value, more),
    'firedrill.gate.yaml': 'version: 1\nname: g\nrandom: { seeds: 1 }\n',
    'server.mjs': fixture('server.mjs'),
    'literal.mjs': `export const LITERAL = '${value.literal}';`,
    'start.sh': `#!/bin/sh\n: add-user admin ${value.script}\nexec ./server ${value.literal} "$@"\n`,
    'adapter.mjs': `const motto = '${value.adapter}';\n${fixture('adapter.mjs')}`,
    'store.conf': `motto = ${value.file}\n`,
    '.env': `MOTTO=${value.dotenv}\n`,
    'conf/peers.json': JSON.stringify({ motto: value.json }),
    'notes/mine.txt': value.excluded,
    'runbook.md': `# Look\n\n\`\`\`sh\njournalctl -u ${value.runbook}\n\`\`\`\n`,
    'look.yaml': scenarioOf(value),
    'package.json': '{"type": "module"}',
  };
  const cwd = scratch(files);
  chmodSync(join(cwd, 'start.sh'), 0o755);
  execFileSync(program('cc'), ['-g', '-w', '-o', join(cwd, 'server'), 'server.c'], { cwd: FIXTURE });
  const commit = '-c user.name=a -c user.email=a@example.invalid -c commit.gpgsign=false commit -qm one --allow-empty';
  for (const line of ['init -q', 'add -f .', commit, commit])
    execFileSync('git', line.split(' '), { cwd, stdio: 'pipe' });
  mkdirSync(join(cwd, 'node_modules'));
  symlinkSync(join(import.meta.dirname, '../../..'), join(cwd, 'node_modules/firedrill'));
  return { cwd, inputs: Object.keys(files) };
}
