import { runSeed, systemOf } from '../../src/commands/explore/seeds.ts';
import type { DefinedSystem } from '../../src/library/firedrill.ts';

/** How the seeds from 1 on end: with the check that failed, or with their verdict. It stops when it has seen `wanted`. */
export async function endings(defined: DefinedSystem, seeds: number, wanted?: string): Promise<string[]> {
  const system = await systemOf(defined);
  const seen = new Set<string>();
  for (let seed = 1; seed <= seeds && !seen.has(wanted ?? ''); seed++) {
    const { result } = await runSeed(system, seed, false);
    seen.add(result.findings[0]?.site ?? result.verdict);
  }
  return [...seen];
}
