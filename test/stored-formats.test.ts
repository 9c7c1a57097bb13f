/** The fixtures were written by the release that their folder names, and are never written again. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { readCorpus } from '../src/campaign/known-failures/corpus.ts';
import { readBundle } from '../src/campaign/storage/bundles/bundle.ts';
import { CampaignStore } from '../src/campaign/storage/database/campaign-store.ts';
import { readAttestation } from '../src/commands/gate/attestation.ts';
import { readPlanFile, readPlanScenario } from '../src/scenarios/selection/plan-files.ts';
import { firedrill } from './support/firedrill.ts';
import { scratch } from './support/scratch.ts';

describe('what 0.1.0 stored opens whole', () => {
  const path = (name: string) => join(import.meta.dirname, 'fixtures/0.1.0', name);
  const stored = (name: string) => JSON.parse(readFileSync(path(name), 'utf8'));
  const reported = async (file: string) => JSON.parse((await firedrill('report', file, '--format', 'json')).out);

  it('a plan, alone and in a scenario file', () => {
    expect(readPlanFile(path('plan.json'))).toEqual(stored('plan.json'));
    expect(readPlanScenario(path('saved.yaml'))).toEqual(stored('plan.json'));
  });

  it('a bundle in the place of a plan gets one error, which names replay', async () => {
    const { code, err } = await firedrill('run', '--plan', path('bundle.json'));
    expect([code, err]).toEqual([
      64,
      expect.stringMatching(/^[^\n]*is not a plan[^\n]*\n[^\n]*firedrill replay[^\n]*\n$/),
    ]);
  });

  it('a bundle, whose other hash is no nondeterminism', async () => {
    const { checksum: _, ...content } = stored('bundle.json');
    expect(readBundle(path('bundle.json'))).toEqual(content);
    const { code, out, err } = await firedrill('replay', '--verbose', path('bundle.json'));
    expect([0, 1]).toContain(code);
    expect(out + err).toContain('the model has changed since');
    expect(out).toContain(content.expected.property);
  });

  it('a corpus and an attestation', () => {
    const entries = readdirSync(path('corpus')).map((name) => ({ name, entry: stored(`corpus/${name}`) }));
    expect(readCorpus(path('corpus'))).toEqual(entries);
    const { sha256: _, ...attested } = stored('attestation.json');
    expect(readAttestation(path('attestation.json'))).toEqual(attested);
  });

  it('a history', async () => {
    expect(await firedrill('check-history', path('history.ndjson'))).toMatchObject({ code: 0, err: '' });
  });

  it('a report and the document of a run', async () => {
    expect(await reported(path('report.json'))).toEqual(stored('report.json'));
    expect((await reported(path('run.json'))).totals).toMatchObject({ runs: 1, failed: 1 });
  });

  it('a campaign database, which a report leaves as it is', async () => {
    const bytes = readFileSync(path('campaign.db'));
    const copy = join(scratch({ 'campaign.db': bytes }), 'campaign.db');
    expect((await reported(copy)).totals).toMatchObject({ runs: 2, passed: 2 });
    expect(readFileSync(copy).equals(bytes)).toBe(true);
    const store = CampaignStore.open(copy);
    expect(store.runs(1, 0, 1).map(({ seed }) => seed)).toEqual([1, 2]);
    store.close();
  });
});
