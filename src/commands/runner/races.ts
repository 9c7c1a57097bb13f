import { performance } from 'node:perf_hooks';
import { setImmediate } from 'node:timers/promises';
import { signatureOf } from '../../campaign/known-failures/signature.ts';
import type { System } from '../../engine/system.ts';
import { readFacts } from '../../plan/finding-facts.ts';
import type { RunResult } from '../../plan/result.ts';
import { plainText } from '../../report/plain-text.ts';
import type { TextOutput } from '../../report/text-output.ts';
import { hasJourneys } from '../../system/definition/journeys.ts';
import type { RaceSearch } from '../../system/results.ts';

const PROGRESS_MS = 10_000;

/** The search for races with which `fuzz` and `gate` begin. It runs in this process. Undefined for a system without journeys. */
export async function searchFirst(
  system: System,
  out: TextOutput,
  isOver: () => boolean,
  onFinding: (result: RunResult) => Promise<void> | void,
  untilMs = Infinity,
): Promise<RaceSearch | undefined> {
  if (!hasJourneys(system) || system.firstRun?.isFutile) return undefined;
  const say = (text: string): void => out.stderr(`firedrill: ${system.id}: ${plainText(text)}\n`);
  let shownMs = performance.now();
  return (await import('../../web/races/search.ts')).searchRaces(system, {
    isOver,
    leftMs: () => untilMs - performance.now(),
    onFinding({ result }) {
      say(`${signatureOf(result)}: ${readFacts(result.findings[0]!.args).harm ?? 'a trial has failed'}`);
      return onFinding(result);
    },
    async pause(done) {
      if (performance.now() - shownMs >= PROGRESS_MS) {
        shownMs = performance.now();
        say(`the search for races has tried ${done}`);
      }
      await setImmediate();
    },
  });
}
