/**
 * Children, threads, vm contexts, SQLite, Prisma's engine and placeholders for addons are simulated only in part. A program
 * that can do without them must not be worse off for that. So a run that has used one and ends as unsupported is made again
 * with all of them withheld: asking for one then throws the error that a program may catch.
 */
import { OWN_BOOT } from '../../engine/shared-boot.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { UserError } from '../../plan/user-error.ts';
import type { SystemDefinition } from '../definition/programs.ts';

/** In a definition it holds for all runs, and in the settings of a plan for one. Its value is the reason. */
const WITHHELD = Symbol('withheld');
export const NOTHING_WITHHELD = { withheld: '' } as const;

/** The errors of runs that may have ended otherwise without those parts. */
const avoidable = new WeakSet<object>();

/** Decides for one run. */
export class Fallbacks {
  private readonly reason: string;
  private readonly isAllowed: boolean;
  private hasOffered = false;

  constructor(definition: SystemDefinition, plan: RunPlan) {
    this.reason = Reflect.get(definition, WITHHELD) ?? plan.settings?.['withheld'] ?? '';
    // Journeys are meant to show the service as it runs in production, and `sqlite` asks for the database.
    const programs = Object.values(definition.services).flat();
    this.isAllowed = !definition.journeys?.length && !programs.some((each) => Object(each).sqlite !== undefined);
  }

  /** '' if the program gets what it asks for, and otherwise the caveat for the reader of the result. */
  ask(): string {
    this.hasOffered = this.reason === '';
    if (this.hasOffered) return '';
    return `Child processes, threads, vm contexts, SQLite and Prisma were withheld, because a run with them ended so: ${this.reason}`;
  }

  failed(error: unknown): void {
    if (this.isAllowed && this.hasOffered && error instanceof UserError) avoidable.add(error);
  }
}

/** The first error stands unless the second attempt gives something good. */
export async function orFallingBack<Result>(
  first: () => Promise<Result>,
  second: (reason: string) => Promise<Result>,
  isGood: (result: Result) => boolean,
): Promise<Result> {
  try {
    return await first();
  } catch (error) {
    if (!avoidable.has(error as object)) throw error;
    const { problem, remedy } = error as UserError;
    const result = await second(`${problem.split('\n')[0]}. Remedy: ${remedy}`).catch((other) => {
      throw other instanceof UserError ? error : other;
    });
    if (isGood(result)) return result;
    throw error;
  }
}

export const definitionWithout = (definition: SystemDefinition, reason: string): SystemDefinition =>
  Object.assign({ ...definition }, { [WITHHELD]: reason });

/** A shared boot may have started a child, so the plan gets a boot of its own. */
export const planWithout = (plan: RunPlan, withheld: string): RunPlan => ({
  ...plan,
  settings: { ...plan.settings, ...OWN_BOOT, withheld },
});
