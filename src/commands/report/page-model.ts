import { EXIT } from '../../plan/exit-codes.ts';
import { groupedByCause } from '../../report/causes.ts';
import { type Exercised, exercisedLines } from '../../report/exercised.ts';
import { countText } from '../../report/explain/words.ts';
import { failedRunOf } from '../../report/failed-run.ts';
import { failureOf, scenarioWords, unexplained } from '../../report/failure.ts';
import type { ReportModel, ReportSignature } from '../../report/model.ts';
import { nightWords } from '../../report/night-words.ts';
import type { ListedFailure, PageModel, Verdict } from '../../report/overview.ts';
import { plainTexts } from '../../report/plain-text.ts';
import { roundRows } from '../../report/round-table.ts';
import { testedLines } from '../../report/rows.ts';
import { exitOfReasons } from '../verdict/rules.ts';

const NAMED_MAX = 3;

/** A browser obeys the marks that reverse text, and hides other control characters, so all of them are spelt out. */
export function pageModel(model: ReportModel): PageModel {
  const failures = withEntries(
    model.signatures.map((signature) => listed(signature, model)),
    model,
  );
  return plainTexts({
    ...model,
    verdict: gateVerdict(model) ?? campaignVerdict(model, failures),
    failures,
    ...(model.nights && { nightWords: nightWords(model.nights) }),
    tested: testedLines(model),
    counts: model.exercised === undefined ? [] : countLines(model.exercised),
    roundRows: model.exercised?.rounds === undefined ? [] : roundRows(model.exercised.rounds),
    groupNames: model.groups.map((group) => (group.variant === 'swarm' ? scenarioWords(group) : group.scenario)),
  });
}

/** As on the terminal, a new failure stands for its entry, and an accepted one joins none. */
function withEntries(failures: readonly ListedFailure[], { signatures }: ReportModel): ListedFailure[] {
  const placesOf = (status: ListedFailure['status']): number[] =>
    [...failures.keys()].filter((place) => failures[place]!.status === status);
  const open = [...placesOf('new'), ...placesOf('unexpected'), ...placesOf('known')];
  const entries = groupedByCause(open, (place) => signatures[place]!.detail?.explanation?.cause);
  return failures.map((failure, place) => {
    const [first = place] = entries.find((entry) => entry.includes(place)) ?? [];
    return first === place ? failure : { ...failure, sameCauseAs: first };
  });
}

function listed(signature: ReportSignature, model: ReportModel): ListedFailure {
  const { detail, site } = signature;
  // Many checks share a property, so its meaning alone says too little.
  const meaning = site === '' ? signature.meaning : `${signature.meaning} (${site})`;
  const status = statusOf(signature, model);
  const run = detail?.run ?? model.runs.find((each) => each.signature === signature.signature);
  if (run === undefined) return { ...unexplained(meaning), status };
  const { explanation: _inTheDetail, ...failure } = failureOf(run, detail?.explanation ?? meaning);
  return { ...failure, status };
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
  return { outcome: outcomeOf(exitCode), heading: title, reasons };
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
