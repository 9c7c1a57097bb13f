/** What it means when a property of the protocol or of the product fails. */
export const MEANINGS: Readonly<Record<string, string>> = {
  'INV-AGREEMENT': 'two replicas committed different entries at one op number',
  'INV-PREFIX':
    'the committed log of one replica is not a prefix of the log of another, or a replica misstated its log',
  'INV-DURABLE-ACK': 'an acknowledged operation does not survive',
  'INV-QUORUM-REFUSE': 'a write was acknowledged without a quorum behind it',
  'INV-ONE-LEADER': 'two primaries acted in one view',
  'INV-NO-SPLIT-BRAIN': 'two lineages of the cluster acknowledged writes at the same time',
  'INV-COMMIT-LE-OP': 'a replica counts operations as committed that its log does not hold',
  'INV-VIEW-MONOTONIC': 'the view of a replica went back',
  'INV-COMMIT-MONOTONIC': 'the commit number of a replica went back without a declared restore',
  'INV-VIEWCHANGE-SAFE':
    'a view started without a committed operation, or a vote or the choice of its log broke the rules that prevent this',
  'INV-RECOVERY-SAFE': 'a recovery dropped a committed operation, or a replica broke the rules that prevent this',
  'INV-HASH-CHAIN': 'the hash chain of a replica does not verify',
  'INV-NO-CORRUPT-SERVE': 'data that fails its checksum was served',
  'INV-LINEARIZABLE': 'no order of the operations explains what the clients saw',
  'INV-EXACTLY-ONCE': 'a request took effect twice, or its retry got another answer',
  'INV-TIMESTAMP-MONOTONIC': 'a commit timestamp is earlier than its predecessor',
  'INV-STATE-EQUAL': 'two replicas at one commit number hold different states',
  'INV-NO-ASSERT': 'an assertion inside a replica failed although nothing was injected that could break it',
  'INV-NO-NEEDLESS-EXIT': 'a replica exited by itself although its disk had reported no error',
  'INV-SESSION-KEPT': 'a client was told that its session is gone although the log holds it',
  'INV-AVAILABLE':
    'a healthy majority stayed without a leader, or left a client unanswered, for longer than its timeouts explain, or one replica left a duty undone',
  'INV-CLUSTER-TIME': 'an entry carries a time that no quorum of clocks can have agreed on',
  'INV-PROJECTION': 'the applied position of a projection went back or passed the commit number',
  'INV-SINGLE-INSTANCE': 'two server processes used one data directory',
  'INV-SUPERBLOCK':
    'the durable view, op or commit number of a voting replica was reset, or an entry that it had dropped came back, or it counts on something that is not on the disks',
  'INV-QUORUM-KEPT': "an operator's step took the caught-up voters below a quorum",
  'INV-LOSS-APPROVED': 'a command lost acknowledged data without a recorded approval',
  'INV-FENCED':
    'a host whose history was given up acted as a member of the configuration that replaced it, or an isolated replica took part',
  'INV-EVIDENCE-FIRST': 'the state of a replica was changed before the evidence was kept',
  'INV-GRACEFUL-FULL': 'a full disk caused more than rejected writes',
  'INV-COMPACTION-SAFE': 'a part of the log was removed before it was stored anywhere else',
  'INV-CATCHUP': 'a replica that had fallen behind did not catch up in the time allowed',
  'INV-TEMPORARY-REVERTED': 'a setting changed for the emergency is still in force at the end',
  'INV-CONFIG-SANE': 'the heartbeat, the election timeout and the round trips do not fit together at the end',
  'INV-REDUNDANCY-RESTORED': 'redundancy was not restored before the next failure, or not at all',
  'INV-AUDIT-NO-GAP': 'a document of the incident lacks a field or an event, or was never written',
  'INV-MEMBERSHIP':
    'a change of voters had no quorum of the old or the new ones, or left an even size, or a replica goes by another membership than its log has',
  'INV-STANDBY-NO-VOTE': 'a host that is not a voter sent a message that counts towards a quorum',
  'INV-PROMOTE-CONSISTENT':
    'a promoted standby holds another log, or lacks more than was declared, or a standby misstates its lag',
  'INV-VERSION-GATE':
    'entries or a server came into use that an installed release cannot read, or a finished upgrade was never activated',
  'INV-REPLICA-RULES':
    'a replica broke a rule of the protocol while it started, or handled a message, a timer or a disk event',
  'INV-NO-NEEDLESS-VIEW-CHANGE': 'a healthy primary lost its view, or its oldest operation waited too long',
};
