// Runs the examples of a commit, unchanged, on today's build. Build first.
// Exits with 1 when one fails, and with 77 when none could run. `npm run test:all` installs what they need.
//   node scripts/check/examples.mjs [--of COMMIT] [--list | EXAMPLE...]
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { parseArgs } from 'node:util';

const ROOT = join(import.meta.dirname, '../..');
const INCIDENTS = 'firedrill run quorum-loss clock-skew torn-writes disk-full --seed 1';
const OWN_TESTS = 'node --test *.test.ts';
const failsAsDocumented = (incident) => `firedrill run ${incident} --seed 1 && exit 1; [ $? -eq 1 ]`;

/** By example: the script that must succeed in its folder, and a test for what it needs from outside the repository. The others have tests or guides. */
const CHECKS = {
  ci: { script: 'firedrill lint gate.yaml; firedrill gate --policy quick-gate.yaml --commit abc1234' },
  drills: { script: 'firedrill run slow-uplink.yaml --seeds 1..3' },
  etcd: {
    script: `${INCIDENTS}; firedrill run replace-member restore-snapshot nospace-alarm majority-loss`,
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
  // One of log and raft imports the other.
  log: { script: `cd log; ${INCIDENTS}`, folders: ['log', 'raft'] },
  nats: { script: INCIDENTS, needs: 'test "$NATS_SERVER"' },
  orders: { script: 'npm test' },
  raft: { script: `cd raft; firedrill explore --seeds 3; ${INCIDENTS}`, folders: ['log', 'raft'] },
  raftkv: { script: failsAsDocumented('torn-writes'), needs: 'test "$RAFTKV"' },
  register: { script: OWN_TESTS },
  'rust-log': {
    script: `cargo build --locked; mkdir -p target/debug; cp "$CARGO_TARGET_DIR"/debug/{server,adapter} target/debug; ${INCIDENTS}`,
    needs: 'command -v cargo',
  },
  shop: { script: OWN_TESTS },
  storage: { script: OWN_TESTS },
  tigerbeetle: { script: `${INCIDENTS} --jobs 1`, needs: 'test "$TIGERBEETLE"' },
  // With seed 1, clock-skew meets the rejected snapshot of docs/findings/zookeeper.md.
  zookeeper: {
    script: `sh -e build.sh
      firedrill run quorum-loss torn-writes disk-full --seed 1
      firedrill run clock-skew --seed 2
      ${failsAsDocumented('clock-skew')}
      firedrill replay --logs | grep 'problem reading snap file'`,
    needs: 'test "$ZOOKEEPER_JARS"',
  },
};

function bash(cwd, script) {
  const env = {
    CARGO_TARGET_DIR: join(homedir(), '.cache/firedrill/cargo'),
    ...process.env,
    PATH: [join(cwd, 'node_modules/.bin'), dirname(process.execPath), process.env.PATH].join(':'),
  };
  return spawnSync('bash', ['-ec', `exec 2>&1; ${script}`], { cwd, env, encoding: 'utf8', maxBuffer: Infinity });
}

function install(folder, name, commit) {
  const { folders } = CHECKS[name];
  const tree = folders ? [`${commit}:examples`, ...folders] : [`${commit}:examples/${name}`];
  const archive = execFileSync('git', ['archive', ...tree], { cwd: ROOT, maxBuffer: Infinity });
  execFileSync('tar', ['-x'], { cwd: folder, input: archive });
  if (existsSync(join(folder, 'package.json'))) {
    execFileSync('npm', ['install', '--silent', '--ignore-scripts', '--prefer-offline'], { cwd: folder });
  } else writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
  mkdirSync(join(folder, 'node_modules/.bin'), { recursive: true });
  symlinkSync(ROOT, join(folder, 'node_modules/firedrill'));
  symlinkSync('../firedrill/dist/cli/main.js', join(folder, 'node_modules/.bin/firedrill'));
}

function check(name, commit) {
  const title = `examples/${name} of ${commit}`;
  const { script, needs = 'true' } = CHECKS[name];
  if (bash(ROOT, needs).status !== 0) return `skipped ${title}, because this command fails here: ${needs}`;
  const folder = mkdtempSync(join(tmpdir(), `firedrill-example-${name}-`));
  install(folder, name, commit);
  const { status, stdout } = bash(folder, script);
  if (status !== 0) {
    process.exitCode = 1;
    return `FAILED  ${title}, in ${folder}\n${stdout.split('\n').slice(-60).join('\n')}`;
  }
  rmSync(folder, { recursive: true });
  return `passed  ${title}`;
}

const options = { of: { type: 'string', default: 'HEAD' }, list: { type: 'boolean' } };
const { values, positionals } = parseArgs({ options, allowPositionals: true });
const folders = execFileSync('git', ['ls-tree', '--name-only', `${values.of}:examples`], {
  cwd: ROOT,
  encoding: 'utf8',
});
const names = folders.split('\n').filter((name) => name in CHECKS);
if (values.list) {
  console.log(names.join('\n'));
  process.exit();
}
const unknown = positionals.filter((name) => !names.includes(name));
if (unknown.length > 0)
  throw new Error(`There is no check of ${unknown.join(' or ')}. Use one of ${names.join(', ')}.`);
let hasRun = false;
for (const name of positionals.length > 0 ? positionals : names) {
  const result = check(name, values.of);
  console.log(result);
  hasRun ||= !result.startsWith('skipped');
}
if (!hasRun) process.exitCode = 77;
