//! This file speaks firedrill's protocol for the workload "own", and is the same for every system.
#![allow(dead_code)]
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use serde_json::{Value, from_value, json};
use std::{collections::BTreeMap, time::Duration};

pub type Error = Box<dyn std::error::Error>;

/// Describes a system. Its three types travel as JSON.
pub trait Workload: Sized + Sync {
    type Op: Serialize + DeserializeOwned;
    type Reply: Serialize + DeserializeOwned;
    /// The model begins with the default.
    type State: Serialize + DeserializeOwned + Default;

    /// The names of the writes.
    const WRITES: &'static [&'static str];
    /// Whether a write that contains its token has no further effect when it is sent again, and gets its first reply.
    const IDEMPOTENT: bool = false;
    /// The times after which something that a write has made expires.
    const TIMEOUTS: &'static [Duration] = &[];

    /// Sends an operation to one node. After an error its outcome is unknown, unless `not_done` says that it had no effect.
    fn perform(&self, node: &str, op: Self::Op, timeout: Duration) -> Result<Self::Reply, Error>;
    fn not_done(&self, error: &Error) -> bool;
    /// Returns None if no write of this name makes sense now.
    fn generate(&self, name: &str, from: &mut Generator<Self>) -> Option<Self::Op>;
    /// The reads by their names. Together they should show all data.
    fn reads(&self) -> Vec<(&'static str, Self::Op)>;
    /// What a correct system may do with an operation: its next state and its reply. `got` is None if nobody saw the reply.
    fn step(&self, state: Self::State, op: Self::Op, got: Option<Self::Reply>) -> Vec<(Self::State, Self::Reply)>;

    /// These are sent in this order, before all other operations.
    fn setup(&self) -> Vec<Self::Op> {
        Vec::new()
    }
    /// Operations of different partitions never influence each other, and each partition has its own state.
    fn partition(&self, _op: Self::Op) -> String {
        String::new()
    }
    /// Gets the whole history so far, and returns None if that is right.
    fn check(&self, _history: Vec<Event<Self::Op, Self::Reply>>) -> Option<Complaint> {
        None
    }
    /// Asks one node for its role. None means that the adapter lacks this function, as in the next two.
    fn node_state(&self, _node: &str, _timeout: Duration) -> Option<Result<Value, Error>> {
        None
    }
    /// Asks one node for its own copy of the data.
    fn dump(&self, _node: &str, _timeout: Duration) -> Option<Result<BTreeMap<String, String>, Error>> {
        None
    }
    fn action(&self, _name: &str, _node: &str, _timeout: Duration) -> Option<Result<(), Error>> {
        None
    }
}

/// An operation that was sent. Only `check` gets the fields after `output`.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Event<Op, Reply> {
    pub name: String,
    pub input: Op,
    pub output: Option<Reply>,
    /// "ok", "not-done" or "unknown".
    pub outcome: Option<String>,
    pub call_us: Option<u64>,
    pub return_us: Option<u64>,
    /// Whether it is a read after the faults have ended.
    pub r#final: Option<bool>,
}

#[derive(Serialize)]
pub struct Complaint {
    pub name: String,
    pub text: String,
    /// Indices into the history.
    pub operations: Vec<usize>,
}

/// All that a write may be chosen from.
#[derive(Deserialize)]
#[serde(bound = "")]
pub struct Generator<W: Workload> {
    seed: u64,
    /// No other write of the run has it.
    pub token: String,
    /// Acknowledged writes, the newest first.
    pub recent: Vec<Event<W::Op, W::Reply>>,
}

impl<W: Workload> Generator<W> {
    /// A number from 0 to `count - 1`, from SplitMix64.
    pub fn below(&mut self, count: usize) -> usize {
        self.seed = self.seed.wrapping_add(0x9e3779b97f4a7c15);
        let mixed = (self.seed ^ (self.seed >> 30)).wrapping_mul(0xbf58476d1ce4e5b9);
        let mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d049bb133111eb);
        ((mixed ^ (mixed >> 31)) % count as u64) as usize
    }

    /// One of the recent writes of this name.
    pub fn pick(&mut self, name: &str) -> Option<&Event<W::Op, W::Reply>> {
        let at = self.below(self.recent.iter().filter(|each| each.name == name).count().max(1));
        self.recent.iter().filter(|each| each.name == name).nth(at)
    }
}

fn field<T: DeserializeOwned>(request: &Value, name: &str) -> T {
    from_value(request[name].clone()).unwrap_or_else(|error| panic!("cannot read {name}: {error}"))
}

fn describe<W: Workload>(workload: &W) -> Value {
    let mut reads = BTreeMap::<&str, Vec<W::Op>>::new();
    for (name, op) in workload.reads() {
        reads.entry(name).or_default().push(op);
    }
    let timeouts: Vec<_> = W::TIMEOUTS.iter().map(|each| each.as_millis() as u64).collect();
    json!({ "initial": W::State::default(), "setup": workload.setup(), "writes": W::WRITES, "reads": reads,
        "idempotent": W::IDEMPOTENT, "timeoutsMs": timeouts })
}

fn result<W: Workload>(workload: &W, request: &Value) -> Option<Result<Value, Error>> {
    let [op, node, name] = ["op", "node", "name"].map(|key| request[key].as_str().unwrap_or_default());
    let timeout = Duration::from_millis(request["timeoutMs"].as_u64().unwrap_or_default());
    Some(match op {
        "describe" => Ok(describe(workload)),
        "generate" => Ok(json!(workload.generate(name, &mut from_value(request.clone()).expect("cannot read recent")))),
        "step" => {
            let got = request.get("output").map(|_| field(request, "output"));
            let outcomes = workload.step(field(request, "state"), field(request, "input"), got);
            Ok(outcomes.iter().map(|(state, reply)| json!({ "state": state, "reply": reply })).collect())
        }
        "partition" => Ok(json!(workload.partition(field(request, "input")))),
        "check" => Ok(json!(workload.check(field(request, "history")))),
        "write" | "query" => workload.perform(node, field(request, "input"), timeout).map(|reply| json!(reply)),
        "state" => workload.node_state(node, timeout)?,
        "dump" => workload.dump(node, timeout)?.map(|items| json!(items)),
        "action" => workload.action(name, node, timeout)?.map(|()| Value::Null),
        _ => return None,
    })
}

fn answer<W: Workload>(workload: &W, request: &Value) {
    let id = &request["id"];
    let line = match result(workload, request) {
        Some(Ok(result)) => json!({ "id": id, "result": result }),
        Some(Err(error)) => json!({ "id": id, "error": error.to_string(), "notDone": workload.not_done(&error) }),
        None => json!({ "id": id, "unsupported": true }),
    };
    println!("{line}");
}

/// Answers firedrill's requests until its input ends. Those for a node overlap.
pub fn serve<W: Workload>(workload: &W) -> Result<(), Error> {
    std::thread::scope(|threads| {
        for line in std::io::stdin().lines() {
            let request: Value = serde_json::from_str(&line?)?;
            match request.get("node") {
                Some(_) => drop(threads.spawn(move || answer(workload, &request))),
                None => answer(workload, &request),
            }
        }
        Ok(())
    })
}
