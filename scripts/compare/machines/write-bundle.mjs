// Runs seed 1 of the config in the present folder, and writes its bundle with a pack to reports/runs, whatever the verdict.
import { readFileSync } from 'node:fs';
import { bundleOf, writeBundle } from '../../../dist/campaign/bundles/bundle.js';
import { addSystems, findConfig, readConfig } from '../../../dist/campaign/config.js';
import { systemOf } from '../../../dist/engine/systems/known.js';
import { runSeed } from '../../../dist/explore/seeds.js';

const { version } = JSON.parse(readFileSync(new URL('../../../package.json', import.meta.url), 'utf8'));
const [defined] = await readConfig(findConfig());
await addSystems([defined]);
const { result } = await runSeed(systemOf(defined.name), 1, false);
writeBundle('reports/runs/bundle.json', bundleOf(result, { firedrill: version, node: process.version }));
process.exit();
