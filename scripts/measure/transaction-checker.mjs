// Measures the checker of transactions on a valid history, in which ten transactions overlap at any time.
//   node scripts/measure/transaction-checker.mjs [TRANSACTIONS]
import { checkWorkload } from '../../src/engine/histories/workloads/check.ts';
import { scriptOf } from '../../src/replicated/workloads/scripts.ts';
import { stream } from '../../src/sim/random.ts';

const workload = { kind: 'transactions', isolation: 'strict-serializable' };
const draw = stream(1, 'measure');
const script = scriptOf(workload, draw);
const lists = {};
const history = Array.from({ length: Number(process.argv[2] ?? 100_000) }, (_, at) => {
  const input = script.turn(draw).next().value;
  const output = input.steps.map(({ key, value = [] }) => (lists[key] = (lists[key] ?? []).concat(value)));
  return { input, output, outcome: 'ok', client: at % 10, callSeq: 2 * at, returnSeq: 2 * at + 19 };
});
const before = process.cpuUsage();
const found = checkWorkload(workload, history);
const { user, system } = process.cpuUsage(before);
console.log(
  `${history.length} transactions in ${((user + system) / 1e6).toFixed(1)} CPU s: ${found?.name ?? found ?? 'valid'}`,
);
