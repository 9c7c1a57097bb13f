import { corpus, SLOTS, type Stage } from './stage.ts';

const options = { knowsDisks: true };

/** Replica 1 acknowledges two ops, restarts, and shows this head. */
function restartsWith(s: Stage, op: number, mustRecover = false): void {
  s.commit();
  s.commit();
  s.restart(1).state(1, { op, mustRecover });
}

/** View 1 begins with op 1 alone. Replica 2 then votes as one that has been in it, with a second entry of this view. */
function votesWith(s: Stage, view: number): void {
  const headers = [s.commit(), s.entry(2, { view })];
  const suffix = { first: 1, headers, present: Uint8Array.of(1, 1), nack: new Uint8Array(2) };
  s.startView(1, 1, 1).send('doViewChange', 2, { view: 2, logView: 1, op: 2, suffix });
}

corpus('INV-SUPERBLOCK', [
  { name: 'the log is whole after a restart', options, play: (s) => restartsWith(s, 2) },
  { name: 'a replica that has lost its disk owes nothing', options, play: (s) => restartsWith(s, 0, true) },
  { name: 'an acknowledged op is gone', site: 'head-below-acknowledged', options, play: (s) => restartsWith(s, 1) },
  { name: 'the log has grown in its view', options, play: (s) => votesWith(s, 1) },
  {
    name: 'an entry of the view before is back',
    site: 'removed-entry-returned',
    options,
    play: (s) => votesWith(s, 0),
  },
]);

function goesRound(s: Stage, checkpointOp: number): void {
  for (let op = 1; op <= SLOTS; op++) s.commit();
  for (const replica of [0, 1, 2]) s.checks.durableAck.onCheckpoint(replica, 1, checkpointOp);
  s.commit();
}

corpus('INV-DURABLE-ACK', [
  { name: 'a slot is reused under a checkpoint', options, play: (s) => goesRound(s, 1) },
  { name: 'a slot is reused without one', site: 'own-copy-overwritten', options, play: (s) => goesRound(s, 0) },
]);
