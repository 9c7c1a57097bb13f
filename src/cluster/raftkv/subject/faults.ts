import { choice, type FaultKind, HOUR_US, number } from '../../../faults/kind.ts';
import { modelKind } from '../../../faults/own-kind.ts';
import { fired, type InjectionResult, later, type Strike } from '../../../faults/strike.ts';
import type { Zone } from '../../../faults/surface.ts';
import { SECOND } from '../../../sim/time.ts';
import { RAFT_LOG, RAFT_SNAPSHOT_FOLDER, RAFT_STABLE } from '../layout.ts';
import type { RandomOperator } from './operator.ts';

const zone = (name: string, prefix: string): Zone => ({
  name,
  holds: 'files',
  file: prefix,
  prefix,
  unitBytes: 0,
  units: 1,
});

/** Segments are named by their numbers. `snapshot` begins the folder of the runbook and the files of the binary alike. */
export const ZONES: readonly Zone[] = [
  zone('wal', '0'),
  zone('snapshots', 'snapshot'),
  zone('raft-log', RAFT_LOG),
  zone('raft-vote', RAFT_STABLE),
  zone('raft-snapshots', RAFT_SNAPSHOT_FOLDER),
];

function step(act: (operator: RandomOperator, strike: Strike) => string): (strike: Strike) => InjectionResult {
  return (strike) => {
    const problem = act(strike.surface.maintenance as RandomOperator, strike);
    return problem === '' ? fired() : later(problem);
  };
}

/** Steps of random plans that other systems do not have. */
export const OPERATOR_STEPS: readonly FaultKind[] = [
  modelKind({
    kind: 'operator.transfer-lead',
    words: 'an operator asks the leader to hand over to this server',
    lasts: 'instant',
    strike: step((operator, { hosts }) => operator.transfer(hosts[0]!)),
  }),
  modelKind({
    kind: 'operator.switch-vote',
    words: 'an operator gives a non-voter its vote, or else makes this server a non-voter',
    lasts: 'instant',
    strike: step((operator, { hosts }) => operator.switchVote(hosts[0]!)),
  }),
  modelKind({
    kind: 'operator.wipe',
    words: 'an operator deletes the data of a server that was removed, or of a voter, and starts it again',
    lasts: 'instant',
    params: [choice('whom', ['removed', 'voter'], 'removed')],
    strike: step((operator, strike) =>
      operator[strike.choice('whom') === 'voter' ? 'wipeVoter' : 'wipe'](strike.hosts[0]!),
    ),
  }),
  modelKind({
    kind: 'operator.restore-all',
    words: 'an operator stops all servers, deletes the WAL and raft/, and starts them on their snapshots',
    lasts: 'instant',
    params: [number('downUs', SECOND, HOUR_US, SECOND)],
    strike: step((operator, strike) => operator.restoreAll(strike.number('downUs'))),
  }),
];
