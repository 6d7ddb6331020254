//! Experiments keep each result, mark partial output, resume, and never destroy earlier results.

use std::process::Child;
use std::time::Duration;

use lamma_domains::seed::Seed;

use crate::own_methods::LAST_BIDDER;
use crate::tools::{Folder, eventually, finish, json, output, signal, start};
use crate::verdicts::yard;

const LIMIT: Duration = Duration::from_secs(120);

fn read(folder: &Folder, file: &str) -> String {
    std::fs::read_to_string(folder.0.join(file)).unwrap_or_default()
}

fn stored(folder: &Folder) -> usize {
    read(folder, "out/progress.jsonl").matches("\n{\"result\"").count()
}

/// Starts the command, and returns when it has stored so many results.
fn until_stored(folder: &Folder, args: &[&str], results: usize) -> Child {
    let child = start(folder, args);
    eventually(LIMIT, "a result is stored", || (stored(folder) >= results).then_some(()));
    child
}

#[test]
#[ignore = "long"]
fn a_campaign_that_is_killed_twenty_times_ends_with_the_same_results() {
    let folder = Folder::new("resume-kills");
    let faults = r#"faults = ["kill each at time every", "fail each at time every", "disturb each at time 1",
        "unable each push at time every", ["kill each at time 1", "kill any at time 1"]]
        options = ["--bus", "inproc", "--stall-limit", "60"]"#;
    let args = ["fault", "run", &yard(&folder, faults), "--out", "out", "--jobs", "1"];
    assert_eq!(output(&folder, &args).status.code(), Some(0));
    let results = stored(&folder);
    std::fs::rename(folder.0.join("out"), folder.0.join("whole")).unwrap();
    let mut random = Seed::new(0, &["kills"]);
    for kill in 0..20 {
        let mut child = until_stored(&folder, &args, kill);
        std::thread::sleep(Duration::from_millis(random.below(40) as u64));
        child.kill().unwrap();
        child.wait().unwrap();
    }
    assert_eq!(output(&folder, &args).status.code(), Some(0));
    assert_eq!(stored(&folder), results, "no stored result was computed again");
    assert_eq!(read(&folder, "out/results.json"), read(&folder, "whole/results.json"));
    yard(&folder, "faults = [\"loss 10%\"]");
    assert_eq!(output(&folder, &args).status.code(), Some(20), "another campaign is refused");
}

#[test]
#[ignore = "needs Python"]
fn interrupted_output_is_marked_and_the_same_command_completes_it() {
    let task = |id: u8| {
        format!(
            r#"{{"id":"t{id}","category":"compound","scene":"6","instruction":"Open the fridge","team":["robot23"],"goal":[{{"object":"Fridge","is":{{"isOpen":true}}}}]}}"#
        )
    };
    for line in [
        "bench|--tasks|tasks.jsonl|--goals-given|--jobs|1|--out|out|--format|json",
        "fault|--tasks|tasks.jsonl|--goals-given|--only|t1|--fault|fail each at time every|--jobs|1|--out|out|--format|json",
        "scale|Open the fridge|--scene|6|--agents|2|--repeats|3|--out|out|--format|json",
    ] {
        let folder = Folder::new("resume-interrupt");
        folder.file("tasks.jsonl", &[1, 2, 3].map(task).join("\n"));
        folder.file("last.py", LAST_BIDDER);
        let args: Vec<&str> = line.split('|').chain(["--allocator", "command:sh allocator.sh"]).collect();
        let results = if args[0] == "fault" { 2 } else { 1 };
        // After so many results the allocator does not answer, so the command cannot end before the signal.
        let is_early = format!(r#"[ "$(grep -c '^."result"' out/progress.jsonl)" -lt {results} ]"#);
        folder.file(
            "allocator.sh",
            &format!("[ -e resumed ] || {is_early} && exec python3 last.py; exec sleep 600"),
        );
        let child = until_stored(&folder, &args, results);
        signal(child.id(), "INT");
        let (code, result) = json(&finish(child, LIMIT));
        assert_eq!((code, &result["partial"]), (11, &true.into()), "{line}: {result:#}");
        assert!(read(&folder, "out/results.csv").contains("partial"), "{line}");
        folder.file("resumed", "");
        let (code, result) = json(&output(&folder, &args));
        assert!(code == 0 && result["partial"] != true && stored(&folder) == 3, "{line}: {result:#}");

        let earlier = read(&folder, "out/results.json");
        output(
            &folder,
            &["bench", "--tasks", "tasks.jsonl", "--goals-given", "--only", "t2", "--out", "out"],
        );
        assert_eq!(read(&folder, "out/earlier/1/results.json"), earlier, "{line}");
    }
}
