import { join } from 'node:path';
import { expect, it } from 'vitest';
import { plant, printedBy } from './trees.ts';

/** The packages ask for their addons in this way. Neither the addons nor node-gyp-build exist here. */
const ASKS = "module.exports = require('node-gyp-build')(__dirname)";

it("bcrypt's addon gives the hash that the real one gives", async () => {
  const hash = '$2a$05$CCCCCCCCCCCCCCCCCCCCC.E5YPO9kmyuRGyh0XouQYb4YMJKvyOeW';
  const printed = await printedBy({
    'main.cjs': `const addon = require('bcrypt'), salt = addon.gen_salt_sync('b', 4, Buffer.alloc(16, 255))
      console.log(addon.encrypt_sync('U*U', '${hash.slice(0, 29)}'), salt, addon.compare_sync('U*V', '${hash}'))
      addon.compare('U*U', '${hash}', console.log); console.log(addon.get_rounds('${hash}'))`,
    'node_modules/bcrypt/index.js': ASKS,
  });
  expect(printed).toEqual([`${hash} $2b$04$999999999999999999999u false`, '5', 'undefined true']);
});

it("argon2's addon gives the hash of RFC 9106", async () => {
  const printed = await printedBy({
    'main.cjs': `const [password, salt, secret, data] = [32, 16, 8, 12].map((length, at) => Buffer.alloc(length, at + 1))
      require('argon2').hash({ password, salt, secret, data, hashLength: 32, m: 32, t: 3, p: 4, type: 2, version: 19 })
        .then((hash) => console.log(hash.toString('hex')))`,
    'node_modules/argon2/index.js': ASKS,
  });
  expect(printed).toEqual(['0d640df58d78766c08c037a34a8b53c9d01ef0452d75b65eb52520e96b01e659']);
});

it("argon2's addon has the constants that older versions of the package take from it", async () => {
  const printed = await printedBy({
    'main.cjs': `const { types, names, version, limits } = require('argon2')
      console.log(names[types.argon2id], version, Object.keys(limits).length)`,
    'node_modules/argon2/index.js': ASKS,
  });
  expect(printed).toEqual(['argon2id 19 0']);
});

it("pino's transports run in the program's own thread", async () => {
  const printed = await printedBy({
    'main.cjs': `const stream = new (require('pino'))({ filename: __dirname + '/transport.mjs', workerData: { prefix: '> ' } })
      stream.write('early'); stream.on('ready', () => { stream.write('late'); stream.end() }).on('close', () => console.log('closed'))`,
    'transport.mjs': `import { Writable } from 'node:stream'
      export default async ({ prefix }) => new Writable({ write(line, _, done) { console.log(prefix + line); done() } })`,
    'node_modules/pino/index.js': "module.exports = require('thread-stream')",
  });
  expect(printed).toEqual(['> early', '> late', 'closed']);
});

it('import-in-the-middle can replace what later imports get, and other hooks are unsupported', async () => {
  const printed = await printedBy({
    'main.mjs': `import { register } from 'node:module'
      register('import-in-the-middle/hook.mjs', import.meta.url); await import('./app.mjs')
      try { register('./own-hooks.mjs', import.meta.url) } catch (error) { console.log(error.code) }`,
    'app.mjs': "import { query } from 'driver'; import * as os from 'os'; console.log(query(), os.platform())",
    'node_modules/driver/index.js': "export const query = () => 'rows'",
    'node_modules/import-in-the-middle/hook.mjs': '',
    'node_modules/import-in-the-middle/lib/register.js': `exports.register = (url, namespace, set) => {
      for (const name of ['query', 'platform']) set[name]?.(() => 'traced ' + namespace[name]())
    }`,
  });
  expect(printed).toEqual(['traced rows traced linux', 'ERR_NOT_SIMULATED']);
});

it('a substitute answers a computed request, and an import of any name', async () => {
  const stub = join(plant({ 'stub.cjs': 'module.exports = { resize: () => 1 }' }), 'stub.cjs');
  const main = "import { resize } from 'sharp'; console.log(resize(), (await import('sh' + 'arp')).default.resize())";
  expect(await printedBy({ 'main.mjs': main }, { substitutes: { sharp: stub } })).toEqual(['1 1']);
});
