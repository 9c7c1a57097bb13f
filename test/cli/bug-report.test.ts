import { beforeEach, expect, it } from 'vitest';
import { inProcess } from '../support/in-process.ts';
import { userProject } from '../support/user-project.ts';

const SERVER = `
console.log('store version 1.2.3');
for (let count = 0; count < 50; count++) console.log('WARN retry ' + count + ' with ' + process.env.API_KEY);
console.log('ERROR \`\`\` <img src=x> @everyone');
for (let count = 0; count < 50; count++) console.log('INFO tick ' + count);
setTimeout(() => { throw new Error('<b>broken</b> for @everyone'); }, 100);`;

const CONFIG = `
import { defineSystem } from 'firedrill/node';
export default defineSystem({
  name: 'store',
  services: {
    n1: {
      entry: new URL('./server.mjs', import.meta.url),
      args: ['--every={{entries}}', '--password', 'qqq', '--pin=987', 'two\\n# lines <img src=x>'],
      env: { MODE: 'a b', API_KEY: "Zq81xK'p02LmWv77", PEER: 'amqp://app:guest@n2' },
      files: {
        'store.conf': 'snapshot {{entries}}',
        'users.yaml': 'password: |\\n  inAblock77',
        'id_rsa': 'rawMaterial77',
      },
    },
  },
  clients: { user: new URL('./client.mjs', import.meta.url) },
  settings: { entries: [20] },
  requireWork: false,
});`;

let report = '';
let text = '';

beforeEach(async () => {
  if (report !== '') return;
  const files = { 'server.mjs': SERVER, 'client.mjs': 'setTimeout(() => {}, 500);', 'firedrill.config.mjs': CONFIG };
  const folder = userProject(files);
  const run = await inProcess(folder, ...'run store-swarm --seed 1 --jobs 1 --bundle --reports out'.split(' '));
  expect(run.code, run.out + run.err).toBe(1);
  const { code, out, err } = await inProcess(folder, 'report', '--reports', 'out', '--format', 'markdown');
  expect(code, err).toBe(0);
  report = out;
  text = (await inProcess(folder, 'report', '--reports', 'out', '--format', 'text')).out;
});

it('gives the failure, the versions, and the command line with the settings that the seed chose', () => {
  expect(report).toMatch(/^# .*broken/);
  expect(report).toContain('## Steps\n\n1. ');
  expect(report).toContain('\n    store version 1.2.3\n');
  expect(report).toMatch(/\n {4}n1\$ MODE='a b' .* node \/app\/server.mjs --every=20 /);
  expect(report).toContain('## /app/store.conf on n1\n\n    snapshot 20\n');
  expect(report).toContain('\n    npx firedrill replay out/runs/');
});

it('shows each kind of warning once, and leaves routine lines out', () => {
  const log = report.slice(report.indexOf('## The log of n1'));
  expect(log.match(/WARN retry/g)).toHaveLength(1);
  expect(log).toContain('ERROR ``` <img src=x> @everyone');
  expect(log).not.toContain('tick 20');
});

it('has the variables and the files of settings, and no other file', () => {
  expect(report).toMatch(/PEER=.?amqp:\/\/app:guest@n2.*inAblock77/s);
  expect(report).toContain('not shown: /app/id_rsa');
  expect(report).not.toContain('rawMaterial77');
});

it("lets no text of the user's become markup", () => {
  expect(report.replace(/^ {4}.*/gm, '')).not.toMatch(/<img|<b>|@everyone|```|^# lines/m);
});

it('has the same versions, settings and log in plain text', () => {
  expect(text).toContain('\n  store version 1.2.3\n');
  expect(text).toContain('\n/app/store.conf on n1\n  snapshot 20\n');
  expect(text).toContain('WARN retry 0 with Zq81xK');
});
