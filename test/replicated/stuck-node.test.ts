import { expect, it } from 'vitest';
import { defineSystem, explore } from '../../src/library/node.ts';
import { program } from '../programs/node/programs.ts';

/** Every start prints the same two lines, so neither is news. After a restart the node stays between them. */
const NODE = `import fs from 'node:fs'; import { createServer } from 'node:http';
  const isStuck = fs.existsSync('started'), values = [];
  fs.writeFileSync('started', '');
  console.log('mode: catching up');
  if (!isStuck) console.log('mode: serving');
  createServer(({ url }, response) => {
    if (url.startsWith('/add/')) values.push(url.slice(5));
    response.end(JSON.stringify(url === '/state' ? { commit_number: isStuck ? 0 : 7 } : values));
  }).listen(80);`;
const ADAPTER = `const call = async (path) => (await fetch('http://a/' + path)).json();
  export const add = ({ value }) => call('add/' + value), list = () => call('list');`;

it('the steps of a stuck node have its last line, even if that is no error and not new', async () => {
  const system = defineSystem({
    services: { a: program(NODE), b: program(NODE) },
    workload: { kind: 'set', adapter: program(ADAPTER), clients: 1, burstMax: 0 },
    state: { port: 80, path: '/state', read: ({ json }) => json },
    strikes: [{ fault: 'process.crash', host: 'b', atMs: 500 }],
    ...{ faults: [], finalRestart: false, http: 'portable', durationMs: 1_000, timeoutMs: 2_000 },
  });
  const { message } = await explore(system, { seeds: 1, shrinkRuns: 1, shrinkMs: 180_000, reports: false }).catch(
    (error) => error,
  );
  expect(message).toMatch(/ b: "mode: catching up"\n.*b has committed 0 of 7/s);
  expect(message).not.toMatch(/^ +on b$/m);
});
