//! Runs the quick form of each fixed bug in firedrill's corpus. Only a proven pass is green.
//!
//! Cargo's own harness must know all tests when it compiles them, so it sees one test here.
//! With these lines in Cargo.toml, each bug is a test of its own:
//!
//! ```toml
//! [[test]]
//! name = "fixed_bugs"
//! harness = false
//! ```
use std::path::Path;
use std::process::{Command, ExitCode, Output};

const PROJECT: &str = "$ROOT";
const CONFIG: &str = "$CONFIG";
const RUN: &str = r#"$FIREDRILL corpus run --quick --screens --json --config "$1" "$2""#;

#[test]
fn fixed_bugs() {
    assert!(all_pass(&entries()), "a fixed bug has not passed");
}

fn main() -> ExitCode {
    let (mut wanted, mut skipped, mut flags) = (Vec::new(), Vec::new(), Vec::new());
    let mut words = std::env::args().skip(1);
    while let Some(word) = words.next() {
        match word.as_str() {
            "--skip" => skipped.extend(words.next()),
            "--format" | "--color" | "--test-threads" | "--logfile" | "-Z" => drop(words.next()),
            _ if word.starts_with('-') => flags.push(word),
            _ => wanted.push(word),
        }
    }
    let has = |flag: &str| flags.iter().any(|each| each == flag);
    let is_in = |parts: &[String], name: &str| {
        parts
            .iter()
            .any(|part| format!("fixed_bugs::{name}").contains(part))
    };
    let mut names = entries();
    names.retain(|name| {
        (wanted.is_empty() || is_in(&wanted, name)) && !is_in(&skipped, name) && !has("--ignored")
    });
    if has("--list") {
        names
            .iter()
            .for_each(|name| println!("fixed_bugs::{name}: test"));
    } else if !all_pass(&names) {
        return ExitCode::FAILURE;
    }
    ExitCode::SUCCESS
}

fn entries() -> Vec<String> {
    let project = Path::new(PROJECT);
    assert!(
        project.join(CONFIG).is_file(),
        "there is no {CONFIG} in {PROJECT}"
    );
    // The build script may run the tests itself.
    if !project.join("corpus").exists() || std::env::var_os("FIREDRILL_IN_TEST").is_some() {
        return Vec::new();
    }
    let files = project.join("corpus").read_dir().unwrap();
    let mut names: Vec<_> = files
        .map(|file| file.unwrap().file_name().into_string().unwrap())
        .collect();
    names.retain(|name| name.ends_with(".json"));
    names.sort();
    names
}

fn all_pass(names: &[String]) -> bool {
    if !names.is_empty() {
        // Otherwise the nodes would run the code of an earlier build.
        let build = shell("sh firedrill.build.sh", &[]);
        assert!(
            build.status.success(),
            "firedrill.build.sh has failed:\n{}",
            printed(&build)
        );
    }
    let mut failed = 0;
    for name in names {
        match failure_of(name) {
            None => println!("test fixed_bugs::{name} ... ok"),
            Some(screen) => {
                println!("test fixed_bugs::{name} ... FAILED\n{screen}");
                failed += 1;
            }
        }
    }
    println!(
        "fixed bugs: {} passed; {failed} failed",
        names.len() - failed
    );
    failed == 0
}

fn failure_of(name: &str) -> Option<String> {
    let run = shell(RUN, &[CONFIG, &format!("corpus/{name}")]);
    let json = String::from_utf8_lossy(&run.stdout);
    if run.status.success() && field(&json, "outcome").as_deref() == Some("kept") {
        return None;
    }
    field(&json, "screen").or_else(|| {
        Some(format!(
            "firedrill gave no result ({}):\n{}",
            run.status,
            printed(&run)
        ))
    })
}

/// The first string under this key. A screen has no control characters but line ends.
fn field(json: &str, key: &str) -> Option<String> {
    let mut rest = json
        .split_once(&format!("\"{key}\":"))?
        .1
        .trim_start()
        .strip_prefix('"')?
        .chars();
    let mut text = String::new();
    loop {
        text.push(match rest.next()? {
            '"' => return Some(text),
            '\\' => rest
                .next()
                .map(|each| if each == 'n' { '\n' } else { each })?,
            each => each,
        });
    }
}

/// Runs a line in the project's folder, with the words as $1 and so on.
fn shell(line: &str, words: &[&str]) -> Output {
    let mut command = Command::new("sh");
    command
        .args(["-c", line, "sh"])
        .args(words)
        .current_dir(PROJECT);
    command.env("FIREDRILL_IN_TEST", "1").output().unwrap()
}

fn printed(Output { stdout, stderr, .. }: &Output) -> String {
    format!(
        "{}{}",
        String::from_utf8_lossy(stdout),
        String::from_utf8_lossy(stderr)
    )
}
