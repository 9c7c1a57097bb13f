import type { KnownMark } from '../../engine/marks.ts';

// biome-ignore format: a line for each part
const RANDOM: readonly string[] = [
  'job-stored', 'job-claimed', 'job-requeued', 'job-completed', 'claim-lost-race', 'result-refused', 'result-delivered-late',
  'logged-in', 'request-failed', 'request-slow', 'redis-failed', 'redis-out-of-memory',
  'transfer-accepted', 'block-proposed', 'tip-replaced', 'chain-caught-up', 'peer-regained',
  'postgres-recovered', 'postgres-promoted', 'postgres-rewound', 'postgres-lock-waited',
  'pod-ready', 'pod-backs-off',
  'declared-loss', 'fail-over-declined', 'fail-over-abandoned', 'verification-judged', 'verification-disturbed',
];

// biome-ignore format: a line for each part
const OF_SCENARIOS: readonly string[] = [
  'cpu-throttled', 'pod-evicted', 'pod-oom-killed', 'unit-oom-killed', 'old-log-removed',
  'postgres-slots-exhausted', 'postgres-backend-signalled', 'postgres-volume-full',
  'redis-blocked', 'redis-clients-exhausted',
];

export const MARKS: readonly KnownMark[] = [
  ...RANDOM.map((mark) => ({ mark, onlyElsewhere: '' })),
  ...OF_SCENARIOS.map((mark) => ({ mark, onlyElsewhere: 'only scenarios have the fault that leads to it' })),
];

/** The engine's, and those that only a planted bug or a wrong step sets. */
export const OTHER_MARKS: readonly string[] = ['ack', 'prepared', 'redis-evicted', 'postgres-timeline-diverged'];
