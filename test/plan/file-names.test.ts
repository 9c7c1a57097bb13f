/** A file that a program names after a setting is published by its digest, and is still told from the others. */
import { realpathSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { areOneName } from '../../src/plan/name-digest.ts';
import { declareOpenedFile, declareSetting } from '../../src/plan/publishing/file-names.ts';
import { forgetTexts } from '../../src/plan/publishing/knowledge.ts';
import { declareSystem } from '../../src/plan/publishing/mode.ts';
import { publishedPlan } from '../../src/plan/publishing/scenario-texts.ts';
import { isUnderFunctionsOf } from '../../src/plan/site-words.ts';
import { Project } from '../../src/programs/node/loading/project.ts';
import { answerTo, publishedPath } from '../../src/runbooks/lookups.ts';
import { Decisions } from '../../src/sim/decisions.ts';
import { kindOfFile } from '../../src/system/faults/crash-points/sites.ts';
import { scratch } from '../support/scratch.ts';

beforeEach(() => {
  forgetTexts();
  vi.stubEnv('FIREDRILL_PUBLISH_TEXT', '');
  declareSystem('store', false);
});
afterEach(() => {
  vi.unstubAllEnvs();
  forgetTexts();
});

const kindOf = (path) => kindOfFile(`/app/${path}`, new Set());

it('keeps the names that only the code has, and replaces those of variables and of opened files', () => {
  const folder = scratch({ 'store.conf': 'password = Wombat-Quokka', 'store.js': "open('timeindex')" });
  declareSetting('--dir=data --user=numbatbilby');
  for (const name of ['store.conf', 'store.js']) declareOpenedFile(join(folder, name));
  expect(kindOf('data/1.timeindex')).toBe('data/*.timeindex');
  for (const name of ['numbatbilby.db', 'old-bilby', 'wombat-quokka.log'])
    expect(kindOf(`data/${name}`)).toMatch(/^data\/<name:[a-p]{4}>$/);
});

it('matches an accepted failure that has the name itself, and no other', () => {
  declareSetting('numbat bilby');
  const found = `write of ${kindOf('numbat.db')} in append`;
  expect(found).not.toContain('numbat');
  expect(isUnderFunctionsOf('write of numbat.db in append', found)).toBe(true);
  expect(isUnderFunctionsOf('write of bilby.db in append', found)).toBe(false);
});

it('lets an attestation notice a file that was absent, without naming it', () => {
  const root = realpathSync(scratch({ other: '' }));
  const imageOf = () => ({ project: new Project(root, []) });
  const lookup = `${publishedPath(imageOf(), '/app/quokka')} (looked for)`;
  expect(lookup).not.toContain('quokka');
  expect(answerTo(imageOf(), lookup)).toBe('missing');
  writeFileSync(join(root, 'quokka'), 'on');
  expect(answerTo(imageOf(), lookup)).toBe('file of 2 bytes');
});

it('lets a published plan decide about the same file, without naming it', () => {
  const file = '/app/data/9f3a77c1e0.quokka';
  const listed = {
    kind: 'sector',
    cause: 'power-loss',
    label: 'cut',
    host: 0,
    file,
    sector: 0,
    version: 1,
    fate: 'written',
  };
  const { decisions } = publishedPlan({ system: 'store', faults: [], decisions: [listed] });
  expect(JSON.stringify(decisions)).not.toMatch(/9f3a|quokka/);
  const followed = new Decisions(decisions, areOneName);
  const fateOf = (path) => followed.sector(0, 'power-loss', 'cut', 0, path, 0, 1, 'lost');
  expect([fateOf('/app/data/other'), fateOf(file)]).toEqual(['lost', 'written']);
  expect(followed.taken.map(({ decision }) => decision)).toEqual([listed]);
});
