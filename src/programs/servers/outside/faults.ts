import { number } from '../../../faults/kind.ts';
import type { Stream } from '../../../sim/random.ts';
import type { FaultParams, ServerFault } from '../server.ts';
import type { Instruction } from './protocol.ts';

export const BEFORE = 'before a request';
export const AFTER = 'after a request';

interface OutsideFault extends ServerFault {
  instruction(params: FaultParams): Instruction;
}

/** An SDK repeats a failed call two or three times by itself. So a fault also hits that many following requests of its class. */
const TIMES = number('times', 1, 1_000, 1);
const drawTimes = (random: Stream): FaultParams => ({ times: random.pick([1, 1, 2, 3, 6]) });
const repeated = { params: [TIMES], draw: drawTimes };

/** An answer that is late by any order of magnitude, because the clients' timeouts are not known. */
const late = {
  params: [TIMES, number('ms', 1, 1_000_000_000, 1_000)],
  draw(random: Stream, faultMsMax: number): FaultParams {
    const ceilingMs = Math.ceil(faultMsMax / (1 << random.int(0, 5)));
    return { ...drawTimes(random), ms: random.int(Math.ceil(ceilingMs / 2), ceilingMs) };
  },
  instruction: ({ ms = 1_000 }: FaultParams): Instruction => ({ delayMs: Number(ms) }),
};

export const OUTSIDE_FAULTS: readonly OutsideFault[] = [
  {
    kind: 'outside.429',
    words: 'the API answers 429 and does nothing',
    when: { point: BEFORE },
    ...repeated,
    instruction: () => ({ status: 429, retryAfterS: 1 }),
  },
  {
    kind: 'outside.500',
    words: 'the API answers 500 and does nothing',
    when: { point: BEFORE },
    ...repeated,
    instruction: () => ({ status: 500 }),
  },
  { kind: 'outside.slow-before', words: 'the request takes effect late', when: { point: BEFORE }, ...late },
  {
    kind: 'outside.slow',
    words: 'the request takes effect, and the answer comes late',
    when: { point: AFTER },
    ...late,
  },
  {
    kind: 'outside.500-after',
    words: 'the request takes effect, and the API answers 500',
    when: { point: AFTER },
    ...repeated,
    instruction: () => ({ status: 500 }),
  },
  {
    kind: 'outside.reset-after',
    words: 'the request takes effect, and the connection is reset',
    when: { point: AFTER },
    ...repeated,
    instruction: () => ({ connection: 'reset' }),
  },
  {
    kind: 'outside.silence-after',
    words: 'the request takes effect, and no answer ever comes',
    when: { point: AFTER },
    ...repeated,
    instruction: () => ({ connection: 'silent' }),
  },
];
