/** The commands that search, each with its own settling and verdict, on the runs of a script. */

import { mkdirSync, writeFileSync } from 'node:fs';
import { expect, vi } from 'vitest';
import { Accepted } from '../../../src/campaign/known-failures/accepted.ts';
import { withSignatureRead } from '../../../src/campaign/known-failures/failure-key.ts';
import { CampaignOrder } from '../../../src/campaign/order.ts';
import { Search } from '../../../src/campaign/search/search.ts';
import { copyRuns } from '../../../src/campaign/storage/database/copy.ts';
import type { RunRow } from '../../../src/campaign/storage/database/rows.ts';
import { ended } from '../../../src/cli/explore/explore.ts';
import { fuzzText } from '../../../src/cli/fuzz/text.ts';
import { exploreSeeds } from '../../../src/commands/explore/exploration.ts';
import { Findings } from '../../../src/commands/explore/findings.ts';
import { FuzzBundles } from '../../../src/commands/fuzz/bundles.ts';
import { conclude } from '../../../src/commands/fuzz/conclusion.ts';
import type { Ending } from '../../../src/commands/fuzz/report.ts';
import { buildsOf } from '../../../src/commands/gate/builds.ts';
import { GateCampaign } from '../../../src/commands/gate/campaign.ts';
import { readGateInputs } from '../../../src/commands/gate/inputs.ts';
import { type Judging, judge, judgeShard } from '../../../src/commands/gate/judgement.ts';
import { emptyRecords, type GateRecords } from '../../../src/commands/gate/records.ts';
import { readShards, writeShard } from '../../../src/commands/gate/shard-file.ts';
import { workOf } from '../../../src/commands/gate/work.ts';
import { campaignModel } from '../../../src/commands/report/campaign.ts';
import { reportContext } from '../../../src/commands/report/context.ts';
import type { Verdict } from '../../../src/commands/verdict/rules.ts';
import { defined } from '../../../src/engine/systems/defined.ts';
import { systemOf } from '../../../src/engine/systems/known.ts';
import { worstExit } from '../../../src/plan/exit-codes.ts';
import { OutOfTime } from '../../../src/plan/out-of-time.ts';
import { type Shard, WHOLE } from '../../../src/plan/shard.ts';
import { type Campaign, campaignIn, SPEC } from '../../campaign/coordinator-kit.ts';
import { fakeEngine, listen } from '../../cli/kit.ts';
import { draw, KNOWN, type Script, STORED, SYMPTOM } from './scripted.ts';

export interface Ended {
  readonly code: number;
  readonly said: string;
  readonly rules?: readonly string[];
}

const SEEDS = 5;
export const accepted = (): Accepted => new Accepted('', [KNOWN, SYMPTOM].map(withSignatureRead), '2026-01-01');

export function writeCorpus(): void {
  const { plan, measured, sought } = STORED;
  const entry = {
    version: 1,
    expect: 'passes',
    note: 'x',
    ...sought,
    site: '',
    needs: [],
    plan,
    measured,
    quick: [1, 2],
  };
  mkdirSync('corpus');
  writeFileSync('corpus/entry.json', JSON.stringify(entry));
}

export async function explored(script: Script): Promise<Ended> {
  const stop = new AbortController();
  const endsMs = performance.now() + 1e6;
  script.onUnfinished = () => {
    // The time limit waits for a run that is owed, so only an interrupt ends that.
    if (script.isBehind) return Promise.resolve(stop.abort());
    vi.spyOn(performance, 'now').mockReturnValue(2 * endsMs);
    return Promise.reject(new OutOfTime('a run'));
  };
  writeCorpus();
  // This would shrink and explain a failure. Without it, the tally alone must keep the failed run from passing.
  vi.spyOn(Findings.prototype, 'add').mockResolvedValue();
  const caller = { run: script.run, variables: {}, endsMs, watcher: { tell() {}, progress() {}, signal: stop.signal } };
  const system = defined('toy', async () => systemOf('toy'));
  const { verdict, message, reasons = [] } = await ended('toy', exploreSeeds(system, { seeds: SEEDS }, caller));
  return { code: verdict === 'passed' ? 0 : 2, said: message, rules: reasons.map(({ rule }) => rule) };
}

const TOY = { ...SPEC, system: 'toy', scenarios: ['toy-swarm'] };

/** One session of a campaign. With `runs`, it is interrupted after so many. */
async function searched(script: Script, { run }: Campaign, shard: Shard = WHOLE, runs = Infinity): Promise<Ending> {
  const order = new CampaignOrder([{ scenario: 'toy-swarm', variant: 'swarm' }], 1, SEEDS, shard);
  const search = new Search(order, draw, systemOf('toy').derivers!());
  const stop = new AbortController();
  let isOver = false;
  script.onUnfinished = () => {
    if (script.isBehind) stop.abort();
    isOver = true;
    return new Promise(() => {});
  };
  const onRun = ({ index }: RunRow) => void (index + 1 >= runs && stop.abort());
  const task = { search, accepted: accepted(), endsMs: -Infinity, isOver: () => isOver, signal: stop.signal, onRun };
  const end = await run(script.workers, task);
  const session = { runs: 0, events: 0, virtualUs: 0, wallMs: 1 };
  return { ...end, state: stop.signal.aborted ? 'interrupted' : 'finished', session };
}

async function concluded({ store, id }: Campaign, ending: Ending) {
  const engine = fakeEngine();
  const options = { db: 'x', reports: 'out' };
  const context = { options, out: listen(), engine, store, kept: [], accepted: accepted() };
  const again = { bundles: new FuzzBundles('out', engine.versions, []), engine: null, campaign: '', own: engine };
  const { report } = await conclude(store.campaign(id)!, context, ending, again);
  expect(Object.values(report.summary.outcomes).reduce((sum, runs) => sum + runs, 0)).toBe(report.summary.runs);
  store.close();
  return { ...endOf(report), said: fuzzText(report, { colour: false }), rows: report.rows };
}

export async function fuzzed(script: Script, db = ':memory:', runs = Infinity) {
  const campaign = campaignIn(db, { ...TOY, firstRun: systemOf('toy').firstRun });
  return concluded(campaign, await searched(script, campaign, WHOLE, runs));
}

export async function resumed(script: Script): Promise<Ended> {
  const campaign = campaignIn(':memory:', TOY);
  await searched(script, campaign, WHOLE, 2);
  return concluded(campaign, await searched(script, campaign));
}

export async function merged(script: Script): Promise<Ended> {
  const whole = campaignIn(':memory:', { ...TOY, shards: 2 });
  const endings: Ending[] = [];
  for (const index of [0, 1]) {
    const [shard, own] = [{ index, count: 2 }, campaignIn(':memory:', TOY)];
    endings.push(await searched(script, own, shard));
    copyRuns(own, whole, shard);
    own.store.close();
  }
  return concluded(whole, endings[0]!);
}

const contextOf = () => reportContext(fakeEngine(), { ids: [], page: () => null }, 'out');

/** The report of the database of a campaign that has ended. */
export async function reported(script: Script, runs = Infinity) {
  const ofFuzz = await fuzzed(script, 'night.db', runs);
  const model = await campaignModel({ db: 'night.db', campaign: null, mutants: [], rerun: false }, await contextOf());
  return { code: model.conclusion!.exitCode, said: model.conclusion!.reasons.join(), model, ofFuzz };
}

async function judgingOf(script: Script, keys: object): Promise<Judging> {
  writeFileSync('gate.yaml', JSON.stringify({ version: 1, name: 'x', random: { seeds: SEEDS }, ...keys }));
  const context = await contextOf();
  const inputs = await readGateInputs({ policy: 'gate.yaml', configFrom: null }, context);
  const builds = await buildsOf(null, context.engine);
  // A file cannot give less than a second.
  if (script.isUnfinished) Object.assign(inputs.policy, { time_max: 30_000 });
  const earlier = { baseline: null, last: null };
  return { work: workOf(inputs, 'a'), context, builds, today: '2026-01-01', isCommitNamed: true, ...earlier };
}

async function recordsOf({ workers }: Script, { work, builds, context }: Judging, shard: Shard): Promise<GateRecords> {
  const records = emptyRecords(shard, '', false);
  const quiet = { out: listen(), onFailure() {}, onProgress() {} };
  await new GateCampaign({ work, records, builds, workers, own: context.engine, ...quiet }).run();
  return records;
}

const endOf = ({ exitCode, reasons }: Verdict): Ended => ({
  code: exitCode,
  said: JSON.stringify(reasons),
  rules: reasons.map(({ rule }) => rule),
});

export async function gated(script: Script, keys: object = {}) {
  const judging = await judgingOf(script, keys);
  const judgement = judge(judging, [await recordsOf(script, judging, WHOLE)]);
  return { ...endOf(judgement.attestation), judgement };
}

export async function sharded(script: Script, merges: boolean): Promise<Ended> {
  const judging = await judgingOf(script, {});
  const shards: GateRecords[] = [];
  for (const index of [0, 1]) shards.push(await recordsOf(script, judging, { index, count: 2 }));
  if (merges) {
    const files = shards.map((records) => writeShard('.', {}, records));
    return endOf(judge(judging, await readShards(files, {}, judging.builds)).attestation);
  }
  const ends = shards.map((records) => endOf(judgeShard(judging, records)));
  return { code: worstExit(ends.map(({ code }) => code)), said: ends.map(({ said }) => said).join() };
}
