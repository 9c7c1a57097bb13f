import { durationText } from '../clients/duration.ts';
import type { PageModel, Verdict } from '../overview.ts';
import { ShellLine } from './parts.tsx';
import { countOf, grouped, sentenceOf } from './words.ts';

const SIGNS = { passed: '✓', failed: '✗', inconclusive: '?' } as const;

/** The top of the page of a campaign or a gate. */
export function VerdictBanner({ verdict, totals }: { verdict: Verdict; totals: PageModel['totals'] }) {
  const counts = (['passed', 'failed', 'inconclusive'] as const)
    .filter((name) => totals[name] > 0)
    .map((name) => `${grouped(totals[name])} ${name}`);
  return (
    <div class={`banner ${verdict.outcome}`}>
      <h1>
        {SIGNS[verdict.outcome]} {sentenceOf(verdict.heading)}
      </h1>
      <p>
        {totals.runs === 0
          ? 'No run has ended.'
          : `${countOf(totals.runs, 'run')}, with ${durationText(totals.virtualUs)} of simulated time: ${counts.join(', ')}.`}
      </p>
    </div>
  );
}

export function Reasons({ reasons }: Pick<Verdict, 'reasons'>) {
  return (
    <ul class="reasons">
      {reasons.map(({ text, replay }) => (
        <li key={text}>
          {text} {replay === null ? null : <ShellLine line={replay} />}
        </li>
      ))}
    </ul>
  );
}
