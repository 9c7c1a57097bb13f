// Compares the hashes of the 50 golden plans (R23): pinned in test/golden, in ascending, descending and shuffled order,
// and each in a fresh process. Prints one line per comparison.
//   npm run determinism                    uses the pinned Node
//   npm run determinism -- PATH-TO-NODE    also compares with that Node
// Exit code: 0 all equal, 3 a difference, 1 it could not be found out.
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('../..', import.meta.url));
const work = mkdtempSync(join(tmpdir(), 'firedrill-determinism-'));
const quiet = { cwd: work, stdio: ['ignore', 'pipe', 'pipe'], encoding: 'utf8' };

/** Builds dist/ as every installation does, because that build rewrites what the compiler gives. */
function build() {
  execFileSync(process.execPath, [join(root, 'scripts/build/build.mjs')], { ...quiet, cwd: root });
}

/** Hashes by seed, from one process of this Node. */
function hashes(node, wish) {
  return JSON.parse(execFileSync(node, [join(root, 'scripts/check/golden.mjs'), wish], quiet));
}

/** Prints the comparison; returns whether the hashes are equal. */
function compare(what, expected, got) {
  const seeds = Object.keys(expected);
  const moved = seeds.filter((seed) => expected[seed] !== got[seed]);
  const equal = moved.length === 0 && Object.keys(got).length === seeds.length;
  const first = moved.slice(0, 10).join(', ');
  console.log(
    `${equal ? 'equal' : 'DIFFER'}  ${what}${equal ? '' : `: ${moved.length} of ${seeds.length} seeds (${first})`}`,
  );
  return equal;
}

function compareAll(others) {
  const pinned = process.execPath;
  const version = (node) => `Node ${execFileSync(node, ['--version'], quiet).trim().slice(1)}`;
  const base = hashes(pinned, 'ascending');
  const equal = [compare(`${version(pinned)} ascending and test/golden/hashes.json`, readPinned(), base)];
  for (const node of [pinned, ...others]) {
    for (const order of ['ascending', 'descending', 'shuffled']) {
      if (node === pinned && order === 'ascending') continue;
      equal.push(compare(`${version(node)} ${order}`, base, hashes(node, order)));
    }
  }
  const fresh = Object.assign({}, ...Object.keys(base).map((seed) => hashes(pinned, seed)));
  equal.push(compare(`${version(pinned)} each seed in a fresh process`, base, fresh));
  return equal.every(Boolean);
}

function readPinned() {
  return JSON.parse(readFileSync(join(root, 'test/golden/hashes.json'), 'utf8'));
}

try {
  build();
  process.exitCode = compareAll(process.argv.slice(2)) ? 0 : 3;
} catch (error) {
  // A child's own words say more than the error around them.
  console.error(`determinism: ${error.message}\n${error.stdout ?? ''}`);
  process.exitCode = 1;
} finally {
  rmSync(work, { recursive: true, force: true });
}
