import { formattedMembership } from '../../../../src/cluster/vsr/membership.ts';
import { SECOND } from '../../../../src/sim/time.ts';
import { type Case, corpus, type Stage } from './stage.ts';

const membership = formattedMembership([0, 1, 2]);
const site = 'left-against-quorum';

/** Replica 0 leads and 1 answers it; after `meanwhile` replica 2 enters the next view. */
function leaves(meanwhile: (s: Stage) => unknown): Pick<Case, 'options' | 'play'> {
  return {
    options: { silenceUs: () => SECOND },
    play: (s) => {
      meanwhile(s.state(0, { isPrimary: true, membership }).send('heartbeatAck', 1));
      s.state(2, { view: 1, logView: 0, status: 'view-change', membership });
    },
  };
}

const proposes = (s: Stage, from: number, reached = 0) =>
  s.send('startViewChange', from, { nonce: 1, request: reached });

function silence(s: Stage): Stage {
  s.nowUs += SECOND;
  return s;
}

corpus('INV-NO-NEEDLESS-VIEW-CHANGE', [
  { name: 'one that reaches nobody wants it', ...leaves((s) => proposes(s, 2, 0b100)), site },
  { name: 'one that hears the primary joins it', ...leaves((s) => proposes(proposes(s, 2), 1)), site },
  { name: 'one that reaches all but the primary wants it', ...leaves((s) => proposes(s, 2, 0b110)) },
  { name: 'the other has heard nothing either', ...leaves(silence) },
  { name: 'the other had reason before', ...leaves((s) => proposes(silence(s), 1).send('heartbeatAck', 1)) },
  { name: 'the primary wants it', ...leaves((s) => proposes(s, 0)) },
  { name: 'the primary has stopped', ...leaves((s) => s.restart(0)) },
]);
