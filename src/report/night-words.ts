/** The words of a span of nights, which the summary and the page share. */
import { countText, listText } from '../plan/count-text.ts';
import { roughText } from './duration.ts';
import type { FailureHistory, NightName, NightRow, Nights, NightWords, Outlook } from './nights.ts';

const FAILURE_HEADS = ['failure', 'first night', 'last night', 'rate', 'what that says'];
const NIGHT_HEADS = ['night', 'runs', 'search time', 'runs with each failure', 'new targets', 'new code'];

const NIGHT_TERMS =
  'A night is one campaign of fuzz, and its search time is that of all workers. A target is a crash point, a message point, a pair of faults or a coverage point. ' +
  'Code counts the call stacks of file calls and sends, the functions of rare steps, and the branches of Node programs. New means that no earlier stored run had reached it.';

const commitText = ({ commit }: NightName): string => (/^[\da-f]+$/.test(commit) ? `commit ${commit.slice(0, 8)}` : '');

function nightText(night: NightName): string {
  const about = [night.startedAt.slice(0, 10), commitText(night)].filter(Boolean).join(', ');
  return `night ${night.campaign} (${about})`;
}

function outlookText({ answer, nights, runs, targets, code, failures, allTargets }: Outlook): string {
  const latest = nights === 1 ? 'the latest night' : `the latest ${nights} nights`;
  if (answer === 'unknown') {
    const why = allTargets === 0 ? 'Their runs count no targets.' : `There were too few runs in ${latest}.`;
    return `It is not known whether longer nights would find anything new. ${why}`;
  }
  const found = [
    ...(failures > 0 ? [countText(failures, 'new failure')] : []),
    ...(code > 0 ? [`${countText(code, 'new place')} in the code`] : []),
    ...(targets > 0 ? [`${countText(targets, 'new target')} (of ${allTargets} so far)`] : []),
  ];
  const what = found.length === 0 ? 'nothing new' : `${answer === 'yes' ? '' : 'only '}${listText(found)}`;
  const outlook = answer === 'yes' ? 'still find something' : 'hardly find anything';
  return `Longer nights would ${outlook} new. The ${countText(runs, 'run')} at the end of ${latest} found ${what}.`;
}

function rateText({ failed, runs }: FailureHistory['rate']): string {
  if (runs === 0) return 'no longer stored';
  const percent = (100 * failed) / runs;
  return `${Number(percent.toPrecision(2))} % (${failed} of ${countText(runs, 'run')})`;
}

const isOtherCommit = (one: NightName, other: NightName): boolean =>
  commitText(one) !== '' && one.commit !== other.commit;

function beginningText({ first, before }: FailureHistory): string {
  if (before === undefined) return 'It was there from the first stored night.';
  const passed = `${countText(before.passed, 'run')} had passed`;
  if (!before.isTelling) return `It may be older than night ${first.campaign}, because only ${passed} before.`;
  const cause = isOtherCommit(before.nearest, first)
    ? `, so look at the changes after ${commitText(before.nearest)}`
    : '';
  return `It came in night ${first.campaign}, after ${passed}${cause}.`;
}

function endText({ last, after }: FailureHistory): string {
  if (after === undefined) return 'It is still there.';
  const missing = `missing since ${nightText(after.nearest)}, in ${countText(after.passed, 'passed run')}`;
  if (!after.isTelling) return `It has been ${missing}, which is too little to call it gone.`;
  return `It is probably ${isOtherCommit(after.nearest, last) ? 'fixed' : 'gone'}: it has been ${missing}.`;
}

/** Failures are named by letters, so that a night's row stays short. */
const letterOf = (place: number): string => (place < 26 ? String.fromCharCode(65 + place) : `F${place + 1}`);

/** The cells under `FAILURE_HEADS`. */
function failureCells(failure: FailureHistory, place: number): string[] {
  const { signature, function: name, isAccepted, first, last, rate } = failure;
  const title = `${letterOf(place)}: ${signature}${name && !signature.includes(name) ? `, in ${name}` : ''}${isAccepted ? ' (accepted)' : ''}`;
  return [title, nightText(first), nightText(last), rateText(rate), `${beginningText(failure)} ${endText(failure)}`];
}

/** The cells under `NIGHT_HEADS`. */
function nightCells(night: NightRow, { failures }: Nights): string[] {
  const counts = failures.flatMap(({ seen }, place) =>
    seen.flatMap(({ campaign, runs }) => (campaign === night.campaign ? `${letterOf(place)}: ${runs}` : [])),
  );
  if (night.isPruned) return [nightText(night), String(night.runs), '-', 'no longer stored', '-', '-'];
  const work = [String(night.runs), roughText(night.searchMs), counts.join(', ') || 'none'];
  return [nightText(night), ...work, String(night.targets), String(night.code)];
}

export function nightWords(nights: Nights): NightWords {
  return {
    title: `The last ${countText(nights.rows.length, 'night')}`,
    outlook: outlookText(nights.outlook),
    failures: { heads: FAILURE_HEADS, rows: nights.failures.map(failureCells) },
    nights: { heads: NIGHT_HEADS, rows: nights.rows.map((night) => nightCells(night, nights)) },
    terms: NIGHT_TERMS,
  };
}
