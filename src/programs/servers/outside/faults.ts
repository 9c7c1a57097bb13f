import { number } from '../../../faults/kind.ts';
import {
  CONFLICT,
  CUT_OFF,
  HOLD_FOR_DELETE,
  HOLD_FOR_RIVAL,
  HOLD_ONE,
  SILENCE,
  SLOW_BEFORE,
} from '../../../plan/requests.ts';
import type { Stream } from '../../../sim/random.ts';
import type { FaultParams, ServerFault } from '../server.ts';
import type { Instruction } from './protocol.ts';

export const BEFORE = 'before a request';
export const AFTER = 'after a request';
export const BEFORE_WRITE = 'before a write';
/** S3 answers 409 only to a conditional write that overlaps another change of its object. */
export const IN_OVERLAP = 'before an overlapping conditional write';
/** S3 sends the status of these operations before it knows their outcome. */
export const BEFORE_ASSEMBLY = 'before a copy or the completion of an upload';
export const BEFORE_BATCH = 'before a batch deletion';
export const PARTIAL_DELETION = 'outside.partial-delete';

/** `api` is a stand-in of a web service's API, for which the config names no protocol. */
export type Protocol = 'api' | 'http' | 's3' | 'tcp';

export interface OutsideFault extends ServerFault {
  readonly protocols: readonly Protocol[];
  /** To a client that only reads, it looks like another fault. So the search does not aim it at reads. */
  readonly needsWrite?: true;
  instruction(params: FaultParams): Instruction;
}

const ALL = ['api', 'http', 's3', 'tcp'] as const;
const OF_HTTP = ['api', 'http', 's3'] as const;
const OF_SERVERS = ['http', 's3', 'tcp'] as const;

/** An SDK repeats a failed call two or three times by itself. So a fault also hits that many following requests of its class. */
const drawTimes = (random: Stream): FaultParams => ({ times: random.pick([1, 1, 2, 3, 6]) });
const MS = number('ms', 1, 1_000_000_000, 1_000);
/** `times` spreads over the requests that a node makes side by side. This many further hits follow one request. */
const RETRIES = number('retries', 0, 1_000_000, 0);

/** An answer that is late by any order of magnitude, because the clients' timeouts are not known. */
const late = {
  protocols: ALL,
  params: [MS],
  draw(random: Stream, faultMsMax: number): FaultParams {
    const ceilingMs = Math.ceil(faultMsMax / (1 << random.int(0, 5)));
    return { ...drawTimes(random), ms: random.int(Math.ceil(ceilingMs / 2), ceilingMs) };
  },
  instruction: ({ ms = 1_000 }: FaultParams): Instruction => ({ delayMs: Number(ms) }),
};

/** `ms` is the longest wait. */
const held = {
  protocols: ['http', 's3'],
  when: { point: BEFORE_WRITE },
  params: [MS],
  draw: (_: Stream, faultMsMax: number): FaultParams => ({ ms: faultMsMax }),
  instruction: (): Instruction => ({ isHeld: true }),
} as const;

function at(point: string, protocols: readonly Protocol[], instruction: Instruction) {
  return {
    when: { point },
    protocols,
    params: [RETRIES],
    draw: drawTimes,
    instruction: (): Instruction => instruction,
  };
}

export const OUTSIDE_FAULTS: readonly OutsideFault[] = [
  {
    kind: 'outside.429',
    words: 'the API answers 429 and does nothing',
    ...at(BEFORE, ['api', 'http'], { status: 429, retryAfterS: 1 }),
  },
  { kind: 'outside.500', words: 'the API answers 500 and does nothing', ...at(BEFORE, OF_HTTP, { status: 500 }) },
  { kind: SLOW_BEFORE, words: 'the request takes effect late', when: { point: BEFORE }, ...late },
  {
    kind: 'outside.slow',
    words: 'the request takes effect, and the answer comes late',
    when: { point: AFTER },
    ...late,
  },
  {
    kind: 'outside.500-after',
    words: 'the request takes effect, and the API answers 500',
    needsWrite: true,
    ...at(AFTER, OF_HTTP, { status: 500 }),
  },
  {
    kind: 'outside.reset-after',
    words: 'the request takes effect, and the connection is reset',
    ...at(AFTER, ALL, { connection: 'reset' }),
  },
  {
    kind: SILENCE,
    words: 'the request takes effect, and no answer ever comes',
    ...at(AFTER, OF_HTTP, { connection: 'silent' }),
  },
  {
    kind: 'outside.reset-before',
    words: 'the connection is reset, and the request has no effect',
    needsWrite: true,
    ...at(BEFORE, OF_SERVERS, { connection: 'reset' }),
  },
  {
    kind: 'outside.partial',
    words: 'the request takes effect, and the connection is reset in the middle of the answer',
    ...at(AFTER, OF_SERVERS, { connection: 'cut' }),
  },
  { kind: 'outside.503', words: 'S3 answers 503 SlowDown and does nothing', ...at(BEFORE, ['s3'], { status: 503 }) },
  {
    kind: CONFLICT,
    words: 'S3 answers 409 to a conditional write that overlaps another change of its object',
    ...at(IN_OVERLAP, ['s3'], { status: 409 }),
  },
  {
    kind: 'outside.error-in-200',
    words: 'S3 answers a copy or the completion of an upload with an error inside a 200',
    ...at(BEFORE_ASSEMBLY, ['s3'], { status: 200 }),
  },
  {
    kind: PARTIAL_DELETION,
    words: 'S3 answers a batch deletion with 200, but keeps some of its objects and reports an error for each',
    ...at(BEFORE_BATCH, ['s3'], { status: 200 }),
  },
  { kind: HOLD_FOR_RIVAL, words: 'its writes are held until another node has made such a write', ...held },
  { kind: HOLD_FOR_DELETE, words: 'its writes are held until an object that it wrote is deleted', ...held },
  {
    kind: HOLD_ONE,
    words: 'one request and its retries are held, at most until their object is deleted',
    ...held,
    when: { point: BEFORE },
  },
  {
    kind: CUT_OFF,
    words: 'the way to the outside host is cut',
    when: 'lasting',
    protocols: OF_SERVERS,
    instruction: () => ({}),
  },
];

export const faultsOf = (protocol: Protocol): OutsideFault[] =>
  OUTSIDE_FAULTS.filter(({ protocols }) => protocols.includes(protocol));
