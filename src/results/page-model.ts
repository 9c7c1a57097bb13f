import { gateExit } from '../campaign/gate/exit-code.ts';
import { EXIT } from '../plan/exit-codes.ts';
import { triedText } from '../report/crash-points.ts';
import { type Exercised, exercisedLines } from '../report/exercised.ts';
import { countText } from '../report/explain/words.ts';
import { failureOf, scenarioWords } from '../report/failure.ts';
import type { ReportModel, ReportSignature } from '../report/model.ts';
import type { ListedFailure, PageModel, Verdict } from '../report/overview.ts';
import { plainTexts } from '../report/plain-text.ts';
import { roundRows } from '../report/round-table.ts';

const NAMED_MAX = 3;

/** A browser obeys the marks that reverse text, and hides other control characters, so all of them are spelt out. */
export function pageModel(model: ReportModel): PageModel {
  const failures = model.signatures.map((signature) => listed(signature, model));
  return plainTexts({
    ...model,
    verdict: gateVerdict(model) ?? campaignVerdict(model, failures),
    failures,
    tested: model.exercised === undefined ? [] : testedLines(model.exercised, model.gate?.basis !== undefined),
    roundRows: model.exercised?.rounds === undefined ? [] : roundRows(model.exercised.rounds),
    groupNames: model.groups.map((group) => (group.variant === 'swarm' ? scenarioWords(group) : group.scenario)),
  });
}

function listed(signature: ReportSignature, model: ReportModel): ListedFailure {
  const { detail, site } = signature;
  // Many checks share a property, so its meaning alone says too little.
  const meaning = site === '' ? signature.meaning : `${signature.meaning} (${site})`;
  const status = statusOf(signature, model);
  const run = detail?.run ?? model.runs.find((each) => each.signature === signature.signature);
  if (run === undefined) return { id: '', run: '', symptom: meaning, facts: [], steps: [], otherFaults: 0, status };
  const { explanation: _inTheDetail, ...failure } = failureOf(run, detail?.explanation ?? meaning);
  return { ...failure, status };
}

function statusOf({ unexpected, known }: ReportSignature, { kind, gate }: ReportModel): ListedFailure['status'] {
  if (!unexpected) return known ? 'accepted' : 'expected';
  if (kind !== 'campaign' && kind !== 'gate') return 'unexpected';
  if (gate?.verdict === 'passed') return 'accepted';
  return known ? 'known' : 'new';
}

function outcomeOf(exitCode: number): Verdict['outcome'] {
  if (exitCode === EXIT.expected) return 'passed';
  return exitCode === EXIT.inconclusive ? 'inconclusive' : 'failed';
}

function gateVerdict({ gate, title, signatures }: ReportModel): Verdict | null {
  if (gate === null) return null;
  const isListed = ({ rule, replay }: (typeof gate.reasons)[number]): boolean =>
    rule === 'unexpected-failure' && replay !== null && signatures.some((each) => each.replay === replay);
  const reasons = gate.reasons.filter((reason) => !isListed(reason));
  return { outcome: outcomeOf(gateExit(gate.reasons)), heading: title, reasons };
}

/** Reports of former releases have no conclusion, and too little to work it out. */
function campaignVerdict({ conclusion }: ReportModel, failures: readonly ListedFailure[]): Verdict | null {
  if (conclusion === undefined) return null;
  const counts = (['new', 'known', 'accepted'] as const).flatMap((status) => {
    const { length } = failures.filter((each) => each.status === status);
    return length === 0 ? [] : [countText(length, `${status} failure`)];
  });
  const reasons = conclusion.reasons.map((text) => ({ text, replay: null }));
  if (conclusion.exitCode === EXIT.internal)
    return { outcome: 'inconclusive', heading: 'no verdict: firedrill itself failed', reasons };
  const outcome = outcomeOf(conclusion.exitCode);
  return { outcome, heading: `fuzz ${outcome}${counts.length === 0 ? '' : `: ${counts.join(', ')}`}`, reasons };
}

/** The basis of a gate has the crash points already. */
function testedLines(
  { crashPoints, excusedLines: _foldedAway, rounds: _inTheirTable, ...rest }: Exercised,
  hasBasis: boolean,
): string[] {
  return [
    ...exercisedLines(rest, NAMED_MAX),
    ...(crashPoints === undefined || hasBasis ? [] : [`Files: ${triedText(crashPoints)}`]),
  ];
}
