//! Does firedrill's operations on the log.
mod lines;

use lines::Error;
use serde_json::{Value, json};
use std::io::{self, BufRead, BufReader, Write};
use std::{net::TcpStream, time::Duration};

fn perform(request: &Value) -> Result<Option<Value>, Error> {
    let message = match request["op"].as_str() {
        Some("append") => json!({ "Append": request["value"] }),
        Some("read") => json!({ "Read": request["from"] }),
        Some("state") => json!("Status"),
        _ => return Ok(None),
    };
    let mut stream = TcpStream::connect((request["node"].as_str().unwrap(), 7000))?;
    stream.set_read_timeout(request["timeoutMs"].as_u64().map(Duration::from_millis))?;
    stream.write_all(format!("{message}\n").as_bytes())?;
    let line = BufReader::new(stream).lines().next().ok_or("the node has closed the connection")??;
    Ok(Some(serde_json::from_str::<Result<Value, String>>(&line)??))
}

fn not_done(error: &Error) -> bool {
    error.downcast_ref().map(io::Error::kind) == Some(io::ErrorKind::ConnectionRefused)
}

fn main() -> Result<(), Error> {
    lines::serve()
}
