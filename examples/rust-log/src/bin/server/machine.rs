//! The state machine. It lives in memory, and Raft rebuilds it from the snapshot and the journal.
use crate::storage::replace_file;
use crate::{Types, hook, or_exit};
use futures_util::{Stream, TryStreamExt};
use openraft::storage::{EntryResponder, RaftStateMachine};
use openraft::type_config::alias::{LogIdOf, SnapshotMetaOf, SnapshotOf, StoredMembershipOf};
use openraft::{EntryPayload, LogIdOptionExt, RaftSnapshotBuilder, StoredMembership};
use serde::{Deserialize, Serialize};
use std::sync::{Arc, Mutex};
use std::{fs, io::Result};

pub type Snapshot = SnapshotOf<Types, Vec<String>>;

#[derive(Clone, Default, Serialize, Deserialize)]
pub struct State {
    pub meta: SnapshotMetaOf<Types>,
    pub values: Vec<String>,
}

impl From<State> for Snapshot {
    fn from(state: State) -> Self {
        Self { meta: state.meta, snapshot: state.values }
    }
}

#[derive(Clone, Default)]
pub struct Machine {
    pub state: Arc<Mutex<State>>,
    saved: Arc<tokio::sync::Mutex<Option<State>>>,
}

impl Machine {
    pub async fn open() -> Result<Self> {
        let machine = Self::default();
        if fs::exists("snapshot")? {
            *machine.saved.lock().await = serde_json::from_slice(&fs::read("snapshot")?)?;
        }
        Ok(machine)
    }

    async fn save(&self, state: &State) -> Result<()> {
        let mut saved = self.saved.lock().await;
        // The leader's snapshot can overtake one that this node is building.
        if saved.as_ref().is_none_or(|old| old.meta.last_log_id < state.meta.last_log_id) {
            let bytes = serde_json::to_vec(state)?;
            or_exit(tokio::task::spawn_blocking(move || replace_file("snapshot", &bytes)).await?);
            hook::has_synced(state.meta.last_log_id.next_index());
            *saved = Some(state.clone());
        }
        Ok(())
    }
}

impl RaftStateMachine<Types> for Machine {
    type SnapshotData = Vec<String>;
    type SnapshotBuilder = Self;

    async fn applied_state(&mut self) -> Result<(Option<LogIdOf<Types>>, StoredMembershipOf<Types>)> {
        let meta = self.state.lock().unwrap().meta.clone();
        Ok((meta.last_log_id, meta.last_membership))
    }

    async fn apply<S: Stream<Item = Result<EntryResponder<Types>>> + Unpin>(&mut self, mut entries: S) -> Result<()> {
        while let Some((entry, responder)) = entries.try_next().await? {
            let State { meta, values } = &mut *self.state.lock().unwrap();
            let offset = values.len();
            meta.last_log_id = Some(entry.log_id);
            match entry.payload {
                EntryPayload::Normal(value) => values.push(value),
                EntryPayload::Membership(all) => meta.last_membership = StoredMembership::new(meta.last_log_id, all),
                EntryPayload::Blank => {}
            }
            if let Some(responder) = responder {
                responder.send(offset);
            }
        }
        Ok(())
    }

    async fn get_snapshot_builder(&mut self) -> Self {
        let frozen = self.state.lock().unwrap().clone();
        Self { state: Arc::new(Mutex::new(frozen)), saved: self.saved.clone() }
    }

    async fn install_snapshot(&mut self, meta: &SnapshotMetaOf<Types>, values: Vec<String>) -> Result<()> {
        let state = State { meta: meta.clone(), values };
        self.save(&state).await?;
        *self.state.lock().unwrap() = state;
        Ok(())
    }

    async fn get_current_snapshot(&mut self) -> Result<Option<Snapshot>> {
        Ok(self.saved.lock().await.clone().map(Snapshot::from))
    }
}

impl RaftSnapshotBuilder<Types> for Machine {
    type SnapshotData = Vec<String>;

    async fn build_snapshot(&mut self) -> Result<Snapshot> {
        let state = self.state.lock().unwrap().clone();
        self.save(&state).await?;
        Ok(state.into())
    }
}
