import { readFileSync } from 'node:fs';
import { attempt } from '../../plan/attempt.ts';
import { writeWhole } from '../../plan/input/write-file.ts';
import { oddsForm } from '../../plan/odds-form.ts';
import type { Odds } from '../explanation.ts';

/** Not `.json`, so that nothing takes it for a bundle. */
export function oddsPath(bundle: string): string {
  return `${bundle.replace(/\.json$/, '')}.why`;
}

export function saveOdds(bundle: string, traceHash: string, odds: Odds): void {
  writeWhole(oddsPath(bundle), `${JSON.stringify({ version: 1, traceHash, odds }, null, 1)}\n`);
}

/** What `firedrill why` found for this very run. The file is only a cache, so one that does not fit is ignored. */
export function savedOdds(bundle: string | null, traceHash: string): Odds | undefined {
  if (bundle === null) return undefined;
  const saved = attempt(() => oddsForm.parse(JSON.parse(readFileSync(oddsPath(bundle), 'utf8'))), undefined);
  return saved?.traceHash === traceHash ? saved.odds : undefined;
}
