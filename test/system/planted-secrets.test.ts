/** A secret in each place of a definition is printed in many forms, and must be in no file and no line of any command. */
import { globSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { firedrillIn } from '../support/firedrill.ts';
import { sweep } from '../support/sweep.ts';
import { unpacked } from '../support/unpacked.ts';
import { userProject } from '../support/user-project.ts';

const PLACES = ['variable', 'address', 'option', 'joined', 'dotenv', 'yaml', 'file', 'client', 'setup', 'release'];
const SECRETS = Object.fromEntries(PLACES.map((place, at) => [place, `q${at}Zx7${place.toUpperCase()}k9Wm3vT5`]));

const SERVER = `import { existsSync, readFileSync, writeFileSync } from 'node:fs';
const all = Object.values(JSON.parse(readFileSync('all', 'utf8')));
for (const secret of all) {
  const bytes = Buffer.from(secret);
  console.log('ERROR ' + [secret, bytes.toString('base64'), bytes.toString('hex')].join(' '));
  console.log('TypeError: ' + '.'.repeat(140) + secret);
  console.log(JSON.stringify({ level: 'error', msg: '.'.repeat(170) + secret }));
}
if (existsSync('started') && process.env.FAILS) throw new Error('no login with ' + all.join(' and '));
writeFileSync('started', '');
setInterval(() => {}, 1000);`;

const configOf = (fails: string): string => `import { defineSystem } from 'firedrill/node';
const all = ${JSON.stringify(SECRETS)};
const idle = (TOKEN) => ({ entry: new URL('./idle.js', import.meta.url), env: { TOKEN } });
const n1 = {
  entry: new URL('./server.js', import.meta.url),
  env: { FAILS: '${fails}', DB_PASSWORD: all.variable, STORE: 'postgres://me:' + all.address + '@db/app' },
  args: ['--token', all.option, '--api-key=' + all.joined],
  files: {
    '.env': 'API_KEY=' + all.dotenv,
    'app.yaml': 'password: ' + all.yaml,
    'app.conf': new URL('./app.conf', import.meta.url),
    all: JSON.stringify(all),
  },
};
export default defineSystem({
  services: { n1 },
  clients: { client: idle(all.client) },
  setup: idle(all.setup),
  operations: { releases: { v2: { env: { TOKEN: all.release } } } },
  faults: [],
  strikes: [{ fault: 'process.crash', host: 'n1', atMs: 50 }],
  durationMs: 500,
  requireWork: false,
  finalRestart: false,
});`;

function placesIn(text: string): string[] {
  const formsOf = (start: Buffer) => [start.toString(), start.toString('base64'), start.toString('hex')];
  return PLACES.filter((place) =>
    formsOf(Buffer.from(SECRETS[place]!.slice(0, 9))).some((form) => text.includes(form)),
  );
}

it.each(['', 'yes'])('no command writes a planted secret (failing: %j)', { timeout: 600_000 }, (fails) => {
  const inputs = {
    'server.js': SERVER,
    'idle.js': '',
    'app.conf': `requirepass ${SECRETS['file']}`,
    'firedrill.config.js': configOf(fails),
    'firedrill.gate.yaml': 'version: 1\nname: g\ndrawn: { seeds: 1 }\nfaults: none\n',
  };
  const cwd = userProject(inputs);
  const outputs = new Map<string, string>();
  const run = (line: string): void => {
    const { code, out, err } = firedrillIn(cwd, ...line.split(' '));
    expect(code, line + out + err).toBeLessThan(3);
    outputs.set(line, out + err);
  };
  run(fails ? 'fuzz --seeds 1 --jobs 1 --keep night' : 'gate --commit a --jobs 1');
  const [bundle] = globSync(fails ? 'reports/runs/*.json' : 'reports/gate/logged/*.json', { cwd });
  const ofBundle = ['html', 'json', 'junit', 'markdown', 'perfetto'].map(
    (as) => `report ${bundle} --format ${as} --out reports/as.${as}`,
  );
  const ofFailure = [
    `shrink ${bundle}`,
    `why ${bundle}`,
    `corpus add ${bundle} --note known --jobs 1`,
    'gate --commit a --jobs 1',
  ];
  const ofPass = ['gate --verify reports/gate/attestation.json', 'fuzz --seeds 1 --jobs 1 --keep night --json', 'boot'];
  const more = [
    ...ofBundle,
    `replay ${bundle} --logs`,
    'run app-swarm --seed 1 --jobs 1',
    'explore --seeds 1 --jobs 1',
  ];
  for (const line of sweep([], [...more, ...(fails ? [...ofFailure, `accept ${bundle} --reason known`] : ofPass)]))
    run(line);
  for (const name of globSync('**', { cwd, exclude: ['node_modules'] }))
    if (!(name in inputs) && statSync(join(cwd, name)).isFile())
      outputs.set(name, unpacked(readFileSync(join(cwd, name))));
  expect([...outputs].flatMap(([name, text]) => placesIn(text).map((place) => `${place} in ${name}`))).toEqual([]);
  expect(outputs.get(fails ? 'reports/campaigns.db' : 'reports/gate/attestation.json')).toContain(
    '<secret:DB_PASSWORD>',
  );
  expect(placesIn(inputs['firedrill.config.js'])).toEqual(PLACES);
});
