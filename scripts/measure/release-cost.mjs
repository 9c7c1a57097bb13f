// Compares two commands of firedrill, such as the npm package's and the release's, in pairs of changing order.
//
//   node scripts/measure/release-cost.mjs PAIRS FIRST SECOND WORD...
//
// Both get the words, such as `run quorum-loss --seed 1 --jobs 1` or `--help`, in the working folder. A first pair only fills the caches.
// It prints the medians of CPU time, with all children, and of real time. Real times mean something only on idle cores.
import { spawnSync } from 'node:child_process';

const [pairs, first, second, ...words] = process.argv.slice(2);
if (!(Number(pairs) > 0) || words.length === 0) throw new Error('usage: release-cost.mjs PAIRS FIRST SECOND WORD...');

const median = (numbers) => numbers.toSorted((left, right) => left - right)[numbers.length >> 1];

function measure(command) {
  const script = 'TIMEFORMAT="%3R %3U %3S"; time "$@" >/dev/null 2>&1';
  const env = { ...process.env, LC_NUMERIC: 'C' };
  const { status, stderr } = spawnSync('bash', ['-c', script, 'bash', command, ...words], { env, encoding: 'utf8' });
  if (status !== 0) throw new Error(`${command} ${words.join(' ')} exits with ${status}`);
  const [real, user, system] = stderr.split(' ').map(Number);
  return { CPU: user + system, real };
}

function pair(index) {
  const both = (index % 2 === 0 ? [first, second] : [second, first]).map(measure);
  return index % 2 === 0 ? both : both.reverse();
}

const measured = Array.from({ length: Number(pairs) + 1 }, (_, index) => pair(index)).slice(1);
for (const kind of ['CPU', 'real']) {
  const [one, other] = [0, 1].map((side) => median(measured.map((each) => each[side][kind])).toFixed(3));
  const ratios = measured.map(([left, right]) => right[kind] / left[kind]);
  const range = `${Math.min(...ratios).toFixed(2)} to ${Math.max(...ratios).toFixed(2)}`;
  console.log(`${kind} time: ${one} s and ${other} s; the median ratio is ${median(ratios).toFixed(3)} (${range})`);
}
