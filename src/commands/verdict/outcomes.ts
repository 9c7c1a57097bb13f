/** The rules about how single runs have ended. */

import { countText } from '../../plan/count-text.ts';
import { EXIT } from '../../plan/exit-codes.ts';
import { exitOfOutcome, type Outcome, outcomeWords } from '../../plan/outcome.ts';
import { groupWords, runName, scenarioWords } from '../../plan/run-name.ts';
import type { NamedRun } from '../totals/named-outcomes.ts';
import type { Preset } from './presets.ts';
import type { Objection, Tested } from './tested.ts';

export const nameOf = (run: NamedRun): string =>
  run.name ?? `${groupWords(run)}, ${runName({ seed: run.seed, derived: run.derived })}`;

export const whyOf = ({ why }: NamedRun): string => (why ? `: ${why}` : '');

/** A policy's `allow` names an outcome by this word, so the word stays and is explained. */
const meaningOf = (outcome: Outcome): string => `"${outcome}" means that a run ${outcomeWords(outcome)}`;

/** With the digits that a limit of 0.5 % needs. */
export const percent = (share: number): string => `${Number((share * 100).toFixed(share < 0.01 ? 3 : 2))} %`;

export function differingRuns({ outcomes }: Tested): Objection[] {
  return outcomes.nondeterministic.map((run) => ({
    text: `${nameOf(run)} ended differently when it was run again${run.difference ? `. ${run.difference}` : ''}`,
    replay: run.again,
  }));
}

export function lostRuns({ outcomes }: Tested): Objection[] {
  return outcomes.lost.map((run) => ({
    text: `${nameOf(run)} ${run.reason}: it says nothing about the system`,
    replay: run.again,
  }));
}

export function unexpectedFailures({ outcomes }: Tested): Objection[] {
  return outcomes.unexpected
    .filter(({ first }) => first.verdict === 'failed')
    .map(({ first, runs }) => {
      const { signature, seed, derived, placed } = first;
      const text = `${scenarioWords(first)}: ${signature} (${countText(runs, 'run')}, first ${runName({ seed, derived })})`;
      return { text: placed === undefined ? text + whyOf(first) : `${text}: ${placed}`, replay: first.again };
    });
}

export function unexpectedPasses({ outcomes }: Tested): Objection[] {
  return outcomes.unexpected
    .filter(({ first }) => first.verdict === 'passed')
    .map(({ first, runs }) => ({
      text: `${scenarioWords(first)} is expected to fail and passed (${countText(runs, 'run')})`,
      replay: first.again,
    }));
}

/** One objection for each reason that the runs give. Vacuous runs differ only in what did not happen, so one stands for all. */
export function refusedRuns({ outcomes }: Tested, { limits }: Preset): Objection[] {
  const allowed = limits.flatMap((limit) => limit.outcomes);
  const isRefused = (outcome: Outcome): boolean =>
    exitOfOutcome(outcome, (each) => allowed.includes(each)) === EXIT.inconclusive;
  return (Object.keys(outcomes.result()) as Outcome[]).filter(isRefused).flatMap((outcome) => {
    const [main, ...others] = outcomes.byReason(outcome);
    const apart = outcome === 'vacuous' ? [] : others;
    const rest = apart.reduce((left, { runs }) => left - runs, outcomes.count(outcome));
    return [{ first: main!.first, runs: rest }, ...apart].map(({ first, runs }, at) => ({
      text: `${countText(runs, 'run is', 'runs are')} ${outcome}, first ${nameOf(first)}${whyOf(first)}${at === 0 ? `; ${meaningOf(outcome)}` : ''}`,
      replay: first.again,
    }));
  });
}

export function overLimits({ outcomes }: Tested, { limits }: Preset): Objection[] {
  return limits.flatMap((limit) => {
    const open = outcomes.count(...limit.outcomes);
    if (open <= limit.share * outcomes.counted) return [];
    const share = `${open} of ${countText(outcomes.counted, 'run is', 'runs are')} inconclusive, and the limit is ${percent(limit.share)}`;
    const examples = limit.outcomes.flatMap((outcome) =>
      outcomes
        .reasonLines(outcome, (run) => `${nameOf(run)} is ${outcome}${whyOf(run)}`)
        .slice(0, outcome === 'vacuous' ? 1 : undefined),
    );
    const seen = limit.outcomes.filter((outcome) => outcomes.count(outcome) > 0);
    const { first } = outcomes.byReason(seen[0]!)[0]!;
    return { text: [share, ...examples, ...seen.map(meaningOf)].join('; '), replay: first.again };
  });
}
