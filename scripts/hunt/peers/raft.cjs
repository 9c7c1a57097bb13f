// The log is in memory, so there is one life only.
if (require('node:fs').existsSync('ran')) process.exit();
require('node:fs').writeFileSync('ran', '');
require('@coaty/consensus.raft');
const { RawNode } = require('@coaty/consensus.raft/ported/rawnode');
const { RaftConfig } = require('@coaty/consensus.raft/ported/raft');
const { MemoryStorage } = require('@coaty/consensus.raft/ported/storage');
const pb = require('@coaty/consensus.raft/ported/raftpb/raft.pb');
const { always } = require('firedrill/node');
const id = require('node:os').hostname();
const socket = require('node:dgram').createSocket('udp4').bind(7);
const storage = MemoryStorage.NewMemoryStorage();
storage.snapshot.metadata.confState.voters = ['a', 'b', 'c'];
const node = RawNode.NewRawNode(
  new RaftConfig({ id, electionTick: 10, heartbeatTick: 1, storage, maxSizePerMsg: 4096, maxInflightMsgs: 16 }),
);
const LEADER = 2;

function pump() {
  while (node.hasReady()) {
    const ready = node.ready();
    storage.Append(ready.entries);
    for (const { snapshot, ...message } of ready.messages) socket.send(JSON.stringify(message), 7, message.to);
    for (const entry of ready.committedEntries) console.log(`${entry.index} ${entry.term} ${entry.data}`);
    node.advance(ready);
  }
  if (node.raft.state === LEADER && process.env.PROGRESS)
    node.raft.prs.progress.forEach(({ next, match }, peer) => {
      always('next is above match', next > match, { peer, next, match });
    });
}
socket.on('message', (bytes) => {
  const message = JSON.parse(bytes);
  node.step(new pb.Message({ ...message, entries: message.entries.map((entry) => new pb.Entry(entry)) }));
  pump();
});
let n = 0;
setInterval(() => {
  node.tick();
  if (node.raft.state === LEADER && Math.random() < 0.5) node.propose(`${id}${n++}`);
  pump();
}, 100);
