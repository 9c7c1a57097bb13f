import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { describe, expect, it } from 'vitest';
import { systemOf } from '../../../../src/commands/explore/seeds.ts';
import { defineSystem } from '../../../../src/library/node.ts';
import { runAlone } from '../programs.ts';
import { expectLikeNode, plant, printedBy, runTree } from './trees.ts';

const LIST = "console.log(require('fs').readdirSync('.').join())";

describe("the project's folder", () => {
  it('is at /app, without secrets, reports and what `exclude` names', async () => {
    const tree = {
      'src/main.js': `${LIST}; console.log(__filename, require('./reports'), require('fs').readdirSync('logs').join())`,
      'src/reports/index.js': "module.exports = 'code'",
      ...{ 'package.json': '{}', '.env': '', '.env.local': '', '.prettierrc': '', 'reports/runs/a.json': '' },
      ...{ 'data/left.db': '', 'logs/a.log': '', 'logs/keep': '' },
    };
    expect(await printedBy(tree, { exclude: ['data/', '**/*.log'] })).toEqual([
      '.prettierrc,logs,package.json,src',
      '/app/src/main.js code keep',
    ]);
  });

  it('is the folder that `root` names', async () => {
    const tree = { 'api/main.js': `${LIST}; console.log(__dirname)`, 'api/package.json': '{}', 'config.yml': '' };
    const root = plant(tree);
    expect((await runTree(tree, { root }, root)).logs('c')).toEqual(['api,config.yml', '/app/api']);
    await expect(runTree(tree, { root: join(root, 'absent') }, root)).rejects.toThrow(/cannot read the root .*absent/);
  });

  it('is all of the real machine that a program finds', async () => {
    const root = plant({ 'outside.json': '1', 'api/package.json': '{}', 'api/link.json': '-> ../outside.json' });
    const source = `const path = ${JSON.stringify(join(root, 'outside.json'))}
      for (const name of [path, './link.json', ['..', 'outside.json'].join('/')]) {
        try { require(name) } catch (error) { console.log(error.code, require('fs').existsSync(name)) }
      }`;
    const { logs } = await runAlone(join(plant({ 'api/main.js': source }, root), 'api/main.js'));
    expect(logs('c')).toEqual(Array(3).fill('MODULE_NOT_FOUND false'));
  });

  it('lies below `files` and what the program writes, and is never changed', async () => {
    const root = plant({
      'main.js': `const fs = require('fs')
        fs.appendFileSync('data/log', ' more'); fs.writeFileSync('made.js', 'module.exports = "made"')
        console.log(fs.readFileSync('data/log', 'utf8'), require('./config'), require('./made'), fs.readFileSync('.env', 'utf8'))
        try { require('./gone') } catch (error) { console.log(error.code) }`,
      ...{ 'config.js': 'module.exports = "real"', 'gone.js': '', 'data/log': 'old', '.env': 'named' },
    });
    const before = readdirSync(root);
    const files = {
      'config.js': 'module.exports = "given"',
      'gone.js': null,
      '.env': pathToFileURL(join(root, '.env')),
    };
    const entry = join(root, 'main.js');
    expect((await runAlone(entry, { clients: { c: { entry, files } } })).logs('c')).toEqual([
      'old more given made named',
      'MODULE_NOT_FOUND',
    ]);
    expect([readdirSync(root), readFileSync(join(root, 'data/log'), 'utf8')]).toEqual([before, 'old']);
  });

  it('lets a program remove and rename its files, in the simulation', () =>
    expectLikeNode({
      'main.js': `const fs = require('fs'), list = (path) => console.log(fs.readdirSync(path).join())
        const attempt = (call) => { try { call() } catch (error) { console.log(error.code) } }
        attempt(() => fs.rmdirSync('a')); attempt(() => fs.mkdirSync('a')); attempt(() => fs.statSync('a/x/y'))
        fs.renameSync('a', 'b'); list('b/deep'); fs.unlinkSync('b/x'); list('b'); fs.rmSync('c', { recursive: true })
        fs.writeFileSync('new', 'new'); fs.renameSync('new', 'old'); list('.'); console.log(fs.readFileSync('old', 'utf8'))
        attempt(() => fs.readFileSync('a/x')); fs.mkdirSync('c'); list('c')`,
      ...{ 'a/x': '', 'a/deep/y': '', 'c/z': '', old: 'old' },
    }));

  it('also shows `files` beside the entry file', async () => {
    const source =
      "for (const from of ['.', __dirname]) console.log(require('fs').readFileSync(from + '/given.txt', 'utf8'))";
    const entry = join(plant({ 'src/main.js': source, 'package.json': '{}' }), 'src/main.js');
    const { logs } = await runAlone(entry, { clients: { c: { entry, files: { 'given.txt': 'given' } } } });
    expect(logs('c')).toEqual(['given', 'given']);
  });
});

it('the digest leaves out a firedrill that is not in node_modules', async () => {
  const digestOf = async (library: string) => {
    const root = plant({
      'package.json': JSON.stringify({ name: 'firedrill', type: 'module', exports: { './node': './library.js' } }),
      'main.ts': "import type { Request } from 'firedrill/node';",
      'library.js': library,
    });
    const entry = join(root, 'main.ts');
    return (await systemOf(defineSystem({ services: { s: entry }, clients: { c: entry } }))).digest;
  };
  expect(await digestOf('1')).toBe(await digestOf('2'));
});

it('the digest follows the code, and not the folder that it is in', async () => {
  const digestOf = async (lazy: string) => {
    const root = plant({ 'main.mjs': "export const later = () => import('./lazy.mjs')", 'lazy.mjs': lazy });
    const entry = join(root, 'main.mjs');
    return (await systemOf(defineSystem({ services: { s: entry }, clients: { c: entry } }))).digest;
  };
  expect(await digestOf('1')).toBe(await digestOf('1'));
  expect(await digestOf('1')).not.toBe(await digestOf('2'));
});

describe('a project that cannot be loaded has no verdict', () => {
  it.each([
    [{ 'main.mjs': '\nimport "absent"' }, /^main.mjs:2: Cannot find package 'absent'.*install the package/s],
    [{ 'main.cjs': '\nrequire("./absent")' }, /^main.cjs:2: Cannot find module '.\/absent'/],
    [{ 'main.cjs': 'require("./lib/a")', 'lib/a.js': '\n\nlet let' }, /^lib\/a.js:3: .*fix the syntax error/s],
    [{ 'main.mjs': '\nexport const' }, /^main.mjs:2: /],
    [{ 'main.ts': '// é\nconst a: = 1' }, /^main.ts:2: /],
    [{ 'main.ts': 'type A = 1\n\nimport { b } from "./a.mjs"; b()', 'a.mjs': '' }, /^main.ts:3: .* export named 'b'/],
    [{ 'main.ts': '', 'tsconfig.json': '{,' }, /tsconfig.json/],
  ])('%j', (tree, message) => expect(runTree(tree)).rejects.toThrow(message));

  it('but a data file that is missing is a finding', async () =>
    expect((await runTree({ 'main.cjs': 'require("./state.json")' })).reason).toMatch(/^crash at main.cjs:1/));
});

describe('what is not simulated', () => {
  const probing = {
    'main.cjs': "try { require('child_process').execSync('true') } catch {}\ntry { require('addon') } catch {}",
    'node_modules/addon/index.js': "require('./build/addon.node')",
    'node_modules/addon/build/addon.node': '',
  };
  const addon = {
    what: 'the native addon node_modules/addon/build/addon.node',
    site: 'main.cjs:2 via node_modules/addon/index.js:1',
  };

  it('is listed in the result', async () => {
    const { verdict, unsupported } = await runTree(probing);
    expect(verdict).toBe('passed');
    expect(unsupported).toHaveLength(2);
    expect(unsupported).toEqual(
      expect.arrayContaining([{ what: 'child_process.execSync', site: 'main.cjs:1' }, addon]),
    );
  });

  it("is an error with unsupported: 'error', which names every use", () =>
    expect(runTree(probing, { unsupported: 'error' })).rejects.toThrow(
      /^main.cjs:1: child_process.*\nmain.cjs:2 via .*native addon/,
    ));

  it.each([
    'throw new Error(`cannot start: $' + '{error.message}`)',
    'console.error(error); console.log("shutting down"); process.exit(1)',
  ])('leaves no verdict when the program gives up: %s', (handler) =>
    expect(
      runTree({ ...probing, 'main.cjs': `\ntry { require('addon') } catch (error) { ${handler} }` }),
    ).rejects.toThrow(`${addon.site}: ${addon.what} is not simulated`),
  );

  it('is named when a package replaces the error with its own', () =>
    expect(
      runTree({
        ...probing,
        'main.cjs': "require('addon').resize()",
        'node_modules/addon/index.js': "try { require('./build/addon.node') } catch {}\nthrow new Error('no binding')",
      }),
    ).rejects.toThrow(/^main.cjs:1 via node_modules\/addon\/index.js:1: the native addon/));

  it('does not hide a later crash', async () => {
    const { reason } = await runTree({ ...probing, 'main.cjs': `${probing['main.cjs']}\nnull.x` });
    expect(reason).toMatch(/^crash at main.cjs:3/);
  });
});
