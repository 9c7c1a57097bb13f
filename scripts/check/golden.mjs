// Trace hashes of the golden plans (R23), by the compiled engine (`npm run build`). Prints a JSON object {seed: hash};
// runs on any supported Node.
//   node scripts/check/golden.mjs [ascending|descending|shuffled]   the order in which the one process runs them
//   node scripts/check/golden.mjs 7                                 the plan with this seed only
import { readFileSync } from 'node:fs';

const built = new URL('../../dist/', import.meta.url);
const { runPlan } = await import(`${built}scenarios/run.js`);

const wish = process.argv[2] ?? 'ascending';
const plans = readFileSync(new URL('../../test/golden/plans.jsonl', import.meta.url), 'utf8')
  .trimEnd()
  .split('\n')
  .map((line) => JSON.parse(line))
  .filter(({ seed }) => !/^\d+$/.test(wish) || seed === Number(wish));
if (wish === 'shuffled') plans.sort((left, right) => ((left.seed * 7919) % 51) - ((right.seed * 7919) % 51));
if (wish === 'descending') plans.reverse();
const hashes = {};
for (const plan of plans) hashes[plan.seed] = (await runPlan(plan, { recording: false })).result.traceHash;
// Keys that are integers come in ascending order whatever the order of the runs.
console.log(JSON.stringify(hashes));
