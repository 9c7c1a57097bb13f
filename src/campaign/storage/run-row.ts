import type { RunResult } from '../../plan/result.ts';
import { isUnreliable, NONDETERMINISM, recordOf } from '../../plan/run-record.ts';
import { narrowSignatureOf, withKeyDigests } from '../known-failures/failure-key.ts';
import { siteOf } from '../known-failures/signature.ts';
import { SEED, type Slot } from '../order.ts';
import { planHash } from '../plan-hash.ts';
import { differingCallLines } from '../settle/differing-call.ts';
import { confirmedEnd } from '../settle/settle.ts';
import { SPARED } from '../settle/spared-runs.ts';
import { GENERATION, LITERAL, OF_SCENARIOS } from '../strategy.ts';
import { STRATEGIES } from '../strategy-names.ts';
import type { PoolRun } from '../workers/pool.ts';
import { type RunRow, UNREPEATED_END } from './database/rows.ts';

/** Findings and certificates that are stored of one run. */
const FINDINGS_MAX = 8;
const ORIGINS_OF_SEEDS: readonly string[] = [...STRATEGIES, LITERAL, OF_SCENARIOS];

/**
 * What is stored of a run. With `second`, the same plan was run again: where it ended otherwise, the run counts as
 * nondeterministic and both outcomes are kept.
 */
export function rowOf(slot: Omit<Slot, 'derived'>, origin: string, run: PoolRun, second: PoolRun | null): RunRow {
  const { result, wallMs } = run;
  const planJson = JSON.stringify(result.plan);
  const { judged, end } = confirmedEnd({ run, result, second });
  const kept = run.sent !== undefined || end.verdict === 'failed' || isUnreliable(end);
  return {
    ...recordOf(result),
    ...end,
    index: slot.index,
    seed: slot.seed,
    scenario: slot.scenario,
    variant: slot.variant,
    generation: Math.floor(slot.index / GENERATION),
    origin,
    planHash: planHash(planJson),
    site: siteOf(judged),
    signature: narrowSignatureOf(judged),
    ...(result.alertToRecoveryUs < 0 ? {} : { recoveryUs: result.alertToRecoveryUs }),
    wallMs,
    coverage: result.coverage ?? [],
    planJson: kept ? planJson : '',
    detail: end.reason === NONDETERMINISM ? differenceText(run, second!) : detailText(withKeyDigests(judged)),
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

/** A failure whose second run was interrupted. A resumed campaign makes that run, and replaces the row. */
export const asUnrepeated = (row: RunRow): RunRow => ({ ...row, detail: row.detail.replace(/\}$/, UNREPEATED_END) });

function detailText({ verdict, findings, pending, certificates, leftOpen }: RunResult): string {
  if (verdict === 'passed') return '';
  return JSON.stringify({
    findings: findings.slice(0, FINDINGS_MAX),
    pending,
    ...(leftOpen && { leftOpen }),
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
