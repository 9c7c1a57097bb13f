import { expect, it } from 'vitest';
import { printedBy, runTree } from './trees.ts';

const ADDON = 'the native addon node_modules/p/build/p.node';
const REQUIRE = "require('./build/p.node')";
const packageOf = (index: string) => ({ 'node_modules/p/index.js': index, 'node_modules/p/build/p.node': '' });

/** The ways in which packages load their addons. */
const PACKAGES = {
  directly: packageOf(`module.exports = ${REQUIRE}`),
  'into a class': packageOf(`const { Image } = ${REQUIRE}; class Own extends Image {}; Own.prototype.size = 1;
    Image.prototype.extra = () => {}; exports.resize = require('util').promisify(Image.resize.bind(Image))`),
  'with an error of its own': packageOf(`try { module.exports = ${REQUIRE} } catch { throw new Error('no binding') }`),
  'and calls it at once': packageOf(`const p = ${REQUIRE}; p.init(); exports.resize = p.resize`),
  'and copies its exports': packageOf(`module.exports = { ...${REQUIRE} }`),
  'for another platform': { 'node_modules/p/index.js': `module.exports = ${REQUIRE}` },
};

it.each(Object.entries(PACKAGES))('an addon that a package loads %s fails only when it is used', async (_, files) => {
  const main = "const p = require('p'); console.log('loaded');\n";
  const unused = await runTree({ 'main.cjs': main, ...files });
  expect([unused.verdict, unused.logs('c')]).toEqual(['passed', ['loaded']]);
  expect(unused.caveats).toContainEqual(expect.stringContaining(`A placeholder stood for ${ADDON}.`));
  await expect(runTree({ 'main.cjs': `${main}p.resize()`, ...files })).rejects.toThrow(
    new RegExp(`^main.cjs:2 via node_modules/p/index.js:\\d: ${ADDON} is not simulated`),
  );
});

it.each([
  ['an import', "import p, { resize } from 'p'; import * as all from 'p'; all.default;"],
  ['an awaited import()', "const { default: { resize } } = await import('p');"],
])('%s gets the placeholder too, whose error can be caught', async (_, start) => {
  const main = `${start} try { resize() } catch ({ code }) { console.log(code) }`;
  expect(await printedBy({ 'main.mjs': main, ...PACKAGES['with an error of its own'] })).toEqual(['ERR_NOT_SIMULATED']);
});

it.each([
  ['main.cjs', "try { require('p') } catch { console.log('does without') }"],
  ['main.cjs', "const load = () => require('p'); try { load() } catch { console.log('does without') }"],
  ['main.cjs', "(async () => require('p'))().catch(() => console.log('does without'))"],
  ['main.cjs', "Promise.resolve().then(() => require('p')).catch(() => console.log('does without'))"],
  ['main.mjs', "await import('p').catch(() => console.log('does without'))"],
  ['main.mjs', "try { await import('p') } catch { console.log('does without') }"],
  ['main.ts', "enum A { B }\ntry {\n require('p') } catch { console.log('does without') }"],
])('code that can fall back still gets the error of loading: %s %s', async (name, main) => {
  expect(await printedBy({ [name]: main, ...PACKAGES.directly })).toEqual(['does without']);
});

it('gives the placeholder while an unrelated import() waits for its turn', async () => {
  const main = "import('node:os').catch(() => {}); require('p'); console.log('loaded')";
  expect(await printedBy({ 'main.cjs': main, ...PACKAGES.directly })).toEqual(['loaded']);
});

it("a package's own mistake after it has done without an addon stays a crash", async () => {
  const { reason } = await runTree({
    'main.cjs': "require('q')",
    'node_modules/q/index.js': "require('p'); null.x",
    ...packageOf(`try { ${REQUIRE} } catch {}`),
  });
  expect(reason).toMatch(/^crash at /);
});
