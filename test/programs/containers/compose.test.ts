// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these are the variables of Compose files
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { describe, expect, it } from 'vitest';
import { type ComposeOptions, compose } from '../../../src/library/node.ts';
import { firedrillIn } from '../../support/firedrill.ts';
import { inProcess } from '../../support/in-process.ts';
import { scratch } from '../../support/scratch.ts';
import { userProject } from '../../support/user-project.ts';

function read(text: string, files: Record<string, string> = {}, options: ComposeOptions = {}) {
  const folder = scratch({ 'compose.yaml': text, ...files });
  return { folder, ...compose(join(folder, 'compose.yaml'), options) };
}

const one = (keys: string): string => `services:\n  a: {image: store, ${keys}}\n`;
const two = (first: string, second = first): string => `${one(first)}  b: {image: store, ${second}}\n`;

it.each([
  ['$SET ${SET}x $$SET $ $1', '1 1x $SET $ $1'],
  ['${EMPTY:-a} ${EMPTY-b}. ${UNSET-c}', 'a . c'],
  ['${SET:+a} ${EMPTY:+b}. ${EMPTY+c}', 'a . c'],
  ['${UNSET:-${EMPTY:-{$SET}}} ${SET:?needed}', '{1} 1'],
  ['$OUTER $COMPOSE_PROJECT_NAME', 'given shop'],
])('fills in %s', (text, expected) => {
  const file = `name: shop\n${one(`environment: {X: '${text}'}`)}`;
  const { services } = read(file, { '.env': 'SET=1\nEMPTY=\nOUTER=file' }, { env: { OUTER: 'given' } });
  expect(services['a']!.env).toEqual({ X: expected });
});

it('reads env_file, below environment', () => {
  const text = `# comment\nexport A=one # comment\nB="$A\\n\\$A"\nC='$A\nD=inside'\nE=file\nF=a#b`;
  const keys = 'env_file: [a.env, {path: no.env, required: false}], environment: [E=own=1, PASSED, UNSET]';
  const { services } = read(one(keys), { 'a.env': text, '.env': 'PASSED=on' });
  expect(services['a']!.env).toEqual({ A: 'one', B: 'one\n$A', C: '$A\nD=inside', E: 'own=1', F: 'a#b', PASSED: 'on' });
  expect(services['a']!.unset).toEqual(['UNSET']);
});

it('reads fixed addresses, and makes disks of the volumes that are named', () => {
  const keys = 'networks: {net: {ipv4_address: 192.0.2.7}}, volumes: [log:/log, /data, other:/other]';
  const text = `${one(keys)}networks: {net: {ipam: {config: [{subnet: 192.0.2.0/24}]}}}`;
  const { address, disks } = read(text, {}, { disks: { log: { bytes: 8_192 }, '/data': {} } }).services['a']!;
  expect([address, disks]).toEqual(['192.0.2.7', { '/log': { bytes: 8_192 }, '/data': {} }]);
  expect(() => read(text, {}, { disks: { lgo: {} } })).toThrow('disks: the file has no lgo');
});

it('says that a manifest is no Compose file', () => {
  expect(() => read('apiVersion: v1\nkind: Service\n---\nkind: StatefulSet')).toThrow('this is a Kubernetes manifest');
});

it('rejects an env_file with open quotes', () => {
  expect(() => read(one('env_file: a.env'), { 'a.env': 'A="one\n' })).toThrow('the value of A are not closed');
});

it('reads numbers and escapes as Compose does', () => {
  const keys = `environment: {A: 0755, B: 1_000, C: '0755', D: yes}, command: 'say "a\\nb" \\q 2>&1', networks: []`;
  expect(read(two(keys)).services['a']).toMatchObject({
    env: { A: '493', B: '1000', C: '0755', D: 'yes' },
    command: ['say', 'a\nb', 'q'],
  });
});

it('merges anchors, extends and the override file', () => {
  const text = `
x-common: &common {restart: always, user: 1000, hostname: box}
services:
  a:
    <<: *common
    extends: {file: base/base.yaml, service: base}
    environment: [B=own]
    tmpfs: /run
    command: [first]`;
  const { services, folder } = read(text, {
    'base/base.yaml':
      'services: {base: {image: store, environment: {A: 12345678901234567890, B: b}, volumes: [./c:/c:ro, ./d:/d]}}',
    'compose.override.yml': `services: {a: {command: sh -c 'a "b"' c\\ d, volumes: [/d], hostname: !reset null, tmpfs: !override [/tmp]}}`,
  });
  expect(services['a']).toEqual({
    image: 'store',
    restart: 'always',
    user: '1000',
    aliases: [expect.stringMatching(/-a-1$/)],
    env: { A: '12345678901234567890', B: 'own' },
    command: ['sh', '-c', 'a "b"', 'c d'],
    volumes: [
      { target: '/c', source: pathToFileURL(join(folder, 'base/c')), readOnly: true },
      { target: '/d' },
      { target: '/tmp', tmpfs: true },
    ],
  });
});

it('gives names, dependencies, jobs and files', () => {
  const text = `
name: shop
services:
  Node_1:
    build: .
    container_name: first
    networks: {default: {aliases: [seed]}}
    healthcheck: {test: test -e up}
    depends_on: {format: {condition: service_completed_successfully}, board: {condition: service_started}}
    configs: [{source: main, target: /etc/main.conf}]
  format: {image: tool}
  proxy: {image: proxy, links: ['Node_1:backend']}
  board: {image: board, privileged: true}
  debug: {image: tool, profiles: [debug]}
configs: {main: {content: text}}`;
  const { services, jobs } = read(text, {}, { without: ['board'], images: { tool: './tool.tar' } });
  expect(Object.keys(services)).toEqual(['node-1', 'proxy']);
  expect(jobs).toMatchObject({ format: { image: './tool.tar' } });
  expect(Object.values(services).map(({ dependsOn }) => dependsOn)).toEqual([
    { format: 'completed' },
    { 'node-1': 'started' },
  ]);
  expect(services['node-1']).toMatchObject({
    image: 'shop-Node_1',
    aliases: ['Node_1', 'first', 'seed', 'backend'],
    healthCheck: ['/bin/sh', '-c', 'test -e up'],
    files: { '/etc/main.conf': 'text' },
  });
  expect(() => read(text, {}, { images: { tol: './tool.tar' } })).toThrow('images: the file has no tol');
});

it.each([
  [one('mem_limit: 1g'), 'mem_limit', 'compose.yaml:2:21: services.a.mem_limit: mem_limit is not simulated'],
  [one('made_up: 1'), 'made_up', 'made_up is not simulated'],
  [one('network_mode: host'), 'network_mode', 'network_mode is not simulated'],
  [one('deploy: {replicas: 3}'), 'replicas', 'replicas is not simulated with this value'],
  [one('ulimits: {nofile: {soft: 64, hard: 65536}}'), 'nofile', 'ulimits.nofile'],
  [
    one('networks: {x: {ipv4_address: 10.1.1.1}, y: {ipv4_address: 10.2.1.1}}'),
    'ipv4_address',
    'several fixed addresses',
  ],
  [one('volumes: [/srv/data:/data]'), '/data', '/srv/data is a part of this machine'],
  [`${one('volumes: [v:/v]')}volumes: {v: {external: true}}`, 'external', 'volumes.v.external'],
  [two('volumes: [v:/v]', 'volumes: [v:/w:ro]'), '/v', 'the writable volume v is also in b'],
  [two('volumes: [./d/a:/v]', 'volumes: [./d:/w:ro]'), '/v', 'the writable volume ./d/a is also in b'],
  [two('networks: [front]', ''), 'networks', 'a shares no network with b'],
  [one('healthcheck: {tests: [CMD, x]}'), 'tests', 'healthcheck.tests'],
  [one('volumes: [{type: volume, target: /v, readonly: true}]'), 'readonly', 'volumes[0].readonly'],
  [one('volumes: [data:/v, data:/w:ro]'), '/v', 'data is also mounted at /w'],
  [`${one('')}networks: {default: {driver: bridge, enable_ipv6: true}}`, 'enable_ipv6', 'networks.default.enable_ipv6'],
  [`${one('configs: [c]')}configs: {c: {content: x, template_driver: golang}}`, 'template_driver', 'configs.c'],
  [`include: [other.yaml]\n${one('')}`, 'include', 'include is not simulated'],
])('refuses what is not simulated, until it is ignored by name (%#)', (text, key, problem) => {
  expect(() => read(text)).toThrow(problem);
  expect(() => read(text)).toThrow(`add '${key}' to \`ignore\``);
  expect(JSON.stringify(read(text, {}, { ignore: [key] }).services)).not.toContain('/srv');
});

it('refuses a key of several services once', () => {
  const text = two('mem_limit: 1g', 'mem_limit: 2g, cpus: 1');
  expect(() => read(text)).toThrow(/a\.mem_limit: .*\(likewise in b\).*\n.*b\.cpus/);
  expect(() => read(text)).not.toThrow('b.mem_limit');
});

it('does not leave out a file that COMPOSE_FILE names', () => {
  const files = {
    'compose.yaml': one(''),
    'more.yaml': one('user: me'),
    '.env': 'COMPOSE_FILE=compose.yaml:more.yaml',
  };
  const folder = scratch(files);
  const paths = [join(folder, 'compose.yaml'), join(folder, 'more.yaml')];
  expect(() => compose(paths[0]!)).toThrow('COMPOSE_FILE names more.yaml');
  expect(compose(paths).services['a']!.user).toBe('me');
});

it('takes the last volume at a target, a read-only tmpfs, and an override file of comments', () => {
  const { services } = read(one('volumes: [./a:/v/, data:/v], tmpfs: /t:ro'), { 'compose.override.yaml': '# none\n' });
  expect(services['a']!.volumes).toEqual([{ target: '/v' }, { target: '/t', tmpfs: true, readOnly: true }]);
});

it('accepts keys without an effect, and what services share only to read', () => {
  const keys =
    'ports: [80], ulimits: {memlock: -1}, tty: false, volumes: [./d:/d:ro, ./f:/f, /etc/localtime:/etc/localtime]';
  expect(read(two(keys), { f: '' }).services['b']!.volumes).toMatchObject([{ readOnly: true }, { shared: true }]);
});

it.each([
  [one("user: '${NOBODY_SETS_THIS:?say who}'"), 'services.a.user: required variable NOBODY_SETS_THIS'],
  [one("user: '${A'"), 'invalid interpolation'],
  [one(`command: 'a "b'`), 'whose quotes are closed'],
  [one('env_file: no.env'), 'there is no file'],
  [one('depends_on: [b]'), 'there is no service b'],
  [one('extends: a'), 'extend each other'],
  [one('<<: 1'), 'the YAML is broken'],
  ['services: {a: }', 'neither image nor build'],
  ['services: {a_b: {image: x}, a-b: {image: x}}', 'the same host name'],
  ['services: [a]', 'compose.yaml:1:11: services'],
  ['', 'compose.yaml:1:1'],
])('reports an error in the file (%#)', (text, problem) => expect(() => read(text)).toThrow(problem));

describe('init', () => {
  it('writes the config in which a refusal can be settled, and asks for a workload that is turned off', async () => {
    const folder = userProject({ 'compose.yaml': two('mem_limit: 1g').replaceAll('store', './img') });
    expect(await inProcess(folder, 'init')).toMatchObject({
      code: 64,
      err: expect.stringContaining('services.a.mem_limit: mem_limit is not simulated (likewise in b)'),
    });
    expect((await inProcess(folder, 'init')).err).toMatch(/^(firedrill: )?compose.yaml:2:21: services.a.mem_limit/m);
    const config = join(folder, 'firedrill.config.mjs');
    const text = readFileSync(config, 'utf8');
    expect(text).toMatch(/^ +workload: /m);
    writeFileSync(config, text.replace('ignore: []', "ignore: ['mem_limit']").replace('workload: ', '// $&'));
    expect(await inProcess(folder, 'init')).toMatchObject({
      code: 64,
      err: expect.stringContaining('no workload yet'),
    });
  });

  it('keeps secret variables out of the config', () => {
    const folder = userProject({ 'compose.yaml': one('') });
    const { out } = firedrillIn(folder, 'init', '--env', 'DB_PASSWORD=xk29vnq81lzp', '--env', 'TAG=7');
    expect(out).toContain('Set DB_PASSWORD in .env');
    expect(readFileSync(join(folder, 'firedrill.config.mjs'), 'utf8')).toContain('env: {"TAG":"7"},');
  });

  it("does not take a Go project's database for its cluster", async () => {
    const folder = scratch({ 'go.mod': '', 'compose.yaml': one('') });
    expect(JSON.parse((await inProcess(folder, 'init', '--json')).out).found).toEqual({ language: 'go' });
  });
});
