//! A chat-completions server on this host that answers as a test says. Its one model is `tiny`.

use std::io::{Read, Write};
use std::net::{TcpListener, TcpStream};
use std::sync::Arc;

use serde_json::{Value, json};

/// A server that answers each request by what is asked for; its URL.
pub fn model(answer: impl Fn(&str, &Value) -> String + Send + Sync + 'static) -> String {
    endpoint(move |asked, body| {
        response("200 OK", &json!({"choices": [{"message": {"content": answer(asked, body)}}]}))
    })
}

/// The same, where the test writes the whole response.
pub fn endpoint(answer: impl Fn(&str, &Value) -> String + Send + Sync + 'static) -> String {
    endpoint_with_list(|| response("200 OK", &json!({"data": [{"id": "tiny"}]})), answer)
}

/// The same, where the test also writes the response that lists the models.
pub fn endpoint_with_list(
    list: impl Fn() -> String + Send + Sync + 'static,
    answer: impl Fn(&str, &Value) -> String + Send + Sync + 'static,
) -> String {
    let (listener, server) = (TcpListener::bind("127.0.0.1:0").unwrap(), Arc::new((list, answer)));
    let url = format!("http://{}/v1", listener.local_addr().unwrap());
    std::thread::spawn(move || {
        for stream in listener.incoming().flatten() {
            let server = server.clone();
            std::thread::spawn(move || serve(stream, &server.0, &server.1));
        }
    });
    url
}

/// `status` may go on with lines of the header.
pub fn response(status: &str, body: &Value) -> String {
    let body = body.to_string();
    format!("HTTP/1.1 {status}\r\ncontent-length: {}\r\nconnection: close\r\n\r\n{body}", body.len())
}

/// The last message of a request.
pub fn last_said(body: &Value) -> &str {
    body["messages"].as_array().unwrap().last().unwrap()["content"].as_str().unwrap()
}

fn serve(
    mut stream: TcpStream,
    list: &dyn Fn() -> String,
    answer: &dyn Fn(&str, &Value) -> String,
) -> Option<()> {
    let mut bytes = Vec::new();
    let mut buffer = [0; 4096];
    let reply = loop {
        let n = stream.read(&mut buffer).ok().filter(|n| *n > 0)?;
        bytes.extend_from_slice(&buffer[..n]);
        let text = String::from_utf8_lossy(&bytes);
        let Some((head, body)) = text.split_once("\r\n\r\n") else { continue };
        let head = head.to_lowercase();
        if head.starts_with("get /v1/models ") {
            break list();
        }
        let length = head.lines().find_map(|line| line.strip_prefix("content-length:"))?;
        if body.len() >= length.trim().parse().ok()? {
            let body: Value = serde_json::from_str(body).ok()?;
            break answer(body["response_format"]["json_schema"]["name"].as_str().unwrap_or_default(), &body);
        }
    };
    stream.write_all(reply.as_bytes()).ok()
}
