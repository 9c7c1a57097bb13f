/** Chooses the printed line that most likely says why a cluster or one of its nodes makes no progress. */

import { type FindingFacts, nonEmpty } from '../../plan/finding-facts.ts';
import { formerly } from '../../plan/former-names/findings.ts';
import { kindOfLine, levelOf } from '../../plan/line-kinds.ts';
import { readableLine } from '../../plan/log-line.ts';
import { masked } from '../../plan/secrets/masking.ts';
import { cut } from '../../report/explain/words.ts';
import { lastErrorIn } from '../../system/explain/last-error.ts';
import { CONVERGENCE } from '../checks/convergence.ts';

const RECENT_LINES = 200;
const LENGTH_MAX = 240;

type Log = readonly string[];

const errorsIn = (log: Log): string[] => log.map(readableLine).filter((line) => levelOf(line) === 'error');
const recentErrorsIn = (log: Log): string[] => errorsIn(log.slice(-RECENT_LINES));

function mostFrequent(lines: readonly string[]): string {
  const kinds = [...Map.groupBy(lines, kindOfLine).values()].sort((one, other) => one.length - other.length);
  return cut(masked(kinds.at(-1)?.at(-1) ?? ''), LENGTH_MAX);
}

/** `logs` are those of all nodes. `own` is the one among them whose node has stalled, if the others have not. */
export function stallErrorOf(site: string, logs: readonly Log[], own: Log | undefined): FindingFacts {
  if (own !== undefined && site !== CONVERGENCE.name) return nonEmpty({ printed: lastErrorIn(own) });
  const common = (): string => mostFrequent(logs.flatMap(recentErrorsIn));
  if (own === undefined) return nonEmpty({ printed: common() });
  // An error from which another node has recovered is most likely a trace of the faults.
  const survived = new Set(logs.flatMap((log) => (log === own ? [] : errorsIn(log).map(kindOfLine))));
  const printed = mostFrequent(recentErrorsIn(own).filter((line) => !survived.has(kindOfLine(line))));
  // Earlier versions took the error of all nodes, and users have accepted failures by that.
  return { ...nonEmpty({ printed }), ...formerly(() => (printed === common() ? {} : { formerPrinted: common() })) };
}
