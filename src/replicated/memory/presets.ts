import type { NodeState, StateInMemory, StateVariables } from '../../system/definition/cluster.ts';

export interface Preset extends StateVariables {
  complete?(state: NodeState): NodeState;
}

/** In the middle of an update, these libraries wait only for the disk and for locks that are held briefly. */
export const PRESETS: Readonly<Record<Extract<StateInMemory['memory'], string>, Preset>> = {
  // It has its vote only in its stable store.
  'hashicorp/raft': {
    of: 'hashicorp/raft.(*Raft).run',
    until: 'hashicorp/raft.(*Raft).Shutdown',
    role: 'raftState.state',
    roles: ['follower', 'candidate', 'leader', null],
    term: 'raftState.currentTerm',
    commit_number: 'raftState.commitIndex',
    op_number: ['raftState.lastLogIndex', 'raftState.lastSnapshotIndex'],
    updateMsMax: 0,
  },
  // The constructor calls this method, for a Node and for a RawNode. The folders of the module differ between releases.
  'etcd/raft': {
    of: 'raft/v3.(*raft).switchToConfig',
    until: 'raft/v3.(*node).Stop',
    role: 'state',
    roles: ['follower', 'candidate', 'leader', 'candidate'],
    term: 'Term',
    vote: 'Vote',
    commit_number: 'raftLog.committed',
    op_number: 'raftLog.unstable.offset + raftLog.unstable.entries.len - 1',
    extra: { isLearner: 'isLearner' },
    updateMsMax: 0,
    complete: ({ extra, ...state }) =>
      extra!['isLearner'] && state.role === 'follower' ? { ...state, role: 'learner' } : state,
  },
};
