// Measures how long a user waits for a failure, in a built checkout and perhaps in an earlier one.
//
//   node scripts/measure/failure-wait.mjs [EARLIER,]CHECKOUT FOLDER,SEED,RUNS[,NAME=VALUE...]...
//
// Each further argument is a failure: a project whose programs are built, and the search that finds the failure in its last run.
// From the start of the failing run, it counts the CPU seconds of all processes until a shrunk bundle is saved. If `fuzz` has shrunk
// nothing, `shrink --depth cut` adds to that. The bundle that `fuzz` names is replayed. The earlier checkout is
// stopped when it has taken four times as long as the other. Linux only.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { cpuSeconds } from './cpu-seconds.mjs';
import { built } from './reported-bugs/built.mjs';

const { CampaignStore } = await built('campaign/storage/database/campaign-store');

const SAMPLE_MS = 200;
const CAP_FACTOR = 4;
const CUT = ['--depth', 'cut', '--jobs', '1', '--for', '1h'];
const FIGURES = { shrunk: 'to a shrunk bundle', replay: 'for replay' };

const shrunkIn = (cwd) => globSync('reports/runs/*-shrunk.json', { cwd }).map((path) => join(cwd, path))[0];
const faultsIn = (bundle) => JSON.parse(readFileSync(bundle, 'utf8')).plan.faults.length;

/** Each sample has the real time, the CPU seconds so far, and whether a failure was found by then. They end when `isEnough`. */
async function sampled({ checkout, cwd, env }, words, isEnough, signal = 'SIGKILL') {
  const child = spawn(process.execPath, [join(checkout, 'dist/cli/main.js'), ...words], { cwd, env });
  const printed = { stdout: '', stderr: '' };
  for (const name of Object.keys(printed)) child[name].on('data', (text) => (printed[name] += text));
  const samples = [];
  const timer = setInterval(() => {
    if (child.killed) return;
    // A worker that is killed takes its time with it.
    const cpu = Math.max(cpuSeconds(child.pid), samples.at(-1)?.cpu ?? 0);
    samples.push({ atMs: Date.now(), cpu, isFound: /^failure in /m.test(printed.stderr) });
    if (isEnough(samples)) child.kill(signal);
  }, SAMPLE_MS);
  const [code] = await once(child, 'close');
  clearInterval(timer);
  if (!child.killed && code !== (words[0] === 'shrink' ? 0 : 1))
    throw new Error(`${words.join(' ')} has ended with ${code}:\n${printed.stderr}${printed.stdout}`);
  return { ...printed, samples, cpu: samples.at(-1).cpu, isStopped: child.killed };
}

function failedRow(cwd, { campaign, signatures: [{ firstIndex }] }) {
  const store = CampaignStore.read(join(cwd, campaign.db));
  const [row] = store.runs(campaign.id, firstIndex, firstIndex);
  store.close();
  return row;
}

/** `caps` has the CPU seconds after which each figure is given up. It is then only a bound. */
async function measuredIn(place, seed, runs, caps) {
  const { cwd } = place;
  const search = ['fuzz', '--seed', seed, '--runs', runs, '--jobs', '1', '--json'];
  const isOver = (samples) =>
    shrunkIn(cwd) !== undefined || samples.at(-1).cpu - samples.find(({ isFound }) => isFound)?.cpu > caps.shrunk;
  const { stdout, samples, cpu } = await sampled(place, search, isOver, 'SIGINT');
  const report = JSON.parse(stdout);
  const [{ signature, bundle }] = report.signatures;
  const { index, wallMs, planJson } = failedRow(cwd, report);
  // A search of another length may make other plans, and a longer one shrinks later.
  if (index + 1 !== Number(runs)) throw new Error(`${signature} has come in run ${index + 1}, and not in the last`);
  const beganMs = samples.find(({ isFound }) => isFound).atMs - wallMs;
  const inFuzz = cpu - samples.findLast(({ atMs }) => atMs <= beganMs).cpu;
  const isShrunk = shrunkIn(cwd) !== undefined;
  const planned = JSON.parse(planJson).faults.length;
  const named = faultsIn(resolve(cwd, bundle));
  const limited = (words, seconds) => sampled(place, words, (all) => all.at(-1).cpu > seconds);
  const replayed = await limited(['replay', bundle], caps.replay);
  const cut = isShrunk ? undefined : await limited(['shrink', bundle, ...CUT], caps.shrunk - inFuzz);
  const afterCut = cut && !cut.isStopped ? `, ${faultsIn(shrunkIn(cwd))} after shrink` : '';
  return {
    planned,
    about: `${signature}, ${planned} faults planned, ${named} in the bundle of fuzz${afterCut}`,
    shrunk: inFuzz + (cut?.cpu ?? 0),
    replay: replayed.cpu,
    isBound: { shrunk: cut?.isStopped, replay: replayed.isStopped },
  };
}

async function measured(checkout, failure, later) {
  const [folder, seed, runs, ...settings] = failure.split(',');
  const env = { ...process.env, ...Object.fromEntries(settings.map((each) => each.split('='))) };
  const capOf = (name) => CAP_FACTOR * (later?.[name] ?? Infinity);
  const cwd = mkdtempSync(join(tmpdir(), 'failure-wait-'));
  try {
    cpSync(folder, cwd, { recursive: true, filter: (path) => !/\/(reports|node_modules)$/.test(path) });
    mkdirSync(join(cwd, 'node_modules'));
    symlinkSync(checkout, join(cwd, 'node_modules/firedrill'));
    const caps = { shrunk: capOf('shrunk'), replay: capOf('replay') };
    const own = await measuredIn({ checkout, cwd, env }, seed, runs, caps);
    const figures = textOf((name) => `${own.isBound[name] ? 'over ' : ''}${own[name].toFixed(1)} s`);
    console.log(`  ${checkout}: ${figures}; ${own.about}`);
    if (later !== undefined && later.planned !== own.planned)
      throw new Error('the checkouts have failed in other plans');
    return own;
  } finally {
    rmSync(cwd, { recursive: true });
  }
}

const textOf = (figureOf) =>
  Object.entries(FIGURES)
    .map(([name, words]) => `${figureOf(name)} ${words}`)
    .join(', ');

const [given = '', ...failures] = process.argv.slice(2);
if (failures.length === 0)
  throw new Error('name the checkouts and at least one failure, as the head of this file says');
const [checkout, earlier] = given
  .split(',')
  .map((each) => resolve(each))
  .reverse();
const pairs = [];
for (const failure of failures) {
  console.log(failure);
  const now = await measured(checkout, failure);
  if (earlier !== undefined) pairs.push([await measured(earlier, failure, now), now]);
}
const meanRatio = (name) => pairs.reduce((all, [old, now]) => (all * now[name]) / old[name], 1) ** (1 / pairs.length);
if (pairs.length > 0) console.log(`The geometric means of the ratios: ${textOf((name) => meanRatio(name).toFixed(2))}`);
