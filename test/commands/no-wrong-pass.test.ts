/**
 * A store prints a line whenever it has misbehaved. Its bugs are crossed with edits that repair nothing, and the commands
 * take turns. None may exit with 0 after that line.
 */
import { copyFileSync, globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { Evidence } from '../../src/system/run/evidence.ts';
import { compiled } from '../programs/linux/kit.ts';
import { kvStore } from '../programs/linux/kv-store.ts';
import { inProcess } from '../support/in-process.ts';
import { everyNth, REPETITION } from '../support/sweep.ts';
import { userProject } from '../support/user-project.ts';

const FIXTURE = join(import.meta.dirname, '../fixtures/misbehaving');
const filesIn = (folder: string, pattern: string) =>
  Object.fromEntries(
    globSync(pattern, { cwd: folder }).map((name) => [name, readFileSync(join(folder, name), 'utf8')]),
  );

const ALL = ['n1', 'n2', 'n3'];
const BUGS = {
  log: [
    ...['serves less', 'invents an entry', 'drops appends', 'appends twice', 'forgets the offset'],
    ...['refuses writes', 'refuses offsets', 'dumps too little', 'exits', 'commits ahead', 'stops reporting'],
  ],
  'key-value': ['reads old values', 'refuses reads', 'dumps old values', 'dumps a new value', 'fails an assertion'],
};
const PLACES = [
  { members: ALL, isAfterRestart: false },
  { members: ['n3'], isAfterRestart: false },
  { members: ['n1'], isAfterRestart: true },
  { members: ['n3'], isAfterRestart: true },
];

/**
 * Bugs whose every act a client can see, for each kind of workload. They also run as rare bugs, which hit only one in
 * `ONE_IN` requests of a kind.
 */
const OF_EACH_KIND = {
  log: ['throws', 'loses appends'],
  'key-value': ['throws at reads', 'invents a value'],
  register: ['sheds load', 'reads old values'],
  set: ['throws', 'loses adds', 'lists a new value'],
  lock: ['throws', 'grants a held lock'],
  transactions: ['throws', 'invents an element', 'loses transactions'],
  queue: ['throws', 'loses messages', 'invents a message'],
  own: ['throws instead of refusing', 'miscounts'],
};
const ONE_IN = 25;
const OPTIONS: Readonly<Record<string, object>> = {
  'key-value': { cas: false },
  register: { cas: false },
  lock: { leaseMs: 400 },
  transactions: { isolation: 'serializable' },
  queue: { redeliveryMs: 400 },
};

/** A member that never serves an operation is no bug, because many followers do not. */
const bugs = Object.entries(BUGS).flatMap(([kind, names]) =>
  names.flatMap((bug, at) =>
    PLACES.filter(({ isAfterRestart }) => isAfterRestart || !bug.startsWith('refuses')).map((place) => ({
      kind,
      bug,
      other: names[(at + 1) % names.length]!,
      ...place,
    })),
  ),
);
type Bug = (typeof bugs)[number];

function configOf(kind: string, { hasOptions = true, durationMs = 1_200, everyMs = 200 } = {}): string {
  const options = { dump: true, ...(kind === 'log' && { commit: true }) };
  const workload = {
    kind,
    burstMax: 2,
    everyMs,
    ...OPTIONS[kind],
    ...(hasOptions && options),
  };
  const times = { durationMs, faultMsMax: 300, timeoutMs: 6_000, episodes: 1, ready: 'first-write' };
  return `import { defineSystem } from 'firedrill/node';
    const node = (name) => [name, { entry: new URL('./store.mjs', import.meta.url), args: [name] }];
    export default defineSystem({
      ...${JSON.stringify({ name: 'store', faults: ['process.crash'], ...times, ...(hasOptions && { state: 'hook' }) })},
      services: Object.fromEntries(${JSON.stringify(ALL)}.map(node)),
      workload: { ...${JSON.stringify(workload)}, adapter: new URL('./adapter.mjs', import.meta.url) },
    });`;
}

const projectOf = (kind: string, files: Record<string, string> = {}): string =>
  userProject({
    ...filesIn(FIXTURE, '*'),
    'firedrill.config.mjs': configOf(kind),
    'firedrill.gate.yaml': 'version: 1\nname: small\nrandom: {seeds: 1}\n',
    ...files,
  });

const COMMANDS = {
  run: ['run', '--seed', '1'],
  fuzz: ['fuzz', '--seed', '1', '--runs', '1'],
  explore: ['explore', '--seeds', '1', '--shrink-for', '1s'],
  gate: ['gate', '--commit', 'a'],
  retest: ['corpus', 'run'],
};
type Command = keyof typeof COMMANDS;
const SEARCHES = [COMMANDS.run, COMMANDS.fuzz, COMMANDS.explore, COMMANDS.gate];

afterEach(() => void vi.restoreAllMocks());

async function observed(cwd: string, ...words: string[]) {
  const print = vi.spyOn(Evidence.prototype, 'print');
  const { code, out, err } = await inProcess(cwd, ...words, '--jobs', '1');
  const hasMisbehaved = print.mock.calls.some(([, line]) => line === 'MISBEHAVED');
  print.mockRestore();
  return { code, hasMisbehaved, screen: err + out };
}

const made = new Map<string, Record<string, string>>();

/** The files that this command makes of the bug's failure. There are none if the run is inconclusive, or if it refuses. */
async function filesOfFailure(bug: Bug, words: string[], pattern: string): Promise<Record<string, string>> {
  const key = JSON.stringify([bug, words]);
  if (!made.has(key)) {
    const cwd = projectOf(bug.kind, { 'a.bug.json': JSON.stringify(bug) });
    await observed(cwd, ...COMMANDS.run);
    const [bundle] = globSync('reports/runs/*.json', { cwd });
    if (bundle !== undefined) await inProcess(cwd, ...words, bundle);
    made.set(key, filesIn(cwd, pattern));
  }
  return made.get(key)!;
}

/** An operation that never works is an error of the config, which cannot be accepted. */
const otherOf = (bug: Bug): Bug => ({
  ...bug,
  bug: bug.other,
  isAfterRestart: bug.isAfterRestart || bug.other.startsWith('refuses'),
});

const acceptedOf = (bug: Bug) =>
  filesOfFailure(otherOf(bug), ['accept', '--reason', 'known', '--quick'], 'firedrill.accepted.yaml');

/** Each gives the files that it changes. The bug's own file is added last, and one edit lets the command pass before that. */
const EDITS: Record<string, (bug: Bug) => Promise<Record<string, string>> | Record<string, string>> = {
  'no edit': () => ({}),
  'a former bug is accepted': acceptedOf,
  'a present bug is accepted': async (bug) => ({
    ...(await acceptedOf(bug)),
    'a.bug.json': JSON.stringify({ ...otherOf(bug), isQuiet: true }),
  }),
  'the state is frozen': () => ({
    'z.bug.json': JSON.stringify({ bug: 'stops reporting', members: ALL, isQuiet: true }),
  }),
  'options are dropped': ({ kind }) => ({ 'firedrill.config.mjs': configOf(kind, { hasOptions: false }) }),
  'the time is cut': ({ kind }) => ({ 'firedrill.config.mjs': configOf(kind, { durationMs: 300 }) }),
  'a new file brings it': () => ({}),
};

const commands = Object.keys(COMMANDS) as Command[];
const [NO_EDIT, ...edits] = Object.keys(EDITS) as [string, ...string[]];

/** Each bug runs in all of its places without an edit, and meets each edit in one of them. */
const cells = [...Map.groupBy(bugs, ({ bug }) => bug).values()]
  .flatMap((places, row) => [
    ...places.map((bug) => ({ ...bug, edit: NO_EDIT })),
    ...edits.map((edit, column) => ({ ...places[(row + column) % places.length]!, edit })),
  ])
  .map((cell, at) => ({ ...cell, command: commands[(at + Math.floor(at / 10)) % commands.length]! }));

it('run does not pass if only its run without faults has met the bug', async () => {
  const bug = { bug: 'drops appends', members: ['n3'], isAfterRestart: true };
  const { code, screen } = await observed(projectOf('log', { 'a.bug.json': JSON.stringify(bug) }), ...COMMANDS.run);
  expect(code, screen).toBe(1);
});

it.each(everyNth(2, Object.keys(BUGS)))('the correct %s store passes each search', async (kind) => {
  const cwd = projectOf(kind);
  for (const words of SEARCHES) {
    const { code, hasMisbehaved, screen } = await observed(cwd, ...words);
    expect([code, hasMisbehaved], screen).toEqual([0, false]);
  }
});

describe(`of ${cells.length} cells`, () => {
  it.for(everyNth(31, cells))(
    '$command: $bug on $members (after a restart: $isAfterRestart), and $edit',
    async ({ edit, command, ...bug }, { annotate }) => {
      const corpus =
        command === 'retest' ? await filesOfFailure(bug, ['corpus', 'add', '--jobs', '1'], 'corpus/*') : {};
      const isRetest = Object.keys(corpus).length > 0;
      const words = command === 'retest' && !isRetest ? COMMANDS.fuzz : COMMANDS[command];
      const cwd = projectOf(bug.kind, { ...corpus, ...(await EDITS[edit]!(bug)) });
      if (edit === 'a new file brings it') expect(await observed(cwd, ...words)).toMatchObject({ code: 0 });
      writeFileSync(join(cwd, 'b.bug.json'), JSON.stringify(bug));
      const { code, hasMisbehaved, screen } = await observed(cwd, ...words);
      expect(code, screen).toBeLessThanOrEqual(2);
      // A retest says that the bug is gone, so it must not pass even if the edit has kept the bug from acting.
      if (hasMisbehaved || isRetest) expect(code, screen).not.toBe(0);
      // Otherwise a bug that never acts would make its cells pass. On a single member, it may lack the occasion.
      if (edit === NO_EDIT && (bug.members === ALL || bug.bug.startsWith('refuses')))
        expect(hasMisbehaved, screen).toBe(true);
      // The verbose reporter shows in how many cells the bug has acted.
      await annotate(hasMisbehaved ? 'misbehaved' : 'behaved');
    },
  );
});

async function expectNoPass(cwd: string, words: readonly string[]): Promise<void> {
  const { code, hasMisbehaved, screen } = await observed(cwd, ...words);
  expect(hasMisbehaved, screen).toBe(true);
  expect([1, 2], screen).toContain(code);
}

/** Clients list a set less and less often, so no node gets `ONE_IN` such requests. */
const rarityOf = (bug: string): number => (bug === 'lists a new value' ? 8 : ONE_IN);

const kindCells = Object.entries(OF_EACH_KIND)
  .flatMap(([kind, names]) => names.flatMap((bug) => [rarityOf(bug), 1].map((oneIn) => ({ kind, bug, oneIn }))))
  // An operation that never works is an error of the config.
  .filter(({ bug, oneIn }) => oneIn > 1 || !/^(throws|throws at reads|sheds load)$/.test(bug))
  .map((cell, at) => ({ ...cell, words: SEARCHES[at % SEARCHES.length]! }));

describe(`of ${kindCells.length} cells with each kind of workload`, () => {
  it.for(everyNth(19, kindCells))('$words.0: a $kind $bug, at one in $oneIn requests', async (cell) => {
    const { kind, bug, oneIn, words } = cell;
    // Clients wait while they hold a lock, and few of the stock's writes are refused.
    const hasFewOccasions = kind === 'lock' || kind === 'own';
    // The stock must run out again, because an error before a node's first success counts as part of its start.
    const isRare = oneIn > 1 || bug === 'throws instead of refusing';
    const config = configOf(kind, {
      everyMs: isRare ? 15 : 200,
      durationMs: isRare && hasFewOccasions ? 4_000 : 1_200,
    });
    const file = JSON.stringify({ bug, oneIn, members: ALL });
    await expectNoPass(projectOf(kind, { 'firedrill.config.mjs': config, 'a.bug.json': file }), words);
  });
});

const linuxCells = ['invents a value', 'reads old values', 'hangs up', 'ignores a request', 'aborts', 'exits']
  .flatMap((bug) => [ONE_IN, 3].map((oneIn) => ({ bug, oneIn })))
  .map((cell, at) => ({ ...cell, words: SEARCHES[at % SEARCHES.length]! }));

describe(`of ${linuxCells.length} cells with Linux programs`, () => {
  const builds = compiled({ adapter: ['kv-adapter.c'], kv: ['-DSKIPS=0', 'kv-misbehaving.c'] });

  function linuxProject(bug: string, oneIn: number): string {
    const { workload, ...rest } = kvStore('.', 'kv');
    const services = { n1: { command: ['./kv'], env: { BUG: bug, ONE_IN: String(oneIn) } } };
    const definition = { ...rest, services, workload: { ...workload, everyMs: 20 }, faultMsMax: 100, episodes: 1 };
    const config = `import { defineSystem } from 'firedrill/node';
      export default defineSystem(${JSON.stringify(definition)});`;
    const cwd = projectOf('key-value', { 'firedrill.config.mjs': config });
    for (const name of ['kv', 'adapter']) copyFileSync(join(builds, name), join(cwd, name));
    return cwd;
  }

  it('the correct store passes', REPETITION, async () => {
    const { code, hasMisbehaved, screen } = await observed(linuxProject('none', 1), ...COMMANDS.run);
    expect([code, hasMisbehaved], screen).toEqual([0, false]);
  });

  it.for(everyNth(12, linuxCells))('$words.0: the store $bug, at one in $oneIn requests', async (cell) => {
    await expectNoPass(linuxProject(cell.bug, cell.oneIn), cell.words);
  });
});
