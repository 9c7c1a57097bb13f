//! This file speaks firedrill's protocol, and is the same for every store.
use crate::{not_done, perform};
use serde_json::{Value, json};

pub type Error = Box<dyn std::error::Error>;

/// Return this error if the store gave an answer that it must never give. That fails the run.
#[allow(dead_code)]
#[derive(Debug)]
pub struct WrongAnswer(pub String);

impl std::error::Error for WrongAnswer {}

impl std::fmt::Display for WrongAnswer {
    fn fmt(&self, out: &mut std::fmt::Formatter) -> std::fmt::Result {
        out.write_str(&self.0)
    }
}

fn answer(request: &Value) -> Value {
    let id = &request["id"];
    match perform(request) {
        Ok(Some(result)) => json!({ "id": id, "result": result }),
        Ok(None) => json!({ "id": id, "unsupported": true }),
        Err(error) if error.is::<WrongAnswer>() => json!({ "id": id, "error": error.to_string(), "wrong": true }),
        Err(error) => json!({ "id": id, "error": error.to_string(), "notDone": not_done(&error) }),
    }
}

pub fn serve() -> Result<(), Error> {
    std::thread::scope(|threads| {
        for line in std::io::stdin().lines() {
            let request: Value = serde_json::from_str(&line?)?;
            threads.spawn(move || println!("{}", answer(&request)));
        }
        Ok(())
    })
}
