/** The words for a fault that has hit a crash point, or a place in the code. */

import { shortName } from '../../plan/own-code.ts';
import type { FaultPlan } from '../../plan/plan.ts';
import { THREAD_SLEEP } from '../../plan/sleeps.ts';

const STATES: Readonly<Record<string, string>> = {
  'all-lost': 'every unsynced change is lost',
  'data-lost': 'unsynced data is lost while the names of the files are kept',
  'one-lost': 'one unsynced change is lost',
  torn: 'the write is torn',
  'end-lost': 'the write loses its end',
  'start-lost': 'the write loses its start',
  'middle-lost': 'the write loses a part in its middle',
};

/** The words of these kinds speak of any call, and a hit names its own. */
const EFFECTS: Readonly<Record<string, string>> = {
  'process.crash-in-call': 'the process is killed',
  'host.power-loss-in-call': 'the host loses power',
  'disk.full-in-call': 'the disk fills up for a moment',
};

/** Undefined for any other fault. `words` are those of its kind. */
export function hitWords({ kind, params }: FaultPlan, words: string): string | undefined {
  if (kind === THREAD_SLEEP && params['function'])
    return `one thread sleeps in ${shortName(String(params['function']))}, while the others go on`;
  const { site, when = 'before', call = 'write', state } = params;
  if (!site) return undefined;
  if (kind === 'disk.error-in-call') return `the ${call} returns an error`;
  const what = EFFECTS[kind] ?? words;
  const moment = kind.startsWith('disk.') ? 'at' : when === 'between-pages' ? 'between two pages of' : when;
  const chosen = STATES[String(state)];
  return `${what} ${moment} the ${call}${chosen === undefined ? '' : `, and ${chosen}`}`;
}
