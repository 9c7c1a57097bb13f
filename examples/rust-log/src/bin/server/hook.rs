//! Tells firedrill the state of this node. Positions count entries, so they are one more than openraft's indexes.
use crate::Node;
use openraft::async_runtime::WatchReceiver;
use openraft::{LogIdOptionExt, ServerState};
use serde_json::json;
use std::sync::LazyLock;
use std::sync::atomic::{AtomicU64, Ordering::SeqCst};
use std::{collections::BTreeMap, env, fs::File, io::Write};

/// Outside firedrill there is none.
static FILE: LazyLock<Option<File>> = LazyLock::new(|| File::create(env::var_os("FIREDRILL_STATE")?).ok());
static SYNCED: AtomicU64 = AtomicU64::new(0);

pub fn has_synced(position: u64) {
    SYNCED.fetch_max(position, SeqCst);
}

/// To be called after each change, and before each answer to a leader. The metrics alone may be behind such an answer.
pub async fn report(node: &Node) {
    let Some(mut file) = FILE.as_ref() else { return };
    let (metrics, members) = (node.raft.metrics(), node.members.clone());
    let written = node.raft.with_raft_state(move |state| {
        let (seen, term) = (metrics.borrow_watched(), state.vote_ref().leader_id.term);
        let (voters, end) = (state.membership_state.effective().membership(), state.log_ids.last().next_index());
        let host = |id| &members[&id].addr;
        let tail = (end.saturating_sub(20)..end).filter_map(|index| state.log_ids.get(index));
        // Only the metrics have the matches, so a leader takes its commit from them too.
        let leads = state.server_state == ServerState::Leader && seen.current_term == term;
        let matches = seen.replication.as_ref().filter(|_| leads);
        let committed = if matches.is_some() { seen.local_committed.as_ref() } else { state.local_committed() };
        let line = json!({
            "role": format!("{:?}", state.server_state).to_lowercase(),
            "term": term,
            "voters": voters.voter_ids().map(host).collect::<Vec<_>>(),
            "learners": voters.non_write_voter_ids().map(host).collect::<Vec<_>>(),
            "commit_number": committed.next_index(),
            "op_number": end,
            "synced_number": SYNCED.load(SeqCst),
            "log_terms": tail.map(|id| (id.index + 1, id.leader_id.term)).collect::<Vec<_>>(),
            "matches": matches.map(|all| all.iter().map(|(id, to)| (host(*id), to.next_index())).collect::<BTreeMap<_, _>>()),
        });
        file.write_all(format!("{line}\n").as_bytes())
    });
    written.await.expect("openraft has stopped").unwrap();
}

pub async fn report_changes(node: Node) {
    let mut changes = node.raft.data_metrics();
    let mut roles = node.raft.server_metrics();
    while FILE.is_some() {
        report(&node).await;
        tokio::select! { _ = changes.changed() => {}, _ = roles.changed() => {} }
    }
}
