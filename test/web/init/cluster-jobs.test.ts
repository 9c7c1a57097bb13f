import { execSync, spawnSync } from 'node:child_process';
import { chmodSync, existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join, matchesGlob } from 'node:path';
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

/** By the names of the files, without `firedrill` and the ending. */
function filesOf(ci: 'github' | 'gitlab', n1: object = { command: ['./server'] }): Record<string, string> {
  const { texts } = clusterJobs({ services: { n1 } } as never, { ci, tooling: toolingOf('npm') });
  return Object.fromEntries(
    texts.map(([path, text]) => [/([a-z-]+)\.\w+$/.exec(path)![1]!.replace('firedrill-', ''), text]),
  );
}

const jobs = (ci: 'github' | 'gitlab', command = ['./server']): string[] => Object.values(filesOf(ci, { command }));

/** What the job that builds does on GitHub. */
const building = (): string => filesOf('github')['action']! + filesOf('github')['build']!;

it.each([
  ['go.mod', 'module a\n\ngo 1.22\n', 'actions/setup-go', 'go1.22.0.linux-amd64'],
  ['Cargo.toml', '', 'rustup toolchain install', 'sh.rustup.rs'],
  ['pom.xml', '<maven.compiler.release>25<', 'java-version: "25"', 'maven.*latest/25/'],
  ['CMakeLists.txt', '', 'sudo apt-get install -y build-essential cmake', 'build-essential cmake'],
  ['requirements.txt', '', 'pip install .* -r requirements.txt', 'pip install .* -r requirements.txt'],
  ['firedrill.build.sh', 'cd server && go build', 'actions/setup-go', 'go.dev'],
])('the jobs install the toolchain that %s shows before they build', (file, text, github, gitlab) => {
  enter({ [file]: text });
  expect(building()).toMatch(new RegExp(`${github}.*sh firedrill.build.sh`, 's'));
  expect(JSON.stringify(parse(jobs('gitlab')[0]!))).toMatch(new RegExp(`${gitlab}.*"sh firedrill.build.sh"`));
});

it('the jobs after the build get the digest of one image', () => {
  enter({ 'log/go.mod': '' }, 'log');
  const run = (lines: string[], env: object) =>
    execSync(
      ['docker() { test $1 = pull || echo "$3" | sed s/{{.*/a@1/; }; skopeo() { echo a@1; }', ...lines].join('\n'),
      {
        env: { ...process.env, ...env, GITHUB_OUTPUT: 'out' },
      },
    ).toString();
  const github = filesOf('github');
  const { steps, outputs } = parse(github['build']!).jobs['firedrill-build'];
  const pin = steps.find(({ id }: { id?: string }) => id === 'image');
  expect([run([pin.run, 'cat out'], pin.env), outputs.image]).toEqual([
    'digest=a@1\n',
    expect.stringContaining('steps.image.outputs.digest'),
  ]);
  for (const name of ['nightly', 'gate']) {
    const { build: _, ...others } = parse(github[name]!).jobs;
    for (const job of Object.values(others)) expect(Object(job).container.image).toContain('needs.build.outputs.image');
  }
  const { 'firedrill-build': build, '.firedrill': shared } = parse(jobs('gitlab')[0]!);
  const lines = [...build.script.slice(1, 3), `. ../${build.artifacts.reports.dotenv}`, `echo ${shared.image}`];
  expect(run(lines, {})).toBe('a@1\n');
  for (const text of Object.values(filesOf('github', { image: 'a' }))) expect(text).not.toMatch(/container|image\b/i);
});

it('a project without packages gets short jobs, which need neither Node nor npm', () => {
  enter({ 'go.mod': '', 'pom.xml': '', 'firedrill.build.sh': 'mvn package' });
  for (const text of [jobs('github').join(''), jobs('gitlab').join('')]) {
    expect(text).not.toMatch(/npm|npx|\bnode\b/i);
    expect(text.match(/\n/g)!.length).toBeLessThanOrEqual(203);
  }
});

it('a project with the package installs that, on the Node of this machine', () => {
  enter({ 'log/package.json': '{}', 'log/package-lock.json': '{}' }, 'log');
  const [github, gitlab] = [filesOf('github'), filesOf('gitlab')];
  for (const text of [github, gitlab].flatMap(Object.values))
    expect(text).not.toMatch(/fetch\.sh|\.firedrill\/|(?<!npx) firedrill \w+ \S+ -/);
  expect(parse(github['action']!).runs.steps.slice(1, 3)).toMatchObject([
    { with: { 'node-version': process.versions.node, 'cache-dependency-path': 'log/package-lock.json' } },
    { run: 'npm ci', shell: 'bash', 'working-directory': 'log' },
  ]);
  expect(github['gate']).toMatch(/npx firedrill gate .*path: "log\/reports\/shard\/"/s);
  expect(parse(gitlab['gitlab-ci']!)).toMatchObject({
    '.firedrill': { before_script: expect.arrayContaining(['cd log', 'npm ci']) },
    'firedrill-build': { image: 'node:26' },
  });
});

it('the jobs unpack only a release whose checksum is right', ({ skip }) => {
  skip(spawnSync('sh', ['-c', 'curl --version && sha256sum --version']).status !== 0, 'it needs curl and sha256sum');
  enter({ 'firedrill/bin/firedrill': '' });
  const script = filesOf('github')['fetch']!;
  const fetch = (folder: string, address: string, checksum = '') => {
    const filled = script.replace('address=""', `address=${address}`).replace('checksum=""', `checksum=${checksum}`);
    return [spawnSync('sh', ['-c', filled, 'fetch', folder]).status === 0, existsSync(`${folder}/bin/firedrill`)];
  };
  const address = `file://${process.cwd()}/a.tar.gz`;
  const sum = execSync('tar -czf a.tar.gz firedrill && sha256sum a.tar.gz').toString();
  expect(fetch('no address', '')).toEqual([false, false]);
  expect(fetch('no checksum', address)).toEqual([false, false]);
  expect(fetch('pinned', address, sum.slice(0, 64))).toEqual([true, true]);
  for (const [index, text] of [sum, '', '<html>', '0'.repeat(64)].entries()) {
    writeFileSync('a.tar.gz.sha256', text);
    expect(fetch(`beside ${index}`, address)).toEqual([text === sum, text === sum]);
  }
  writeFileSync('a.tar.gz.sha256', sum);
  expect(fetch('replaced', address, '0'.repeat(64))).toEqual([false, false]);
});

it('on GitLab, an entry in any folder of the corpus creates its job', () => {
  enter({});
  const [pattern] = parse(jobs('gitlab')[0]!)['firedrill-corpus'].rules[0].exists;
  const paths = ['corpus/a.json', 'corpus/raft/votes/a.json', 'log/corpus/raft/a.json', 'log/a.json'];
  expect(paths.map((path) => matchesGlob(path, pattern))).toEqual([true, true, true, false]);
});

it.each([1, 3, 70])('on GitLab, each search that exits with %i fails the pipeline', (code) => {
  enter({ 'go.mod': '' });
  const all = parse(jobs('gitlab')[0]!);
  const jobOf = (name: string): typeof all => ({ ...(all[name].extends && jobOf(all[name].extends)), ...all[name] });
  const failing = Object.keys(all).filter((name) => {
    const { script = [], allow_failure } = jobOf(name);
    const lines = script.filter((line: string) => /^(RACE=1 )?firedrill /.test(line));
    const { status } = spawnSync('sh', ['-e', '-c', [`firedrill() { return ${code}; }`, ...lines].join('\n')]);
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
  expect(github.on).toBe('pull_request');
  expect(build.rules).toContainEqual(gitlab.rules[0]);
  expect(gitlab.artifacts.reports.junit).toBe('log/reports/corpus/junit.xml');
  const ends = () =>
    [github.jobs.corpus.steps.at(-2).run, ...gitlab.script].map((line) => {
      const { status, stdout } = spawnSync('sh', ['-e', '-c', `firedrill() { echo "$1 $2 $3"; return 2; }; ${line}`]);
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
    const installing = texts.filter(([, text]) => /apt-get install -y relay-tools$/m.test(text));
    expect(installing.map(([path]) => path)).toEqual([expect.stringMatching(/action\.yml|gitlab-ci/)]);
    expect(missing.join()).toContain('do not install homemade, for which');
  }
});

it('one job builds, and all install the runtime', () => {
  enter({ 'go.mod': '', 'pom.xml': '' });
  const having = (step: string) =>
    Object.entries(filesOf('github')).flatMap(([name, text]) => (text.includes(step) ? name : []));
  expect(['setup-go', 'sh firedrill.build.sh', 'setup-java', 'actions/firedrill'].map(having)).toEqual([
    ['build'],
    ['build'],
    ['action'],
    ['nightly', 'gate', 'pull-request', 'build'],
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
  expect(building()).toMatch(/go-version-file: "log\/go.mod".*upload-artifact.* log\/reports\/binaries.tar.gz/s);
});

it.each(['github', 'gitlab'] as const)('on %s, only the jobs of a web service run the corpus after the gate', (ci) => {
  enter({});
  expect(jobs(ci).join()).not.toMatch(/corpus run(?! --quick| --nearby)|failures that were kept/);
  expect(jobs(ci).join()).toMatch(/--merge reports\/shards\n.*corpus run --nearby/s);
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
  expect(building()).toContain(step);
});

it('a Makefile in a subfolder does not hide the toolchain beside it', () => {
  enter({ 'server/Makefile': '', 'server/go.mod': '' });
  writeFileSync('firedrill.build.sh', buildScript(usualBuild([])));
  expect(building()).toContain('go-version-file: "server/go.mod"');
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
