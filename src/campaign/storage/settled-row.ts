/** A campaign stores one row for a settled plan, so that it never has a run without those that were owed for it. */

import { strategyOfSeed } from '../../engine/systems/generators.ts';
import { findSystem } from '../../engine/systems/known.ts';
import { countsAsTried } from '../../plan/tried.ts';
import { withAcceptance } from '../known-failures/accepted-runs.ts';
import { SEED, type Slot } from '../order.ts';
import { differsFrom } from '../settle/second-run.ts';
import { decidingRun, type Settled } from '../settle/settle.ts';
import { SPARED } from '../settle/spared-runs.ts';
import { LITERAL } from '../strategy.ts';
import type { RunRow } from './database/rows.ts';
import { rowOf } from './run-row.ts';

export function settledRow(slot: Slot, strategy: string, settled: Settled): RunRow {
  const { run, result, second, isAccepted, isIdentified, known } = decidingRun(settled);
  const makers = result.plan.derived?.startsWith(SPARED)
    ? { source: SPARED, strategy: '' }
    : makersOf(slot, strategy, result.plan.system);
  const differing = second !== null && differsFrom(run.result, second) ? second : null;
  const origin = makers.source === SEED ? strategy : makers.source;
  const row = { ...rowOf(slot, origin, differing === null ? { ...run, result } : run, differing), ...makers };
  if (!isAccepted || row.verdict !== 'failed') return row;
  // A run that went on after the accepted crash has checked the same faults.
  const checked = settled.find((each) => countsAsTried({ ...each.result, isAccepted: each.isAccepted }));
  const { reached, facts } = checked?.result ?? row;
  return withAcceptance({ ...row, reached, facts }, isIdentified, known);
}

function makersOf(
  { derived, variant, seed }: Slot,
  asked: string,
  id: string,
): Required<Pick<RunRow, 'source' | 'strategy'>> {
  if (derived !== undefined) return { source: derived.kind, strategy: derived.strategy };
  const system = asked === LITERAL || variant !== 'swarm' ? undefined : findSystem(id);
  return { source: SEED, strategy: system === undefined ? asked : strategyOfSeed(system, asked, seed) };
}
