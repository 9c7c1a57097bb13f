/** Values under neutral names in Compose files and manifests, which no program prints, must be in no file and no line. */
import { globSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { firedrillIn } from '../../support/firedrill.ts';
import { unpacked } from '../../support/unpacked.ts';
import { userProject } from '../../support/user-project.ts';
import { needs } from '../linux/kit.ts';
import { busyboxImage, workFolder, writeLayout } from './kit.ts';
import { mount, object, shell, statefulSet, textOf } from './manifests.ts';

const root = workFolder();
if (needs('busybox')) beforeAll(() => void writeLayout(join(root, 'store'), busyboxImage()));

/** Every planted value begins with these letters. */
const PLANTED = /qzxwvkj[a-z]+/g;
const SCRIPT = 'cat /conf/* >/tmp/copy; sleep 0.2; echo FATAL; trap exit TERM; sleep 9999 & wait';
const running = (word: string) => ({ exec: { command: ['true', word] } });

const store = shell('store', SCRIPT, {
  args: ['qzxwvkjargument', '--motto=$(A)', '--motto', '$(ALL_motto)'],
  env: [
    { name: 'A', value: 'qzxwvkjvariable' },
    { name: 'B', valueFrom: { configMapKeyRef: { name: 'words', key: 'single' } } },
  ],
  envFrom: [{ prefix: 'ALL_', configMapRef: { name: 'words' } }],
  volumeMounts: [mount('conf', '/conf')],
  readinessProbe: running('qzxwvkjprobe'),
  lifecycle: { postStart: running('qzxwvkjhook') },
});
const MANIFESTS = textOf([
  object('ConfigMap', 'words', { data: { motto: 'qzxwvkjall', single: 'qzxwvkjsingle' } }),
  object('ConfigMap', 'conf', { data: { 'app.yaml': 'motto: qzxwvkjmounted\n' } }),
  statefulSet({
    initContainers: [shell('init', 'true qzxwvkjinit', { env: [{ name: 'C', value: 'qzxwvkjinitvariable' }] })],
    containers: [store],
    volumes: [{ name: 'conf', configMap: { name: 'conf' } }],
  }),
]);

const COMPOSE = `services:
  n1:
    image: store:1
    command: [sh, -c, '${SCRIPT}', qzxwvkjword, '--motto=\${MOTTO}']
    environment: { A: qzxwvkjenvironment, B: '\${ABSENT:-qzxwvkjdefault}' }
    env_file: more.env
    healthcheck: { test: 'true qzxwvkjhealth', interval: 100ms }
    configs: [{ source: inline, target: /conf/app.conf }]
configs:
  inline: { content: motto qzxwvkjinline }
`;

const CONFIG = `import { compose, defineSystem, kubernetes } from 'firedrill/node';
const images = { 'store:1': '${root}/store' };
export default defineSystem({
  services: { ...compose('compose.yaml', { images }).services, ...kubernetes('log.yaml', { images }).services },
  faults: [],
  logLines: { fatal: [/FATAL/] },
  durationMs: 500,
  requireWork: false,
  finalRestart: false,
});`;

it('in CI no command writes a value of Compose or Kubernetes', { timeout: 900_000 }, () => {
  const inputs = {
    'log.yaml': MANIFESTS,
    'compose.yaml': COMPOSE,
    '.env': 'MOTTO=qzxwvkjdotenv\n',
    'more.env': 'C=qzxwvkjfile\n',
    'firedrill.config.js': CONFIG,
  };
  vi.stubEnv('CI', 'true').stubEnv('FIREDRILL_PUBLISH_TEXT', '');
  onTestFinished(() => void vi.unstubAllEnvs());
  const cwd = userProject(inputs);
  const { code, out, err } = firedrillIn(cwd, ...'run app-swarm --seed 1 --jobs 1 --verbose'.split(' '));
  expect(code, out + err).toBe(1);
  const written = globSync('**', { cwd, exclude: ['node_modules'] })
    .filter((name) => !(name in inputs) && statSync(join(cwd, name)).isFile())
    .map((name) => unpacked(readFileSync(join(cwd, name))));
  const report = firedrillIn(cwd, 'report', '--format', 'text').out;
  const all = [out, err, report, ...written].join('\n');
  expect([...new Set(all.match(PLANTED))]).toEqual([]);
  expect(report).toContain('Command lines, as the config gives them');
});
