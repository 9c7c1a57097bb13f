// Runs modules of CPython's own tests on real Linux, in a namespace that has only a loopback, and in the simulation.
// It needs Debian's libpython3.11-testsuite and iproute2. With --keep FOLDER, the real results are taken only once.
//   node scripts/compare/cpython.mjs [--keep FOLDER] [MODULE...]
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { partsFor, runnableOf } from '../../src/system/prepare/prepare.ts';
import { runBaseline } from '../../src/system/prepare/system.ts';
import { SQLITE } from '../../src/web/sqlite/prepare.ts';

const { values, positionals } = parseArgs({ options: { keep: { type: 'string' } }, allowPositionals: true });
const MODULES =
  positionals.length > 0 ? positionals : ['os', 'socket', 'select', 'threading', 'mmap', 'signal', 'subprocess'];
const ROOT = join(import.meta.dirname, 'cpython');
const PYTHON = ['/usr/bin/python3', '-B'];
const ENV = { PATH: '/usr/sbin:/usr/bin:/sbin:/bin', LANG: 'C.UTF-8' };
process.env.FIREDRILL_TURN_SECONDS ??= '3';

const linesIn = (text) => [...text.matchAll(/^@ (\d+) (\S+) (.*)$/gm)];
const outcomesIn = (text) => new Map(linesIn(text).map(([, , id, outcome]) => [id, outcome]));

function outside(module) {
  const kept = values.keep && join(values.keep, module);
  if (kept && existsSync(kept)) return readFileSync(kept, 'utf8');
  const cwd = mkdtempSync(join(tmpdir(), 'firedrill-cpython-'));
  const script = 'ip link set lo up && unshare --map-user=1000 --map-group=1000 "$@"';
  const words = ['-rnpf', '--mount-proc', 'sh', '-c', script, 'sh', ...PYTHON, join(ROOT, 'runner.py'), module, '0'];
  const { stdout, stderr } = spawnSync('unshare', words, { cwd, env: ENV, encoding: 'utf8' });
  rmSync(cwd, { recursive: true, force: true });
  if (!stdout.includes('@ end')) throw new Error(`the real run of ${module} did not finish: ${stderr}`);
  if (kept) writeFileSync(kept, stdout);
  return stdout;
}

/** A test that passes a limit ends the run, so another run goes on behind it. */
async function inside(module, first = 0) {
  const clients = { tests: { command: [...PYTHON, 'runner.py', module, `${first}`], env: ENV } };
  const definition = { root: ROOT, services: { idle: { command: ['sleep', 'infinity'] } }, clients, timeoutMs: 36e6 };
  const { subject } = await runBaseline(
    runnableOf(await partsFor('cpython', definition, { embedded: SQLITE, beginChecks: null })),
  );
  const text = subject.evidence.logs(1).join('\n');
  if (linesIn(text).length === 0 && !text.includes('@ end')) throw new Error(text);
  return text.includes('@ end') ? text : `${text}\n${await inside(module, Number(linesIn(text).at(-1)[1]) + 1)}`;
}

let [passed, total] = [0, 0];
for (const module of MODULES) {
  const wanted = [...outcomesIn(outside(module))].flatMap(([id, outcome]) => (outcome === 'passed' ? [id] : []));
  const got = outcomesIn(await inside(module));
  const missed = wanted.filter((id) => got.get(id) !== 'passed');
  for (const id of missed) console.log(`  ${id}: ${got.get(id) ?? 'absent'}`);
  console.log(`${module}: ${wanted.length - missed.length} of ${wanted.length}`);
  passed += wanted.length - missed.length;
  total += wanted.length;
}
console.log(
  `${passed} of the ${total} tests that pass outside also pass inside (${((100 * passed) / total).toFixed(1)} %)`,
);
