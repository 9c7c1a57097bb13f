import type { FuzzProgressState } from '../../commands/fuzz/meter.ts';
import { countText } from '../../plan/count-text.ts';
import { triedText } from '../../report/crash-points.ts';
import { durationText } from '../../report/duration.ts';
import { barText } from '../terminal/progress-text.ts';

/** Signatures that are drawn; the report has all. */
const SIGNATURES_MAX = 6;

/** Runs, speed, failures and time left in one line. */
export function progressLine(state: FuzzProgressState): string {
  const failures = state.signatures.reduce((sum, each) => sum + each.count, 0);
  const fresh = state.signatures.filter(({ known, isAccepted }) => !known && !isAccepted).length;
  const accepted = state.signatures.filter(({ isAccepted }) => isAccepted).length;
  const failuresText = countText(failures, 'failure');
  const signaturesText = countText(state.signatures.length, 'signature');
  const parts = [
    state.total < 0 ? countText(state.runs, 'run') : `${state.runs}/${countText(state.total, 'run')}`,
    ...(state.runs === 0 ? [] : speedParts(state)),
    ...(state.features > 0 ? [`${state.features} features`] : []),
    ...crashPointTexts(state),
    `${state.inconclusive} inconclusive`,
    ...(failures > 0 ? [`${failuresText} by ${signaturesText}, ${fresh} new`] : []),
    ...(accepted > 0 ? [`${accepted} accepted`] : []),
    ...(isConfirming(state) ? [`${failures > 0 ? 'another' : 'a'} failure is being confirmed`] : []),
    ...(failures === 0 && !isConfirming(state) ? [failuresText] : []),
    leftText(state),
  ];
  return parts.filter((part) => part !== '').join(', ');
}

/** What is drawn on a terminal: bar, speed, the curve of coverage and the failures by signature. */
export function progressLines(state: FuzzProgressState): string[] {
  const { runs, total, features, curve, inconclusive, signatures } = state;
  const bar = total < 0 ? '' : `${barText(runs, total)} `;
  const left = leftText(state);
  return [
    `fuzzing ${bar}${runs}${total < 0 ? ' runs' : `/${total}`}${left === '' ? '' : `, ${left}`}`,
    `  ${speedParts(state).join(', ')}`,
    ...(features === 0 ? [] : [`  coverage ${features} features ${sparkline(curve)}`]),
    ...crashPointTexts(state).map((text) => `  ${text}`),
    `  ${inconclusive} inconclusive, failures: ${isConfirming(state) ? 'one is being confirmed' : signatures.length > 0 ? '' : 'none'}`.trimEnd(),
    ...signatures
      .slice(0, SIGNATURES_MAX)
      .map(
        ({ count, signature, known, isAccepted }) =>
          `    ${count} x ${signature} (${isAccepted ? 'accepted' : known ? 'known' : 'new'})`,
      ),
    ...(signatures.length > SIGNATURES_MAX ? [`    and ${signatures.length - SIGNATURES_MAX} more signatures`] : []),
  ];
}

/** A failure is printed at once, and counted when a second run has confirmed it. */
const isConfirming = ({ printedSignatures = [], signatures }: FuzzProgressState): boolean =>
  printedSignatures.some((printed) => !signatures.some(({ signature }) => signature === printed));

function speedParts({ runsPerSecond, eventsPerSecond, virtualPerSecond }: FuzzProgressState): string[] {
  return [
    paceText(runsPerSecond),
    `${roundedText(eventsPerSecond)} events/s`,
    `${durationText(Math.round(virtualPerSecond * 1_000_000))} of simulated time a second`,
  ];
}

/** A run of real binaries takes seconds, which would show as 0.0 runs/s. */
export function paceText(runsPerSecond: number): string {
  return runsPerSecond < 1 ? `${(runsPerSecond * 60).toFixed(1)} runs/min` : `${runsPerSecond.toFixed(1)} runs/s`;
}

function leftText({ secondsLeft }: FuzzProgressState): string {
  return secondsLeft < 1 || secondsLeft === Infinity ? '' : `${durationText(Math.round(secondsLeft) * 1_000_000)} left`;
}

/** A large count in few characters: `950`, `12.3k`, `1.25M`. */
export function roundedText(count: number): string {
  if (count < 1_000) return String(Math.round(count));
  if (count < 1_000_000) return `${(count / 1_000).toFixed(1)}k`;
  return `${(count / 1_000_000).toFixed(2)}M`;
}

const BARS = '▁▂▃▄▅▆▇█';

/** A row of bars from 0 up to the largest value. */
export function sparkline(values: readonly number[]): string {
  const top = Math.max(1, ...values);
  return values.map((value) => BARS[Math.min(BARS.length - 1, Math.floor((value / top) * BARS.length))]!).join('');
}

function crashPointTexts({ crashPoints, isResumed }: FuzzProgressState): string[] {
  return crashPoints === undefined ? [] : [`${triedText(crashPoints)}${isResumed ? ' in this session' : ''}`];
}
