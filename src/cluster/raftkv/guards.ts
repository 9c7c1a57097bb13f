import type { Guarded } from '../../engine/guards.ts';
import type { RunPlan } from '../../plan/plan.ts';

export const PROFILES = ['intended', 'as_built', 'as_built_seekfix'] as const;

/** What the runbook relies on and the binary lacks, each with its number in the catalogue of ambiguities (R18). */
export const DEFECTS = [
  ['snapshots-in-folder', 'AMB-01'],
  ['snapshot-call-trims-wal', 'AMB-03'],
  ['replay-by-sequence', 'AMB-13'],
  ['new-log-resets-index', 'AMB-15'],
  ['restored-keys-replicated', 'AMB-16'],
  ['http-before-leader', 'AMB-21'],
  ['join-once', 'AMB-22'],
  ['join-takes-full-url', 'AMB-23'],
  ['catch-up-before-vote', 'AMB-24'],
  ['transfer-endpoint', 'AMB-32'],
  ['leader-gauge', 'AMB-36'],
  ['numeric-status', 'AMB-37'],
  ['http-operations-measured', 'AMB-38'],
  ['gauges-fed', 'AMB-40'],
  ['wal-settings-used', 'AMB-43'],
  ['cache-in-cluster', 'AMB-44'],
  ['log-batches', 'AMB-48'],
  ['rate-limit-refills', 'AMB-50'],
  ['validate-command', 'AMB-51'],
  ['secret-as-documented', 'AMB-52'],
  ['cluster-checks-token', 'AMB-54'],
  ['log-reopens-at-end', 'AMB-55'],
  ['torn-tail-cut', 'AMB-56'],
  ['damage-stops-replay', 'AMB-57'],
  ['snapshot-under-lock', 'AMB-58'],
  ['snapshot-keeps-versions', 'AMB-59'],
  ['ttl-stored', 'AMB-60'],
  ['failed-write-undone', 'AMB-61'],
  ['vote-synced', 'AMB-62'],
  ['cut-suffix-stays-cut', 'AMB-63'],
  ['reads-confirmed', 'AMB-64'],
  ['redirect-to-http', 'AMB-66'],
  ['older-snapshot-tried', 'AMB-67'],
  ['cache-honours-ttl', 'AMB-69'],
  ['vote-belongs-to-disk', 'AMB-75'],
  ['stalled-leader-resigns', 'AMB-76'],
] as const;

/** What the binary has, too: only a planted bug takes it away. */
type Sound =
  | 'bootstrap-read'
  | 'cache-size-read'
  | 'ready-needs-leader'
  | 'requests-unlogged'
  | 'snapshot-call-waits'
  | 'token-expires'
  | 'token-verified'
  | 'expiry-logged'
  | 'wal-synced'
  | 'log-synced'
  | 'write-updates-cache'
  | 'restore-clears-cache'
  | 'reads-applied-only';

export type Guard = (typeof DEFECTS)[number][0] | Sound;

/** The defects of a plan's profile, less those that its settings have fixed. Each sets a mark such as `amb-56`. */
export function defectsOf({ profile, settings }: RunPlan): Omit<Guarded, 'mutants'> {
  const mended = String(settings?.['mended'] ?? '').split(' ');
  if (profile === 'as_built_seekfix') mended.push('AMB-55');
  const left = profile === 'intended' ? [] : DEFECTS.filter(([, ambiguity]) => !mended.includes(ambiguity));
  return {
    missing: left.map(([guard]) => guard),
    markOf: (guard) => DEFECTS.find(([name]) => name === guard)?.[1].toLowerCase(),
  };
}
