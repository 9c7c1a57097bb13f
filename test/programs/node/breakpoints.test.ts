import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { userProject } from '../../support/user-project.ts';

// The test is its own debugger. It maps a line of the TypeScript file through the source map, as an editor does.
const TEST = `import { Session } from 'node:inspector';
import { SourceMap } from 'node:module';
import { explore } from 'firedrill/node';
const session = new Session();
session.connect();
session.on('Debugger.scriptParsed', ({ params: { scriptId, sourceMapURL, endLine } }) => {
  if (!sourceMapURL?.startsWith('data:')) return;
  const payload = JSON.parse(Buffer.from(sourceMapURL.split(',')[1], 'base64'));
  if (payload.sources[0] !== new URL('./service.ts', import.meta.url).href) return;
  const map = new SourceMap(payload);
  const lineNumber = [...Array(endLine).keys()].find((line) => map.findEntry(line, 99).originalLine === 5);
  session.post('Debugger.setBreakpoint', { location: { scriptId, lineNumber } });
});
session.on('Debugger.paused', ({ params: { callFrames: [{ callFrameId }] } }) => {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 200);
  const expression = 'Date.now() - before + " ms, " + order.id';
  session.post('Debugger.evaluateOnCallFrame', { callFrameId, expression }, (_, { result }) => console.log(result.value));
  session.post('Debugger.resume');
});
session.post('Debugger.enable');
await explore(new URL('./firedrill.config.ts', import.meta.url)).catch((error) => console.log(error.message));`;

it("a breakpoint in the user's TypeScript stops a replayed seed once, and virtual time stands still", () => {
  const cwd = userProject({
    'a.test.mjs': TEST,
    'service.ts':
      'interface Order {\n  id: number;\n}\nconst order: Order = { id: 7 };\nconst before = Date.now();\nconsole.log(order);\n',
    'firedrill.config.ts': `import { defineSystem } from 'firedrill/node';
export default defineSystem({ services: { s: './idle.mjs' }, clients: { c: './service.ts' }, faults: [], atEnd: ({ fail }) => fail('late') });`,
    'idle.mjs': '',
  });
  const options = { cwd, env: { FIREDRILL_SEED: '3' }, encoding: 'utf8' } as const;
  const { stdout, stderr } = spawnSync(process.execPath, ['--inspect=127.0.0.1:0', 'a.test.mjs'], options);
  // Once in the run without faults that every system begins with.
  expect(stdout, stderr).toBe('0 ms, 7\n0 ms, 7\nseed 3 fails: late\n');
});
