// Checks that a bundle has the same hash on other machines. It needs a build, and each store's compiler or Debian's etcd.
//
//   node scripts/compare/machines.mjs [--stores c,go,jvm,etcd] [--emulated [--guests 1,2]] [--folder FOLDER]
//
// It writes a bundle of each store here, and replays it as on a processor that cannot trap cpuid. --emulated also replays it from
// its pack in two emulated machines, which have none of the programs. That needs root on Debian 12, qemu-system-x86 and
// mmdebstrap, and takes minutes for each machine. FOLDER keeps the downloads between calls.
// It exits with 1 when a hash differs, and with 77 when it has nothing to compare.
import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { release, tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { inGuest } from './machines/guest.mjs';
import { buildStore } from './machines/stores.mjs';

const GUESTS = [
  { processor: 'EPYC-Rome', kernel: '6.1', debian: 'trixie' },
  { processor: 'EPYC-Milan', kernel: '6.12', debian: 'trixie' },
];
const text = (otherwise) => ({ type: 'string', default: otherwise });
const options = { stores: text('c,go,jvm,etcd'), guests: text('1,2'), folder: text(''), emulated: { type: 'boolean' } };
const { values } = parseArgs({ options });
const stores = values.stores.split(',');
const folder = values.folder ? resolve(values.folder) : mkdtempSync(join(tmpdir(), 'firedrill-machines-'));
const repository = join(import.meta.dirname, '../..');
const projects = join(folder, 'projects');
const REPLAY = ['replay', 'reports/runs/bundle.json', '--pack'];
// The guests have no compiler, so they get the tracer from this cache.
Object.assign(process.env, { FIREDRILL_CACHE: join(projects, 'cache'), FIREDRILL_PACK: join(projects, 'pack') });

const expected = new Map();

/** `said` is what a replay has printed. */
function judge(name, said) {
  const isSame = said.includes(`reproduced: hash ${expected.get(name)}`);
  console.log(`  ${name}: ${isSame ? `${expected.get(name)}, the same` : `DIFFERS\n${said}`}`);
  if (!isSame) process.exitCode = 1;
}

function linkFiredrill(project, target) {
  rmSync(join(project, 'node_modules'), { recursive: true, force: true });
  mkdirSync(join(project, 'node_modules'), { recursive: true });
  symlinkSync(target, join(project, 'node_modules/firedrill'));
}

function writeBundles(cpuinfo) {
  const libc = process.report.getReport().header.glibcVersionRuntime;
  console.log(`this machine: ${/vendor_id\s*: (.*)/.exec(cpuinfo)[1]}, Linux ${release()}, glibc ${libc}`);
  rmSync(projects, { recursive: true, force: true });
  linkFiredrill(projects, repository);
  for (const name of stores) {
    const cwd = join(projects, name);
    buildStore(name, cwd);
    execFileSync(process.execPath, [join(import.meta.dirname, 'machines/write-bundle.mjs')], { cwd, stdio: 'inherit' });
    const bundle = JSON.parse(readFileSync(join(cwd, 'reports/runs/bundle.json'), 'utf8'));
    expected.set(name, bundle.expected.hash);
    console.log(`  ${name}: ${bundle.expected.hash}, ${bundle.expected.events} events, ${bundle.expected.verdict}`);
    for (const reason of bundle.tiedToMachine ?? []) console.log(`    TIED TO THIS MACHINE: ${reason}`);
    if (bundle.tiedToMachine) process.exitCode = 1;
  }
}

function replayWithoutCpuidFault() {
  console.log('this machine, without cpuid_fault');
  const launcher = join(folder, 'no-cpuid-fault');
  execFileSync('cc', ['-o', launcher, join(import.meta.dirname, 'machines/no-cpuid-fault.c')]);
  for (const name of stores) {
    const words = [process.execPath, join(repository, 'dist/cli/main.js'), ...REPLAY];
    const { stdout, stderr } = spawnSync(launcher, words, { cwd: join(projects, name), encoding: 'utf8' });
    judge(name, stdout + stderr);
  }
}

function replayInGuest(guest) {
  const job = join(folder, 'job');
  rmSync(job, { recursive: true, force: true });
  cpSync(projects, job, { recursive: true, filter: (path) => !/\/(kv|adapter|classes\/.*)$/.test(path) });
  linkFiredrill(job, '/firedrill');
  const script = `export FIREDRILL_CACHE=/job/cache FIREDRILL_PACK=/job/pack FIREDRILL_TURN_SECONDS=900
    echo "== machine $(sed -n 's/^vendor_id.*: //p' /proc/cpuinfo), Linux $(uname -r), $(getconf GNU_LIBC_VERSION)"
    for name in ${stores.join(' ')}; do echo "== $name"; (cd $name; node /firedrill/dist/cli/main.js ${REPLAY.join(' ')} 2>&1 | cat); done`;
  const said = inGuest(guest, folder, job, script);
  const parts = said.split(/^== /m);
  console.log(`emulated ${guest.processor}: ${/== machine (.*)/.exec(said)?.[1] ?? `it did not boot\n${said}`}`);
  for (const name of stores) judge(name, parts.find((part) => part.startsWith(name)) ?? '');
}

const cpuinfo = readFileSync('/proc/cpuinfo', 'utf8');
const canTrap = cpuinfo.includes(' cpuid_fault');
if (!canTrap) console.log('This processor cannot trap cpuid, so there is no second way to run on it.');
if (canTrap || values.emulated) writeBundles(cpuinfo);
else process.exitCode = 77;
if (canTrap) replayWithoutCpuidFault();
if (values.emulated) for (const number of values.guests.split(',')) replayInGuest(GUESTS[number - 1]);
if (!values.folder) rmSync(folder, { recursive: true, force: true });
