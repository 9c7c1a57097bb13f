// Runs the examples of every released commit, unchanged, on today's build. Build first.
// Exits with 1 when one fails, and with 77 when none could run.
// An example that several releases share runs once. `npm run test:all` installs what the examples need, and runs this script.
//   node scripts/check/released-examples.mjs [--list | EXAMPLE...]
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

const ROOT = join(import.meta.dirname, '../..');
const RELEASES = [
  'da30141',
  'b6d08ba',
  'c391ae5',
  '975853b',
  'fad6499',
  '5c53849',
  '0a392b5',
  '0cfae57',
  'df9205b',
  'e9df38d',
  'ee4f22b',
];

const INCIDENTS = 'firedrill run quorum-loss clock-skew torn-writes disk-full --seed 1';
const OWN_TESTS = 'node --test *.test.ts';
const ourTest = (name) => `export FIREDRILL_EXAMPLE=$PWD; cd "$ROOT"; npx vitest run test/examples/${name}.test.ts`;
const failsAsDocumented = (incident) => `firedrill run ${incident} --seed 1 && exit 1; [ $? -eq 1 ]`;

/** By example: the script that must succeed in its folder, and a test for what it needs from outside the repository. */
const CHECKS = {
  ci: {
    script:
      'firedrill lint gate.yaml; [ ! -e quick-gate.yaml ] || firedrill gate --policy quick-gate.yaml --commit abc1234',
  },
  counter: { script: ourTest('counter') },
  drills: { script: 'firedrill run slow-uplink.yaml --seeds 1..3' },
  etcd: {
    script: `${INCIDENTS}; firedrill run replace-member restore-snapshot nospace-alarm`,
    needs: 'command -v etcd',
  },
  'etcd-client': { script: `cp -r "$ETCD_CLIENT_BIN" bin; ${INCIDENTS}`, needs: 'test "$ETCD_CLIENT_BIN"' },
  'go-store': { script: 'go build -o bin/ ./cmd/...; firedrill run quorum-loss --seed 1', needs: 'command -v go' },
  's3-log': {
    script: `go build -o bin/ ./cmd/... tool; firedrill run stale-writer --seed 1; export BUG=collector; ${failsAsDocumented('slow-writer')}`,
    needs: 'command -v go',
  },
  kafka: { script: `./build.sh; ${INCIDENTS}`, needs: 'test "$KAFKA_JARS" && javac --release 25 --version' },
  kimberlite: { script: failsAsDocumented('quorum-loss'), needs: 'test "$KIMBERLITE"' },
  // Its root is the folder above it, from which it imports the example raft.
  log: { script: `cd log; ${INCIDENTS}`, folders: ['log', 'raft'] },
  nats: { script: INCIDENTS, needs: 'test "$NATS_SERVER"' },
  orders: { script: 'npm test' },
  raft: { script: `firedrill explore --seeds 3; ${INCIDENTS}` },
  raftkv: { script: failsAsDocumented('torn-writes'), needs: 'test "$RAFTKV"' },
  register: { script: OWN_TESTS },
  'rust-log': {
    script: `cargo build --locked; mkdir -p target/debug; cp "$CARGO_TARGET_DIR"/debug/{server,adapter} target/debug; ${INCIDENTS}`,
    needs: 'command -v cargo',
  },
  shop: { script: OWN_TESTS },
  storage: { script: OWN_TESTS },
  tickets: { script: ourTest('tickets') },
  tigerbeetle: { script: `${INCIDENTS} --jobs 1`, needs: 'test "$TIGERBEETLE"' },
  zookeeper: { script: `sh -e build.sh; ${INCIDENTS}`, needs: 'test "$ZOOKEEPER_JARS"' },
};

/** By example and the first release that has it in this form. */
const LEFT_OUT = {
  'adapters 5c53849': 'it holds the templates of `init`, which do not run by themselves',
  'adapters 0a392b5': 'it holds the templates of `init`, which do not run by themselves',
  'adapters 0cfae57': 'it holds the templates of `init`, which do not run by themselves',
  'adapters df9205b': 'it holds the templates of `init`, which do not run by themselves',
  'adapters e9df38d': 'it holds the templates of `init`, which do not run by themselves',
  'adapters ee4f22b': 'it holds the templates of `init`, which do not run by themselves',
  'dev-container ee4f22b': 'it describes a container, and has no system to run',
  'counter b6d08ba': "it is a patch to firedrill's own source, and imports two private files that 975853b has moved",
  'go-store 5c53849': 'it needs hashicorp/raft 1.8.0, which is not approved for use in this project',
};

const git = (...args) => execFileSync('git', args, { cwd: ROOT, encoding: 'utf8' }).trim().split('\n');

/** Each form that an example has had, with the releases that have it. A changed README makes no new form. */
function releasedForms() {
  const forms = new Map();
  for (const release of RELEASES) {
    for (const name of git('ls-tree', '-d', '--name-only', `${release}:examples`)) {
      const files = git('ls-tree', `${release}:examples/${name}`).filter((line) => !line.endsWith('\tREADME.md'));
      const key = files.join();
      if (!forms.has(key)) forms.set(key, { name, releases: [] });
      forms.get(key).releases.push(release);
    }
  }
  return [...forms.values()];
}

function bash(cwd, script) {
  const env = {
    CARGO_TARGET_DIR: join(homedir(), '.cache/firedrill/cargo'),
    ...process.env,
    PATH: [join(cwd, 'node_modules/.bin'), dirname(process.execPath), process.env.PATH].join(':'),
    ROOT,
  };
  return spawnSync('bash', ['-ec', `exec 2>&1; ${script}`], { cwd, env, encoding: 'utf8', maxBuffer: Infinity });
}

function install(folder, name, release) {
  const { folders } = CHECKS[name];
  const tree = folders ? [`${release}:examples`, ...folders] : [`${release}:examples/${name}`];
  const archive = execFileSync('git', ['archive', ...tree], { cwd: ROOT, maxBuffer: Infinity });
  execFileSync('tar', ['-x'], { cwd: folder, input: archive });
  // These tests make a project of their own from the bare files.
  if (CHECKS[name].script === ourTest(name)) return;
  if (existsSync(join(folder, 'package.json'))) {
    execFileSync('npm', ['install', '--silent', '--ignore-scripts', '--prefer-offline'], { cwd: folder });
  } else writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
  mkdirSync(join(folder, 'node_modules/.bin'), { recursive: true });
  symlinkSync(ROOT, join(folder, 'node_modules/firedrill'));
  symlinkSync('../firedrill/dist/cli/main.js', join(folder, 'node_modules/.bin/firedrill'));
}

function reasonToSkip(name, release) {
  const reason = LEFT_OUT[`${name} ${release}`];
  if (reason !== undefined) return reason;
  const { needs = 'true' } = CHECKS[name];
  return bash(ROOT, needs).status === 0 ? undefined : `this command fails here: ${needs}`;
}

function check({ name, releases }) {
  const title = `examples/${name} of ${releases.join(', ')}`;
  const reason = reasonToSkip(name, releases[0]);
  if (reason !== undefined) return `skipped ${title}, because ${reason}`;
  const folder = mkdtempSync(join(tmpdir(), `firedrill-released-${name}-`));
  install(folder, name, releases[0]);
  const { status, stdout } = bash(folder, CHECKS[name].script);
  if (status !== 0) {
    process.exitCode = 1;
    return `FAILED  ${title}, in ${folder}\n${stdout.split('\n').slice(-60).join('\n')}`;
  }
  rmSync(folder, { recursive: true });
  return `passed  ${title}`;
}

const forms = releasedForms();
const chosen = process.argv.slice(2);
if (chosen[0] === '--list') {
  const checked = forms.filter(({ name, releases }) => !(`${name} ${releases[0]}` in LEFT_OUT));
  console.log([...new Set(checked.map(({ name }) => name))].join('\n'));
  process.exit();
}
const unknown = chosen.filter((name) => !forms.some((form) => form.name === name));
if (unknown.length > 0) throw new Error(`No release has an example with the name ${unknown.join(' or ')}.`);
let hasRun = false;
for (const form of forms.filter(({ name }) => chosen.length === 0 || chosen.includes(name))) {
  const result = check(form);
  console.log(result);
  hasRun ||= !result.startsWith('skipped');
}
if (!hasRun) process.exitCode = 77;
