// Runs seed 1 of the config in the present folder, and writes its bundle with a pack to reports/runs, whatever the verdict.
import { readFileSync } from 'node:fs';

const built = (path) => import(new URL(`../../../dist/${path}.js`, import.meta.url));
const { bundleOf, writeBundle } = await built('campaign/storage/bundles/bundle');
const { addSystems, findConfig, readConfig } = await built('campaign/config');
const { systemOf } = await built('engine/systems/known');
const { runSeed } = await built('commands/explore/seeds');
const { version } = JSON.parse(readFileSync(new URL('../../../package.json', import.meta.url), 'utf8'));
const [defined] = await readConfig(findConfig());
await addSystems([defined]);
const { result } = await runSeed(systemOf(defined.name), 1, false);
writeBundle('reports/runs/bundle.json', bundleOf(result, { firedrill: version, node: process.version }));
process.exit();
