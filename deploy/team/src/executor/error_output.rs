//! A child executor's error output. It goes on to the robot's log, and its last line explains why the child has ended.

use std::io::{BufRead, BufReader, Read, Write};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use tokio::sync::oneshot;

/// A longer line is passed on in parts.
const MAX_PART_BYTES: u64 = 8 << 10;
/// A reason quotes so much of the last line.
const MAX_QUOTED_CHARS: usize = 200;

pub(super) struct ErrorOutput {
    last_line: Arc<Mutex<String>>,
    /// Closes once the output has been read to its end.
    is_read: oneshot::Receiver<()>,
}

impl ErrorOutput {
    /// Passes the output on. That takes a thread, so that a child never waits for a robot that is busy.
    pub fn follow(output: impl Read + Send + 'static) -> std::io::Result<ErrorOutput> {
        let last_line = Arc::new(Mutex::new(String::new()));
        let (reading, is_read) = oneshot::channel();
        let shared = last_line.clone();
        std::thread::Builder::new().name("executor errors".into()).spawn(move || {
            let (mut reader, mut line, _reading) = (BufReader::new(output), Vec::new(), reading);
            while let Ok(1..) = (&mut reader).take(MAX_PART_BYTES).read_until(b'\n', &mut line) {
                // A log that cannot be written must not stop the executor.
                let _ = std::io::stderr().write_all(&line);
                let text = String::from_utf8_lossy(&line);
                if let (false, Ok(mut last)) = (text.trim().is_empty(), shared.lock()) {
                    *last = text.trim().chars().take(MAX_QUOTED_CHARS).collect();
                }
                line.clear();
            }
        })?;
        Ok(ErrorOutput { last_line, is_read })
    }

    /// The last line that is not blank. A process that the child has started may keep the output open, so it waits no longer
    /// than `patience` for the end.
    pub async fn last_line(self, patience: Duration) -> Option<String> {
        let _ = tokio::time::timeout(patience, self.is_read).await;
        let last = self.last_line.lock().ok()?;
        (!last.is_empty()).then(|| last.clone())
    }
}

#[tokio::test]
async fn the_last_line_that_says_something_is_kept() {
    for (output, last) in
        [("Traceback:\n  ImportError: no driver \n\n", Some("ImportError: no driver")), ("\n", None)]
    {
        let errors = ErrorOutput::follow(output.as_bytes()).unwrap();
        assert_eq!(errors.last_line(Duration::from_secs(60)).await.as_deref(), last);
    }
}
