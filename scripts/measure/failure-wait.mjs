// Measures how long a user waits for a failure, in one or two built checkouts. The first is the measure of the second.
//
//   node scripts/measure/failure-wait.mjs CHECKOUT[,CHECKOUT] FOLDER,SEED,RUNS[,NAME=VALUE...]...
//
// Each further argument is a failure: a project whose programs are built, and the search that finds the failure in its last run.
// From the start of that run, it counts the CPU seconds of all processes until a shrunk bundle is saved, and until `fuzz` ends.
// If `fuzz` has shrunk nothing, `shrink --depth cut` adds to the first figure. The bundle that `fuzz` names is replayed. Linux only.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, globSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { cpuSeconds } from './cpu-seconds.mjs';
import { built } from './reported-bugs/built.mjs';

const { CampaignStore } = await built('campaign/storage/database/campaign-store');

const SAMPLE_MS = 200;
const CUT = ['--depth', 'cut', '--jobs', '1', '--for', '1h'];
const FIGURES = { shrunk: 'to a shrunk bundle', end: 'to the end of fuzz', replay: 'for replay' };

/** Each sample has the real time, the CPU seconds so far, and whether a failure was found and shrunk by then. */
async function sampled(checkout, words, cwd, variables, expected = 1) {
  const env = { ...process.env, ...variables };
  const child = spawn(process.execPath, [join(checkout, 'dist/cli/main.js'), ...words], { cwd, env });
  const printed = { stdout: '', stderr: '' };
  for (const name of Object.keys(printed)) child[name].on('data', (text) => (printed[name] += text));
  const samples = [];
  const timer = setInterval(() => {
    // A worker that is killed takes its time with it.
    const cpu = Math.max(cpuSeconds(child.pid), samples.at(-1)?.cpu ?? 0);
    const isShrunk = globSync('reports/runs/*-shrunk.json', { cwd }).length > 0;
    samples.push({ atMs: Date.now(), cpu, isFound: /^failure in /m.test(printed.stderr), isShrunk });
  }, SAMPLE_MS);
  const [code] = await once(child, 'close');
  clearInterval(timer);
  if (code !== expected)
    throw new Error(`${words.join(' ')} has ended with ${code}, and not with ${expected}:\n${printed.stderr}`);
  return { ...printed, samples };
}

function failedRow(cwd, { campaign, signatures: [{ firstIndex }] }) {
  const store = CampaignStore.read(join(cwd, campaign.db));
  const [row] = store.runs(campaign.id, firstIndex, firstIndex);
  store.close();
  return row;
}

async function measured(checkout, failure) {
  const [folder, seed, runs, ...settings] = failure.split(',');
  const variables = Object.fromEntries(settings.map((each) => each.split('=')));
  const cwd = mkdtempSync(join(tmpdir(), 'failure-wait-'));
  try {
    cpSync(folder, cwd, { recursive: true, filter: (path) => !/\/(reports|node_modules)$/.test(path) });
    mkdirSync(join(cwd, 'node_modules'));
    symlinkSync(checkout, join(cwd, 'node_modules/firedrill'));
    const search = ['fuzz', '--seed', seed, '--runs', runs, '--jobs', '1', '--json'];
    const { stdout, samples } = await sampled(checkout, search, cwd, variables);
    const report = JSON.parse(stdout);
    const [{ signature, bundle, shrunk }] = report.signatures;
    const { wallMs, planJson } = failedRow(cwd, report);
    const beganMs = samples.find(({ isFound }) => isFound).atMs - wallMs;
    const since = ({ cpu }) => cpu - samples.findLast(({ atMs }) => atMs <= beganMs).cpu;
    const replayed = await sampled(checkout, ['replay', bundle], cwd, variables);
    const cut = shrunk ? undefined : await sampled(checkout, ['shrink', bundle, ...CUT], cwd, variables, 0);
    const planned = JSON.parse(planJson).faults.length;
    return {
      about: `${signature}, ${shrunk ? `${shrunk.after.faults} of ${planned} faults` : `${planned} faults, which fuzz has not shrunk`}`,
      shrunk: since(samples.find(({ isShrunk }) => isShrunk) ?? samples.at(-1)) + (cut?.samples.at(-1).cpu ?? 0),
      end: since(samples.at(-1)),
      replay: replayed.samples.at(-1).cpu,
    };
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
const checkouts = given.split(',').map((each) => resolve(each));
const pairs = [];
for (const [at, failure] of failures.entries()) {
  console.log(failure);
  const figures = new Map();
  // The order changes, so that neither checkout always finds the caches filled.
  for (const checkout of at % 2 === 0 ? checkouts : checkouts.toReversed()) {
    const own = await measured(checkout, failure);
    figures.set(checkout, own);
    console.log(`  ${checkout}: ${textOf((name) => `${own[name].toFixed(1)} s`)}; ${own.about}`);
  }
  pairs.push(checkouts.map((checkout) => figures.get(checkout)));
}
const meanRatio = (name) => pairs.reduce((all, [old, now]) => (all * now[name]) / old[name], 1) ** (1 / pairs.length);
if (checkouts.length === 2)
  console.log(`The geometric means of the ratios: ${textOf((name) => meanRatio(name).toFixed(2))}`);
