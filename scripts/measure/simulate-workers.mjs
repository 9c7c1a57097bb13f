// How many of N workers does a gate or a night keep busy? Usage: node scripts/measure/simulate-workers.mjs [--trials 3] [WORKERS...]
// Real: the gate's campaign, the coordinator of fuzz, the search, the scheduler, the pool, and the weights of a cluster's sources.
// Simulated: the clock, the runs (all pass, and reach no targets), and the sources (each always has a plan).
// Left out: the run without faults, the start of workers, failures, the corpus, canaries and the report.

import { parseArgs } from 'node:util';
import { CampaignOrder } from '../../src/campaign/order.ts';
import { Coordinator } from '../../src/campaign/search/coordinator.ts';
import { Search } from '../../src/campaign/search/search.ts';
import { widerWindow } from '../../src/campaign/search/window.ts';
import { LocalEngine } from '../../src/campaign/workers/engine-local.ts';
import { Worker } from '../../src/campaign/workers/worker-process.ts';
import { Builds } from '../../src/commands/gate/builds.ts';
import { GateCampaign } from '../../src/commands/gate/campaign.ts';
import { emptyRecords } from '../../src/commands/gate/records.ts';
import { OF_CLUSTERS } from '../../src/faults/search/weights.ts';
import { WHOLE } from '../../src/plan/shard.ts';
import { stream } from '../../src/sim/random.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { trials: { type: 'string', default: '3' } },
});
const TRIALS = Number(values.trials);
const SECONDS = { min: 5, mean: 15, max: 25 };
const PASSED = { verdict: 'passed', reason: '', property: '', findings: [], reached: [], faultsFired: [] };

let world;
performance.now = () => world.now * 1_000;

Worker.prototype.run = (_request, plan) =>
  new Promise((answer) => {
    const isLost = world.draw.chance(world.lostPercent, 100);
    const at = world.now + plan.seconds;
    world.busy += Math.min(at, world.end) - world.now;
    world.runs++;
    const run = { result: { ...PASSED, plan, events: Math.round(plan.seconds * 1e4) }, wallMs: 0 };
    const fire = () => answer(isLost ? { kind: 'lost', reason: 'crashed', text: '' } : { kind: 'done', run });
    world.timers.splice(world.timers.findLastIndex((each) => each.at > at) + 1, 0, { at, fire });
  });

function planOf(seed, scenario = 'fake') {
  const draw = stream(seed, `${scenario} ${world.trial}`);
  const seconds =
    (draw.int(SECONDS.min * 100, SECONDS.max * 100) / 100) * (draw.chance(world.longPercent, 100) ? 4 : 1);
  return { seed, scenario, variant: 'swarm', system: 'fake', expectedFailure: null, seconds };
}

const sources = (...without) =>
  Object.entries(OF_CLUSTERS)
    // The others have a plan only after certain results, or only where rounds are not possible.
    .filter(([kind, { weight }]) => weight < Infinity && !['around', 'storm', ...without].includes(kind))
    .map(([kind, share]) => ({ kind, share, derive: (name) => planOf(0, name) }));

function fuzz(engine, window) {
  const order = new CampaignOrder([{ scenario: 'fake', variant: 'swarm' }], 1, 2 ** 32 - 1);
  return new Coordinator({
    store: { storedIndexes: () => new Set(), unrepeated: () => [], runs: () => [], putRuns() {} },
    search: new Search(order, planOf, sources(), { window }),
    engine,
    plans: { strategy: 'portfolio' },
    isOver: () => false,
    signal: world.stop.signal,
    onRun() {},
  }).run();
}

/** Four scenarios and a search, with the default window. */
function gate(workers, size) {
  const system = { id: 'fake', derivers: () => sources('branch'), generators: [{ name: 'portfolio', draw: planOf }] };
  const strategies = ['portfolio'];
  const work = {
    policy: { random: { ...size, strategies, races: false }, waivers: [] },
    from: 1,
    plans: ['a', 'b', 'c', 'd'].map((scenario) => planOf(1, scenario)),
    searched: [system],
    strategies,
    config: null,
    twins: [],
    corpus: [],
    acceptedFile: { inForce: [] },
    acceptedFailures: [],
  };
  const records = emptyRecords(WHOLE, '', false);
  return new GateCampaign({
    work,
    records,
    builds: new Builds([]),
    own: { versions: {} },
    workers,
    out: { stderr() {} },
    onProgress() {},
  }).run();
}

async function measure({ drive, end = Infinity, longPercent = 0, lostPercent = 0 }, jobs, trial) {
  const stop = new AbortController();
  world = {
    now: 0,
    busy: 0,
    runs: 0,
    timers: [],
    end,
    longPercent,
    lostPercent,
    trial,
    stop,
    draw: stream(trial, 'losses'),
  };
  const expand = async (source) => source.plans ?? [planOf(source.seedFrom)];
  const running = drive(new LocalEngine({ jobs, watchdogMs: 1, expand }), jobs);
  for (;;) {
    await new Promise(setImmediate);
    const next = world.timers.pop();
    if (next === undefined) break;
    world.now = Math.min(next.at, end);
    if (next.at > end) break;
    next.fire();
  }
  stop.abort();
  await running;
  return [(100 * world.busy) / (jobs * world.now), world.runs, world.now / 60];
}

const withWindow = (engine, jobs) => fuzz(engine, widerWindow(1, jobs));
const ROWS = {
  'gate, with runs for five minutes': {
    drive: (engine, jobs) => gate(engine, { runs: (jobs * 300) / SECONDS.mean - 4 }),
  },
  'gate, seeds: 300': { drive: (engine) => gate(engine, { seeds: 300 }) },
  'fuzz, 5m, default window': { drive: (engine) => fuzz(engine), end: 300 },
  'fuzz, 5m, suggested window': { drive: withWindow, end: 300 },
  'fuzz, 2h, default window, 1 % of runs lose their worker': {
    drive: (engine) => fuzz(engine),
    end: 7_200,
    lostPercent: 1,
  },
  'fuzz, 2h, suggested window, 1 % of runs lose their worker': { drive: withWindow, end: 7_200, lostPercent: 1 },
  'fuzz, 2h, suggested window, 5 % of runs four times as long': { drive: withWindow, end: 7_200, longPercent: 5 },
};

for (const [title, row] of Object.entries(ROWS)) {
  const cells = [];
  for (const jobs of positionals.length > 0 ? positionals.map(Number) : [4, 16, 64]) {
    const trials = [];
    for (let trial = 0; trial < TRIALS; trial++) trials.push(await measure(row, jobs, trial));
    const [busy, runs, minutes] = [0, 1, 2].map((at) => trials.reduce((sum, each) => sum + each[at], 0) / TRIALS);
    cells.push(`${jobs} workers: ${busy.toFixed(0)} % busy, ${runs.toFixed(0)} runs, ${minutes.toFixed(1)} min`);
  }
  console.log(`${title}\n  ${cells.join(' | ')}`);
}
