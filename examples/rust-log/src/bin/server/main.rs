//! A node of a replicated log on openraft. Peers and clients reach it on port 7000.
mod hook;
mod machine;
mod network;
mod storage;

use machine::{Machine, State};
use openraft::raft::{AppendEntriesRequest, StreamAppendError, TransferLeaderRequest, VoteRequest};
use openraft::type_config::alias::VoteOf;
use openraft::{BasicNode, ChangeMembers, Config, Raft, ReadPolicy};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::sync::Arc;
use storage::Journal;
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};

// The default LeaderId allows several leaders in one term.
openraft::declare_raft_types!(pub Types: R = usize, LeaderId = openraft::impls::leader_id_std::LeaderId<u64, u64>);

type Error = Box<dyn std::error::Error + Send + Sync>;

#[derive(Serialize, Deserialize)]
enum Request {
    Vote(VoteRequest<Types>),
    PreVote(VoteRequest<Types>),
    Replicate(AppendEntriesRequest<Types>),
    Install(VoteOf<Types>, State),
    Transfer(TransferLeaderRequest<Types>),
    Append(String),
    Read(usize),
    Last,
    Action { name: String, host: String },
}

#[derive(Clone)]
struct Node {
    raft: Raft<Types, Machine>,
    machine: Machine,
    members: BTreeMap<u64, BasicNode>,
}

impl Node {
    async fn answer(&self, request: Request) -> Result<Value, Error> {
        Ok(match request {
            Request::Vote(rpc) => json!(self.raft.vote(rpc).await?),
            Request::PreVote(rpc) => json!(self.raft.pre_vote(rpc).await?),
            Request::Replicate(rpc) => json!(self.raft.append_entries(rpc).await?.map_err(StreamAppendError::from)),
            Request::Install(vote, state) => json!(self.raft.install_full_snapshot(vote, state.into()).await?),
            Request::Transfer(rpc) => json!(self.raft.handle_transfer_leader(rpc).await?),
            Request::Append(value) => json!(self.raft.client_write(value).await?.data),
            Request::Read(from) => {
                let state = self.machine.state.lock().unwrap();
                let entries = state.values.iter().enumerate().skip(from);
                entries.map(|(offset, value)| json!({ "offset": offset, "value": value })).collect()
            }
            Request::Last => {
                self.raft.ensure_linearizable(ReadPolicy::ReadIndex).await?;
                json!(self.machine.state.lock().unwrap().values.last())
            }
            Request::Action { name, host } => json!(self.act(&name, id_of(&self.members, &host)?).await?),
        })
    }

    async fn act(&self, name: &str, id: u64) -> Result<(), Error> {
        match name {
            "snapshot" if id == *self.raft.node_id() => self.raft.trigger().snapshot().await?,
            "lead" if self.raft.is_leader() => self.raft.trigger().transfer_leader(id).await?,
            "remove" => _ = self.raft.change_membership(ChangeMembers::RemoveVoters([id].into()), false).await?,
            "add" => {
                self.raft.add_learner(id, self.members[&id].clone(), false).await?;
                self.raft.change_membership(ChangeMembers::AddVoterIds([id].into()), false).await?;
            }
            _ => return Err("this node cannot do that".into()),
        }
        Ok(())
    }

    async fn serve(self, stream: TcpStream) -> Result<(), Error> {
        let mut lines = BufReader::new(stream).lines();
        while let Some(line) = lines.next_line().await? {
            let request = serde_json::from_str(&line)?;
            let is_of_leader = matches!(request, Request::Replicate(_) | Request::Install(..));
            let answer = self.answer(request).await.map_err(|error| error.to_string());
            if is_of_leader {
                hook::report(&self).await;
            }
            lines.get_mut().write_all(format!("{}\n", json!(answer)).as_bytes()).await?;
        }
        Ok(())
    }
}

fn id_of(members: &BTreeMap<u64, BasicNode>, host: &str) -> Result<u64, Error> {
    Ok(*members.iter().find(|(_, node)| node.addr == host).ok_or("that host is not a member")?.0)
}

/// After a disk error openraft stops for good, so the process ends and is restarted.
fn or_exit<T>(result: std::io::Result<T>) -> T {
    result.unwrap_or_else(|error| {
        eprintln!("cannot write to the disk: {error}");
        std::process::exit(1)
    })
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), Error> {
    let [_, host, hosts, settings] = &std::env::args().collect::<Vec<_>>()[..] else {
        return Err("usage: server HOST HOST,HOST,HOST SETTINGS_AS_JSON".into());
    };
    let mut config = json!(Config::default());
    config.as_object_mut().unwrap().append(&mut serde_json::from_str(settings)?);
    let config = Arc::new(serde_json::from_value::<Config>(config)?.validate()?);
    let members = (1..).zip(hosts.split(',').map(BasicNode::new)).collect();
    let (journal, machine) = (Journal::open()?, Machine::open().await?);
    let raft = Raft::new(id_of(&members, host)?, config, network::Network, journal, machine.clone()).await?;
    if !raft.is_initialized().await? {
        raft.initialize(members.clone()).await?;
    }
    let node = Node { raft, machine, members };
    tokio::spawn(hook::report_changes(node.clone()));
    let listener = TcpListener::bind(format!("{host}:7000")).await?;
    loop {
        tokio::spawn(node.clone().serve(listener.accept().await?.0));
    }
}
