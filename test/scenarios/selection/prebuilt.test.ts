import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { SCENARIO_ROOT } from '../../../src/scenarios/format/files.ts';
import { scenarioFiles } from '../../../src/scenarios/format/load.ts';
import { prebuild, shippedLoader } from '../../../src/scenarios/selection/prebuilt.ts';

function replaceIn(file: string, old: RegExp, text: string): void {
  writeFileSync(file, readFileSync(file, 'utf8').replace(old, text));
}

test('a scenario comes from the build until its file changes', () => {
  const folder = mkdtempSync(join(tmpdir(), 'firedrill-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'scn3-clock.yaml');
  const built = join(folder, 'built.json');
  copyFileSync(`${SCENARIO_ROOT}kimberlite/scn3-clock.yaml`, file);
  prebuild([file], built);
  replaceIn(built, /"severity":"P\d"/, '"severity":"built"');
  expect(shippedLoader(built)(file).severity).toBe('built');

  replaceIn(file, /^severity: .*/m, 'severity: P9');
  expect(() => shippedLoader(built)(file)).toThrow('is not P0 to P4');
  prebuild([file], built);
  expect(() => shippedLoader(built)(file)).toThrow('is not P0 to P4');
});

test('every scenario is the same from the build as from its file', () => {
  const files = scenarioFiles(SCENARIO_ROOT);
  expect(files.map(shippedLoader('dist/scenarios/selection/prebuilt.json'))).toEqual(
    files.map(shippedLoader('no-such-build.json')),
  );
});
