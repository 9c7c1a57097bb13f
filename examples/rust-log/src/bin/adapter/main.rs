//! Does firedrill's operations on the log. Its arguments are the hosts of all nodes.
mod lines;

use lines::Error;
use serde_json::{Value, json};
use std::io::{self, BufRead, BufReader, Write};
use std::{collections::BTreeMap, net::TcpStream, sync::Mutex, time::Duration};

/// A connection returns here only when its request has been answered.
static IDLE: Mutex<BTreeMap<String, TcpStream>> = Mutex::new(BTreeMap::new());

fn call(host: &str, message: &Value, timeout: Option<Duration>) -> Result<Value, Error> {
    let idle = IDLE.lock().unwrap().remove(host);
    let mut stream = idle.map_or_else(|| TcpStream::connect((host, 7000)), Ok)?;
    stream.set_read_timeout(timeout)?;
    stream.write_all(format!("{message}\n").as_bytes())?;
    let line = BufReader::new(&stream).lines().next().ok_or("the node has closed the connection")??;
    IDLE.lock().unwrap().insert(host.into(), stream);
    Ok(serde_json::from_str::<Result<Value, String>>(&line)??)
}

fn perform(request: &Value) -> Result<Option<Value>, Error> {
    let node = request["node"].as_str().unwrap();
    let timeout = request["timeoutMs"].as_u64().map(Duration::from_millis);
    let message = match request["op"].as_str() {
        Some("append" | "put") => json!({ "Append": request["value"] }),
        Some("read") => json!({ "Read": request["from"] }),
        Some("get") => json!("Last"),
        Some("action") => {
            // Most actions need the leader, so each node is asked in turn.
            let message = json!({ "Action": { "name": request["name"], "host": node } });
            let done = std::env::args().skip(1).find_map(|host| call(&host, &message, timeout).ok());
            return Ok(Some(done.ok_or("no node has finished the action")?));
        }
        _ => return Ok(None),
    };
    call(node, &message, timeout).map(Some)
}

fn not_done(error: &Error) -> bool {
    error.downcast_ref().map(io::Error::kind) == Some(io::ErrorKind::ConnectionRefused)
}

fn main() -> Result<(), Error> {
    lines::serve()
}
