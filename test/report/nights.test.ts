/** Spans of nights, from made-up rows and without a run. */
import { describe, expect, it } from 'vitest';
import { CampaignStore } from '../../src/campaign/storage/database/campaign-store.ts';
import type { CampaignSpec, RunRow } from '../../src/campaign/storage/database/rows.ts';
import { nightsOf } from '../../src/commands/report/nights/nights.ts';
import { nightWords } from '../../src/report/night-words.ts';
import { firedrill } from '../support/firedrill.ts';
import { inChromium, soon } from './page/browser.ts';
import { enterRecords } from './screens/records.ts';

const RUNS = 60;
const MINUTE_MS = 60_000;
const DB = 'night-passed/nights.db';

/** The changes of the run with this index. */
type Night = (index: number) => Partial<RunRow> | false;

const calm: Night = () => false;
const failure = (site: string): Partial<RunRow> => ({
  verdict: 'failed',
  expected: false,
  property: 'INV-WORKLOAD',
  signature: `INV-WORKLOAD @ ${site}`,
  detail: '{"findings":[]}',
});
const failing =
  (site: string, every: number): Night =>
  (index) =>
    index % every === 0 && failure(site);
const reaching = (mark: string): Partial<RunRow> => ({ reached: [[mark, 1]] });

/** Each night has a commit of its own, and an hour of search. */
function stored(nights: readonly Night[], specOf = (_night: number): Partial<CampaignSpec> => ({})) {
  enterRecords();
  const [passed, failed] = ['night-passed', 'night-failed'].map((name) => CampaignStore.read(`${name}/campaigns.db`));
  const [sample] = passed!.runs(1, 0, 0);
  const { planJson } = [...failed!.allRuns(1)].find(({ verdict }) => verdict === 'failed')!;
  const store = CampaignStore.open(DB);
  for (const [at, night] of nights.entries()) {
    const project = { commit: String(at + 1).repeat(8), dirty: false, variables: {} };
    const id = store.create({ ...passed!.campaign(1)!.spec, project, ...specOf(at + 1) });
    const rows = Array.from({ length: RUNS }, (_, index) => ({
      ...sample!,
      index,
      wallMs: MINUTE_MS,
      ...night(index),
    }));
    store.putRuns(
      id,
      rows.map((row) => (row.verdict === 'failed' ? { ...row, planJson } : row)),
    );
    store.setState(id, 'finished');
  }
  for (const each of [passed!, failed!, store]) each.close();
}

function read(sinceMs?: number) {
  const store = CampaignStore.read(DB);
  const nights = nightsOf(store, store.campaigns().at(-1)!, sinceMs)!;
  store.close();
  return { ...nights, words: nights && nightWords(nights) };
}

const [lost, stale] = [failing('lost', 5), failing('stale read', 4)];
const WEEK = [lost, lost, lost, calm, calm, stale, stale];

describe('the history of a failure', () => {
  const saidOf = (nights: Night[]): string => {
    stored(nights);
    return read().words.failures.rows[0]!.at(-1)!;
  };

  it('names the night in which it came, and the one in which it was fixed', () => {
    stored(WEEK);
    const [fixed, come] = read().words.failures.rows.map((cells) =>
      cells.join(' | ').replace(/\d{4}-\d\d-\d\d, /g, ''),
    );
    expect(fixed).toBe(
      'A: INV-WORKLOAD @ lost | night 1 (commit 11111111) | night 3 (commit 33333333) | 20 % (36 of 180 runs) | It was there from the first stored night. It is probably fixed: it has been missing since night 4 (commit 44444444), in 210 passed runs.',
    );
    expect(come).toContain(
      'It came in night 6, after 264 runs had passed, so look at the changes after commit 55555555. It is still there.',
    );
  });

  it.each<[string, Night[]]>([
    ['it is rare', [failing('lost', RUNS), calm]],
    ['it has paused for as long before', [lost, calm, lost, calm]],
    ['another failure ends all later runs', [lost, failing('stale read', 1)]],
    ['later runs have no verdict', [lost, () => ({ verdict: 'inconclusive', reason: 'vacuous' })]],
    ['later runs are of another scenario', [lost, () => ({ scenario: 'leader-loss' })]],
  ])('does not call it gone if %s', (_, nights) => {
    expect(saidOf(nights)).toContain('too little to call it gone');
  });

  it('does not blame a commit for a rare one', () => {
    expect(saidOf([calm, failing('lost', RUNS)])).toContain('It may be older than night 2');
  });

  it('takes the first night from a pruned campaign, and the rate from the others', () => {
    stored([lost, lost], (night) => (night === 1 ? { prunedFrom: 500 } : {}));
    expect(read().failures).toMatchObject([{ first: { campaign: 1 }, rate: { failed: 12, runs: RUNS } }]);
  });
});

describe('longer nights', () => {
  const at = (place: number, changes: (night: number) => Partial<RunRow>): Night[] =>
    [1, 2, 3].map((night) => (index) => index === place && changes(night));
  const manyTargets = (night: number) => ({ reached: [...'abcde'].map((name) => [`${name}${night}`, 1] as const) });

  it.each<[string, string, Night[]]>([
    ['hardly', 'nothing new', [calm, calm, calm]],
    ['hardly', 'new targets only at their start', at(1, manyTargets)],
    ['yes', 'new targets near their end', at(50, manyTargets)],
    ['yes', 'new code near their end', at(50, (night) => reaching(`code:n1 a.js:${night}`))],
    ['yes', 'a new failure near their end', at(50, (night) => failure(`site ${night}`))],
    ['hardly', 'a known failure near their end', [lost, lost, lost]],
  ])('have the answer %s after nights with %s', (answer, _, nights) => {
    stored(nights);
    expect(read().outlook.answer).toBe(answer);
  });

  it('are judged in two short sentences', () => {
    stored(at(50, (night) => failure(`site ${night}`)));
    expect(read().words.outlook).toBe(
      'Longer nights would still find something new. The 60 runs at the end of the latest 3 nights found 3 new failures.',
    );
  });

  it('have no answer after few runs', () => {
    stored([calm]);
    expect(read(0).words.outlook).toMatch(/^It is not known .* too few runs in the latest night/);
  });
});

it('counts a target in the hour that first reaches it, and never again', () => {
  stored(Array.from({ length: 12 }, (_, at) => (index) => index === 30 && reaching(`mark ${at % 3}`)));
  const { stepMs, growth } = read();
  expect([stepMs, growth.slice(1).map(({ targets }) => targets)]).toEqual([
    60 * MINUTE_MS,
    [1, 1, ...Array(9).fill(0)],
  ]);
});

it('a short span keeps the first night of a failure, and counts nothing as new that earlier nights had', () => {
  stored(WEEK);
  const { rows, failures } = read(Infinity);
  expect([rows, failures]).toMatchObject([[{ campaign: 7, targets: 0 }], [{ first: { campaign: 6 } }]]);
});

const reported = (...words: string[]) => firedrill('report', DB, '--no-config', '--out', '-', ...words);

it('the summary has the span, unless a single night is stored and no span is asked for', async () => {
  stored([calm]);
  expect((await reported('--format', 'markdown')).out).not.toContain('The last');
  expect((await reported('--format', 'markdown', '--since', '14d')).out).toMatch(/## The last 1 night.*\| night 1 /s);
});

it.each(['14', '0d', '2027-02-30', 'yesterday'])('--since %s is rejected', async (since) => {
  expect(await reported('--since', since)).toMatchObject({ code: 64, err: expect.stringContaining('14d') });
});

describe('in Chromium', () => {
  const open = inChromium();

  it('the page has the failures, the outlook and both charts', async () => {
    stored([...WEEK, calm]);
    const { page, heard } = await open(JSON.parse((await reported('--format', 'json')).out));
    await soon(() => page.textContent('#page')).toMatch(
      /The last 8 nightsLonger nights would hardly.*It came in night 6/s,
    );
    await soon(() => page.locator('.chart[aria-label^="New "] .samples').count()).toBe(2);
    expect(heard).toEqual([]);
  });

  it('the bars of very short nights begin where their nights do, and no names of nights overlap', async () => {
    const lasting =
      (wallMs: number): Night =>
      (index) => ({ wallMs, ...(index === 0 && reaching(`mark ${wallMs}`)) });
    stored([45, 4, 7, 31, 70].map(lasting));
    const { page } = await open(JSON.parse((await reported('--format', 'json')).out));
    const chart = page.locator('.chart[aria-label^="New targets"]');
    await soon(() => chart.locator('.samples').count()).toBe(1);
    const edges = (selector: string, name: string): Promise<number[]> =>
      chart
        .locator(selector)
        .evaluateAll((all, key) => all.map((each) => Math.round(Number(each.getAttribute(key)))), name);
    const starts = await edges('g[stroke-dasharray] line', 'x1');
    expect(starts).toHaveLength(5);
    expect(await edges('.samples rect', 'x')).toEqual(expect.arrayContaining(starts));
    const names = await chart
      .getByText(/^night/)
      .evaluateAll((all) => all.map((each) => each.getBoundingClientRect().toJSON()));
    expect(names.filter(({ left }, at) => at > 0 && left < names[at - 1].right)).toEqual([]);
  });
});
