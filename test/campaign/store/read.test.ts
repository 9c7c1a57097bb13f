import { copyFileSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import Database from 'better-sqlite3';
import { expect, it } from 'vitest';
import { CampaignStore } from '../../../src/campaign/storage/database/campaign-store.ts';
import { copyRuns } from '../../../src/campaign/storage/database/copy.ts';
import { migrate, SCHEMA_VERSION } from '../../../src/campaign/storage/database/schema.ts';
import { testFolder } from './kit.ts';
import { passedRow, SPEC } from './rows.ts';

/** Everything that a report asks a store for. */
function contentOf(store: CampaignStore): object {
  const campaigns = store.campaigns();
  const of = ({ id }: { id: number }): object => ({
    runs: store.runs(id, 0, 1_000),
    totals: store.totals(id),
    marks: store.marks(id),
    features: store.featureCount(id),
    signatures: store.signatures(id),
    earlier: [...store.earlierCampaigns(id + 1)],
    hasTriedRaces: store.hasTriedRaces(id),
    throughput: store.throughputOf(id),
  });
  return { campaigns, all: campaigns.map(of), signatures: store.signatures(null) };
}

it.each(Array.from({ length: SCHEMA_VERSION }, (_, index) => index + 1))(
  'a database of version %i is read as a migrated one, and stays as it was',
  (version) => {
    const folder = testFolder();
    const path = join(folder, 'campaign.db');
    copyFileSync(new URL('./version-1.db', import.meta.url), path);
    const old = new Database(path);
    migrate(old, version);
    old.close();
    const before = readFileSync(path);
    const store = CampaignStore.read(path);
    const content = contentOf(store);
    expect(() => store.create(SPEC)).toThrow('the database may only be read');
    store.close();
    expect(readFileSync(path).equals(before)).toBe(true);
    const migrated = CampaignStore.open(path);
    expect(content).toEqual(contentOf(migrated));
    expect(migrated.campaigns()).not.toEqual([]);
    migrated.close();
  },
);

it.each([true, false])('whether races were tried (%s) is stored and copied apart from the text', (hasTried) => {
  const store = CampaignStore.open(join(testFolder(), 'campaign.db'));
  const [id, copy] = [store.create(SPEC), store.create(SPEC)];
  store.setRaces(id, ['Any words.'], hasTried);
  copyRuns({ store, id }, { store, id: copy });
  expect(store.hasTriedRaces(copy)).toBe(hasTried);
  store.close();
});

it('a campaign that runs is read beside it', () => {
  const path = join(testFolder(), 'campaign.db');
  const writer = CampaignStore.open(path);
  const id = writer.create(SPEC);
  writer.putRuns(id, [passedRow(0)]);
  const reader = CampaignStore.read(path);
  expect(reader.totals(id).runs).toBe(1);
  writer.putRuns(id, [passedRow(1)]);
  expect(reader.totals(id).runs).toBe(2);
  reader.close();
  writer.close();
  expect(readdirSync(join(path, '..'))).toEqual(['campaign.db']);
});

it('a file that is missing, or is something else, is refused and not made', () => {
  const folder = testFolder();
  expect(() => CampaignStore.read(join(folder, 'gone.db'))).toThrow('there is no such file or folder');
  writeFileSync(join(folder, 'notes.txt'), 'these are my notes');
  expect(() => CampaignStore.read(join(folder, 'notes.txt'))).toThrow('is not a database of firedrill');
  expect(readdirSync(folder)).toEqual(['notes.txt']);
});
