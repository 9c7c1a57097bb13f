import { SEEN_MARK } from '../../faults/rare-points.ts';
import { EXIT } from '../../plan/exit-codes.ts';
import { groupWords } from '../../plan/run-name.ts';
import { type Exercised, exercisedLines } from '../../report/exercised.ts';
import { countText } from '../../report/explain/words.ts';
import { linesBelow } from '../../report/explanation.ts';
import { failedRunOf } from '../../report/failed-run.ts';
import { documentOf, entriesOf } from '../../report/listed-failures.ts';
import type { ReportModel, ReportSignature } from '../../report/model.ts';
import { nightWords } from '../../report/night-words.ts';
import type { ListedFailure, PageModel, Verdict } from '../../report/overview.ts';
import { plainTexts } from '../../report/plain-text.ts';
import { roundRows } from '../../report/round-table.ts';
import { rowLines, testedLines } from '../../report/rows.ts';
import { exitOfReasons } from '../verdict/rules.ts';

const NAMED_MAX = 3;
const LIMITS: readonly string[] = ['Left out', 'Ignored', 'Caveats'];

/** A browser obeys the marks that reverse text, and hides other control characters, so all of them are spelt out. */
export function pageModel(model: ReportModel): PageModel {
  const failures = listedFailures(model);
  return plainTexts({
    ...model,
    verdict: gateVerdict(model) ?? campaignVerdict(model, failures),
    failures,
    groupNames: model.groups.map(groupWords),
    ...(model.nights && { nightWords: nightWords(model.nights) }),
    tested: testedLines(model),
    limits: rowLines((model.rows ?? []).filter(({ label }) => LIMITS.includes(label))),
    marks: shownMarks(model),
    counts: model.exercised === undefined ? [] : countLines(model.exercised),
    roundRows: model.exercised?.rounds === undefined ? [] : roundRows(model.exercised.rounds),
  });
}

/** The search keeps marks of its own, whose names are digests. Only the scenarios that ran say anything about this system. */
function shownMarks({ marks, groups }: ReportModel): ReportModel['marks'] {
  const ran = new Set(groups.map(({ scenario }) => scenario));
  return marks
    .filter(({ mark }) => !mark.startsWith(SEEN_MARK))
    .map((mark) => ({ ...mark, scenarios: mark.scenarios.filter((id) => ran.has(id)) }));
}

function listedFailures(model: ReportModel): ListedFailure[] {
  const { signatures } = model;
  const entries = entriesOf(model, (each) => each.unexpected && statusOf(each, model) !== 'accepted');
  return signatures.map((signature) => {
    const { explanation, ...failure } = documentOf(signature, model);
    const stepLines = explanation?.steps.map(linesBelow) ?? [];
    const first = entries.find((entry) => entry.includes(signature))![0]!;
    const status = statusOf(signature, model);
    return { ...failure, status, stepLines, ...(first !== signature && { sameCauseAs: signatures.indexOf(first) }) };
  });
}

function statusOf({ signature, unexpected, known }: ReportSignature, model: ReportModel): ListedFailure['status'] {
  if (!unexpected) return known ? 'accepted' : 'expected';
  if (model.kind !== 'campaign' && model.kind !== 'gate') return 'unexpected';
  if (!known && model.gate?.verdict !== 'passed') return 'new';
  // A gate also calls a failure known if its policy accepts it. Then each of its reasons is about something else.
  const isAccepted = model.gate?.reasons.every((reason) => {
    return reason.rule !== 'unexpected-failure' || (failedRunOf(reason, model)?.signature ?? signature) !== signature;
  });
  return isAccepted ? 'accepted' : 'known';
}

const OWN_FAILURE = { outcome: 'inconclusive', heading: 'no verdict: firedrill itself failed' } as const;

function outcomeOf(exitCode: number): Verdict['outcome'] {
  if (exitCode === EXIT.expected) return 'passed';
  return exitCode === EXIT.inconclusive ? 'inconclusive' : 'failed';
}

function gateVerdict(model: ReportModel): Verdict | null {
  const { gate, title, signatures } = model;
  if (gate === null) return null;
  // The same signature in another scenario may be another bug, so it stays among the reasons.
  const reasons = gate.reasons.filter(
    (reason) => !failedRunOf(reason, model) || !signatures.some(({ replay }) => replay === reason.replay),
  );
  const exitCode = exitOfReasons(gate.reasons);
  if (exitCode === EXIT.internal) return { ...OWN_FAILURE, reasons };
  return { outcome: outcomeOf(exitCode), heading: gate.closing ?? title, reasons };
}

/** Reports of former releases have no conclusion, and too little to work it out. */
function campaignVerdict({ conclusion }: ReportModel, failures: readonly ListedFailure[]): Verdict | null {
  if (conclusion === undefined) return null;
  const counts = (['new', 'known', 'accepted'] as const).flatMap((status) => {
    const { length } = failures.filter((each) => each.status === status && each.sameCauseAs === undefined);
    return length === 0 ? [] : [countText(length, `${status} failure`)];
  });
  const reasons = conclusion.reasons.map((text) => ({ text, replay: null }));
  if (conclusion.exitCode === EXIT.internal) return { ...OWN_FAILURE, reasons };
  const outcome = outcomeOf(conclusion.exitCode);
  const heading = `fuzz ${outcome}${counts.length === 0 ? '' : `: ${counts.join(', ')}`}`;
  return { outcome, heading: heading + (outcome === 'passed' ? (conclusion.caveat ?? '') : ''), reasons };
}

/** What has a table of its own is left out. */
function countLines({ crashPoints: _points, excusedLines: _exits, rounds: _rounds, ...rest }: Exercised): string[] {
  return exercisedLines(rest, NAMED_MAX);
}
