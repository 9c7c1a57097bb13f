import type { Prepare } from '../../../../src/cluster/storage/prepare.ts';
import { APPEND, CLIENT, corpus, type Stage } from './stage.ts';

/** A registered client with one committed append at op 2. */
function started(stage: Stage): void {
  stage.register();
  stage.set.onInvoke(CLIENT, 1, 1, APPEND, 5, 1);
  stage.commit({ operation: APPEND, client: CLIENT, request: 1 });
}

/** The next append as an entry, called by the client. */
function next(stage: Stage, request: number): Prepare {
  stage.set.onInvoke(CLIENT, 1, request, APPEND, 5, request);
  return stage.entry(stage.log.length, { operation: APPEND, client: CLIENT, request });
}

// What an excuse excuses: a copy that was there, of the life that could not know.
corpus('INV-DURABLE-ACK', [
  {
    name: 'a copy behind an fsync that lied, in the life that wrote it',
    play: (s) => {
      started(s);
      const entry = next(s, 2);
      s.replicate(entry, { holders: [0, 1] });
      s.disks[1]!.delete(entry.op % 64);
      s.claimed = entry.record;
      s.reply(entry);
    },
  },
  {
    name: 'an fsync lied about other bytes in that place',
    play: (s) => {
      started(s);
      const entry = next(s, 2);
      s.replicate(entry, { holders: [0, 1] });
      s.disks[1]!.delete(entry.op % 64);
      s.claimed = s.log[2]!.record;
      s.reply(entry);
    },
    site: 'ack-without-quorum',
  },
  {
    name: 'a life that found the damage speaks for the op again without a copy',
    play: (s) => {
      started(s);
      const entry = next(s, 2);
      s.replicate(entry, { holders: [0, 1] });
      s.disks[1]!.delete(entry.op % 64);
      s.ledger.damage('rot', 'B', 1, 'log/prepares', entry.op, s.nowUs++);
      s.restart(1).send('prepareOk', 1, { op: entry.op, sum: entry.sum }).reply(entry);
    },
    site: 'ack-without-quorum',
  },
  {
    name: 'a failed fsync took what was never synced',
    play: (s) => {
      started(s);
      const entry = next(s, 2);
      s.replicate(entry, { holders: [0, 1] });
      s.disks[1]!.delete(entry.op % 64);
      s.ledger.damage('eio', 'A', 1, 'log/prepares', entry.op, s.nowUs, false);
      s.reply(entry);
    },
    site: 'ack-without-quorum',
  },
  {
    name: 'a backup promises an op that its disk has lost, whatever the others hold',
    play: (s) => {
      started(s);
      const entry = next(s, 2);
      s.replicate(entry);
      s.disks[1]!.delete(entry.op % 64);
      s.ledger.damage('rot', 'B', 1, 'log/prepares', entry.op, s.nowUs++);
      s.restart(1).send('prepareOk', 1, { op: entry.op, sum: entry.sum });
    },
    site: 'promised-without-copy',
  },
]);
