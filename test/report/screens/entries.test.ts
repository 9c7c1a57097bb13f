/** Failures with one cause are one entry in every list. */
import { expect, it } from 'vitest';
import { type BundleContent, readIntact, writeBundle } from '../../../src/campaign/storage/bundles/bundle.ts';
import { withEntries } from '../../../src/cli/fuzz/text.ts';
import { markdownReport } from '../../../src/report/export/markdown.ts';
import { enterRecords, readJson } from './records.ts';

const BEGINNINGS = ['a', 'b', 'a'];

it('the Markdown report has one section and one row for each cause', () => {
  enterRecords();
  const model = readJson('gate-failed/report.json');
  const [first] = model.signatures;
  const signatures = BEGINNINGS.map((beginning, at) => ({
    ...first,
    signature: `check-${at}`,
    detail: { ...first.detail, explanation: { ...first.detail.explanation, cause: { beginning } } },
  }));
  const text = markdownReport({ ...model, signatures });
  expect(text.match(/^(## Failure|Also as) /gm)).toEqual(['## Failure ', 'Also as ', '## Failure ']);
  expect(text.match(/^\|.*check-\d.*/gm)!.map((row) => row.match(/check-\d/g))).toEqual([
    ['check-0', 'check-2'],
    ['check-1'],
  ]);
});

it('the JSON of fuzz has the number of the entry at each unexpected failure', () => {
  enterRecords();
  const report = readJson('night-failed/fuzz.json');
  const { otherSymptoms: _, ...first } = report.signatures[0];
  const content = readIntact(first.bundle).content as unknown as Required<BundleContent>;
  const [one, other, same] = BEGINNINGS.map((beginning, at) => {
    const explanation = { ...content.account.explanation, cause: { beginning } };
    writeBundle(`${at}.json`, { ...content, account: { ...content.account, explanation } });
    return { ...first, bundle: `${at}.json` };
  });
  const signatures = [one, { ...other, otherSymptoms: [same] }, { ...one, unexpected: false }];
  const numbered = withEntries({ ...report, signatures });
  expect(numbered).toMatchObject([{ entry: 1 }, { entry: 2, otherSymptoms: [{ entry: 1 }] }, { unexpected: false }]);
  expect(numbered[2]).not.toHaveProperty('entry');
});
