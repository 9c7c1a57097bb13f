/** Whether the runs of a retest have made the check that had failed. Without a count for it they prove no fix. */

import { readCircumstance } from '../../../plan/circumstance.ts';
import { FactLog } from '../../../plan/facts/fact-log.ts';
import {
  AT_END,
  type CheckKind,
  isOfErrors,
  LAST_RESTART,
  NO_CRASH,
  WRITES_NEED_QUORUM,
} from '../../../plan/facts/facts.ts';
import { lackingIn } from '../../../plan/facts/lacking.ts';
import type { RunResult } from '../../../plan/result.ts';
import { isWithoutRestart, type Sought } from './sought.ts';

interface Needed {
  /** Any of them will do. */
  readonly kinds: readonly CheckKind[];
  /** Without it, any check of these kinds will do. */
  readonly name?: string | undefined;
}

/** Each anomaly that only an optional operation can show has a word for that operation in its name. */
const OPERATIONS: readonly (readonly [word: RegExp, operation: string])[] = [
  [/watch/, 'poll'],
  [/commit/, 'committed'],
  [/\blease/, 'lease'],
  [/renew/, 'renew'],
  [/replicas|dump/, 'dump'],
];
/** These end a run wherever they happen, so no config can turn them off. */
const ALWAYS_WATCHED = / exits with \d+$|^endless-loop|^not-|^counterfactual$/;
const FATAL_LINE = 'fatal-line: ';

function neededFor(property: string, site: string): Needed | undefined {
  switch (property) {
    case 'INV-WORKLOAD':
      if (isOfErrors(site)) return { kinds: ['errors'], name: site };
      if (/revision/.test(site)) return { kinds: ['promise'], name: 'revisions' };
      return { kinds: ['answers'], name: OPERATIONS.find(([word]) => word.test(site))?.[1] };
    case 'INV-ALWAYS':
      return { kinds: ['rule', 'property', 'assertion'], name: site.replace(/ throws$/, '') || undefined };
    case 'INV-RECOVERS':
      if (ALWAYS_WATCHED.test(site)) return undefined;
      return { kinds: ['recovery', 'member', 'rule', 'property'], name: site || undefined };
    case 'INV-NO-EXCEPTION':
      if (site.startsWith(FATAL_LINE)) return { kinds: ['fatal-line'], name: site.slice(FATAL_LINE.length) };
      return { kinds: ['other'], name: NO_CRASH };
    case 'INV-AT-END':
      return { kinds: ['other'], name: AT_END };
    case 'INV-WRITE-NEEDS-QUORUM':
      return { kinds: ['other'], name: WRITES_NEED_QUORUM };
    // The plan itself lists the properties of a scenario.
    default:
      return undefined;
  }
}

const WITHOUT_COUNT = 'no run has compared anything for';

export class CheckMade {
  private readonly sum = new FactLog();
  private mayHaveRestarted = false;

  add(result: RunResult): void {
    this.mayHaveRestarted ||=
      result.faultsFired.length > 0 ? !isWithoutRestart(result) : result.facts?.hasLastRestart === true;
    this.sum.addAll(result.facts, ['comparisons', 'dueChecks', 'idleChecks']);
  }

  /** Why these runs could not have had the failure, or ''. */
  whyNot({ property, site = '', checks = [], circumstance }: Sought): string {
    const [counts, idle] = [this.sum.list('comparisons'), this.sum.list('idleChecks')];
    const isCounted = ({ kinds, name }: Needed): boolean =>
      counts.some((each) => kinds.includes(each.kind) && (name ?? each.name) === each.name);
    const needed = neededFor(property, site);
    const names = [site, needed?.name];
    const off = idle.find(({ kind, name }) => names.includes(name) && !isCounted({ kinds: [kind], name }));
    if (off !== undefined) return off.why;
    if (needed !== undefined && !isCounted(needed)) {
      const what = `"${needed.name ?? (site || property)}", which the config, the nodes' states or the program no longer have`;
      return `${WITHOUT_COUNT} ${what}${property === 'INV-ALWAYS' ? ' (an assertion must also report that it holds)' : ''}`;
    }
    // Entries of earlier releases have no `checks`.
    const lastRestart = idle.find(({ name }) => name === LAST_RESTART);
    const needsRestart = (readCircumstance(circumstance)?.restart ?? 'none') !== 'none';
    if (needsRestart && lastRestart !== undefined && !this.mayHaveRestarted) return lastRestart.why;
    const known = [...counts, ...idle].map(({ kind, name }) => `${kind}: ${name}`);
    const gone = checks.find((check) => !known.includes(check));
    if (gone !== undefined)
      return `the config no longer has "${gone}", as all runs with the failure did; if the failure does not need it, take it out of "checks" in the stored file`;
    const [lacking] = lackingIn(this.sum);
    return lacking === undefined ? '' : `${WITHOUT_COUNT} "${lacking.name}": ${lacking.why}`;
  }
}
