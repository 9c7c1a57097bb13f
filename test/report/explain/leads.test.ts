/** What leads a reader from a symptom to the function or the fault behind it. */
import { expect, it } from 'vitest';
import { at, CLIENT, contradiction, explained, fault, leads, N1, N2, N3, type Row, sends, state } from './traces.ts';

const TRANSPORT = [at('write_all', 1), at('send_frame', 2), at('send_message', 3)];
const diskError = (ms: number, host: number, path: string): Row => [
  ms,
  host,
  { type: 'failure', call: 'fsync', path, errno: 'EIO' },
];

/** n1 counts an entry that n2 has acknowledged without having it. */
function brokenRule(...more: Row[]): string {
  const rule = 'a match is synced';
  const last = { host: N1, atUs: 9_010_000, words: 'match n2=7' };
  return explained('INV-ALWAYS', rule, { on: 'n2' }, [
    ...leads(100, N1, 1),
    ...['beat', 'vote', 'append', 'snapshot'].map((name, nth) =>
      sends(200 + nth, N1, N3, 40, [...TRANSPORT, at(name, 10 + nth)]),
    ),
    // One message has waited for its connection, and so has taken another way through the transport.
    sends(300, N3, N1, 40, [TRANSPORT[0]!, at('on_connect', 5)]),
    sends(9_000, N2, N1, 40, [...TRANSPORT, at('answer_beat', 20), at('on_message', 21)]),
    [9_001, N1, { type: 'packet', from: N2 }],
    state(9_010, N1, 'leader', 1, 7),
    [9_010, N2, { type: 'broken-rule', rule, last, stack: [], promise: { to: N1, byUs: last.atUs } }],
    ...more,
  ]);
}

it('a message is shown with the functions that tell it from the others', () => {
  const text = brokenRule();
  expect(text).toContain('was sent in answer_beat (store.c:20), called from on_message (store.c:21).');
  expect(text).toContain('9000 n2: sends to n1, in answer_beat  store.c:20');
});

it("the blamed node's last disk error is a step however old it is, and gets no arrow for that", () => {
  const text = brokenRule(
    diskError(400, N2, '/data/old'),
    diskError(500, N2, '/data/snap'),
    diskError(600, N3, '/data/wal'),
  );
  expect(text.match(/.*EIO.*/g)).toEqual(['500 n2: fsync of snap fails: EIO']);
});

it('so is that of a node which has crashed, in a file that it no longer uses', () => {
  const crash: Row = [9_000, N2, { type: 'crash' }];
  const text = explained('INV-NO-EXCEPTION', 'crash', { on: 'n2', error: 'bad index' }, [
    diskError(500, N2, '/data/snap'),
    crash,
  ]);
  expect(text).toContain('500 n2: fsync of snap fails: EIO');
});

it('a wrong answer is shown with the fault that its request has met, and without one that was over', () => {
  const wrong = (faultMs: number): string =>
    explained('INV-WORKLOAD', 'not linearizable', { problem: 'v101 is gone' }, [
      fault(1_500, N2, 'net.reset'),
      fault(faultMs, CLIENT, 'net.reset'),
      ...contradiction(N1, N2, N3),
    ]);
  expect(wrong(2_995)).toMatch(/^2995 client: /m);
  expect(wrong(2_900)).not.toMatch(/^2900 client: /m);
});
