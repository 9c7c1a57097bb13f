import { describe, expect, it } from 'vitest';
import { type CheckHistoryOptions, checkHistory } from '../../src/cli/check-history/check-history.ts';
import { scratch } from '../support/scratch.ts';

type Event = readonly [process: number | string, type: string, f: string, value: string];

const map = ([process, type, f, value]: Event) =>
  `{:type :${type}, :f :${f}, :value ${value}, :time 7, :process ${process}}`;
const row = ([process, type, f, value]: Event) =>
  `${process}\t:${type}\t:${f}\t${value}${type === 'fail' ? '\t[:busy "}' : ''}`;
const lines = (write: (event: Event) => string) => (events: readonly Event[]) => events.map(write).join('\n');
const NOTATIONS: readonly [string, (events: readonly Event[]) => string][] = [
  ['a map a line', lines(map)],
  ['tagged maps', lines((event) => `#jepsen.history.Op${map(event)}`)],
  ['a vector on one line', (events) => `[${events.map(map).join(' ')}]`],
  ['a printed list', (events) => `; a ] comment\n(#_{:a "b\nc"} ${lines(map)(events).replaceAll(',', '\n')})`],
  ['history.txt', lines(row)],
  [
    'a log',
    lines(
      (event) =>
        `INFO {:process 3 :type :ok}\nINFO [2024-01-05 12:00:00,001] jepsen worker 0 - jepsen.print ${row(event)}`,
    ),
  ],
  [
    'jepsen.log',
    lines(
      (event) => `2024-01-05 12:00:00,001{GMT}\tINFO\t[jepsen worker 0] jepsen.util: ${row(event)}\n\tat a.b(c.clj:1)`,
    ),
  ],
];

const call = (f: string, value: string, result = value, type = 'ok'): Event[] => [
  [0, 'invoke', f, value],
  [':nemesis', 'info', 'start', '{"n1" #{"n2"}}'],
  [0, type, f, result],
];

function judged(text: string, options: Partial<CheckHistoryOptions> = {}) {
  let said = '';
  const hear = (part: string) => void (said += part);
  return {
    code: checkHistory({ file: `${scratch({ h: text })}/h`, json: false, ...options }, { stdout: hear, stderr: hear }),
    said,
  };
}

describe.each(NOTATIONS)('%s', (_, write) => {
  const failedCas = [...call('write', '1'), ...call('cas', '[1 2]', '[1 2]', 'fail')];

  it.each([
    ['cas-register', failedCas, call('read', 'nil', '1'), call('read', 'nil', '2')],
    ['register', call('write', '"a b"', ':timeout', 'info'), call('read', 'nil', '"a b"'), call('read', 'nil', ':a')],
    [
      'register',
      [...call('write', '[0 1]'), ...call('write', '[1 2]')],
      call('cas', '[0 [1 3]]'),
      call('read', '[0 nil]', '[0 2]'),
    ],
    ['mutex', call('acquire', 'nil'), call('release', 'nil'), call('acquire', 'nil')],
    [
      'multi-register',
      call('txn', '[[:w :x 1] [:w :y 2]]'),
      call('txn', '[[:r :y nil]]', '[[:r :y 2]]'),
      call('txn', '[[:r :z nil]]', '[[:r :z 2]]'),
    ],
  ])('judges a %s', (model, before, right, wrong) => {
    expect(judged(write([...before, ...right]), { model })).toMatchObject({ code: 0 });
    expect(judged(write([...before, ...wrong]), { model })).toMatchObject({ code: 1 });
  });

  it('takes a failed cas for a comparison only when told so', () => {
    expect([judged(write(failedCas)).code, judged(write(failedCas), { failedCas: 'compared' }).code]).toEqual([0, 1]);
  });
});

it('begins registers with what it is told, and says what it assumed', () => {
  const read = lines(map)(call('read', 'nil', '0'));
  expect([judged(read).code, judged(read, { initial: '0' }).code, judged(read, { initial: '[' }).code]).toEqual([
    1, 0, 64,
  ]);
  const txn = lines(map)(call('txn', '[[:read :x nil]]', '[[:read :x 0]]'));
  expect(judged(txn)).toEqual({ code: 0, said: expect.stringContaining('registers 0 at first') });
  expect(judged(txn, { initial: 'nil' }).code).toBe(1);
});

it.each([
  [/h:1:1: what begins here is never closed/, `[${map([0, 'invoke', 'write', '1'])}`],
  [/h:1:\d+: nested more than/, `{:a ${'['.repeat(20_000)}`],
  [/h:2:1: not a line of a Jepsen history/, '0\t:invoke\t:read\tnil\n#N/A\t:ok\t:read\t1'],
  [/h:2:1: not a line of a Jepsen history/, '0\t:invoke\t:read\tnil\n0\t:ok\t:re'],
  [
    /h:1:18: "1,000" is not one value.*\n.*h:2:1: unknown operation :add/,
    '0\t:invoke\t:write\t1,000\n1\t:invoke\t:add\t1',
  ],
])('refuses with %s', (message, text) =>
  expect(judged(text)).toEqual({ code: 64, said: expect.stringMatching(message) }),
);
