//! Your operations, and a model that says which replies are right. Print logs to stderr only.
//! firedrill's docs/guides/own-operations.md explains it. The example is a stock of two items.
mod kit;

use kit::{Error, Generator, Workload};
use serde::{Deserialize, Serialize};
use std::io::{self, Write};
use std::{collections::BTreeMap, net::TcpStream, time::Duration};

const ITEMS: [&str; 2] = ["nails", "screws"];

// FILL IN: your operations, their replies, and the state of the model.
#[derive(Serialize, Deserialize)]
struct Op {
    kind: String,
    item: String,
    amount: usize,
}

struct Stock;

// If writes have ids, take them from from.token and set IDEMPOTENT. If something expires, set TIMEOUTS.
// Add dump, so that the nodes' own copies are compared. kit.rs describes these and the further functions.
impl Workload for Stock {
    type Op = Op;
    type Reply = String;
    type State = BTreeMap<String, usize>;

    const WRITES: &'static [&'static str] = &["add", "take"];

    fn generate(&self, name: &str, from: &mut Generator<Self>) -> Option<Op> {
        Some(Op { kind: name.into(), item: ITEMS[from.below(ITEMS.len())].into(), amount: 1 + from.below(9) })
    }

    fn reads(&self) -> Vec<(&'static str, Op)> {
        ITEMS.map(|item| ("count", Op { kind: "count".into(), item: item.into(), amount: 0 })).into()
    }

    // FILL IN: what a single correct copy of your system does. Return several outcomes where it has a choice.
    fn step(&self, mut stock: Self::State, op: Op, _got: Option<String>) -> Vec<(Self::State, String)> {
        let count = stock.entry(op.item).or_default();
        match op.kind.as_str() {
            "add" => *count += op.amount,
            "take" if *count < op.amount => return vec![(stock, "too few".into())],
            "take" => *count -= op.amount,
            _ => {}
        }
        let reply = count.to_string();
        vec![(stock, reply)]
    }

    fn partition(&self, op: Op) -> String {
        op.item
    }

    // FILL IN: call your client library. A refusal by your state machine is a reply, and no error.
    fn perform(&self, node: &str, Op { kind, item, amount }: Op, timeout: Duration) -> Result<String, Error> {
        let mut stream = TcpStream::connect((node, 8000))?;
        stream.set_read_timeout(Some(timeout))?;
        stream.write_all(format!("POST /{kind}/{item}/{amount} HTTP/1.0\r\nContent-Length: 0\r\n\r\n").as_bytes())?;
        let response = io::read_to_string(stream)?;
        let (head, body) = response.split_once("\r\n\r\n").ok_or("the response is incomplete")?;
        let announced = head.lines().find_map(|line| line.to_lowercase().strip_prefix("content-length: ")?.parse().ok());
        match head.split(' ').nth(1) {
            _ if announced > Some(body.len()) => Err("the response is incomplete".into()),
            Some("200") => Ok(body.into()),
            _ => Err(response.into()),
        }
    }

    // FILL IN: the errors after which an operation certainly has had no effect, such as that of a follower.
    fn not_done(&self, error: &Error) -> bool {
        error.downcast_ref::<io::Error>().is_some_and(|error| error.kind() == io::ErrorKind::ConnectionRefused)
    }
}

fn main() -> Result<(), Error> {
    kit::serve(&Stock)
}
