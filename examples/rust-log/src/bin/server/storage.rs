//! The journal on the disk, and the state machine in memory. Nothing is ever compacted.
use crate::Types;
use openraft::storage::{LogFlushed, RaftLogStorage, RaftStateMachine};
use openraft::{EmptyNode, Entry, EntryPayload, LogId, LogState, RaftLogReader, RaftSnapshotBuilder};
use openraft::{Snapshot, SnapshotMeta, StorageError, StoredMembership, Vote};
use serde::{Deserialize, Serialize};
use std::fs::{self, File};
use std::io::{self, Cursor, Write};
use std::ops::RangeBounds;
use std::sync::{Arc, Mutex};

type Result<T> = std::result::Result<T, StorageError<u64>>;

#[derive(Serialize, Deserialize)]
enum Record {
    Vote(Vote<u64>),
    Append(Vec<Entry<Types>>),
    Keep(u64),
}

#[derive(Default)]
struct Contents {
    vote: Option<Vote<u64>>,
    entries: Vec<Entry<Types>>,
}

#[derive(Clone)]
pub struct Journal {
    file: Arc<File>,
    contents: Arc<Mutex<Contents>>,
}

impl Journal {
    /// Copies the whole records to a new file. That drops a torn one, and repairs what a failed fsync has left.
    pub fn open() -> io::Result<Self> {
        let old = if fs::exists("journal")? { fs::read("journal")? } else { Vec::new() };
        let journal = Self { file: Arc::new(File::create("journal.new")?), contents: Arc::default() };
        for record in serde_json::Deserializer::from_slice(&old).into_iter().map_while(|each| each.ok()) {
            journal.write(record)?;
        }
        journal.file.sync_all()?;
        fs::rename("journal.new", "journal")?;
        File::open(".")?.sync_all()?;
        Ok(journal)
    }

    fn write(&self, record: Record) -> io::Result<()> {
        (&*self.file).write_all(&serde_json::to_vec(&record)?)?;
        let mut contents = self.contents.lock().unwrap();
        match record {
            Record::Vote(vote) => contents.vote = Some(vote),
            Record::Append(entries) => contents.entries.extend(entries),
            Record::Keep(count) => contents.entries.truncate(count as usize),
        }
        Ok(())
    }

    /// After a disk error openraft stops for good, so the process ends and is restarted.
    fn save(&self, record: Record) -> Result<()> {
        self.write(record).and_then(|()| self.file.sync_data()).map_err(|error| {
            eprintln!("cannot write the journal: {error}");
            std::process::exit(1)
        })
    }
}

impl RaftLogReader<Types> for Journal {
    async fn try_get_log_entries<R: RangeBounds<u64>>(&mut self, range: R) -> Result<Vec<Entry<Types>>> {
        let contents = self.contents.lock().unwrap();
        Ok(contents.entries.iter().filter(|entry| range.contains(&entry.log_id.index)).cloned().collect())
    }
}

impl RaftLogStorage<Types> for Journal {
    type LogReader = Self;

    async fn read_vote(&mut self) -> Result<Option<Vote<u64>>> {
        Ok(self.contents.lock().unwrap().vote)
    }

    async fn get_log_state(&mut self) -> Result<LogState<Types>> {
        let last_log_id = self.contents.lock().unwrap().entries.last().map(|entry| entry.log_id);
        Ok(LogState { last_purged_log_id: None, last_log_id })
    }

    async fn get_log_reader(&mut self) -> Self {
        self.clone()
    }

    async fn save_vote(&mut self, vote: &Vote<u64>) -> Result<()> {
        self.save(Record::Vote(*vote))
    }

    async fn append<I: IntoIterator<Item = Entry<Types>>>(
        &mut self,
        entries: I,
        flushed: LogFlushed<Types>,
    ) -> Result<()> {
        self.save(Record::Append(entries.into_iter().collect()))?;
        flushed.log_io_completed(Ok(()));
        Ok(())
    }

    async fn truncate(&mut self, from: LogId<u64>) -> Result<()> {
        self.save(Record::Keep(from.index))
    }

    async fn purge(&mut self, _: LogId<u64>) -> Result<()> {
        unreachable!("the log is never compacted")
    }
}

#[derive(Default)]
pub struct Machine {
    pub values: Arc<Mutex<Vec<String>>>,
    applied: Option<LogId<u64>>,
    members: StoredMembership<u64, EmptyNode>,
}

impl RaftStateMachine<Types> for Machine {
    type SnapshotBuilder = Self;

    async fn applied_state(&mut self) -> Result<(Option<LogId<u64>>, StoredMembership<u64, EmptyNode>)> {
        Ok((self.applied, self.members.clone()))
    }

    async fn apply<I: IntoIterator<Item = Entry<Types>>>(&mut self, entries: I) -> Result<Vec<usize>> {
        let mut values = self.values.lock().unwrap();
        let mut offsets = Vec::new();
        for entry in entries {
            offsets.push(values.len());
            self.applied = Some(entry.log_id);
            match entry.payload {
                EntryPayload::Normal(value) => values.push(value),
                EntryPayload::Membership(members) => self.members = StoredMembership::new(self.applied, members),
                EntryPayload::Blank => {}
            }
        }
        Ok(offsets)
    }

    async fn get_snapshot_builder(&mut self) -> Self {
        unreachable!("the log is never compacted")
    }

    async fn begin_receiving_snapshot(&mut self) -> Result<Box<Cursor<Vec<u8>>>> {
        unreachable!("the log is never compacted")
    }

    async fn install_snapshot(&mut self, _: &SnapshotMeta<u64, EmptyNode>, _: Box<Cursor<Vec<u8>>>) -> Result<()> {
        unreachable!("the log is never compacted")
    }

    async fn get_current_snapshot(&mut self) -> Result<Option<Snapshot<Types>>> {
        Ok(None)
    }
}

impl RaftSnapshotBuilder<Types> for Machine {
    async fn build_snapshot(&mut self) -> Result<Snapshot<Types>> {
        unreachable!("the log is never compacted")
    }
}
