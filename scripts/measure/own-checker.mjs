// Measures how the check of a history grows with its length, for the model of examples/ledger. Build its adapter first.
//
//   node scripts/measure/own-checker.mjs examples/ledger/bin/adapter [OPERATIONS]
//
// The workload's own script generates each history, with the model in the place of the cluster, and three operations overlap.
// The times are the CPU seconds of firedrill and of the model's process together.

import { globSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { Checker } from '../../src/replicated/own/check.ts';
import { Connection } from '../../src/replicated/own/connection.ts';
import { canonical } from '../../src/replicated/own/model.ts';
import { OwnScript } from '../../src/replicated/own/script.ts';
import { valuesAfter } from '../../src/replicated/workloads/scripts.ts';
import { stream } from '../../src/sim/random.ts';

const [adapter, fewest = 300] = process.argv.slice(2);
const connection = new Connection({ command: [resolve(adapter)], root: '.', env: {} });
const STEP_US = 30_000;

function newChecker() {
  const checker = new Checker();
  checker.model.connection = connection;
  return checker;
}

function historyOf(seed, length) {
  const { model } = newChecker();
  const [history, replies, draw] = [[], new Map(), stream(seed, 'client')];
  const nowUs = () => (history.length + 1) * STEP_US;
  const script = new OwnScript(model, stream(seed, 'workload'), valuesAfter(), nowUs);
  let state = canonical(model.description.initial);
  function attemptOf(input) {
    const [callUs, callSeq] = [nowUs(), 2 * history.length];
    let reply = replies.get(input.value);
    if (reply === undefined) [{ state, reply }] = model.step(state, canonical(input.input), `{"at":${callUs}}`);
    if (input.op === 'write') replies.set(input.value, reply);
    const answer = { outcome: 'ok', output: JSON.parse(reply), returnSeq: callSeq + 5, returnUs: callUs + STEP_US };
    return { client: 0, node: 'n1', input, callSeq, callUs, ...answer };
  }
  while (history.length < length) {
    const steps = script.turn(draw);
    for (let next = steps.next(); !next.done; next = steps.next(history.at(-1)))
      if (typeof next.value !== 'number') history.push(attemptOf(next.value));
  }
  return history;
}

function cpuSeconds() {
  const children = globSync('/proc/self/task/*/children').flatMap(
    (file) => readFileSync(file, 'utf8').match(/\d+/g) ?? [],
  );
  const threads = children.flatMap((pid) => globSync(`/proc/${pid}/task/*/schedstat`));
  const { user, system } = process.cpuUsage();
  return threads.reduce(
    (sum, file) => sum + Number.parseInt(readFileSync(file, 'utf8'), 10) / 1e9,
    (user + system) / 1e6,
  );
}

function secondsFor(seed, length) {
  const history = historyOf(seed, length);
  const before = cpuSeconds();
  const found = newChecker().check(history);
  if (found !== null) throw new Error(`the history of seed ${seed} is not accepted: ${found.text ?? found}`);
  return cpuSeconds() - before;
}

// This only warms the code up.
secondsFor(0, Number(fewest));
for (const seed of [1, 2, 3]) {
  const [few, many] = [1, 10].map((factor) => secondsFor(seed, factor * fewest));
  console.log(
    `seed ${seed}: ${few.toFixed(2)} s for ${fewest} operations, ${many.toFixed(2)} s for ten times as many, ratio ${(many / few).toFixed(1)}`,
  );
}
