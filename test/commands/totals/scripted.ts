/** A system whose runs all pass, except for one of a given kind. No run is simulated. */

import { hash } from 'node:crypto';
import type { StoredFailure } from '../../../src/campaign/reduce/retest/experiments.ts';
import type { CampaignEngine } from '../../../src/campaign/workers/engine.ts';
import { register, systemOf } from '../../../src/engine/systems/known.ts';
import { pointKey } from '../../../src/plan/crash-points.ts';
import { NO_CRASH } from '../../../src/plan/facts/facts.ts';
import { SPARES_INVARIANTS } from '../../../src/plan/losses.ts';
import type { FaultPlan, RunPlan } from '../../../src/plan/plan.ts';
import { planText } from '../../../src/plan/read.ts';
import type { InconclusiveReason, RunResult } from '../../../src/plan/result.ts';
import { CALL_FAULTS } from '../../../src/system/faults/call-kinds.ts';
import { samplePlan, sampleResult } from '../../support/sample-plan.ts';

export const WHY = 'n3 has ended, and nobody knows why';
export const KNOWN = { scenario: 'toy-swarm', signature: 'INV-ALWAYS @ known', stack: 'commit', reason: 'known' };
export const SYMPTOM = { scenario: 'toy-swarm', signature: 'INV-WORKLOAD @ stale', reason: 'known' };
const SITE = 'write of data in put';

const HIT: FaultPlan = {
  label: 'hit',
  kind: 'process.crash-in-call',
  trigger: { kind: 'at', atUs: 0 },
  target: { kind: 'hosts', hosts: [0] },
  durationUs: 0,
  params: { site: 'put', nth: 2, when: 'before' },
};

export const draw = (seed: number): RunPlan =>
  samplePlan({
    system: 'toy',
    scenario: 'toy-swarm',
    variant: 'swarm',
    seed,
    faults: [HIT],
    alerts: null,
    operator: null,
    mustReach: [],
  });

export function useToy(more: object = {}): void {
  const { generators: _, branch: _branch, ...model } = systemOf('kimberlite');
  const derivers = () => {
    let seed = 1_000;
    return [{ kind: 'crash', share: { weight: 64, from: 1, every: 1 }, derive: () => draw(seed++) }];
  };
  const settings = { ...model.settings, [SPARES_INVARIANTS]: '' };
  register({
    ...model,
    id: 'toy',
    digest: 'one',
    hasWorkload: true,
    settings,
    faults: CALL_FAULTS,
    draw,
    derivers,
    ...more,
  });
}

const sought = { property: 'INV-NO-EXCEPTION' };
export const STORED = {
  plan: draw(77),
  sought,
  measured: {
    sought,
    plan: draw(77),
    runs: 7,
    failing: [1, 2, 3, 4, 5, 6, 7],
    sites: { put: SITE },
    trigger: [`${HIT.kind} at put`],
  },
} satisfies StoredFailure;

const failure = (property: string, site: string, args = {}): Partial<RunResult> => ({
  verdict: 'failed',
  property,
  findings: [{ property, site, atUs: 1, args }],
});
const open = (reason: InconclusiveReason): Partial<RunResult> => ({ verdict: 'inconclusive', reason, pending: WHY });
const ACCEPTED = failure('INV-ALWAYS', 'known', { hookStack: 'commit' });

/** How the one run ends. A nondeterministic one passes when it is repeated, and an unfinished one has no end in time. */
export const ENDS = {
  passed: {},
  failed: failure('INV-RECOVERS', 'new'),
  'failed as stored': failure(sought.property, 'stored'),
  accepted: ACCEPTED,
  'accepted by its symptom': failure('INV-WORKLOAD', 'stale'),
  'accepted with a doubt': { ...ACCEPTED, leftOpen: { reason: 'undecided', pending: WHY } },
  vacuous: { ...open('vacuous'), faultsFired: [] },
  undecided: open('undecided'),
  excused: open('excused'),
  'out-of-budget': open('out-of-budget'),
  'out-of-model': open('out-of-model'),
  crashed: open('crashed'),
  hung: open('hung'),
  nondeterministic: failure(sought.property, 'stored'),
  unfinished: {},
} satisfies Record<string, Partial<RunResult>>;

export type End = keyof typeof ENDS;
export type Kind = 'seed' | 'derived run' | 'stored plan' | 'variation' | 'neighbour' | 'run behind';

const isBehind = ({ settings }: RunPlan): boolean => settings?.[SPARES_INVARIANTS] !== undefined;

function kindOf(plan: RunPlan): Kind {
  if (isBehind(plan)) return 'run behind';
  if (plan.derived === undefined) return plan.seed === STORED.plan.seed ? 'stored plan' : 'seed';
  const [source, number] = plan.derived.split('-');
  return source !== 'variation' ? 'derived run' : Number(number) >= 200_000 ? 'neighbour' : 'variation';
}

export class Script {
  /** How often the one run has been made. */
  hits = 0;
  /** Is called in the place of an unfinished run. */
  onUnfinished: () => Promise<unknown> = () => new Promise(() => {});
  /** Changes every run but the one. */
  others: (plan: RunPlan) => Partial<RunResult> = () => ({});
  private readonly kind: Kind;
  private readonly end: End;
  private readonly before: Kind;
  private chosen: string | undefined;
  private accepted: string | undefined;

  /** A run behind an accepted failure follows the first run of the kind `before`. */
  constructor(kind: Kind, end: End, before: Kind) {
    this.kind = kind;
    this.end = end;
    this.before = before;
  }

  get isBehind(): boolean {
    return this.kind === 'run behind';
  }

  get isUnfinished(): boolean {
    return this.end === 'unfinished';
  }

  readonly run = async (plan: RunPlan): Promise<RunResult> => {
    const traceHash = hash('sha256', planText(plan)).slice(0, 16);
    const facts = {
      sites: [{ id: 'put', words: SITE, count: 3 }],
      comparisons: [{ kind: 'other' as const, name: NO_CRASH, member: '', partition: '', operation: '', count: 1 }],
      passedPoints: [{ point: pointKey('put', 'kill'), count: 3 }],
      ...(isBehind(plan) && { hasFinishedAtEnd: true as const }),
    };
    const passed = sampleResult({ plan, traceHash, facts, faultsFired: plan.faults.map(({ label }) => label) });
    if (kindOf(plan) === this.kind) this.chosen ??= traceHash;
    if (this.kind === 'run behind' && kindOf(plan) === this.before) this.accepted ??= traceHash;
    if (traceHash !== this.chosen)
      return traceHash === this.accepted || isBehind(plan)
        ? { ...passed, ...ACCEPTED }
        : { ...passed, ...this.others(plan) };
    this.hits++;
    if (this.end === 'unfinished') await this.onUnfinished();
    return this.end === 'nondeterministic' && this.hits > 1 ? passed : { ...passed, ...ENDS[this.end] };
  };

  readonly execute = (plans: readonly RunPlan[]): Promise<RunResult[]> => Promise.all(plans.map(this.run));

  readonly workers: CampaignEngine = {
    name: 'scripted',
    rangesMax: 1,
    rangeRuns: 1,
    run: async ({ source }) => {
      const plans = source.kind === 'plans' ? source.plans : [draw(source.seedFrom)];
      return (await this.execute(plans)).map((result) => ({ result, wallMs: 1 }));
    },
    close: async () => {},
  };
}
