/** What `init` decides on, as data, so that its rules can be tested without a boot. */
import type { Answers } from '../../src/web/init/answers.ts';
import type { Boot } from '../../src/web/init/boot.ts';

export function answersWith(given: Partial<Answers> = {}, source = ''): Answers {
  const own = {
    folder: '.',
    manifest: {},
    find: () => [],
    sources: () => new Map([['server.js', source]]),
    uses() {},
    installed() {},
  };
  const service = { entry: 'server.js', args: [], env: {} };
  const empty = { migrations: [], lastResorts: [], otherServices: [], unset: [], options: {} };
  return { name: 'app', port: 3_000, tooling: { manager: 'npm' }, own, service, ...empty, ...given } as Answers;
}

export const bootWith = (given: Partial<Boot> = {}): Boot => ({
  reached: 'no answer',
  failure: 'some words',
  observed: [],
  denials: [],
  printed: [],
  sqlErrors: [],
  visits: [],
  values: new Map(),
  ...given,
});

const write = {
  route: 'POST /notes',
  works: true,
  isWrite: true,
  mayHaveWritten: true,
  response: { status: 201, body: '' },
};
export const WORKING = bootWith({ reached: 'answers', failure: '', visits: [write as Boot['visits'][number]] });
