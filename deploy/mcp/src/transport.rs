//! JSON-RPC in lines on the standard streams. The SDK's own transport leaves a line that is no JSON unanswered, and
//! takes no batches.

use std::collections::BTreeMap;
use std::io;
use std::sync::{Arc, Mutex, PoisonError};

use rmcp::RoleServer;
use rmcp::service::{RxJsonRpcMessage, TxJsonRpcMessage};
use rmcp::transport::Transport;
use serde::de::{Deserializer, IgnoredAny, MapAccess, Visitor};
use serde_json::{Value, json};
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::sync::mpsc::{Receiver, Sender, channel};
use tokio::task::JoinHandle;

const MAX_LINE_BYTES: u64 = 16 << 20;
const MAX_BATCH: usize = 100;
/// Messages between the streams and the server. When they are full, reading waits.
const QUEUE: usize = 16;

const PARSE_ERROR: i32 = -32700;
const INVALID_REQUEST: i32 = -32600;

type Message = RxJsonRpcMessage<RoleServer>;

pub struct Lines {
    incoming: Receiver<Message>,
    outgoing: Sender<Value>,
    batches: Arc<Mutex<Batches>>,
    reader: JoinHandle<()>,
}

/// The transport, and the task that ends once the transport is dropped and all is written.
pub fn stdio() -> (Lines, JoinHandle<()>) {
    let ((to_server, incoming), (outgoing, to_client)) = (channel(QUEUE), channel(QUEUE));
    let batches = Arc::<Mutex<Batches>>::default();
    let reader = tokio::spawn(read(to_server, outgoing.clone(), batches.clone()));
    (Lines { incoming, outgoing, batches, reader }, tokio::spawn(write(to_client)))
}

async fn write(mut messages: Receiver<Value>) {
    let mut output = tokio::io::stdout();
    while let Some(message) = messages.recv().await {
        if output.write_all(format!("{message}\n").as_bytes()).await.is_err() || output.flush().await.is_err()
        {
            return;
        }
    }
}

async fn read(server: Sender<Message>, client: Sender<Value>, batches: Arc<Mutex<Batches>>) {
    let mut input = BufReader::new(tokio::io::stdin());
    let mut is_skipping = false;
    loop {
        let mut line = Vec::new();
        if !matches!((&mut input).take(MAX_LINE_BYTES).read_until(b'\n', &mut line).await, Ok(1..)) {
            return;
        }
        let is_cut = line.len() as u64 == MAX_LINE_BYTES && !line.ends_with(b"\n");
        let (messages, answers) = match (std::mem::replace(&mut is_skipping, is_cut), is_cut) {
            (true, _) => continue,
            (false, true) => {
                let why = format!("the line exceeds the limit of {MAX_LINE_BYTES} bytes");
                (Vec::new(), vec![error(&id_in(&line), INVALID_REQUEST, &why)])
            }
            (false, false) => batches.lock().unwrap_or_else(PoisonError::into_inner).take_in(&line),
        };
        for answer in answers {
            // Without a writer, the client is gone.
            let _ = client.send(answer).await;
        }
        for message in messages {
            if server.send(message).await.is_err() {
                return;
            }
        }
    }
}

impl Transport<RoleServer> for Lines {
    type Error = io::Error;

    fn send(
        &mut self,
        message: TxJsonRpcMessage<RoleServer>,
    ) -> impl Future<Output = io::Result<()>> + Send + 'static {
        let ready = self.batches.lock().unwrap_or_else(PoisonError::into_inner).give_out(json!(message));
        let outgoing = self.outgoing.clone();
        async move {
            let Some(ready) = ready else { return Ok(()) };
            outgoing.send(ready).await.map_err(|_| io::ErrorKind::BrokenPipe.into())
        }
    }

    async fn receive(&mut self) -> Option<Message> {
        self.incoming.recv().await
    }

    async fn close(&mut self) -> io::Result<()> {
        Ok(())
    }
}

impl Drop for Lines {
    fn drop(&mut self) {
        self.reader.abort();
    }
}

/// Unlike JSON-RPC, MCP forbids a null id: the key is left out if the id is not known.
fn error(id: &Value, code: i32, message: &str) -> Value {
    let mut error = json!({"jsonrpc": "2.0", "error": {"code": code, "message": message}});
    if !id.is_null() {
        error["id"] = id.clone();
    }
    error
}

/// The id of a broken request, if it comes before the fault; else null.
fn id_in(line: &[u8]) -> Value {
    struct Search<'a>(&'a mut Value);

    impl<'de> Visitor<'de> for Search<'_> {
        type Value = ();

        fn expecting(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
            f.write_str("an object")
        }

        fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<(), A::Error> {
            while let Some(key) = map.next_key::<String>()? {
                if key == "id" {
                    *self.0 = map.next_value()?;
                } else {
                    map.next_value::<IgnoredAny>()?;
                }
            }
            Ok(())
        }
    }

    let mut id = Value::Null;
    // The line is known to be broken.
    let _ = serde_json::Deserializer::from_slice(line).deserialize_map(Search(&mut id));
    if id.is_string() || id.is_number() { id } else { Value::Null }
}

/// The batches whose answers are not all there yet. A batch is answered by one line.
#[derive(Default)]
struct Batches {
    /// The batch of each awaited id.
    awaited: BTreeMap<String, u64>,
    answers: BTreeMap<u64, Vec<Value>>,
    count: u64,
}

impl Batches {
    /// The messages of a line, and what is answered at once.
    fn take_in(&mut self, line: &[u8]) -> (Vec<Message>, Vec<Value>) {
        let line = line.strip_prefix("\u{feff}".as_bytes()).unwrap_or(line).trim_ascii();
        let refused = |id: &Value, code, why: &str| (Vec::new(), vec![error(id, code, why)]);
        let (values, is_batch) = match serde_json::from_slice(line) {
            _ if line.is_empty() => return (Vec::new(), Vec::new()),
            Err(why) => return refused(&id_in(line), PARSE_ERROR, &format!("invalid JSON: {why}")),
            Ok(Value::Array(values)) if (1..=MAX_BATCH).contains(&values.len()) => (values, true),
            Ok(Value::Array(_)) => {
                return refused(
                    &Value::Null,
                    INVALID_REQUEST,
                    &format!("a batch must contain 1 to {MAX_BATCH} messages"),
                );
            }
            Ok(value) => (vec![value], false),
        };
        self.count += 1;
        let (mut messages, mut errors, mut cancelled) = (Vec::new(), Vec::new(), Vec::new());
        for value in values {
            let id =
                value.get("id").filter(|id| id.is_string() || id.is_number()).cloned().unwrap_or_default();
            let is_notification = value["method"].is_string() && value.get("id").is_none();
            let is_request = value.get("method").is_some() && !is_notification;
            if value["method"] == "notifications/cancelled" {
                cancelled.push(value["params"]["requestId"].to_string());
            }
            match serde_json::from_value(value) {
                Ok(Message::Request(_)) if self.awaited.contains_key(&id.to_string()) => {
                    errors.push(error(&id, INVALID_REQUEST, "a request with this id is still in progress"));
                }
                Ok(request @ Message::Request(_)) => {
                    self.awaited.extend(is_batch.then(|| (id.to_string(), self.count)));
                    messages.push(request);
                }
                Ok(other) if !is_request => messages.push(other),
                Err(_) if is_notification => {}
                _ => {
                    errors.push(error(&id, INVALID_REQUEST, "this is not a valid MCP request (JSON-RPC 2.0)"))
                }
            }
        }
        if is_batch {
            self.answers.insert(self.count, std::mem::take(&mut errors));
        }
        // The server does not answer what is cancelled.
        self.awaited.retain(|id, _| !cancelled.contains(id));
        errors.extend(std::iter::from_fn(|| self.complete()));
        (messages, errors)
    }

    /// What is to be written, now that the server has sent this.
    fn give_out(&mut self, message: Value) -> Option<Value> {
        let id = message.get("id").filter(|_| message.get("method").is_none());
        let Some(batch) = id.and_then(|id| self.awaited.remove(&id.to_string())) else {
            return Some(message);
        };
        self.answers.entry(batch).or_default().push(message);
        self.complete()
    }

    /// Takes out a batch that waits for nothing. One of notifications alone has no answer.
    fn complete(&mut self) -> Option<Value> {
        loop {
            let batch =
                *self.answers.keys().find(|batch| !self.awaited.values().any(|open| open == *batch))?;
            if let Some(answers) = self.answers.remove(&batch).filter(|answers| !answers.is_empty()) {
                return Some(answers.into());
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ping(id: u32) -> Value {
        json!({"jsonrpc": "2.0", "id": id, "method": "ping"})
    }

    #[test]
    fn a_broken_line_is_answered_under_its_id_where_that_can_be_read() {
        for (line, id, code) in [
            (r#"{"jsonrpc": "2.0", "id": 3, "method": "ping""#, json!(3), PARSE_ERROR),
            (r#"{"params": {"id": 1, "query": "\ud83d"}, "id": "x"}"#, json!("x"), PARSE_ERROR),
            ("hello", Value::Null, PARSE_ERROR),
            (r#"{"id": 4, "method": 5}"#, json!(4), INVALID_REQUEST),
            (r#"{"jsonrpc": "2.0", "id": null, "method": "ping"}"#, Value::Null, INVALID_REQUEST),
            ("[]", Value::Null, INVALID_REQUEST),
        ] {
            let (messages, answers) = Batches::default().take_in(line.as_bytes());
            assert_eq!(
                (messages.len(), answers[0].get("id"), &answers[0]["error"]["code"]),
                (0, Some(&id).filter(|id| !id.is_null()), &json!(code)),
                "{line}"
            );
        }
    }

    #[test]
    fn a_batch_is_answered_once_and_does_not_wait_for_what_is_cancelled() {
        let mut batches = Batches::default();
        let (messages, answers) = batches.take_in(json!([ping(1), ping(2), 7]).to_string().as_bytes());
        assert_eq!((messages.len(), answers.len()), (2, 0));
        assert_eq!(batches.give_out(json!({"id": 1, "result": {}})), None);
        assert!(batches.give_out(json!({"id": 9, "result": {}})).is_some());
        let cancel =
            json!({"jsonrpc": "2.0", "method": "notifications/cancelled", "params": {"requestId": 2}});
        let (_, answers) = batches.take_in(cancel.to_string().as_bytes());
        assert_eq!(answers[0].as_array().map(Vec::len), Some(2));
        assert!(batches.answers.is_empty() && batches.awaited.is_empty());
    }
}
