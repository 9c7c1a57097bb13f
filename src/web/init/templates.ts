/** The files that `init` writes. What comes from the project enters them as a string literal, never as code. */
import { readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { CONFIG, packagedCommand, quoted } from '../../system/project/names.ts';
import type { Answers } from './answers.ts';

export const CLIENT = 'firedrill.client.mjs';
export const STAND_IN = 'firedrill.stand-in.cts';

export const STAND_IN_TEXT = `// @ts-nocheck
// Stands in for packages that cannot run in the simulation. Whatever a program asks of it, it does nothing and returns itself.
const nothing = new Proxy(function standIn() {}, {
  get: (_, key) => (key === 'then' ? undefined : key === Symbol.toPrimitive ? () => '' : nothing),
  apply: () => nothing,
  construct: () => nothing,
});

module.exports = nothing;
`;

/** A client to begin with, which only reads these paths. */
export function clientText(paths: readonly string[]): string {
  const calls = (paths.length > 0 ? paths : ['/']).map((path) => `  await call('GET', ${quoted(path)});`);
  return `// What your users do. firedrill runs this on a simulated host while it injects faults into the service.
// Edit it: log in, create data, read it back, and use node:assert on the answers.
import { setTimeout as sleep } from 'node:timers/promises';

async function visit() {
${calls.join('\n')}
}

/** Resolves with the status and the body. A fault may break any request: the status is then 0. */
async function call(method, path, body, headers = {}) {
  try {
    const response = await fetch(process.env.BASE_URL + path, {
      method,
      headers: body === undefined ? headers : { 'content-type': 'application/json', ...headers },
      body: JSON.stringify(body),
      redirect: 'manual',
      // Longer than the checks wait for an answer, so that they see a request that hangs.
      signal: AbortSignal.timeout(180_000),
    });
    const text = await response.text();
    console.log(response.status, method, path);
    const isJson = text !== '' && response.headers.get('content-type')?.includes('json');
    return { status: response.status, body: isJson ? JSON.parse(text) : text };
  } catch (error) {
    console.log(0, method, path, error.cause?.code ?? error.name);
    return { status: 0, body: undefined };
  }
}

// Wait until the service listens.
for (let pauseMs = 50; (await call('HEAD', '/')).status === 0; pauseMs = Math.min(2 * pauseMs, 30_000)) await sleep(pauseMs);

// Two users at the same time, three visits each.
await Promise.all(
  [1, 2].map(async () => {
    for (let round = 0; round < 3; round++) {
      await visit();
      await sleep(200 * Math.random());
    }
  }),
);
`;
}

const ABOUT = '// FIREDRILL_SEED=17 replays one seed. FIREDRILL_SEEDS=5000 or FIREDRILL_FOR=30m searches for longer.';
/** `firedrill record -- npm test` runs this test too, and must not wait for a search. */
const UNLESS_RECORDED = '  if (process.env.FIREDRILL_RECORD) return; // firedrill record is watching the other tests.';
const TITLE = "'the service survives faults'";

const ON_REQUEST = `// A search takes a while and may find a bug. To leave your other tests as they were, it runs only with one of these variables.
const isWanted = process.env.FIREDRILL_SEED || process.env.FIREDRILL_SEEDS || process.env.FIREDRILL_FOR;
const search = isWanted ? test : test.skip;
`;

/** Beside the project's own tests and named like them, because its runner may look nowhere else. */
function testPath({ runner, own }: Answers, other: string | undefined): string {
  // These runners would load a test of node:test, and fail on it.
  if (
    runner === 'node' &&
    own.uses('mocha', 'ava', 'tap', 'tape', 'jasmine', 'uvu', '@hapi/lab', '@japa/runner', '@playwright/test')
  )
    return 'firedrill.check.mjs';
  const ending = /\.(test|spec)\.\w+$/.exec(other ?? '')?.[0] ?? (runner === 'jest' ? '.test.js' : '.test.mjs');
  const needsModule = runner === 'node' && own.manifest.type !== 'module';
  return posix.join(posix.dirname(other ?? '.'), `firedrill${needsModule ? ending.replace(/\w+$/, 'mjs') : ending}`);
}

export function testFile(answers: Answers): readonly [path: string, text: string] {
  const { runner, own } = answers;
  const others = own.find('**/*.{test,spec}.{js,mjs,cjs,ts,mts}');
  const path = testPath(
    answers,
    others.find((each) => !/e2e/.test(each)),
  );
  const hasTests =
    others.length > 0 || own.find('**/{test,tests,__tests__,spec}/**', '**/*[.-]{test,spec}.*', 'test.*').length > 0;
  const start = `${ABOUT}\n${hasTests ? `${ON_REQUEST}\nsearch` : 'test'}(${TITLE}`;
  // The project's compiler options may lack the types of Node, or forbid import.meta.
  const head = path.endsWith('ts') ? '// @ts-nocheck\n' : '';
  if (runner === 'jest') return [path, head + jestText(answers, path, start, others[0])];
  const config = posix.relative(posix.dirname(path), CONFIG);
  return [
    path,
    `${head}import { test } from '${runner === 'vitest' ? 'vitest' : 'node:test'}';

${start}, async () => {
${UNLESS_RECORDED}
  const { explore } = await import('firedrill/node');
  await explore(new URL(${quoted(config.startsWith('.') ? config : `./${config}`)}, import.meta.url), { seeds: 50 });
}${runner === 'vitest' ? ', 0' : ''});
`,
  ];
}

/** Up to version 26, Jest cannot resolve the prefix `node:`. */
function jestText(answers: Answers, path: string, start: string, other: string | undefined): string {
  const hasImports = /\.(m?ts|mjs)$/.test(path) || (answers.own.manifest.type === 'module' && !path.endsWith('.cjs'));
  const load = (name: string, from: string): string =>
    hasImports ? `import { ${name} } from '${from}';\n` : `const { ${name} } = require('${from}');\n`;
  const lacksGlobals = other !== undefined && readFileSync(other, 'utf8').includes('@jest/globals');
  return `${load('spawnSync', 'child_process')}${lacksGlobals ? load('test', '@jest/globals') : ''}
// Jest loads modules in a sandbox of its own, so firedrill runs in a child process.
${start}, () => {
${UNLESS_RECORDED}
  const { status, stdout, stderr } = spawnSync('${packagedCommand(answers.tooling)} explore --config ${CONFIG}', {
    shell: true,
    encoding: 'utf8',
    env: { FIREDRILL_SEEDS: process.env.FIREDRILL_FOR ? '' : '50', ...process.env },
  });
  if (status !== 0) throw new Error(stdout + stderr);
});
`;
}
