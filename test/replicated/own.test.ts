import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { strategyOf } from '../../src/campaign/strategy.ts';
import { runSeed, systemOf } from '../../src/commands/explore/seeds.ts';
import { NEVER_RETURNED } from '../../src/engine/histories/sequential-model.ts';
import { defineSystem, explore } from '../../src/library/node.ts';
import { Checker } from '../../src/replicated/own/check.ts';
import { Connection, UNSUPPORTED } from '../../src/replicated/own/connection.ts';
import { OwnScript } from '../../src/replicated/own/script.ts';
import { valuesAfter } from '../../src/replicated/workloads/scripts.ts';
import { stream } from '../../src/sim/random.ts';
import { runOn } from '../../src/system/prepare/system.ts';
import { folder } from '../programs/node/programs.ts';
import { sweep } from '../support/sweep.ts';
import { endings } from './runs.ts';

/** A counter. A `maybe` may or may not add, and does not say which. */
function step({ state, input: { kind, amount } }) {
  if (kind === 'maybe') return [state, state + amount].map((next) => ({ state: next, reply: 'ok' }));
  return [{ state: state + amount, reply: kind === 'read' ? state : 'ok' }];
}

function checkerOf(functions = {}, lateMs?: number) {
  const all = { describe: () => ({ initial: 0, writes: ['add'], reads: { read: [{}] } }), step, ...functions };
  const checker = new Checker(lateMs);
  const asked: string[] = [];
  checker.model.connection = {
    ask: (op, fields = '') => (asked.push(op) && all[op] ? all[op](JSON.parse(`{"id":1${fields}}`)) : UNSUPPORTED),
  };
  return { checker, asked };
}

/** One operation a second, one after the other. A row is a kind, an amount or a read's answer, and what differs. */
function historyOf(...rows: [string, number, object?][]) {
  return rows.map(([kind, number, { outcome = 'ok', value, key, ...rest } = {}], at) => ({
    client: 0,
    node: 'n1',
    input:
      kind === 'read'
        ? { op: 'query', name: kind, input: { kind, amount: 0, key } }
        : { op: 'write', name: kind, value: value ?? `v${101 + at}`, input: { kind, amount: number, key } },
    outcome,
    output: outcome !== 'ok' ? undefined : kind === 'read' ? number : 'ok',
    callSeq: 2 * at,
    callUs: at * 1e6,
    returnSeq: outcome === 'unknown' ? NEVER_RETURNED : 2 * at + 1,
    returnUs: outcome === 'unknown' ? null : at * 1e6 + 1,
    ...rest,
  }));
}

const UNKNOWN = { outcome: 'unknown' };
const judged = (...rows) => checkerOf().checker.check(historyOf(...rows));
const times = (count, row) => Array.from({ length: count }, (_, at) => row(at));

describe("a team's model", () => {
  it.each([
    [6, 'had been lost', 0],
    [9, 'had taken effect twice', 1],
    [1, 'and all later writes had been lost', 1],
  ])('explains a read of %d by the write that %s', (read, words, suspect) => {
    const history = historyOf(['add', 1], ['add', 2], ['add', 4], ['read', read]);
    expect(checkerOf().checker.check(history)).toMatchObject({
      name: 'wrong reply to read',
      text: expect.stringContaining(words),
      replies: { got: `${read}`, want: '7' },
      attempts: [history[suspect], history[3]],
    });
  });

  describe('whose server numbers its objects', () => {
    const numbering = ({ state, input: { kind, amount, key } }) =>
      kind === 'open'
        ? [{ state: [...(state || []), amount], reply: { id: (state.length ?? 0) + 1 } }]
        : [{ state, reply: { size: state[key.id - 1] } }];
    const opened = times(12, (at) => ['open', 100 + at, { output: { id: at + 1 } }]);
    const check = (history) => checkerOf({ step: numbering }).checker.check(history);

    it('shows the write that made the object, and blames no write whose loss would renumber the others', () => {
      const history = historyOf(...opened, ['ask', 0, { key: { id: 5 }, output: { size: 105 } }]);
      const { attempts, text } = check(history);
      expect(attempts).toEqual([history[4], history[12]]);
      expect(text).not.toMatch(/an earlier operation open had been lost/);
      const last = historyOf(...opened, ['open', 0, { output: { id: 12 } }]);
      expect(check(last).attempts).toEqual([last[11], last[12]]);
    });

    it('says whose reply a repeated write got', () => {
      const history = historyOf(...opened, ['open', 0, { value: 'v101', output: { id: 9 } }]);
      expect(check(history)).toMatchObject({
        text: expect.stringContaining('it is the reply that another operation open got'),
        attempts: [history[0], history[8], history[12]],
      });
    });
  });

  it('keeps all outcomes of a step until a reply rules one out', () => {
    for (const read of [0, 1, 2, 3]) expect(judged(['maybe', 1], ['maybe', 2], ['read', read])).toBeNull();
    expect(judged(['maybe', 1], ['read', 2]).replies.want).toBe('0 or 1');
    expect(judged(['maybe', 1], ['read', 0], ['read', 1]).name).toBe('wrong reply to read');
  });

  it('lets a write without an answer take effect once and at any time, unless lateMs says otherwise', () => {
    const late = [['add', 5, UNKNOWN], ...times(30, () => ['read', 0]), ['read', 5]];
    expect(judged(...late)).toBeNull();
    expect(checkerOf({}, 20_000).checker.check(historyOf(...late))).toMatchObject({ replies: { got: '5' } });
    expect(judged(...late, ['read', 10]).replies).toEqual({ got: '10', want: '5' });
    expect(judged(['add', 5, { outcome: 'not-done' }], ['read', 5]).replies.want).toBe('0');
  });

  it('takes all attempts with one token for one operation, which has one reply', () => {
    const again = { value: 'v101' };
    expect(judged(['add', 5, UNKNOWN], ['read', 5], ['add', 5, again], ['read', 5])).toBeNull();
    expect(judged(['add', 5], ['add', 5, again], ['read', 10]).replies.want).toBe('5');
    expect(judged(['add', 5], ['add', 5, { ...again, output: 'no' }]).name).toBe('repeated write has another reply');
  });

  it('passes many writes without an answer cheaply, and names the likely reply where it cannot prove one wrong', () => {
    const rows = times(40, (at) => [['add', 2 ** at, UNKNOWN], ...times(3, () => ['read', 0])]).flat();
    expect(judged(...rows, ['add', 0.5, UNKNOWN], ['read', 0.5])).toBeNull();
    const { checker } = checkerOf();
    expect(checker.check(historyOf(...rows, ['read', -1]))).toBe('too-large');
    expect(checker.doubt).toMatch(/40 writes that have no answer.*reply to an operation read \(got -1/);
    expect(checkerOf({}, 5_000).checker.check(historyOf(...rows, ['read', -1])).name).toBe('wrong reply to read');
  });

  it('gives each partition a state of its own', () => {
    const history = historyOf(['add', 1, { key: 'a' }], ['read', 0, { key: 'b' }]);
    expect(checkerOf({ partition: ({ input }) => input.key }).checker.check(history)).toBeNull();
    expect(checkerOf().checker.check(history)).not.toBeNull();
  });

  it('may check the whole history', () => {
    const check = ({ history }) => ({ name: 'too much', text: `${history[1].input.amount}`, operations: [1] });
    const history = historyOf(['add', 1], ['add', 9]);
    expect(checkerOf({ check }).checker.check(history)).toEqual({
      name: 'too much',
      text: '9',
      attempts: [history[1]],
    });
  });

  it('is asked once for each step, however often the history is checked', () => {
    const { checker, asked } = checkerOf();
    const history = historyOf(...times(500, () => ['add', 1]));
    for (const length of [100, 300, 500]) expect(checker.check(history.slice(0, length))).toBeNull();
    expect(asked.filter((op) => op === 'step')).toHaveLength(500);
  });

  it.each([
    [() => [], /wrong answer to step/],
    [() => [{ state: 2 ** 60, reply: 'ok' }], /write it as a string/],
  ])('leaves a history undecided if its step is of no use', (broken, words) => {
    const { checker } = checkerOf({ step: broken });
    expect([checker.check(historyOf(['add', 1])), checker.doubt]).toEqual(['too-large', expect.stringMatching(words)]);
  });
});

it.each([
  ['read line; echo oh no >&2; exit 3', /ends with exit code 3 in step, after printing:\n {2}oh no/, undefined],
  ['echo hello; read line; read line', /no answer to step .*: hello/, undefined],
  ['read line; read line', /has not answered step within 0.05 s/, 50],
])('a model that does `%s` is reported with its output', (script, words, patienceMs) => {
  const connection = new Connection({ command: ['/bin/sh', '-c', script], root: '/', env: {} }, patienceMs);
  expect(() => connection.ask('step')).toThrow(words);
});

it('reads a write back with every read, and most often with those that name its data', () => {
  const reads = { get: [...'abcdefgh'].map((key) => ({ key })) };
  const { model } = checkerOf({ describe: () => ({ initial: 0, writes: ['add'], reads }) }).checker;
  const script = new OwnScript(
    model,
    stream(1, 'shape'),
    () => 'v1',
    () => 0,
  );
  const keys = times(16, () => script.readOf(historyOf(['add', 1, { key: 'f' }])[0]).input.key);
  expect(keys.join('')).toBe('fafbfcfdfefffgfh');
});

it('shows a generator the latest writes from the newest, and now and then each older one', () => {
  const seen: string[][] = [];
  const generate = ({ token, recent }) => seen.push(recent.map(({ input }) => input)) && token;
  const script = new OwnScript(checkerOf({ generate }).checker.model, stream(1, 'shape'), valuesAfter(), () => 0);
  const draw = stream(1, 'client');
  for (let count = 0; count < 300; count++) {
    const steps = script.write(draw);
    steps.next({ input: steps.next().value, outcome: 'ok' });
  }
  expect(seen.at(-1).slice(0, 16)).toEqual(times(16, (at) => `v${399 - at}`));
  const older = new Set(seen.flatMap((each) => each.slice(16)));
  expect(times(50, (at) => `v${101 + at}`).filter((token) => !older.has(token))).toEqual([]);
});

describe('a system with its own operations', () => {
  const example = (path) => readFileSync(join(import.meta.dirname, '../../examples', path), 'utf8');
  /** Tickets that can be used for 300 ms. It writes each request to its disk, and reads them again when it starts. */
  const SERVER = `import { appendFileSync, closeSync, fsyncSync, openSync, readFileSync } from 'node:fs';
    import { createServer } from 'node:http';
    import { setTimeout } from 'node:timers/promises';
    const { BUG } = process.env, issued = new Map(), replies = new Map();
    let used = 0, last = 0;
    function apply(kind, id, ticket, at) {
      const before = last;
      last = at;
      if (replies.has(id)) return replies.get(id);
      if (kind === 'issue') issued.set(id, at);
      const isUsed = kind === 'use' && (BUG === 'late' ? before : at) < issued.get(ticket) + 300 && issued.delete(ticket);
      const reply = { at, used: (used += isUsed) };
      if (kind !== 'count') replies.set(id, reply);
      return reply;
    }
    appendFileSync('log', '');
    fsyncSync(openSync('.', 'r'));
    for (const line of readFileSync('log', 'utf8').split('\\n').slice(0, -1)) apply(...JSON.parse(line));
    if (BUG === 'forgets') replies.clear();
    if (BUG === 'prolongs') for (const [id, at] of issued) if (Date.now() < at + 400) issued.set(id, Date.now());
    createServer(async ({ url }, response) => {
      const id = url.split('/')[2];
      if (BUG === 'looks early' && !replies.has(id)) await setTimeout(20).then(() => replies.delete(id));
      const entry = [...url.split('/').slice(1), Date.now()];
      appendFileSync('log', JSON.stringify(entry) + '\\n', { flush: true });
      response.end(JSON.stringify(apply(...entry)));
    }).listen(8000);`;
  const ADAPTER = `import { adapterOf } from './kit.mjs';
    const { BUG } = process.env;
    export default adapterOf({
      writes: {
        issue: ({ token }) => ({ kind: 'issue', id: BUG === 'random' ? String(Math.random()) : token }),
        use: ({ token, pick }) => pick('issue') && { kind: 'use', id: token, ticket: pick('issue').input.id },
      },
      reads: { count: [{ kind: 'count' }] },
      idempotent: true,
      timeoutsMs: [300],
      initial: { used: 0, issued: {} },
      step({ used, issued }, { kind, id, ticket }, got) {
        if (BUG === 'throws' && used > 1) throw new Error('two are too many');
        const since = issued[ticket];
        const choices = since === undefined ? [0] : got && since > 0 ? [Number(got.at < since + 300)] : [0, 1];
        return choices.map((uses) => ({
          state: { used: used + uses, issued: { ...issued, ...(kind === 'issue' && { [id]: got?.at ?? 0 }), ...(uses && { [ticket]: undefined }) } },
          reply: { at: got?.at ?? 0, used: used + uses },
        }));
      },
      perform: async ({ kind, id, ticket }, { node, signal }) =>
        (await fetch(\`http://\${node}:8000/\${kind}/\${id}/\${ticket}\`, { signal })).json(),
      notDone: (error) => error.cause?.code === 'ECONNREFUSED',
    });`;
  function ticketsWith(BUG, faults = []) {
    const root = folder();
    const files = {
      'server.mjs': SERVER,
      'adapter.mjs': ADAPTER,
      'kit.mjs': example('adapters/own/javascript/kit.mjs'),
    };
    for (const [name, text] of Object.entries(files)) writeFileSync(join(root, name), text);
    return defineSystem({
      root,
      services: { store: { entry: join(root, 'server.mjs'), env: { BUG } } },
      workload: { kind: 'own', adapter: { entry: join(root, 'adapter.mjs'), env: { BUG } }, timeoutMs: 500 },
      http: 'portable',
      faults,
      faultMsMax: 1_000,
      durationMs: 2_000,
    });
  }

  it('passes under faults, and counts each operation by its name', async () => {
    const system = await systemOf(ticketsWith('', ['process.pause', 'net.partition']));
    for (const seed of sweep([2], [1, 2, 3, 4])) {
      const { result } = await runSeed(system, seed, false);
      expect([result.verdict, result.findings]).toEqual(['passed', []]);
      for (const name of ['issue', 'use', 'count'])
        expect(JSON.stringify(result)).toMatch(new RegExp(`answers.{1,30}${name}`));
    }
  });

  it('gets an old id again after a restart', async () => {
    expect(await endings(ticketsWith('forgets'), 1)).toEqual(['repeated write has another reply']);
  });

  it('gets an id again while its first attempt is under way', async () => {
    const wanted = 'repeated write has another reply';
    expect(await endings(ticketsWith('looks early'), 3, wanted)).toContain(wanted);
  });

  it('gets faults that end around its timeout', async () => {
    const system = await systemOf(ticketsWith('prolongs', ['process.pause', 'process.crash']));
    expect(system.firstRun?.failure).toBeUndefined();
    const planOf = strategyOf('timeouts', { system });
    const lengthsMs = [1, 2, 3, 4, 5, 6]
      .flatMap((seed) => planOf(seed).faults.filter(({ kind }) => kind.startsWith('process.')))
      .map(({ durationUs }) => durationUs / 1_000);
    expect(lengthsMs.every((ms) => Math.abs(ms - 300) <= 150)).toBe(true);
    expect([lengthsMs.some((ms) => ms < 300), lengthsMs.some((ms) => ms > 300)]).toEqual([true, true]);
    let site: string | undefined;
    for (let seed = 1; seed <= 6 && site === undefined; seed++)
      site = (await runOn(system, planOf(seed), { recording: false })).result.findings[0]?.site;
    expect(site).toBe('wrong reply to use');
  });

  it('gets a write just after a timeout, and shows both replies with the write that it refers to', async () => {
    await expect(explore(ticketsWith('late'), { seeds: 1, shrinkRuns: 0 })).rejects.toThrow(
      /issue \{"id":"(v\d+)"\}.*use \{"id":"v\d+","ticket":"\1"\} on store returns.*wants \{"at":\d+,"used":\d+\}/s,
    );
  });

  it('is inconclusive if its model throws, and bad input if its generator is not deterministic', async () => {
    const { result } = await runSeed(await systemOf(ticketsWith('throws')), 1, false);
    expect([result.verdict, result.pending]).toEqual(['inconclusive', expect.stringContaining('two are too many')]);
    await expect(systemOf(ticketsWith('random'))).rejects.toThrow(/for the same seed; the write issue must/);
  });

  it('has the kit of init in the example', () => {
    expect(example('ledger/cmd/adapter/kit.go')).toBe(example('adapters/own/go/kit.go'));
  });
});
