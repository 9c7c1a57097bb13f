import { expect, it } from 'vitest';
import { traceMessages } from '../../../src/report/recording/trace-messages.ts';
import { RECORD } from '../../../src/sim/trace.ts';

it('pairs a delivery with the retry, not with what was sent to a host that was down', () => {
  const send = { kind: RECORD.send, host: 0, a: 256 + 7, b: 0, c: 9, text: '->1 request' };
  const start = { ...send, kind: RECORD.start, host: 1 };
  const deliver = { ...send, kind: RECORD.deliver, host: 1, a: 0, b: 7 };
  const records = [send, send, start, send, send, deliver, deliver].map((each, index) => ({
    ...each,
    index,
    atUs: index,
  }));
  expect(traceMessages(records).messages.map(({ endUs }) => endUs)).toEqual([-1, -1, 5, 6]);
});
