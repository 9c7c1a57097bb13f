import { readFacts } from './finding-facts.ts';
import type { Finding } from './result.ts';

/** The words of what a finding waits for, among which are names of hosts. What follows a colon quotes somebody else. */
export function pendingWords({ args }: Pick<Finding, 'args'>): string[] {
  const [own = ''] = (readFacts(args).pending ?? '').split(': ');
  return own.split(/[^\w.-]+/);
}
