import { it } from 'vitest';
import { expectLikeNode, type Tree } from './trees.ts';

const TELL = 'const tell = (error) => console.log(error.name, error.code);';

const TREES: Record<string, Tree> = {
  'live bindings, and variables that hide an import': {
    'main.mjs': `import count, { n, bump, Box, tag, self } from './a.mjs'
      import * as all from './a.mjs'
      bump()
      console.log(n, all.n, count(), { n }, new Box(n).v, new all.Box(2).v, new Box.Inner().v, tag\`x\${n}\`, self())
      console.log(((n) => n)(7), (function (a = n) { var n = 8; return [a, n] })(), { n: 3 }.n, { [n]: 4 })
      { let n = 5; console.log(n) }
      try { throw 6 } catch (n) { console.log(n) }
      for (const n of [9]) console.log(n)
      switch (n) { case 1: let n = 10; console.log(n) }
      n: for (;;) break n
      console.log(class n { static n = typeof n; n() {} }.n, (function n() { return typeof n })(), this)
      for (const set of [() => { n = 1 }, () => n++, () => ({ n } = {}), () => ({ n = 2 } = {}), () => ([n] = [1])])
        try { set() } catch (error) { console.log(error.message) }
      const { a = n, n: b } = { n: 11 }
      console.log(a, b, Object.keys(all), String(all[Symbol.toStringTag]), typeof require, typeof __dirname)`,
    'a.mjs': `export let n = 0; export const bump = () => n++, tag = (s, v) => s[0] + v
      export function self() { return this }
      export class Box { static Inner = class { v = 'inner' }; constructor(v) { this.v = v } }
      export default () => n`,
  },
  'every form of export': {
    'main.mjs': `#!/usr/bin/env node
      import * as all from './all.mjs'; import f from './f.mjs'; import c from './c.mjs'; import g from './g.mjs'
      import { 'a b' as spaced } from './all.mjs'
      console.log(Object.keys(all), all.x, all.whole.y, f.name, c.name, g.name, spaced, all.again === f)`,
    'all.mjs': `export * from './x.mjs'; export * from './y.mjs'; export * as whole from './y.mjs'
      import f from './f.mjs'; export { f as again }; export { default as c } from './c.mjs'
      const s = 's'; export { s as 'a b' }; export const { p, q: [r] } = { p: 1, q: [2] }`,
    'x.mjs': "export const x = 1, both = 1; export default 0; export * from './all.mjs'",
    'y.mjs': 'export const y = 2, both = 2',
    'f.mjs': 'export /* c */ default async function* /* ( */ () {}',
    'c.mjs': 'export default class {}\n[1].map(String)',
    'g.mjs': 'export default (function () {});',
  },
  cycles: {
    'main.mjs':
      "import './b.mjs'; export function early() { return 'hoisted' } export const late = 1; console.log('main')",
    'b.mjs': `import { early, late } from './main.mjs'; ${TELL}
      console.log(early()); try { late } catch (error) { tell(error) } setTimeout(() => console.log(late))`,
  },
  'the order of top-level await': {
    'main.mjs': "import './p.mjs'; import './b.mjs'; import './q.mjs'; import './c.cjs'; console.log('main')",
    'p.mjs': "import './slow.mjs'; console.log('p')",
    'q.mjs': "import './slow.mjs'; import './quick.mjs'; import './main.mjs'; console.log('q')",
    'slow.mjs':
      "console.log('slow begins'); await new Promise((done) => setTimeout(done, 5)); console.log('slow ends')",
    'quick.mjs': "for await (const each of [1]) console.log('quick', each)",
    'b.mjs': "console.log('b')",
    'c.cjs': "console.log('c')",
  },
  'errors of import()': {
    'main.mjs': `${TELL}
      for (const name of ['./named.mjs', './builtin.mjs', './common.mjs', './throws.mjs', './throws.mjs', './rejects.mjs', './rejects.mjs', './bad.mjs',
        './a', './folder', 'absent', 'p/hidden.js', './data.json', 'node:absent'])
        await import(name).then(() => console.log(name), tell)`,
    'named.mjs': "import { b } from './a.js'; console.log('must not run')",
    'builtin.mjs': "import { nope } from 'node:fs'",
    'common.mjs': "import { b } from './computed.cjs'",
    'computed.cjs': "exports['b'.trim()] = 1",
    'a.js': 'export const a = 1',
    'throws.mjs': "console.log('once'); throw new RangeError()",
    'rejects.mjs': 'await 1; throw new URIError()',
    'bad.mjs': 'export {',
    'data.json': '1',
    'folder/index.js': '',
    'node_modules/p/package.json': '{"exports": {}}',
    'node_modules/p/hidden.js': '',
  },
  'ES modules and CommonJS in each other': {
    'main.cjs': `${TELL}
      console.log(require('./a.mjs').__esModule, require('./a.mjs').default, require('./a.mjs') === require('./a.mjs'), require('./as.mjs'))
      try { require('./waits.mjs') } catch (error) { tell(error) }
      import('./user.mjs').then(() => import('./waits.mjs')).then(({ w }) => console.log(w))
        .then(() => new Function('name', 'return import(name)')('./a.mjs')).then((a) => console.log(a.default))
        .then(() => eval('import("./a.mjs")')).then((a) => console.log(a.default, (() => {}).constructor === Function))`,
    'a.mjs': 'export default 1',
    'as.mjs': "const it = 'whole'; export { it as 'module.exports' }",
    'waits.mjs': 'export const w = await 2',
    'user.mjs': `import whole, { a, b } from './common.cjs'; import data from './data.json' with { type: 'json' }
      whole.a = 5; console.log(whole.default, a, b, data)`,
    'common.cjs':
      "exports.__esModule = true; exports.default = 'd'; exports.a = 1; __exportStar(require('./more.cjs'), exports); function __exportStar(from, to) { Object.assign(to, from) }",
    'more.cjs': 'exports.b = 2',
    'data.json': '{"j": 1}',
  },
  'import.meta, queries and data URLs': {
    'main.mjs': `import { createRequire, syncBuiltinESMExports } from 'node:module'; import path, { relative, sep } from 'node:path'
      const short = (url) => url.replace(new URL('.', import.meta.url), '')
      console.log(short(import.meta.url), relative(import.meta.dirname, import.meta.filename), short(import.meta.resolve('./none')), import.meta.resolve('fs'))
      for (const name of ['./a b.mjs', './a%20b.mjs', './a b.mjs?v=2']) console.log(short((await import(name)).url))
      console.log((await import('data:text/javascript,export default 4')).default, createRequire(import.meta.url)('./c.cjs'))
      console.log(path.sep === sep, syncBuiltinESMExports())`,
    'a b.mjs': "export const { url } = import.meta; console.log('runs')",
    'c.cjs': 'module.exports = 3',
  },
  'exports, imports and conditions': {
    'main.js': `import p from 'p'; import sub from 'p/sub/x'; import own from '#own'; import self from 'me/own'
      import { createRequire } from 'module'; console.log(p, sub, own, self, createRequire(import.meta.url)('p'))`,
    'package.json':
      '{"name": "me", "type": "module", "imports": {"#own": "./own.js"}, "exports": {"./own": "./own.js"}}',
    'own.js': "export default 'own'",
    'node_modules/p/package.json':
      '{"exports": {".": {"import": "./i.mjs", "require": "./r.js"}, "./sub/*": {"node": "./*.js"}}}',
    'node_modules/p/i.mjs': "export default 'imported'",
    'node_modules/p/r.js': "module.exports = 'required'",
    'node_modules/p/x.js': "module.exports = 'x'",
  },
  'CommonJS, from an entry file without an extension': {
    serve: `#!/usr/bin/env node
      const fs = require('fs'), { relative, join } = require('path'); ${TELL}
      console.log(require.main === module, module.id, this === exports, (function () { return typeof this })())
      for (const name of fs.readdirSync(join(__dirname, 'plugins'))) console.log(require('./plugins/' + name))
      try { require(['not', 'there'].join('-')) } catch (error) { tell(error); console.log(error.message.split('\\n')[0]) }
      console.log(relative(__dirname, require.resolve('./lib')), require('./lib'), module.children.length)
      delete require.cache[require.resolve('./lib')]; console.log(require('./lib/'))
      console.log(relative(__dirname, require.resolve('q', { paths: [join(__dirname, 'lib')] })))
      module.paths.push(join(__dirname, 'lib/node_modules')); console.log(require('q'))
      for (const _ of [1, 2]) try { require('./throws') } catch (error) { tell(error) }
      return`,
    'plugins/a.js': "module.exports = require('fs').readFileSync(__dirname + '/../lib/t.txt', 'utf8')",
    'plugins/b.json': '\ufeff[1]',
    'lib/t.txt': 'text',
    'lib/index.js': 'module.exports = globalThis.loads = (globalThis.loads ?? 0) + 1',
    'lib/node_modules/q.js': "module.exports = 'q'",
    'throws.js': "console.log('again'); null.x",
  },
  'the hooks that instrumentation and compilers patch': {
    'main.cjs': `const Module = require('module'), fs = require('fs'), { require: before } = Module.prototype, { _load, _resolveFilename } = Module
      Module.prototype.require = function (name) { console.log('require', name); return before.call(this, name) }
      Module._load = (name, ...rest) => (name === 'made-up' ? 'made' : _load(name, ...rest))
      Module._resolveFilename = (name, ...rest) => _resolveFilename(name.replace('@', './'), ...rest)
      require.extensions['.txt'] = (module, file) => module._compile('module.exports = ' + fs.readFileSync(file, 'utf8').length, file)
      console.log(require('@a'))`,
    'a.js': "module.exports = [require('made-up'), require('./t.txt'), typeof require('node:os')]",
    't.txt': 'four',
  },
  'module.registerHooks': {
    'main.mjs': `import { createRequire, registerHooks } from 'node:module'; ${TELL}
      const hooks = registerHooks({
        resolve: (name, context, next) => (name === 'made:up' ? { url: name, shortCircuit: true } : next(name.replace('~', '.'), context)),
        load(url, context, next) {
          if (url === 'made:up') return { format: 'module', source: 'export default import.meta.url', shortCircuit: true }
          const loaded = next(url, context)
          return url.startsWith('file:') ? { ...loaded, source: String(loaded.source).replace('old', loaded.format) } : loaded
        },
      })
      console.log((await import('made:up')).default, (await import('~/a.mjs')).default, createRequire(import.meta.url)('~/b.cjs'))
      await import('absent').catch(tell); hooks.deregister(); await import('~/c.mjs').catch(tell)`,
    'a.mjs': "import 'node:os'; export default 'old'",
    'b.cjs': "module.exports = 'old'",
    'c.mjs': '',
  },
  "a workspace with pnpm's links": {
    'apps/api/main.js': `const fs = require('fs')
      console.log(require('lib'), require('dep'), require('hoisted'), require('../../shared/s.js'), require('lib/package.json').name)
      console.log(fs.readFileSync(__dirname + '/node_modules/lib/asset.txt', 'utf8'))`,
    'apps/api/package.json': '{"name": "api"}',
    'apps/api/node_modules/lib': '-> ../../../packages/lib',
    'apps/api/node_modules/dep': '-> ../../../node_modules/.pnpm/dep@1/node_modules/dep',
    'packages/lib/package.json': '{"name": "lib"}',
    'packages/lib/index.js':
      "module.exports = [require('dep'), require('./in' + 'ner'), require('fs').readFileSync(__dirname + '/asset.txt', 'utf8')]",
    'packages/lib/inner.js': "module.exports = 'inner'",
    'packages/lib/asset.txt': 'asset',
    'packages/lib/node_modules/dep': '-> ../../../node_modules/.pnpm/dep@1/node_modules/dep',
    'node_modules/.pnpm/dep@1/node_modules/dep/index.js':
      "console.log('dep loads once'); module.exports = require('peer')",
    'node_modules/.pnpm/dep@1/node_modules/peer': '-> ../../peer@1/node_modules/peer',
    'node_modules/.pnpm/peer@1/node_modules/peer/index.js': "module.exports = 'peer'",
    'node_modules/hoisted/index.js': "module.exports = 'hoisted'",
    'shared/s.js': "module.exports = 'shared'",
  },
  'a caught thenable': {
    'main.mjs': `const query = { then: (ok, no) => Promise.reject(new Error('duplicate key')).then(ok, no) }
      try { await query } catch { console.log('caught') }`,
  },
};

it.each(Object.keys(TREES))('loads as Node does: %s', (name) =>
  expectLikeNode(TREES[name]!, {}, name === 'errors of import()'),
);

it('preloads what NODE_OPTIONS names', () =>
  expectLikeNode(
    {
      'main.cjs': "console.log('main')",
      'r.cjs': "console.log('r', require.main)",
      'i.mjs': "await 0; console.log('i')",
    },
    { NODE_OPTIONS: '--import=./i.mjs --require ./r.cjs' },
  ));
