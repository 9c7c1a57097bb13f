// Minutes from the page to the recovery in the safe variants, as a Markdown table.
//
//   npx firedrill run --system ID --seeds 1..50 --json | node scripts/generate/recovery-table.mjs [--within 30] [PREFIX ...]
//
// A row for each scenario, or for all whose ids begin with a PREFIX. A run that has not passed counts as never recovered.
import { json } from 'node:stream/consumers';
import { parseArgs } from 'node:util';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { within: { type: 'string', default: '30' } },
});
const runs = (await json(process.stdin)).runs.filter(({ variant }) => variant === 'safe');
const minutesOf = ({ verdict, alertToRecoveryUs }) => (verdict === 'passed' ? alertToRecoveryUs / 60e6 : Infinity);
const rows = Map.groupBy(runs, ({ scenario }) => positionals.find((prefix) => scenario.startsWith(prefix)) ?? scenario);

console.log(`| scenarios | runs | best | median | worst | within ${values.within} min |\n|---|---|---|---|---|---|`);
for (const [name, own] of [...rows, ['all', runs]]) {
  const minutes = own.map(minutesOf).sort((left, right) => left - right);
  const figures = [minutes[0], minutes[minutes.length >> 1], minutes.at(-1)].map((each) => each?.toFixed(1));
  const share = minutes.filter((each) => each <= Number(values.within)).length / minutes.length;
  console.log(`| ${[name, own.length, ...figures, `${(100 * share).toFixed(1)} %`].join(' | ')} |`);
}
