/** The rule of a gate about the members from which its runs have read the data back. */

import { findSystem } from '../../../engine/systems/known.ts';
import { countText } from '../../../plan/count-text.ts';
import { EXCUSES, isNoMember, readBackText } from '../../../plan/read-back.ts';
import { scenarioName } from '../../../plan/run-name.ts';
import { type Reason, reason } from '../../verdict/rules.ts';
import type { GatePolicy } from '../policy/policy.ts';
import type { GateEvidence } from './evidence.ts';

const NO_RUN = 'the policy has read_back, but no run of a system with a workload has passed';
const ADD_WORKLOAD = '; a system without one needs `workload` and an adapter (docs/guides/your-log.md)';
const ASK_EACH_NODE =
  'send each request to the `node` that it names; if your client cannot, add a `dump` that does, or not-asked to read_back.except';

export function readBackReasons({ read_back: wanted }: GatePolicy, { runs, systems = [] }: GateEvidence): Reason[] {
  if (wanted === undefined) return [];
  const rule = 'not-read-back';
  // A run may come to its end and have an accepted failure.
  const ended = runs.filter(({ verdict, readBack }) => verdict !== 'inconclusive' && readBack !== undefined);
  const hasWorkload = systems.some(({ id }) => findSystem(id)?.hasWorkload);
  if (ended.length === 0) return [reason(rule, hasWorkload ? NO_RUN : NO_RUN + ADD_WORKLOAD)];
  // Policies from before `maybe-added` existed name only the other action with an unknown outcome.
  const except = wanted.except.includes('maybe-removed') ? [...wanted.except, 'maybe-added'] : wanted.except;
  const short = ended.flatMap((run) => {
    const { members, excused } = run.readBack!;
    const unread = excused.filter(
      ({ item, excuse }) => item === 'data' && !isNoMember(excuse) && !except.includes(excuse),
    );
    return members - unread.length < (wanted.members === 'all' ? members : wanted.members) ? [{ run, unread }] : [];
  });
  if (short.length === 0) return [];
  const { run, unread } = short[0]!;
  // A dump would have proved the data of a node that serves no reads, so its defect comes first.
  const dumps = run.readBack!.excused.filter(
    ({ item, node }) => item === 'dump' && unread.some((each) => each.node === node),
  );
  const facts = [
    `${short.length} of ${countText(ended.length, ended.every(({ verdict }) => verdict === 'passed') ? 'passed run' : 'finished run')} did not read back from ${wanted.members} ${wanted.members === 1 ? 'member' : 'members'}`,
    `${scenarioName(run.scenario)} seed ${run.seed} ${readBackText(run.readBack!)}`,
    ...[...dumps, ...unread].map(({ node, excuse }) => `${node} ${EXCUSES[excuse]} (${excuse})`),
    ...(unread.some(({ excuse }) => excuse === 'not-asked') ? [ASK_EACH_NODE] : []),
  ];
  return [reason(rule, facts.join('; '), run.again)];
}
