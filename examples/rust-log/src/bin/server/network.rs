//! Calls to the other nodes. A request and its answer are each a line of JSON.
use crate::{Request, Types};
use openraft::error::{Infallible, InstallSnapshotError, RPCError, RaftError, Unreachable};
use openraft::network::RPCOption;
use openraft::raft::*;
use openraft::{EmptyNode, RaftNetwork, RaftNetworkFactory};
use serde::de::DeserializeOwned;
use std::io;
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::TcpStream;

type Answer<T, E = Infallible> = Result<T, RPCError<u64, EmptyNode, RaftError<u64, E>>>;

pub struct Network;

pub struct Peer {
    id: u64,
    /// A connection returns here only when its request has been answered.
    idle: Option<BufReader<TcpStream>>,
}

impl RaftNetworkFactory<Types> for Network {
    type Network = Peer;

    async fn new_client(&mut self, id: u64, _: &EmptyNode) -> Peer {
        Peer { id, idle: None }
    }
}

impl Peer {
    async fn exchange<T: DeserializeOwned>(&mut self, request: Request) -> io::Result<T> {
        let mut stream = match self.idle.take() {
            Some(stream) => stream,
            None => BufReader::new(TcpStream::connect(format!("n{}:7000", self.id)).await?),
        };
        stream.write_all((serde_json::to_string(&request)? + "\n").as_bytes()).await?;
        let mut line = String::new();
        stream.read_line(&mut line).await?;
        let answer: Result<T, String> = serde_json::from_str(&line)?;
        self.idle = Some(stream);
        answer.map_err(io::Error::other)
    }

    async fn call<T: DeserializeOwned>(&mut self, request: Request) -> Answer<T> {
        self.exchange(request).await.map_err(|error| Unreachable::new(&error).into())
    }
}

impl RaftNetwork<Types> for Peer {
    async fn append_entries(
        &mut self,
        rpc: AppendEntriesRequest<Types>,
        _: RPCOption,
    ) -> Answer<AppendEntriesResponse<u64>> {
        self.call(Request::Replicate(rpc)).await
    }

    async fn vote(&mut self, rpc: VoteRequest<u64>, _: RPCOption) -> Answer<VoteResponse<u64>> {
        self.call(Request::Vote(rpc)).await
    }

    async fn install_snapshot(
        &mut self,
        _: InstallSnapshotRequest<Types>,
        _: RPCOption,
    ) -> Answer<InstallSnapshotResponse<u64>, InstallSnapshotError> {
        unreachable!("the log is never compacted")
    }
}
