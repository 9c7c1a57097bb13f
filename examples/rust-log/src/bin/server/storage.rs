//! Raft's log and vote, as a journal of JSON records. To keep this short, the file never shrinks.
use crate::{Types, hook, or_exit};
use openraft::storage::{IOFlushed, RaftLogStorage};
use openraft::type_config::TypeConfigExt;
use openraft::type_config::alias::{EntryOf, LogIdOf, VoteOf};
use openraft::{LogIdOptionExt, LogState, RaftLogReader};
use serde::{Deserialize, Serialize};
use std::fs::{self, File};
use std::io::{Error, Result, Write};
use std::ops::RangeBounds;
use std::sync::{Arc, Mutex, mpsc};

type Entry = EntryOf<Types>;
type LogId = LogIdOf<Types>;

#[derive(Serialize, Deserialize)]
enum Record {
    Vote(VoteOf<Types>),
    Append(Vec<Entry>),
    Commit(Option<LogId>),
    Truncate(u64),
    Purge(LogId),
}

#[derive(Default)]
struct Contents {
    vote: Option<VoteOf<Types>>,
    committed: Option<LogId>,
    purged: Option<LogId>,
    entries: Vec<Entry>,
}

impl Contents {
    fn last(&self) -> Option<LogId> {
        self.entries.last().map(|entry| entry.log_id).or(self.purged)
    }

    fn apply(&mut self, record: Record) {
        match record {
            Record::Vote(vote) => self.vote = Some(vote),
            Record::Append(entries) => self.entries.extend(entries),
            Record::Commit(last) => self.committed = last,
            Record::Truncate(from) => self.entries.retain(|entry| entry.log_id.index < from),
            Record::Purge(last) => {
                self.entries.retain(|entry| entry.log_id.index > last.index);
                self.purged = Some(last);
            }
        }
    }
}

/// After a power loss, the file has either its old or its new bytes.
pub fn replace_file(name: &str, bytes: &[u8]) -> Result<File> {
    let draft = format!("{name}.new");
    let mut file = File::create(&draft)?;
    file.write_all(bytes)?;
    file.sync_all()?;
    fs::rename(draft, name)?;
    File::open(".")?.sync_all()?;
    Ok(file)
}

#[derive(Clone)]
pub struct Journal {
    file: Arc<File>,
    contents: Arc<Mutex<Contents>>,
    /// A thread does the syncs, so that Raft can go on meanwhile.
    syncs: mpsc::Sender<IOFlushed<Types>>,
}

impl Journal {
    /// Copies the whole records to a new file. That drops a torn one, and repairs what a failed fsync has left.
    pub fn open() -> Result<Self> {
        let old = if fs::exists("journal")? { fs::read("journal")? } else { Vec::new() };
        let mut contents = Contents::default();
        let mut records = serde_json::Deserializer::from_slice(&old).into_iter();
        while let Some(Ok(record)) = records.next() {
            contents.apply(record);
        }
        let file = Arc::new(replace_file("journal", &old[..records.byte_offset()])?);
        let (syncs, waiting) = mpsc::channel();
        hook::has_synced(contents.last().next_index());
        let contents = Arc::new(Mutex::new(contents));
        let journal = Self { file: file.clone(), contents: contents.clone(), syncs };
        std::thread::spawn(move || {
            for first in &waiting {
                let batch: Vec<_> = [first].into_iter().chain(waiting.try_iter()).collect();
                let written = contents.lock().unwrap().last();
                or_exit(file.sync_data());
                hook::has_synced(written.next_index());
                batch.into_iter().for_each(|flushed| flushed.io_completed(Ok(())));
            }
        });
        Ok(journal)
    }

    fn write(&self, record: Record) -> Result<()> {
        or_exit((&*self.file).write_all(&serde_json::to_vec(&record)?));
        self.contents.lock().unwrap().apply(record);
        Ok(())
    }

    async fn save(&self, record: Record) -> Result<()> {
        self.write(record)?;
        let (sender, synced) = Types::oneshot();
        self.syncs.send(IOFlushed::signal(sender)).unwrap();
        synced.await.map_err(Error::other)?
    }
}

impl RaftLogReader<Types> for Journal {
    async fn try_get_log_entries<R: RangeBounds<u64>>(&mut self, range: R) -> Result<Vec<Entry>> {
        let contents = self.contents.lock().unwrap();
        Ok(contents.entries.iter().filter(|entry| range.contains(&entry.log_id.index)).cloned().collect())
    }

    async fn read_vote(&mut self) -> Result<Option<VoteOf<Types>>> {
        Ok(self.contents.lock().unwrap().vote)
    }
}

impl RaftLogStorage<Types> for Journal {
    type LogReader = Self;

    async fn get_log_state(&mut self) -> Result<LogState<Types>> {
        let contents = self.contents.lock().unwrap();
        Ok(LogState { last_purged_log_id: contents.purged, last_log_id: contents.last() })
    }

    async fn get_log_reader(&mut self) -> Self {
        self.clone()
    }

    async fn save_vote(&mut self, vote: &VoteOf<Types>) -> Result<()> {
        self.save(Record::Vote(*vote)).await
    }

    async fn save_committed(&mut self, last: Option<LogId>) -> Result<()> {
        self.write(Record::Commit(last))
    }

    async fn read_committed(&mut self) -> Result<Option<LogId>> {
        Ok(self.contents.lock().unwrap().committed)
    }

    async fn append<I: IntoIterator<Item = Entry>>(&mut self, entries: I, flushed: IOFlushed<Types>) -> Result<()> {
        self.write(Record::Append(entries.into_iter().collect()))?;
        self.syncs.send(flushed).unwrap();
        Ok(())
    }

    async fn truncate_after(&mut self, last: Option<LogId>) -> Result<()> {
        self.save(Record::Truncate(last.next_index())).await
    }

    async fn purge(&mut self, last: LogId) -> Result<()> {
        self.save(Record::Purge(last)).await
    }
}
