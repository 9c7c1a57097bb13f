import type { Accepted } from '../../campaign/known-failures/accepted.ts';
import { acceptanceOfRow } from '../../campaign/known-failures/accepted-runs.ts';
import type { KeptEntry } from '../../campaign/known-failures/corpus.ts';
import { Triage } from '../../campaign/known-failures/triage.ts';
import type { CampaignStore } from '../../campaign/storage/database/campaign-store.ts';
import type { CampaignRecord } from '../../campaign/storage/database/rows.ts';
import { systemOfRandomId } from '../../cluster/registry/random-id.ts';
import { systemOf } from '../../cluster/registry/registry.ts';
import { countText } from '../../plan/count-text.ts';
import { noWorkText } from '../../report/first-run.ts';
import type { TextOutput } from '../../report/text-output.ts';
import { withLoggedErrors } from '../report/logged-errors.ts';
import type { Engine } from '../runner/engine.ts';
import { CampaignTotals, countedRuns } from '../totals/campaign-summary.ts';
import { judgeCampaign } from '../verdict/campaign.ts';
import { gapsOfEnd } from '../verdict/tested.ts';
import { type Again, oddRuns, reportedSignatures } from './failures.ts';
import type { FuzzOptions } from './options.ts';
import { type Ending, type FuzzReport, fuzzReport } from './report.ts';

export interface FuzzContext {
  readonly options: FuzzOptions;
  readonly out: TextOutput;
  readonly engine: Engine;
  readonly store: CampaignStore;
  readonly kept: readonly KeptEntry[];
  readonly accepted: Accepted;
}

export interface Concluded {
  readonly report: FuzzReport;
  /** Its `nothingTested` is '' if nothing has hindered the campaign, even if that is a shard without a seed. */
  readonly ending: Ending;
}

export async function conclude(
  record: CampaignRecord,
  context: FuzzContext,
  ending: Ending,
  again: Again,
  totals = new CampaignTotals(),
): Promise<Concluded> {
  const { options, engine, store, accepted } = context;
  const { id, spec } = record;
  const { bundles } = again;
  const isFinished = ending.state === 'finished';
  // No stored run shows these gaps, so they are stored with the campaign. A resumed one makes the missing runs.
  store.setState(id, ending.state, isFinished ? gapsOfEnd(ending).join('; ') : '');
  for (const run of countedRuns(store, id, (row) => acceptanceOfRow(accepted, row))) totals.add(run);
  const noWork =
    noWorkText(systemOfRandomId(spec.scenarios[0] ?? '')?.firstRun) ||
    (totals.counts.runs === 0 ? (ending.nothingTested ?? '') : '');
  const restsOn = {
    exercised: withLoggedErrors(totals, options.reports, engine.versions),
    firstRunErrors: systemOf(spec.system).firstRun?.errors ?? [],
  };
  const { unfinished, races, failedFast } = ending;
  const cutOff = !!unfinished && `the time cut off ${countText(unfinished, 'run')} without a verdict`;
  const own = { 'Left out': races?.leftOut ?? [], Caveats: [cutOff] };
  const gaps = isFinished ? [] : gapsOfEnd(ending);
  const judged = judgeCampaign(store, id, totals, { ...restsOn, noWork, gaps, failedFast, accepted, own });
  const { summary } = judged;
  const isWhole = isFinished && summary.runs > 0 && (options.only ?? spec.shard) === undefined;
  const { session } = ending;
  const beganMs = performance.now();
  const triage = new Triage(store, id, context.kept, accepted);
  const signatures = await reportedSignatures(store, id, triage, summary, again);
  const afterMs = Math.round(performance.now() - beganMs);
  const spentMs = session.spentMs && {
    ...session.spentMs,
    further: session.spentMs.further + afterMs,
    explaining: session.spentMs.explaining + afterMs,
  };
  const isTimed = engine.beganMs !== undefined && spec.shards === undefined;
  const whole = isTimed && { commandMs: Math.round(performance.now() - engine.beganMs) };
  const report = fuzzReport({
    ...ending,
    session: { ...session, ...whole, ...(spentMs && { spentMs }) },
    record,
    db: options.db,
    ...judged,
    ...restsOn,
    features: store.featureCount(id),
    signatures,
    lost: oddRuns(store, id, summary.lost, bundles),
    nondeterministic: oddRuns(store, id, summary.nondeterministic, bundles),
    accepted: { counts: accepted.counts(spec.scenarios), lines: accepted.lines(spec.scenarios, isWhole) },
    scenarios: (await engine.source()).list(),
    problems: bundles.problem === null ? [] : [bundles.problem],
  });
  return { report, ending: { ...ending, nothingTested: noWork } };
}
