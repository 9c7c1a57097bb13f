import { stringify } from 'yaml';
import { z } from 'zod';
import type { RunPlan } from '../../plan/plan.ts';

/**
 * A scenario file that holds one complete plan instead of a story to expand: what `shrink --save-scenario` writes. It
 * can say what the other form cannot (a seed, a mutant, listed decisions).
 */
export const planScenarioForm = z.strictObject({
  id: z.string().min(1),
  system: z.string().min(1),
  title: z.string(),
  plan: z.unknown(),
});

/** The text of such a file; `comments` stand at its head, a line each. */
export function planScenarioText(plan: RunPlan, title: string, comments: readonly string[]): string {
  const { system, scenario: id } = plan;
  const head = comments.map((line) => `# ${line}\n`).join('');
  return `${head}${stringify({ id, system, title, plan }, { lineWidth: 120 })}`;
}
