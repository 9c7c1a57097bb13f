// Rehearses the runbook of examples/orders as its team would, and follows docs/guides/rehearse-your-system.md word for word.
//
//   node scripts/check/runbooks.mjs FOLDER TARBALL [one|verdicts|drill|gate|guide ...]
//
// FOLDER is a copy of examples/orders in which the packed TARBALL and the example's dependencies are installed.
import { match, strictEqual } from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { sweep } from '../../test/support/sweep.ts';
import { commandsOf } from './guides.mjs';

const [folder, tarball, ...named] = process.argv.slice(2);
const env = { ...process.env, PATH: `${dirname(process.execPath)}:${process.env.PATH}` };

function firedrill(line, code = 0) {
  const argv = ['node_modules/.bin/firedrill', ...line.split(' ')];
  const { status, stdout, stderr } = spawnSync(process.execPath, argv, { cwd: folder, env, encoding: 'utf8' });
  console.log(`$ firedrill ${line}\n${stdout}`);
  strictEqual(status, code, stderr);
  return stdout;
}

/** Runs the gate on one scenario while a file has a change. */
function gateWith(scenario, file, from, to) {
  const [path, policy] = [join(folder, file), join(folder, 'one.gate.yaml')];
  const text = readFileSync(path, 'utf8');
  writeFileSync(policy, `version: 1\nname: one\nscenarios: {names: [${scenario}], variants: [safe]}\n`);
  writeFileSync(path, text.replace(from, to));
  try {
    return firedrill('gate --policy one.gate.yaml --commit test --jobs 1 --verbose', 1);
  } finally {
    writeFileSync(path, text);
    rmSync(policy);
  }
}

const lineOf = (file, part) => readFileSync(join(folder, file), 'utf8').split(part)[0].split('\n').length;

const SCENARIOS = ['bad-release', 'pool-exhausted', 'redis-out-of-memory'];

const CHECKS = {
  one() {
    match(firedrill('run pool-exhausted --variant safe --seed 1 --jobs 1'), /: 1 passed, 0 failed, 0 inconclusive/);
  },
  verdicts() {
    const run = (ids, more) => firedrill(`run ${ids.join(' ')} --seed 1 --jobs 1 ${more}`);
    const all = run(SCENARIOS, '--check-determinism');
    match(all, /4 runs: 3 passed, 1 failed, 0 inconclusive/);
    match(all.replace(/\s+/g, ' '), /As written: harmful\..*release-orders/);
    const sample = sweep(SCENARIOS.slice(0, 1), SCENARIOS);
    match(run(sample, '--variant safe --without resolve'), new RegExp(`: 0 passed, ${sample.length} failed, 0 inc`));
    match(run(sample, '--variant safe --without faults'), new RegExp(`: 0 passed, 0 failed, ${sample.length} inc`));
  },
  drill() {
    const text = firedrill('drill redis-out-of-memory --seed 1 --runs 26 --jobs 1');
    match(
      text.replace(/\s+/g, ' '),
      /restock: When the step is repeated \(run twice\), INV-AT-END fails(?!, as it does)/,
    );
  },
  gate() {
    match(firedrill('gate --policy firedrill.gate.yaml --commit test --jobs 1'), /gate PASSED/);
    const rule = lineOf('oncall/alerts.yml', 'alert: OrdersErrorRate');
    match(
      gateWith('bad-release', 'service/metrics.js', 'orders_http_requests_total', 'orders_requests_total'),
      new RegExp(`oncall/alerts.yml:${rule}: .* no target exports orders_http_requests_total`),
    );
    match(
      gateWith('redis-out-of-memory', 'RUNBOOK.md', 'UNLINK', 'UNLIKN'),
      new RegExp(`RUNBOOK.md:${lineOf('RUNBOOK.md', 'UNLINK')}: .* unknown command 'UNLIKN'`),
    );
    match(
      gateWith('pool-exhausted', 'RUNBOOK.md', 'pg_isready', 'pg_isredy'),
      new RegExp(`RUNBOOK.md:${lineOf('RUNBOOK.md', 'pg_isready')}: .*pg_isredy: command not found`),
    );
  },
  guide() {
    const page = readFileSync(join(import.meta.dirname, '../../docs/guides/rehearse-your-system.md'), 'utf8');
    const cwd = mkdtempSync(join(tmpdir(), 'notes-'));
    const options = { cwd, env: { ...env, FIREDRILL_PACKAGE: resolve(tarball) }, encoding: 'utf8' };
    const { status, stdout } = spawnSync('bash', ['-c', ['exec 2>&1', ...commandsOf(page)].join('\n')], options);
    rmSync(cwd, { recursive: true, force: true });
    console.log(stdout);
    strictEqual(status, 0);
    match(stdout, /RUNBOOK.md:6: the runbook is wrong/);
    strictEqual(stdout.includes(/The gate reports `(.*?)`/.exec(page)[1]), true, 'the gate says what the guide quotes');
  },
};

for (const name of named.length > 0 ? named : sweep(['one'], ['verdicts', 'drill', 'gate', 'guide'])) CHECKS[name]();
console.log('The scenarios end as expected.');
