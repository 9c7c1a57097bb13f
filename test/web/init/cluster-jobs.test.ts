import { execSync, spawnSync } from 'node:child_process';
import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runInNewContext } from 'node:vm';
import { expect, it, onTestFinished, vi } from 'vitest';
import { parse } from 'yaml';
import { usualBuild } from '../../../src/commands/init/build-files.ts';
import { ciFiles } from '../../../src/commands/init/ci-files.ts';
import { clusterJobs } from '../../../src/commands/init/cluster-jobs.ts';
import { gateSize } from '../../../src/commands/init/gate-size.ts';
import { lacksNodeCode } from '../../../src/commands/init/languages.ts';
import { buildScript } from '../../../src/commands/init/linux-project.ts';
import type { InitOptions } from '../../../src/system/project/options.ts';
import { toolingOf } from '../../../src/system/project/package.ts';
import { scratch } from '../../support/scratch.ts';

function enter(files: Record<string, string>, below = '.'): void {
  const before = process.cwd();
  process.chdir(join(scratch({ '.git/HEAD': '', ...files }), below));
  onTestFinished(() => process.chdir(before));
}

function jobs(ci: 'github' | 'gitlab', command = ['./server']): string[] {
  const { texts } = clusterJobs({ services: { n1: { command } } }, { ci, tooling: toolingOf('npm') });
  return texts.map(([, text]) => text);
}

/** The nightly workflow and the gate's. */
const sharded = (): string[] => jobs('github').slice(0, 2);

it.each([
  ['go.mod', 'module a\n\ngo 1.22\n', 'actions/setup-go', 'go1.22.0.linux-amd64'],
  ['Cargo.toml', '', 'rustup toolchain install', 'sh.rustup.rs'],
  ['pom.xml', '<maven.compiler.release>25<', '"java-version":"25"', 'maven.*latest/25/'],
  ['CMakeLists.txt', '', 'sudo apt-get install -y build-essential cmake', 'build-essential cmake'],
  ['requirements.txt', '', 'pip install .* -r requirements.txt', 'pip install .* -r requirements.txt'],
  ['firedrill.build.sh', 'cd server && go build', 'actions/setup-go', 'go.dev'],
])('the jobs install the toolchain that %s shows before they build', (file, text, github, gitlab) => {
  enter({ [file]: text });
  const building = (step: string) => expect.stringMatching(`${step}.*"sh firedrill.build.sh"`);
  const parsed = [...jobs('github'), ...jobs('gitlab')].map((job) => JSON.stringify(parse(job)));
  expect(parsed).toEqual([building(github), building(github), building(github), building(gitlab)]);
});

it('the jobs after the build get its Node and the digest of one image', () => {
  enter({ 'log/go.mod': '' }, 'log');
  const run = (lines: string[], env: object) =>
    execSync(['docker() { test $1 = pull || echo a@1; }; skopeo() { echo a@1; }', ...lines].join('\n'), {
      env: { ...process.env, ...env, GITHUB_OUTPUT: 'out' },
    }).toString();
  for (const workflow of sharded().map((text) => parse(text))) {
    const { build, ...others } = workflow.jobs;
    const pin = build.steps.find(({ id }: { id?: string }) => id === 'pin');
    expect(run([pin.run, 'cat out; rm out'], workflow.env)).toMatch(/^node=\d+\.\d+\.\d+\nimage=a@1\n$/);
    for (const job of Object.values(others))
      expect(JSON.stringify(job)).toMatch(
        /"image":"\S+ needs.build.outputs.image.*"node-version":"\S+ needs.build.outputs.node/,
      );
  }
  const { 'firedrill-build': build, '.firedrill': shared } = parse(jobs('gitlab')[0]!);
  const lines = [...build.script.slice(1, 3), `. ../${build.artifacts.reports.dotenv}`, `echo ${shared.image}`];
  expect(run(lines, {})).toBe('a@1\n');
  const { texts } = clusterJobs({ services: { n1: { image: 'a' } } }, { ci: 'github', tooling: toolingOf('npm') });
  for (const [, text] of texts.slice(0, 2)) {
    expect(text).not.toMatch(/container|image\b/i);
    expect(JSON.stringify(parse(text).jobs.shard)).toContain('needs.build.outputs.node');
  }
});

it.each([1, 3, 70])('on GitLab, each search that exits with %i fails the pipeline', (code) => {
  enter({ 'go.mod': '' });
  const all = parse(jobs('gitlab')[0]!);
  const jobOf = (name: string): typeof all => ({ ...(all[name].extends && jobOf(all[name].extends)), ...all[name] });
  const failing = Object.keys(all).filter((name) => {
    const { script = [], allow_failure } = jobOf(name);
    const lines = script.filter((line: string) => line.includes('npx firedrill'));
    const { status } = spawnSync('sh', ['-e', '-c', [`npx() { return ${code}; }`, ...lines].join('\n')]);
    return status !== 0 && allow_failure === undefined;
  });
  const names = ['nightly-shard', 'nightly-race', 'nightly', 'gate-shard', 'gate'];
  expect(failing).toEqual(names.map((name) => `firedrill-${name}`));
  // A merge must write its reports after a shard has failed.
  for (const name of ['firedrill-nightly', 'firedrill-gate']) expect(all[name].rules[0].when).toBe('always');
  expect(jobs('github').join()).not.toContain('continue-on-error');
});

it('a pull request runs the quick forms, and fails with them once there is a corpus', () => {
  enter({ 'log/go.mod': '' }, 'log');
  const github = parse(jobs('github')[2]!);
  const { 'firedrill-corpus': gitlab, 'firedrill-build': build } = parse(jobs('gitlab')[0]!);
  expect(github.on).toHaveProperty('pull_request');
  expect(build.rules).toContainEqual(gitlab.rules[0]);
  expect(gitlab.artifacts.reports.junit).toBe('log/reports/corpus/junit.xml');
  const ends = () =>
    [github.jobs.corpus.steps.at(-2).run, ...gitlab.script].map((line) => {
      const { status, stdout } = spawnSync('sh', ['-e', '-c', `npx() { echo "$2 $3 $4"; return 2; }; ${line}`]);
      return `${status} ${stdout}`.trim();
    });
  expect(ends()).toEqual(['0', '0']);
  mkdirSync('corpus');
  expect(ends()).toEqual(['2 corpus run --quick', '2 corpus run --quick']);
});

it("on GitLab, no job starts a merge request pipeline that would hide the project's own tests", () => {
  enter({ 'go.mod': '' });
  /** The conditions of these rules mean the same in JavaScript. */
  const jobsWith = (text: string, variables: Record<string, string>): string[] => {
    const holds = (rule: { if: string }): boolean =>
      runInNewContext(rule.if.replace(/\$(\w+)/g, (_, name) => JSON.stringify(variables[name] ?? null)));
    const all = parse(text);
    // A key such as `workflow` would also change the project's own jobs.
    expect(Object.keys(all).filter((name) => !/^\.?firedrill/.test(name))).toEqual([]);
    return Object.keys(all).filter((name) => !name.startsWith('.') && all[name].rules.some(holds));
  };
  const [cluster, service] = [jobs('gitlab')[0]!, ciFiles({ ci: 'gitlab', tooling: toolingOf('npm') })[0]![1]];
  const request = { CI_PIPELINE_SOURCE: 'merge_request_event', CI_MERGE_REQUEST_IID: '7' };
  const push = { CI_PIPELINE_SOURCE: 'push', CI_COMMIT_BRANCH: 'fix' };
  const asked = { FIREDRILL_PIPELINE: 'merge-request' };
  const corpus = ['firedrill-build', 'firedrill-corpus'];
  expect([request, push].map((event) => jobsWith(cluster, event))).toEqual([[], corpus]);
  expect([request, push].map((event) => jobsWith(cluster, { ...event, ...asked }))).toEqual([corpus, []]);
  expect([request, push].map((event) => jobsWith(service, event))).toEqual([[], []]);
});

it('every job installs the packages of the programs, and init names a program without one', () => {
  const script = `#!/bin/sh
    case "$*" in --search*/relay*) echo "relay-tools:amd64: $2" ;; --search*/nap*) echo "basics: $2" ;;
      '--status basics') echo 'Essential: yes' ;; esac`;
  const bin = scratch({ 'dpkg-query': script, relay: '', nap: '', homemade: '' });
  chmodSync(join(bin, 'dpkg-query'), 0o755);
  vi.stubEnv('PATH', `${bin}:${process.env['PATH']}`);
  onTestFinished(() => void vi.unstubAllEnvs());
  enter({ server: '' });
  const services = { n1: { command: ['./server'], tools: ['relay', 'nap', 'homemade', 'sh'] } };
  for (const ci of ['github', 'gitlab'] as const) {
    const { texts, missing } = clusterJobs({ services }, { ci, tooling: toolingOf('npm') });
    const counts = texts.map(([, text]) => text.match(/apt-get install -y relay-tools$/gm)?.length);
    expect(counts).toEqual(ci === 'github' ? [3, 3, 1] : [1]);
    expect(missing.join()).toContain('do not install homemade, for which');
  }
});

it('one job builds, and all install the runtime', () => {
  enter({ 'go.mod': '', 'pom.xml': '' });
  for (const text of sharded())
    expect([/setup-go/g, /sh firedrill.build.sh/g, /setup-java/g].map((step) => text.match(step)!.length)).toEqual([
      1, 1, 3,
    ]);
});

it("GitLab's jobs install helm for a chart, and init names what does not reach the shards", () => {
  enter({
    'chart/Chart.yaml': '',
    'config.mjs': "kubernetes(new URL('./chart', import.meta.url))",
    'firedrill.build.sh': 'apt-get -y install etcd\ndocker build .',
  });
  const { texts, missing } = clusterJobs({ services: {} }, { ci: 'gitlab', tooling: toolingOf('npm') }, 'config.mjs');
  expect(parse(texts[0]![1])['.firedrill'].before_script.join()).toContain('linux-amd64/helm');
  expect(missing.join()).toMatch(/move that to firedrill.install.sh.*docker save/);
  expect(jobs('gitlab').join()).not.toContain('helm');
});

it('a folder above that cannot be written gets no jobs', () => {
  enter({ 'package.json': '{}', 'package-lock.json': '{}', 'log/go.mod': '' }, 'log');
  expect(toolingOf('npm').root).toBe('..');
  // Root may write anywhere.
  const script = `const { toolingOf } = await import('${new URL('../../../src/system/project/package.ts', import.meta.url)}');
    if (process.getuid() === 0) process.setuid(65534);
    console.log(toolingOf('npm').root);`;
  chmodSync('..', 0o555);
  const { stdout } = spawnSync(process.execPath, ['-e', script], { encoding: 'utf8' });
  chmodSync('..', 0o755);
  expect(stdout).toBe('.\n');
});

it.each([
  [undefined, 2, 40, 'No run could be timed'],
  [60_000, 2, 40, '24 minutes with 2 workers'],
  [5_000, 2, 120, '6 minutes with 2 workers'],
  [100, 64, 300, '1 minute with 50 workers'],
])('runs of %s ms on %s cores give a gate of %s', (runMs, cores, runs, words) => {
  expect(gateSize(runMs, cores)).toEqual({ runs, note: expect.stringContaining(words) });
});

it('the jobs create the virtual environment that the config uses', () => {
  enter({ 'requirements.txt': '' });
  expect(jobs('gitlab', ['.venv/bin/python', 'server.py'])[0]).toMatch(/-m venv .venv\n +- .venv\/bin\/python -m pip/);
});

it('the jobs keep what the build has made, also in a subfolder', ({ skip }) => {
  skip(process.platform !== 'linux', 'the jobs use the find and tar of Linux');
  const build = 'sleep 0.05; mkdir bin; touch "bin/my server" a.jar a.o; chmod +x bin/*';
  enter({ 'log/go.mod': '', 'log/old.jar': '', 'log/firedrill.build.sh': build }, 'log');
  const gitlab = parse(jobs('gitlab')[0]!);
  const lines = [...gitlab['firedrill-build'].script.slice(-3), 'tar -tzf reports/binaries.tar.gz | sort'];
  expect(execSync(lines.join('\n'), { encoding: 'utf8' })).toBe('./a.jar\n./bin/my server\n');
  for (const job of ['.firedrill-shard', 'firedrill-nightly', 'firedrill-gate'])
    expect(gitlab[job].after_script[0]).toBe('cd log');
  expect(gitlab['firedrill-build'].artifacts.paths).toContain('log/reports/binaries.tar.gz');
  for (const text of sharded())
    expect(text).toMatch(/go-version-file: "log\/go.mod".*upload-artifact.* log\/reports\/binaries.tar.gz/s);
});

it.each(['github', 'gitlab'] as const)('on %s, only the jobs of a web service run the corpus after the gate', (ci) => {
  enter({});
  expect(jobs(ci).join()).not.toMatch(/corpus run(?! --quick)|failures that were kept/);
  expect(ciFiles({ ci, tooling: toolingOf('npm') }).join()).toContain('corpus run');
});

it.each([
  ['CMakeLists.txt', 'cmake'],
  ['meson.build', 'meson'],
  ['configure.ac', 'autoreconf'],
])('the build script for %s fails if %s does', (file, tool) => {
  enter({ [file]: '' });
  const script = buildScript([`${tool}() { return 3; }`, ...usualBuild([]), 'echo the adapter is built']);
  expect(spawnSync('sh', ['-c', script]).status).toBe(3);
});

it.each([
  ['apps', false],
  ['node_modules', true],
])('a package in %s decides whether the folder lacks Node code', (folder, lacksCode) => {
  enter({ 'package.json': '{}', [`${folder}/api/package.json`]: '{}', [`${folder}/api/src/main.js`]: '' });
  expect(lacksNodeCode({} as InitOptions)).toBe(lacksCode);
});

it.each([
  ['kv/go.mod', '(cd ./kv && go build -o ../bin/ ./...)', 'go-version-file: "kv/go.mod"'],
  ['src/my log/Cargo.toml', "(cd './src/my log' && CARGO_PROFILE_RELEASE_DEBUG=true cargo build --release)", 'rustup'],
  ['server/Makefile', '(cd ./server && make)', 'build-essential'],
])('the jobs build the subfolder of %s', (file, line, step) => {
  enter({ [file]: '', 'docs/Makefile': '', 'node_modules/a/Makefile': '', 'firedrill-adapter/Cargo.toml': '' });
  expect(usualBuild(['./bin/kv'])).toEqual([line]);
  writeFileSync('firedrill.build.sh', buildScript([line]));
  expect(jobs('github')[0]).toContain(step);
});

it('a Makefile in a subfolder does not hide the toolchain beside it', () => {
  enter({ 'server/Makefile': '', 'server/go.mod': '' });
  writeFileSync('firedrill.build.sh', buildScript(usualBuild([])));
  expect(jobs('github')[0]).toContain('go-version-file: "server/go.mod"');
});

it('no subfolder of a Python package is built', () => {
  enter({ 'pyproject.toml': '', 'manual/Makefile': '' });
  expect(usualBuild([])).toEqual([]);
});

it('init says that it has found no toolchain, and does not choose among subfolders', () => {
  enter({ 'a/go.mod': '', 'b/Cargo.toml': '' });
  const notes = () =>
    clusterJobs({ services: { n1: { command: ['kv'] } } }, { ci: 'github', tooling: toolingOf('npm') }).notes;
  expect(usualBuild([])).toEqual([]);
  expect(notes().join()).toMatch(/No toolchain was found.* build files in a, b\./);
  writeFileSync('firedrill.build.sh', 'go -C a build');
  expect(notes()).toEqual([]);
});
