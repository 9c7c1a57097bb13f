//! Does firedrill's operations on your store. Print logs to stderr only.
//! firedrill's docs/reference/adapters.md describes the requests.
mod lines;

use lines::Error;
use serde_json::{Value, json};
use std::io::{self, Write};
use std::{net::TcpStream, time::Duration};

/// Runs in a thread of its own for each request. Returns None for an operation that the adapter does not have.
fn perform(request: &Value) -> Result<Option<Value>, Error> {
    // WORKLOAD key-value register log
    let key = text(&request["key"]);
    // WORKLOAD any
    // FILL IN: call your client library in the operations of your workload. You can also add "state" and "dump".
    Ok(match request["op"].as_str() {
        // WORKLOAD key-value register log
        // The value, or null if the key has none.
        Some("get") => Some(call("GET", &format!("/kv/{key}"), request)?),
        Some("put") => Some(call("PUT", &format!("/kv/{key}"), request)?),
        // The entry's offset, or null if your log does not report it.
        Some("append") => Some(serde_json::from_str(call("POST", "/log", request)?.as_str().unwrap_or_default())?),
        // The next entries from this offset on. The list is empty only at the end of the log.
        Some("read") => {
            let from = request["from"].as_u64().unwrap_or_default();
            let body = call("GET", &format!("/log/{from}"), request)?;
            let values = body.as_str().ok_or("there is no log")?.lines();
            Some(values.zip(from..).map(|(value, offset)| json!({ "offset": offset, "value": value })).collect())
        }
        // WORKLOAD set
        Some("add") => Some(call("POST", "/set", request)?),
        // All values, in any order.
        Some("list") => Some(call("GET", "/set", request)?.as_str().ok_or("there is no set")?.lines().collect()),
        // WORKLOAD queue
        Some("enqueue") => Some(call("POST", "/queue", request)?),
        // One message, or null. Ask the node each time, and fetch nothing ahead.
        Some("receive") => {
            let body = call("POST", "/queue/next", request)?;
            let message = text(&body).split_once(' ');
            Some(message.map_or(Value::Null, |(value, receipt)| json!({ "value": value, "receipt": receipt })))
        }
        // Return only when the queue has confirmed it.
        Some("acknowledge") => {
            call("DELETE", &format!("/queue/{}", text(&request["receipt"])), request)?;
            Some(Value::Null)
        }
        // WORKLOAD lock
        // False if another owner has the lock. Otherwise a fencing token, or true if your lock has none.
        Some("acquire") => {
            let token = call("PUT", &format!("/lock/{}", text(&request["owner"])), request)?;
            Some(serde_json::from_str(text(&token))?)
        }
        // This must leave the lock alone if another owner has it.
        Some("release") => Some(call("DELETE", &format!("/lock/{}", text(&request["owner"])), request)?),
        // WORKLOAD transactions
        // Do all steps in one transaction. Each appends its value to the list of its key, or reads that list.
        // The result has an item for each step: nothing for an append, and the whole list for a read.
        Some("transact") => {
            let steps = request["steps"].as_array().ok_or("there are no steps")?;
            let line = |step: &Value| ["op", "key", "value"].map(|name| text(&step[name])).join(" ") + "\n";
            let mut sent = request.clone();
            sent["value"] = steps.iter().map(line).collect::<String>().into();
            let body = call("POST", "/transaction", &sent)?;
            let lists = text(&body).split('\n').map(|list| list.split_whitespace().collect::<Value>());
            Some(steps.iter().zip(lists).map(|(step, list)| (step["op"] == "read").then_some(list)).collect())
        }
        // WORKLOAD any
        // FILL IN: remove this node, add it, or let it lead. Return when that is done. Ask whichever member can do it.
        // If a node joins by itself as it starts, "add" only waits until it is a member.
        Some("action") => Some(call("POST", &format!("/admin/{}", text(&request["name"])), request)?),
        _ => None,
    })
}

/// FILL IN: the errors after which an operation certainly has had no effect, and never will. If in doubt, say false.
fn not_done(error: &Error) -> bool {
    error.downcast_ref().map(io::Error::kind) == Some(io::ErrorKind::ConnectionRefused)
}

fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

/// Stands in for a client library.
fn call(method: &str, path: &str, request: &Value) -> Result<Value, Error> {
    let [node, value] = ["node", "value"].map(|name| text(&request[name]));
    let mut stream = TcpStream::connect((node, 8000))?;
    stream.set_read_timeout(request["timeoutMs"].as_u64().map(Duration::from_millis))?;
    let length = value.len();
    stream.write_all(format!("{method} {path} HTTP/1.0\r\nContent-Length: {length}\r\n\r\n{value}").as_bytes())?;
    let response = io::read_to_string(stream)?;
    let (head, body) = response.split_once("\r\n\r\n").ok_or("the response is incomplete")?;
    let announced = head.lines().find_map(|line| line.to_lowercase().strip_prefix("content-length: ")?.parse().ok());
    match head.split(' ').nth(1) {
        _ if announced > Some(body.len()) => Err("the response is incomplete".into()),
        Some("200" | "201" | "204") => Ok(json!(body)),
        Some("404") if method == "GET" => Ok(Value::Null),
        _ => Err(response.into()),
    }
}

fn main() -> Result<(), Error> {
    lines::serve()
}
