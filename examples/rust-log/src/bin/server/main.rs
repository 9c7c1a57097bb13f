//! A node of a replicated log on openraft. Its argument is its id, and the hosts are n1, n2 and n3.
mod network;
mod storage;

use openraft::raft::{AppendEntriesRequest, VoteRequest};
use openraft::{Config, LogIdOptionExt, Raft, SnapshotPolicy};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::io::Cursor;
use std::sync::{Arc, Mutex};
use storage::{Journal, Machine};
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};

openraft::declare_raft_types!(pub Types: R = usize, Node = openraft::EmptyNode);

type Error = Box<dyn std::error::Error + Send + Sync>;

#[derive(Serialize, Deserialize)]
enum Request {
    Vote(VoteRequest<u64>),
    Replicate(AppendEntriesRequest<Types>),
    Append(String),
    Read(usize),
    Status,
}

#[derive(Clone)]
struct Node {
    raft: Raft<Types>,
    values: Arc<Mutex<Vec<String>>>,
}

impl Node {
    async fn answer(&self, request: Request) -> Result<Value, Error> {
        Ok(match request {
            Request::Vote(rpc) => json!(self.raft.vote(rpc).await?),
            Request::Replicate(rpc) => json!(self.raft.append_entries(rpc).await?),
            Request::Append(value) => json!(self.raft.client_write(value).await?.data),
            Request::Read(from) => {
                let values = self.values.lock().unwrap();
                let entries = values.iter().enumerate().skip(from);
                entries.map(|(offset, value)| json!({ "offset": offset, "value": value })).collect()
            }
            Request::Status => {
                let now = self.raft.metrics().borrow().clone();
                let role = format!("{:?}", now.state).to_lowercase();
                json!({ "role": role, "term": now.current_term, "commit_number": now.last_applied.next_index() })
            }
        })
    }

    async fn serve(self, stream: TcpStream) -> Result<(), Error> {
        let mut lines = BufReader::new(stream).lines();
        while let Some(line) = lines.next_line().await? {
            let answer = self.answer(serde_json::from_str(&line)?).await.map_err(|error| error.to_string());
            lines.get_mut().write_all(format!("{}\n", json!(answer)).as_bytes()).await?;
        }
        Ok(())
    }
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), Error> {
    let id = std::env::args().nth(1).ok_or("usage: server ID")?.parse()?;
    let config = Config {
        heartbeat_interval: 200,
        election_timeout_min: 600,
        election_timeout_max: 1200,
        snapshot_policy: SnapshotPolicy::Never,
        ..Config::default()
    };
    let machine = Machine::default();
    let values = machine.values.clone();
    let raft = Raft::new(id, Arc::new(config), network::Network, Journal::open()?, machine).await?;
    if !raft.is_initialized().await? {
        raft.initialize(BTreeSet::from([1, 2, 3])).await?;
    }
    let node = Node { raft, values };
    let listener = TcpListener::bind(format!("n{id}:7000")).await?;
    loop {
        tokio::spawn(node.clone().serve(listener.accept().await?.0));
    }
}
