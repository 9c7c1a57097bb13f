/** The warnings of a gate about waivers that may hide other bugs. They fail nothing, so stored entries keep their meaning. */

import { widthOf } from '../../../campaign/known-failures/identity/width.ts';
import { keyText, type Waiver, waiverText, waives } from '../../../campaign/known-failures/waivers.ts';
import { withoutSourceLine } from '../../../plan/secrets/source-lines.ts';
import type { GateRun } from './evidence.ts';

const SHOWN_MAX = 3;

export function wideWaivers(waivers: readonly Waiver[], runs: readonly GateRun[]): string[] {
  const failures = runs.flatMap(({ failures = [], expected }) => (expected ? [] : failures));
  return waivers.flatMap((waiver) => {
    if (!runs.some(({ scenario }) => scenario === waiver.scenario)) return [];
    const head = `the accepted failure ${waiverText(withoutSourceLine(waiver))} is not specific: it covers`;
    const width = widthOf(waiver);
    if (width !== undefined) return [`${head} ${width.covers}; ${width.remedy}`];
    const kinds = [
      ...new Set(failures.filter((each) => waives(waiver, each)).map(({ key }) => keyText(withoutSourceLine(key)))),
    ];
    const shown = [...kinds.slice(0, SHOWN_MAX), ...(kinds.length > SHOWN_MAX ? ['and more'] : [])];
    return kinds.length > 1 ? [`${head} ${kinds.length} different failures of these runs: ${shown.join('; ')}`] : [];
  });
}
