//! A chat-completions server that does as it is told, and what it is asked.

#![allow(clippy::unwrap_used, reason = "a test that cannot go on says so by panicking")]

use std::io::{Read, Write};
use std::net::{TcpListener, TcpStream};
use std::sync::atomic::AtomicBool;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use lamma_lm::Profile;
use lamma_lm::Prompts;
use lamma_lm::http::Http;
use lamma_lm::{Answer, ChatModel, LanguageModel, LmError, ObjectView, Request, RobotView};
use lamma_lm::{Constraints, HouseholdRequest};
use serde_json::{Value, json};

/// What the server does with the n-th request.
pub type Script = Box<dyn Fn(usize, &Value) -> Act + Send>;

pub enum Act {
    Answer(u16, Vec<(&'static str, String)>, Vec<u8>),
    Truncate,
    Hang(Duration),
    Close,
}

pub struct Server {
    pub url: String,
    /// Each request: its head and body as text, and the body read.
    seen: Arc<Mutex<Vec<(String, Value)>>>,
}

impl Server {
    pub fn start(script: Script) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a free port");
        let url = format!("http://{}/v1", listener.local_addr().expect("it is bound"));
        let seen: Arc<Mutex<Vec<(String, Value)>>> = Arc::default();
        let log = Arc::clone(&seen);
        std::thread::spawn(move || {
            for stream in listener.incoming() {
                let Ok(mut stream) = stream else { return };
                let Some((head, body)) = read_request(&mut stream) else { continue };
                let n = {
                    let mut log = log.lock().expect("no test panics while it holds the log");
                    log.push((head, body.clone()));
                    log.len()
                };
                act(&mut stream, script(n, &body));
            }
        });
        Self { url, seen }
    }

    pub fn requests(&self) -> Vec<(String, Value)> {
        self.seen.lock().expect("no test panics while it holds the log").clone()
    }

    pub fn http(&self, retries: u32) -> Http {
        Http::new(&self.url, Some("secret".to_owned()), retries, 1)
            .with_pauses(Duration::from_millis(1), Duration::from_millis(4))
    }

    pub fn model(&self, retries: u32) -> ChatModel<Http> {
        self.model_of(Profile::Small, retries)
    }

    pub fn model_of(&self, profile: Profile, retries: u32) -> ChatModel<Http> {
        ChatModel::new(self.http(retries), "tiny".to_owned(), 2, 1, Prompts::built_in(profile))
    }
}

fn read_request(stream: &mut TcpStream) -> Option<(String, Value)> {
    let mut bytes = Vec::new();
    let mut buffer = [0; 4096];
    let (head, rest) = loop {
        let n = stream.read(&mut buffer).ok().filter(|n| *n > 0)?;
        bytes.extend_from_slice(&buffer[..n]);
        if let Some(at) = bytes.windows(4).position(|window| window == b"\r\n\r\n") {
            break (String::from_utf8_lossy(&bytes[..at]).to_lowercase(), bytes[at + 4..].to_vec());
        }
    };
    let length: usize =
        head.lines().find_map(|line| line.strip_prefix("content-length:"))?.trim().parse().ok()?;
    let mut body = rest;
    while body.len() < length {
        let n = stream.read(&mut buffer).ok().filter(|n| *n > 0)?;
        body.extend_from_slice(&buffer[..n]);
    }
    let text = String::from_utf8_lossy(&body);
    Some((format!("{head}\r\n\r\n{text}"), serde_json::from_slice(&body).ok()?))
}

fn act(stream: &mut TcpStream, act: Act) {
    match act {
        Act::Answer(status, headers, body) => {
            let mut head =
                format!("HTTP/1.1 {status} X\r\ncontent-length: {}\r\nconnection: close\r\n", body.len());
            for (name, value) in headers {
                head.push_str(&format!("{name}: {value}\r\n"));
            }
            let _ = stream.write_all(format!("{head}\r\n").as_bytes());
            let _ = stream.write_all(&body);
        }
        Act::Truncate => {
            let _ = stream.write_all(b"HTTP/1.1 200 OK\r\ncontent-length: 500\r\n\r\n{\"choices\":[{\"mess");
        }
        Act::Hang(time) => std::thread::sleep(time),
        Act::Close => {}
    }
}

pub fn says(content: &str) -> Act {
    let body = json!({
        "choices": [{"message": {"role": "assistant", "content": content}}],
        "usage": {"prompt_tokens": 100, "completion_tokens": 20, "total_tokens": 120}
    });
    Act::Answer(200, Vec::new(), body.to_string().into_bytes())
}

pub fn refuses(status: u16, text: &str) -> Act {
    Act::Answer(status, Vec::new(), json!({"error": {"message": text}}).to_string().into_bytes())
}

pub const GOOD: &str = r#"{"subtasks":[{"id":"s1","text":"apple","goal":[{"object":"Fridge","contains":["Apple"]}],"after":[]}],"confidence":0.9}"#;

pub fn request() -> Request {
    let object = |kind: &str, affordances: &[&str], accepts: &[&str]| ObjectView {
        name: format!("{kind}_1"),
        kind: kind.to_owned(),
        affordances: affordances.iter().map(|a| (*a).to_owned()).collect(),
        accepts: accepts.iter().map(|a| (*a).to_owned()).collect(),
        ..ObjectView::default()
    };
    Request {
        instruction: "put the apple into the fridge".to_owned(),
        objects: vec![
            object("Apple", &["pickupable", "sliceable"], &[]),
            object("Fridge", &["receptacle", "openable", "isColdSource"], &["Apple"]),
        ],
        robots: vec![RobotView { name: "robot1".to_owned(), ..RobotView::default() }],
        assume: false,
        deadline: Duration::from_secs(20),
    }
}

pub fn ask(model: &mut dyn LanguageModel) -> Result<Answer, LmError> {
    decompose(model, &request(), &AtomicBool::new(false))
}

pub fn decompose(
    model: &mut dyn LanguageModel,
    request: &Request,
    cancel: &AtomicBool,
) -> Result<Answer, LmError> {
    model.decompose(&HouseholdRequest::new(request, &Constraints::of(request)), cancel)
}

#[track_caller]
pub fn assert_understood(answer: Result<Answer, LmError>) {
    match answer {
        Ok(Answer::Understood(decomposition)) => assert_eq!(decomposition.subtasks.len(), 1),
        other => panic!("not understood: {other:?}"),
    }
}
