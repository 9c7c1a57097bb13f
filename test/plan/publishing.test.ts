/** What is published of texts and data. All secrets are made up. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import Database from 'better-sqlite3';
import * as fc from 'fast-check';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { withPublishedCells } from '../../src/campaign/storage/database/published-cells.ts';
import { writeAskedFor, writeWhole } from '../../src/plan/input/write-file.ts';
import { published, publishedData } from '../../src/plan/publishing/data.ts';
import { declareNames, forgetTexts, quoted } from '../../src/plan/publishing/knowledge.ts';
import { declareSystem } from '../../src/plan/publishing/mode.ts';
import { fileNameOf, publishedText } from '../../src/plan/publishing/text.ts';
import { declareSecret, forgetSecrets } from '../../src/plan/secrets/masking.ts';
import { declareTextsOf } from '../../src/system/definition/secrets.ts';
import { scratch } from '../support/scratch.ts';

beforeEach(() => {
  vi.stubEnv('FIREDRILL_PUBLISH_TEXT', '');
  forgetTexts();
  forgetSecrets();
  declareSystem('store', false);
});
afterEach(() => void vi.unstubAllEnvs());

it('withholds random bytes of which nobody has told it, in each encoding', () => {
  const bytes = fc.noBias(fc.uint8Array({ minLength: 12, maxLength: 40 })).map((each) => Buffer.from(each));
  const property = fc.property(bytes, fc.constantFrom<BufferEncoding>('hex', 'base64url'), (secret, encoding) => {
    expect(publishedText(`n1 fails: "${secret.toString(encoding)}"`)).toMatch(/^n1 fails: "[-_]*\[withheld\][-_]*"$/);
  });
  fc.assert(property, { seed: 1 });
});

it('keeps our sentences, generated values, errors of calls and declared names', () => {
  const text = 'n1 acknowledges v12 at 0.671 s in zqAppend, after an fsync has failed with EIO';
  expect(publishedText(text)).toBe(text.replace('zqAppend', '[withheld]'));
  declareNames('zqAppend < main');
  expect(publishedText(text)).toBe(text);
});

it.each([
  ['leader table window key 4821', 'at 1 s, n1: "leader table window key 4821"', 'at 1 s, n1: "[withheld]"'],
  ['leader table window key 4821', 'n1 failed: leader table window key...', 'n1 failed: [withheld]...'],
  ['12 200 34 7 99', 'n1 prints 12 200 34 7 99', 'n1 prints [withheld]'],
  ['483920', 'n1 prints 483920', 'n1 prints [withheld]'],
  ['open: the key file ENOENT', 'n1: "open: the key file ENOENT"', 'n1: "[withheld] ENOENT"'],
  ['7', 'n1 prints 7', 'n1 prints [withheld]'],
  ['a', '0.1 s n1 | a\n', '0.1 s n1 | [withheld]\n'],
  ['7', 'n1 leads in term 7', 'n1 leads in term 7'],
  ['leader', 'n1 becomes leader', 'n1 becomes leader'],
])('after a program has printed %j, %j becomes %j', (line, text, shown) => {
  expect(publishedText(text)).toBe(text);
  quoted(line);
  expect(publishedText(text)).toBe(shown);
});

it('knows the settings of a definition, and its names', () => {
  declareTextsOf('store', { services: { zqhost: { command: ['./zqd', 'open table'], env: { ZQPIN: '483920' } } } });
  expect(publishedText('zqhost: ZQPIN=483920\n./zqd "open table"')).toBe(
    'zqhost: ZQPIN=[withheld]\n./zqd "[withheld]"',
  );
});

it('keeps plans and stacks, drops logs, and tells messages apart by a digest', () => {
  const plan = { seed: 1, cluster: {}, faults: [{ label: 'zqlabel' }] };
  const shown = (error: string) =>
    publishedData({
      plan,
      findings: [{ args: { error, crashStack: 'zqApply\nmain' } }],
      account: { output: { n1: ['0.1 s  key table'] }, headline: `n1 failed in zqApply: ${error}` },
      other: { zqkey: 'zqvalue' },
    });
  expect(shown('SIGABRT: the key is wrong')).toEqual({
    plan,
    findings: [
      { args: { error: expect.stringMatching(/^SIGABRT: \[withheld:[a-p]{4}\]$/), crashStack: 'zqApply\nmain' } },
    ],
    account: { output: { n1: [] }, headline: 'n1 failed in zqApply: SIGABRT: [withheld]' },
    other: { '[withheld] 0': '[withheld]' },
  });
  expect(shown('the key is wrong').findings).not.toEqual(shown('the table is wrong').findings);
  expect(publishedData(shown('the key is wrong')).findings).toEqual(shown('the key is wrong').findings);
  expect(fileNameOf('the key is wrong')).toMatch(/^[a-p]{4}$/);
});

it.each([
  ['{"text":"zqone"}\n{"text":"n1"}\n', '{"text":"[withheld]"}\n{"text":"n1"}\n'],
  ['<?xml?><a name="zqone" time="1">zqtwo</a>', '<?xml?><a name="[withheld]" time="1">[withheld]</a>'],
])('the document %j stays valid', (document, shown) => {
  expect(published(document)).toBe(shown);
});

it('with publishText only declared secrets are masked, unless another system lacks it', () => {
  declareSecret('KEY', 'madeUp123');
  declareSystem('store', true);
  expect(publishedText('zqone madeUp123')).toBe('zqone <secret:KEY>');
  declareSystem('other', false);
  expect(publishedText('zqone madeUp123')).toBe('[withheld] <secret:KEY>');
});

it('a file has the text only if it was asked for by name, and lies outside the reports', () => {
  const folder = scratch({ 'out/a': '' });
  writeWhole(join(folder, 'a'), 'zqone');
  for (const name of ['b', 'out/b']) writeAskedFor(join(folder, name), 'zqone', join(folder, 'out'));
  const texts = ['a', 'b', 'out/b'].map((name) => readFileSync(join(folder, name), 'utf8'));
  expect(texts).toEqual(['[withheld]', 'zqone', '[withheld]']);
});

it('a database has no text, keeps its cells apart, and gives them back whole on this machine', () => {
  const path = join(scratch(), 'a.db');
  const database = withPublishedCells(new Database(path).exec('CREATE TABLE mark (name TEXT UNIQUE)'));
  for (const name of ['logged zqone', 'logged zqtwo']) database.prepare('INSERT INTO mark VALUES (?)').run(name);
  expect(database.prepare('SELECT name FROM mark WHERE name = ?').all('logged zqtwo')).toEqual([
    { name: 'logged zqtwo' },
  ]);
  database.close();
  expect(readFileSync(path, 'latin1')).not.toMatch(/zqone|zqtwo/);
});
