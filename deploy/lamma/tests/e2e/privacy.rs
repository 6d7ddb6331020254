//! What leaves the agents of a factored task. All processes speak through a relay that keeps every byte: shared memory
//! holds a statement only until the next, so who looks there misses some.

use std::collections::BTreeSet;
use std::io::{Read, Write};
use std::net::{Shutdown, TcpListener, TcpStream};
use std::sync::{Arc, Mutex};

use crate::team_tasks::harbour;
use crate::tools::Folder;
use crate::zenoh::Hosts;

/// Words that no message may hold under strict privacy.
const PRIVATE: [&str; 11] = [
    "moored",
    "aboard",
    "runs",
    "sail",
    "unload",
    "office",
    "inked",
    "dip",
    "north-engine",
    "oak-desk",
    "south-engine",
];

/// The bytes of each connection in each direction.
type Heard = Arc<Mutex<Vec<Vec<u8>>>>;

fn pass_on(mut from: TcpStream, mut to: TcpStream, heard: Heard) {
    let mine = {
        let mut all = heard.lock().unwrap();
        all.push(Vec::new());
        all.len() - 1
    };
    std::thread::spawn(move || {
        let mut buffer = [0; 4096];
        while let Ok(count @ 1..) = from.read(&mut buffer) {
            heard.lock().unwrap()[mine].extend(&buffer[..count]);
            if to.write_all(&buffer[..count]).is_err() {
                break;
            }
        }
        let _ = to.shutdown(Shutdown::Both);
    });
}

/// Stands before a router; where to connect instead.
fn relay(router: &str, heard: Heard) -> String {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let (own, router) = (listener.local_addr().unwrap(), router.trim_start_matches("tcp/").to_owned());
    std::thread::spawn(move || {
        for near in listener.incoming().flatten() {
            let Ok(far) = TcpStream::connect(&router) else { return };
            pass_on(near.try_clone().unwrap(), far.try_clone().unwrap(), heard.clone());
            pass_on(far, near, heard.clone());
        }
    });
    format!("tcp/{own}")
}

/// Every word that is said in a run.
fn words_of(privacy: &str) -> BTreeSet<String> {
    let (folder, heard) = (Folder::new(&format!("heard-{privacy}")), Heard::default());
    let mut hosts = Hosts::of(&folder, &["--codmap", &harbour(&folder), "--privacy", privacy], false);
    hosts.connect = relay(&hosts.connect, heard.clone());
    hosts.start("simulator", 0);
    (0..3).for_each(|agent| hosts.start("robot", agent));
    let (code, result) = hosts.finish();
    assert_eq!(code, 0, "{result:#}");
    let bytes = heard.lock().unwrap().join(&0);
    let words = bytes.split(|byte| !byte.is_ascii_alphanumeric() && !b"-_".contains(byte));
    words.filter(|word| word.len() > 2).map(|word| String::from_utf8_lossy(word).into_owned()).collect()
}

#[test]
#[ignore = "long"]
fn under_strict_privacy_no_private_word_leaves_an_agent() {
    for (privacy, expected) in [("strict", &[][..]), ("trusted", &PRIVATE)] {
        let words = words_of(privacy);
        assert!(words.contains("lies") && words.contains("stamped"), "public words are said: {words:?}");
        let said: Vec<&str> = PRIVATE.into_iter().filter(|word| words.contains(*word)).collect();
        assert_eq!(said, expected, "{privacy}");
    }
}
