import { execFileSync } from 'node:child_process';
import { realpathSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, it } from 'vitest';
import { plant, runTree } from './trees.ts';

const LIBRARY = new URL('../../../../src/library/node.ts', import.meta.url);

it('a debugger finds the real files, and the run stays the same', async () => {
  const tree = {
    'main.ts': "import { twice } from './lib.mjs';\ninterface A {}\nconsole.log(twice(2), import.meta.url);",
    'lib.mjs': "import 'node:os'\nexport function twice(n) {\n  return 2 * n\n}",
  };
  const root = realpathSync(plant(tree));
  const urlOf = (name: string) => pathToFileURL(join(root, name)).href;
  const script = `import { Session } from 'node:inspector'; import { defineSystem, replay } from '${LIBRARY}'
    const session = new Session(), seen = {}
    session.connect()
    session.on('Debugger.scriptParsed', ({ params: { url, sourceMapURL } }) => {
      if (url.endsWith('/app/main.ts')) seen.sources = JSON.parse(atob(sourceMapURL.split(',')[1])).sources
    })
    session.on('Debugger.paused', ({ params }) => { seen.stop = params.callFrames[0].functionName; session.post('Debugger.resume') })
    session.post('Debugger.enable'); session.post('Debugger.setBreakpointByUrl', { url: '${urlOf('lib.mjs')}', lineNumber: 2 })
    const run = await replay(defineSystem({ services: { s: 'idle.mjs' }, clients: { c: 'main.ts' }, faults: [] }), 1)
    console.log(JSON.stringify({ ...seen, hash: run.hash, printed: run.logs('c') }))`;
  plant({ 'debug.mjs': script, 'idle.mjs': '' }, root);
  const output = execFileSync(process.execPath, ['--inspect=127.0.0.1:0', 'debug.mjs'], {
    cwd: root,
    encoding: 'utf8',
    stdio: 'pipe',
  });
  const { hash, logs } = await runTree(tree, {}, root);
  expect(JSON.parse(output)).toEqual({ sources: [urlOf('main.ts')], stop: 'twice', hash, printed: logs('c') });
});
