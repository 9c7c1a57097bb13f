/**
 * A secret in each place of a definition is printed in many forms, and must be in no file and no line of any command.
 * Nor must a value under a neutral name, which no program prints.
 */

import { chmodSync, globSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { describe, expect, it, vi } from 'vitest';
import { unpackRuns } from '../../src/commands/gate/records.ts';
import { needs } from '../programs/linux/kit.ts';
import { firedrillIn } from '../support/firedrill.ts';
import { sweep } from '../support/sweep.ts';
import { unpacked } from '../support/unpacked.ts';
import { userProject } from '../support/user-project.ts';

const PLACES = [
  'variable',
  'address',
  'option',
  'joined',
  'dotenv',
  'yaml',
  'file',
  'alone',
  'client',
  'setup',
  'release',
  'pem',
  'lines',
];
const SECRETS = Object.fromEntries(PLACES.map((place, at) => [place, `q${at}Zx7${place.toUpperCase()}k9Wm3vT5`]));

/** No rule takes these for secrets: they are small letters, and `motto` says nothing. */
const NEUTRAL = 'shell variable url option joined dash bare script setting file client setup release operator'.split(
  ' ',
);
const MOTTOS = Object.fromEntries(NEUTRAL.map((place, at) => [place, `qz${'abcdefghijklmn'[at]}xwvkj${place}`]));

const SERVER = `import { existsSync, readFileSync, writeFileSync } from 'node:fs';
const all = Object.values(JSON.parse(readFileSync('all', 'utf8')));
for (const secret of all) {
  const bytes = Buffer.from(secret);
  console.log('ERROR ' + [secret, bytes.toString('base64'), bytes.toString('hex'), ...bytes].join(' '));
  console.log('TypeError: ' + '.'.repeat(140) + secret);
  console.log(JSON.stringify({ level: 'error', msg: '.'.repeat(170) + secret }));
}
if (existsSync('started') && process.env.FAILS) throw new Error('no login with ' + all.join(' and '));
writeFileSync('started', '');
setInterval(() => {}, 1000);`;

/** The same as a Linux program. It has a secret of its own, which must keep it out of the pack. */
const SCRIPT = `#!/bin/bash
OWN=${SECRETS['variable']}
while read -r secret; do
  echo "ERROR $secret"; echo "$secret" >> copy
  printf 'TypeError: %0140d%s\\n' 0 "$secret"
done < list
if [ -e started ] && [ ! -e failed ] && [ "$FAILS" ]; then : > failed; echo "FATAL no login with" $(< list); exit 1; fi
: > started
exec sleep 1000`;

const PROGRAMS = {
  node: "entry: new URL('./server.js', import.meta.url)",
  linux: "command: ['./server.sh'], tools: ['bash', 'sleep']",
};

const configOf = (
  runtime: keyof typeof PROGRAMS,
  fails: string,
): string => `import { defineSystem } from 'firedrill/node';
const all = ${JSON.stringify(SECRETS)};
const motto = ${JSON.stringify({ ...MOTTOS, shell: undefined })};
const idle = (TOKEN, MOTTO) => ({ entry: new URL('./idle.js', import.meta.url), env: { TOKEN, MOTTO }, args: [MOTTO] });
const n1 = {
  ${PROGRAMS[runtime]},
  env: { FAILS: '${fails}', DB_PASSWORD: all.variable, STORE: 'postgres://me:' + all.address + '@db/app',
    GREETING: process.env.GREETING, MOTTO: motto.variable, JOIN: 'https://peer/' + motto.url, CHOSEN: '{{motto}}' },
  files: {
    '.env': 'API_KEY=' + all.dotenv,
    'app.yaml': 'password: ' + all.yaml,
    'app.conf': new URL('./app.conf', import.meta.url),
    'db-password': all.alone + '\\n',
    identity: ['-----BEGIN', 'PRIVATE KEY-----\\n' + all.pem + '\\n-----END', 'PRIVATE KEY-----'].join(' '),
    'secrets/peers': '# one for each peer\\n' + all.lines + '\\n',
    'more.conf': 'motto ' + motto.file,
    all: JSON.stringify(all),
    list: Object.values(all).join('\\n') + '\\n',
  },
};
(n1.command ?? (n1.args = [])).push('--token', all.option, '--api-key=' + all.joined,
  '--motto', motto.option, '--motto=' + motto.joined, '-' + motto.dash, motto.bare, '-c', 'exec peer --motto ' + motto.script);
export default defineSystem({
  services: { n1 },
  clients: { client: idle(all.client, motto.client) },
  setup: idle(all.setup, motto.setup),
  operations: { releases: { v2: { env: { TOKEN: all.release, MOTTO: motto.release } } }, env: { MOTTO: motto.operator } },
  settings: { motto: [motto.setting] },
  faults: [],
  strikes: [{ fault: 'process.crash', host: 'n1', atMs: 50 }],
  durationMs: 500,
  timeoutMs: 3_000,
  requireWork: false,
  finalRestart: false,
});`;

function placesIn(text: string): string[] {
  const has = (value: string): boolean => {
    const start = Buffer.from(value.slice(0, 9));
    return [start.toString(), start.toString('base64'), start.toString('hex'), start.join(' ')].some((form) =>
      text.includes(form),
    );
  };
  return [
    ...PLACES.filter((place) => has(SECRETS[place]!)),
    ...NEUTRAL.filter((place) => has(MOTTOS[place]!)).map((place) => `neutral ${place}`),
  ];
}

/** The commands that write files. `init` and `record` have a test of their own, and `replay --export` and `--core` do not mask. */
function furtherLines(bundle: string, runtime: string, fails: string): string[] {
  const ofAll = [
    ...['html', 'json', 'junit', 'markdown', 'perfetto', 'shiviz', 'github'].map(
      (as) => `report ${bundle} --format ${as} --out reports/as.${as}`,
    ),
    `replay ${bundle} --logs`,
    `replay ${bundle} --raw`,
    ...(runtime === 'linux' ? [`replay ${bundle} --strace`, `replay ${bundle} --strace --rerun`] : []),
    'run app-swarm --seed 1 --jobs 1 --bundle --json',
    'explore --seeds 1 --jobs 1 --shrink-for 1s',
  ];
  const ofFailure = [
    `shrink ${bundle} --runs 2 --save-scenario reports/small.yaml`,
    `why ${bundle} --runs 2`,
    'report --format html --out reports/campaign.html',
    `corpus add ${bundle} --note known --runs 2 --jobs 1`,
    'corpus run --jobs 1',
    'fuzz --seeds 1 --jobs 1 --shard 1/1 --reports reports/shard',
    'gate --commit a --jobs 1',
    `accept ${bundle} --reason known --force`,
  ];
  const ofPass = [
    'gate --verify reports/gate/attestation.json',
    'fuzz --seeds 1 --jobs 1 --keep night --coverage --json',
    'boot',
  ];
  return [...ofAll, ...(fails ? ofFailure : ofPass)];
}

const CASES: [keyof typeof PROGRAMS, string][] = [
  ['node', ''],
  ['node', 'yes'],
  ['linux', 'yes'],
  ['linux', ''],
];

function check(runtime: keyof typeof PROGRAMS, fails: string): void {
  const inputs = {
    'server.js': SERVER,
    'server.sh': SCRIPT,
    'idle.js': '',
    'app.conf': `requirepass ${SECRETS['file']}`,
    'firedrill.config.js': configOf(runtime, fails),
    'firedrill.gate.yaml': 'version: 1\nname: g\nrandom: { seeds: 1 }\nfaults: none\n',
  };
  const cwd = userProject(inputs);
  vi.stubEnv('GREETING', MOTTOS['shell']);
  chmodSync(join(cwd, 'server.sh'), 0o755);
  const outputs = new Map<string, string>();
  const run = (line: string): void => {
    const { code, out, err } = firedrillIn(cwd, ...line.split(' '));
    expect(code, line + out + err).toBeLessThan(3);
    outputs.set(line, out + err);
    // A later command may replace a file.
    for (const name of globSync('**', { cwd, exclude: ['node_modules'] }))
      if (!(name in inputs) && statSync(join(cwd, name)).isFile())
        outputs.set(name, unpacked(readFileSync(join(cwd, name))));
    expect(
      [...outputs].flatMap(([name, text]) => placesIn(text).map((place) => `${place} in ${name}`)),
      line,
    ).toEqual([]);
  };
  run(fails ? 'fuzz --seeds 1 --jobs 1 --keep night' : 'gate --commit a --jobs 1');
  expect(outputs.get(fails ? 'reports/campaigns.db' : 'reports/gate/attestation.json')).toContain(
    '<secret:DB_PASSWORD>',
  );
  const [bundle] = globSync(fails ? 'reports/runs/*.json' : 'reports/gate/logged/*.json', { cwd });
  if (runtime === 'linux' && fails) {
    expect(outputs.get(bundle!.replace(/json$/, 'recording'))).toContain('<secret:DB_PASSWORD>');
    expect(globSync('reports/runs/pack/*', { cwd })).not.toEqual([]);
  }
  if (runtime === 'linux' && fails) {
    run('gate --commit a --jobs 1 --shard 1/1');
    const shard = JSON.parse(String(gunzipSync(readFileSync(join(cwd, 'reports/gate/shard-1-of-1.json.gz')))));
    const text = JSON.stringify([shard, Object.values<string>(shard.records.settled).map(unpackRuns)]);
    expect([placesIn(text), text.includes('<secret:')]).toEqual([[], true]);
  }
  if (fails) run(`report ${bundle} --format text --out reports/as.text`);
  if (fails) expect(outputs.get('reports/as.text')).toContain('<secret:DB_PASSWORD>');
  for (const line of sweep([], furtherLines(bundle!, runtime, fails))) run(line);
  if (fails) expect([...outputs.values()].join()).toContain(`GREETING="\${GREETING:?}" npx firedrill`);
  expect(placesIn(inputs['firedrill.config.js'] + MOTTOS['shell'])).toHaveLength(PLACES.length + NEUTRAL.length);
}

describe.each(CASES.slice(0, sweep(3, 4)))('%s, failing: %j', (runtime, fails) => {
  if (runtime === 'linux') needs();
  it('no command writes a planted secret', { timeout: 1_200_000 }, () => check(runtime, fails));
});
