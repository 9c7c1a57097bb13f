import { isExpected } from '../../plan/expected.ts';
import type { RunResult } from '../../plan/result.ts';
import { isLost } from '../../plan/result.ts';
import { siteOf } from '../known-failures/signature.ts';
import { narrowSignatureOf } from '../known-failures/waivers.ts';
import { SEED, type Slot } from '../order.ts';
import { differingCallLines } from '../settle/differing-call.ts';
import { sameOutcome } from '../settle/second-run.ts';
import { SPARED } from '../settle/spared-runs.ts';
import { GENERATION, LITERAL, STRATEGIES } from '../strategy.ts';
import { planHash, REHEARSED } from '../workers/expand.ts';
import type { PoolRun } from '../workers/pool.ts';
import { type RunRow, UNREPEATED_END } from './database/rows.ts';

/** Stored as the reason of a run whose repetition ended otherwise: no verdict about the system (R28). */
export const NONDETERMINISM = 'nondeterminism';

/** Findings and certificates that are stored of one run. */
const FINDINGS_MAX = 8;
const ORIGINS_OF_SEEDS: readonly string[] = [...STRATEGIES, LITERAL, REHEARSED];

/**
 * What is stored of a run. With `second`, the same plan was run again: where it ended otherwise, the run counts as
 * nondeterministic and both outcomes are kept.
 */
export function rowOf(slot: Omit<Slot, 'derived'>, origin: string, run: PoolRun, second: PoolRun | null): RunRow {
  const { result, wallMs } = run;
  const planJson = JSON.stringify(result.plan);
  const lost = second !== null && isLost(second.result);
  const drifts = second !== null && !lost && !sameOutcome(result, second.result);
  const judged = lost ? second.result : result;
  const differs = drifts ? { verdict: 'inconclusive', reason: NONDETERMINISM, property: '' } : judged;
  const kept = run.sent !== undefined || drifts || judged.verdict === 'failed' || isLost(judged);
  return {
    index: slot.index,
    seed: slot.seed,
    scenario: slot.scenario,
    variant: slot.variant,
    generation: Math.floor(slot.index / GENERATION),
    origin,
    planHash: planHash(planJson),
    verdict: differs.verdict,
    reason: differs.reason,
    property: differs.property,
    site: drifts ? '' : siteOf(judged),
    signature: drifts ? '' : narrowSignatureOf(judged),
    traceHash: result.traceHash,
    events: result.events,
    virtualUs: result.virtualUs,
    acknowledged: result.acknowledged,
    faultsFired: result.faultsFired.length,
    ...(result.alertToRecoveryUs < 0 ? {} : { recoveryUs: result.alertToRecoveryUs }),
    wallMs,
    expected: !drifts && isExpected(judged),
    coverage: result.coverage ?? [],
    reached: result.reached,
    planJson: kept ? planJson : '',
    detail: drifts ? differenceText(run, second) : detailText(judged),
  };
}

type Sourced = Pick<RunRow, 'origin' | 'index' | 'source'>;

/** `seed`, or the source of a derived run. Earlier versions stored only the origin. */
export function sourceOf({ source, origin }: Sourced): string {
  return source ?? (ORIGINS_OF_SEEDS.includes(origin) ? SEED : origin);
}

/** The name of a stored run that no seed gives. Only some plans are stored, and those keep their names when a merge renumbers them. */
export function derivedName(row: Sourced & Partial<Pick<RunRow, 'planJson'>>): string | undefined {
  if (row.index < 0) return row.source === SPARED ? row.origin : undefined;
  if (sourceOf(row) === SEED) return undefined;
  return (row.planJson && JSON.parse(row.planJson).derived) || `${sourceOf(row)}-${row.index}`;
}

/** The search for races stores only its findings, so they do not show how far its runs have got. */
export const isRaceFinding = ({ index, source }: Sourced, races: readonly string[]): boolean =>
  races.length > 0 && index < 0 && source !== SPARED;

/** A failure whose second run was interrupted. A resumed campaign makes that run, and replaces the row. */
export const asUnrepeated = (row: RunRow): RunRow => ({ ...row, detail: row.detail.replace(/\}$/, UNREPEATED_END) });

function detailText({ verdict, findings, pending, certificates }: RunResult): string {
  if (verdict === 'passed') return '';
  return JSON.stringify({
    findings: findings.slice(0, FINDINGS_MAX),
    pending,
    ...(certificates.length === 0 ? {} : { certificates: certificates.slice(0, FINDINGS_MAX) }),
  });
}

function differenceText(first: PoolRun, second: PoolRun): string {
  const outcome = ({ traceHash, events, verdict, reason, property }: RunResult): object => ({
    traceHash,
    events,
    verdict,
    reason,
    property,
  });
  return JSON.stringify({
    first: outcome(first.result),
    second: outcome(second.result),
    calls: differingCallLines(first, second),
  });
}
