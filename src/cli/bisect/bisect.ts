import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { type BisectOutcome, repositoryAround, bisect as search } from '../../campaign/reduce/bisect/bisect.ts';
import { stepCommand } from '../../campaign/reduce/bisect/entry.ts';
import type { BisectStep } from '../../campaign/reduce/bisect/replay.ts';
import { readTested, type UsersStep } from '../../campaign/reduce/bisect/users-step.ts';
import { type BundleContent, readBundle, readIntact } from '../../campaign/storage/bundles/bundle.ts';
import { systemIds } from '../../cluster/registry/registry.ts';
import { EXIT } from '../../plan/exit-codes.ts';
import { planText } from '../../plan/read.ts';
import { UserError } from '../../plan/user-error.ts';
import type { CommandOutput } from '../terminal/output.ts';
import { type Certainty, certaintyLines, certaintyOf, type ProjectOptions, projectOf } from './users.ts';

/** Up to half of them try the neighbourhood of the stored crash points. */
const RUNS_DEFAULT = 30;

export interface BisectCommandOptions extends ProjectOptions {
  readonly runs?: number | undefined;
  readonly forMs?: number | undefined;
  readonly bundle: string;
  readonly good: string;
  readonly bad: string;
  readonly json: boolean;
}

/** Where the search runs and what it runs for each commit; tests hand in a small repository and a fake replay. */
export interface BisectPlace {
  readonly folder: string;
  /** null: install, build and replay the commit. */
  readonly command: readonly string[] | null;
}

/**
 * Finds the commit since which a bundle's plan fails. Returns 0 when it is found, 2 when only commits are left that
 * cannot be tested, or the failure is too rare to be sure. The output of git and of each step goes to stderr.
 */
export async function bisect(
  options: BisectCommandOptions,
  out: CommandOutput,
  place: BisectPlace = { folder: process.cwd(), command: null },
): Promise<number> {
  // A user's system exists only when a commit has been built, so each step checks the plan itself.
  const content = readIntact(options.bundle).content as unknown as BundleContent;
  if (content.expected.property === '') {
    throw new UserError(`${options.bundle}: nothing failed in it`, 'name the bundle of a failure');
  }
  const repository = repositoryAround(place.folder);
  const folder = mkdtempSync(join(tmpdir(), 'firedrill-bisect-plan-'));
  try {
    const step = stepOf(content, options, repository, folder);
    const outcome = await search({
      repository,
      good: options.good,
      bad: options.bad,
      command: place.command ?? stepCommand(folder, step),
      say: (text) => out.stderr(text),
    });
    if (outcome.kind === 'wrong-end') throw wrongEnd(outcome, options, 'project' in step);
    return report(outcome, 'project' in step ? certaintyOf(readTested(step.testedFile)) : undefined, options.json, out);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

function stepOf(
  { plan, expected: { property } }: BundleContent,
  options: BisectCommandOptions,
  repository: string,
  folder: string,
): BisectStep | UsersStep {
  if (!systemIds().includes(plan.system)) {
    return {
      project: projectOf(options, repository),
      bundle: resolve(options.bundle),
      system: plan.system,
      runsMax: options.runs ?? RUNS_DEFAULT,
      mayExceedRuns: options.runs === undefined,
      forMs: options.forMs,
      testedFile: join(folder, 'tested.json'),
    };
  }
  if ((options.build ?? options.runs ?? options.forMs ?? options.copy) !== undefined)
    throw new UserError(
      `${options.bundle} is of the built-in model ${plan.system}, whose commits are those of firedrill`,
      'leave out --build, --copy, --for and --runs, or name a bundle of your own system',
    );
  const planFile = join(folder, 'plan.json');
  writeFileSync(planFile, planText(readBundle(options.bundle).plan));
  return { planFile, property, repository, reports: join(folder, 'reports') };
}

type WrongEnd = Extract<BisectOutcome, { kind: 'wrong-end' }>;

function wrongEnd({ end, commit, code }: WrongEnd, options: BisectCommandOptions, isUsers: boolean): UserError {
  const wanted = end === 'good' ? 'pass' : 'fail';
  const found = code === 0 ? 'passes' : code === 1 ? 'fails' : 'cannot be replayed';
  const hint = code === 0 ? ', or raise --runs' : ', and check that --build makes the programs that the config runs';
  return new UserError(
    `the ${end} revision ${options[end]} (${commit.slice(0, 12)}) must ${wanted} and ${found}`,
    `name a revision where the plan of ${options.bundle} ${wanted === 'pass' ? 'passes' : 'fails'} with --${end} REV${isUsers ? hint : ''}`,
  );
}

function report(
  outcome: Exclude<BisectOutcome, WrongEnd>,
  certainty: Certainty | undefined,
  json: boolean,
  out: CommandOutput,
): number {
  if (json) out.stdout(`${JSON.stringify({ ...outcome, ...certainty }, null, 2)}\n`);
  else if (outcome.kind === 'found') out.stdout(`first bad commit: ${outcome.commit} ${outcome.subject}\n`);
  else out.stdout(`the first bad commit is one of these, none of which can be replayed:\n${lines(outcome.candidates)}`);
  if (!json && certainty !== undefined) out.stdout(`${certaintyLines(certainty).join('\n')}\n`);
  return outcome.kind === 'found' && certainty?.isSure !== false ? EXIT.expected : EXIT.inconclusive;
}

function lines(commits: readonly string[]): string {
  return commits.map((commit) => `  ${commit}\n`).join('');
}
