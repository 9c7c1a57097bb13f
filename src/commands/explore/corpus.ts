/** The entries of the corpus that `explore` runs before its seeds, and those that it leaves out. */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { cutOffAt } from '../../campaign/time-limit.ts';
import type { System } from '../../engine/system.ts';
import { fewText } from '../../plan/count-text.ts';
import type { RunPlan } from '../../plan/plan.ts';
import type { RunResult } from '../../plan/result.ts';
import { systemReason, UserError } from '../../plan/user-error.ts';
import { runOn } from '../../system/prepare/system.ts';

const NAMES_MAX = 3;

export interface Kept {
  readonly path: string;
  readonly plan: RunPlan;
}

export interface Corpus {
  readonly entries: readonly Kept[];
  /** A line for each reason to leave entries out, with their names. */
  readonly omissions: readonly string[];
}

export async function corpusOf(system: System, given: string | undefined, config: string | undefined): Promise<Corpus> {
  const entries: Kept[] = [];
  const omitted: { path: string; why: string }[] = [];
  for (const { path, text } of filesOf(given, config)) {
    // Only files that name this system are checked, because a folder called corpus may hold anything.
    if (new RegExp(`"system":\\s*"${system.id}"`).test(text)) {
      const { plan, expect } = (await import('../../campaign/known-failures/corpus.ts')).readEntry(path);
      if (expect === 'passes') entries.push({ path, plan });
      else omitted.push({ path, why: 'because only corpus run replays plans that must fail' });
      continue;
    }
    const other = /"expect":.*?"system":\s*"([^"]+)"/s.exec(text)?.[1];
    if (other !== undefined) omitted.push({ path, why: `because the system is ${other}` });
  }
  const omissions = [...Map.groupBy(omitted, ({ why }) => why)].map(([why, files]) => {
    const names = files.map(({ path }) => basename(path));
    return `not run, ${why}: corpus ${files.length === 1 ? 'file' : 'files'} ${fewText(names, NAMES_MAX)}`;
  });
  return { entries, omissions };
}

function filesOf(given: string | undefined, config: string | undefined): { path: string; text: string }[] {
  const usual = ['corpus', ...(config === undefined ? [] : [join(dirname(config), 'corpus')])].find(existsSync);
  const folder = given ?? usual;
  if (folder === undefined) return [];
  try {
    return readdirSync(folder, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile() && entry.name.endsWith('.json'))
      .map(({ parentPath, name }) => join(parentPath, name))
      .sort()
      .map((path) => ({ path, text: readFileSync(path, 'utf8') }));
  } catch (error) {
    if (given === undefined) return [];
    throw new UserError(`cannot read the corpus ${folder}: ${systemReason(error)}`, 'name another folder as `corpus`');
  }
}

export async function keptResult(system: System, { path, plan }: Kept, lastMs: number): Promise<RunResult> {
  const run = cutOffAt(lastMs, (each: RunPlan, how) => runOn(system, each, how));
  try {
    return (await run(plan, { recording: false })).result;
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    throw new UserError(`${path}: ${error.problem}`, `${error.remedy}; or remove this file from the corpus`);
  }
}
