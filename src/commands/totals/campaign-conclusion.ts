/** How a campaign ends by its stored runs. `fuzz` and the campaign's report both ask here, so that they agree. */
import type { CampaignSpec } from '../../campaign/storage/database/rows.ts';
import { CRASH_POINTS } from '../../plan/crash-points.ts';
import { EXIT, worstExit } from '../../plan/exit-codes.ts';
import type { Objection } from '../../plan/outcome.ts';
import type { InconclusiveReason } from '../../plan/result.ts';
import type { Exercised } from '../../report/exercised.ts';
import { countText } from '../../report/explain/words.ts';
import { reasonMeaning } from '../../report/findings.ts';
import type { Conclusion } from '../../report/model.ts';
import type { CampaignSummary } from './campaign-summary.ts';

/** R31. Within the bars of R19 inconclusive runs exit 0. `lacks` are further reasons for which it proves too little. */
export function conclusionOf(
  { strategy }: CampaignSpec,
  { objections, bars, doubts = [] }: CampaignSummary,
  exercised: Exercised | undefined,
  lacks: readonly string[] = [],
): Conclusion {
  const found: [code: number, reason: string][] = lacks.map((text) => [EXIT.inconclusive, text]);
  for (const objection of objections) found.push([objection.exitCode, objectionText(objection, bars)]);
  for (const doubt of doubts) found.push([EXIT.inconclusive, `${doubt}.`]);
  // Only the strategy of that name promises to try all crash points.
  if (strategy === CRASH_POINTS && exercised?.crashPoints?.open.length !== 0)
    found.push([
      EXIT.inconclusive,
      'The strategy crash-points has not tried every crash point. Give it more runs or more time.',
    ]);
  return {
    exitCode: worstExit([EXIT.expected, ...found.map(([code]) => code)]),
    reasons: found.flatMap(([, reason]) => reason || []),
  };
}

/** A failure needs no sentence, because the report lists it. */
function objectionText({ outcome, runs }: Objection, bars: CampaignSummary['bars']): string {
  if (outcome === 'failed') return '';
  if (outcome === 'lost') return 'A run crashed or hung in firedrill, which says nothing about your system.';
  if (outcome === 'nondeterministic') return 'A run ended differently when it was repeated.';
  const barShare = bars.find(({ reason }) => reason === outcome)?.barShare ?? 0;
  return `In ${countText(runs, 'run')}, ${reasonMeaning(outcome as InconclusiveReason)}. At most ${100 * barShare} % may end so.`;
}
