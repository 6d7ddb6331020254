//! `http.json` in a team's folder: the URL, and the tokens that open it.

use std::path::{Path, PathBuf};
use std::{fs, io};

use axum::http::{HeaderMap, Uri, header};
use base64::prelude::{BASE64_URL_SAFE_NO_PAD, Engine};
use lamma_team::error::Failure;
use lamma_team::standing::{TeamDir, replace_file_with_mode};
use serde::{Deserialize, Serialize};
use subtle::ConstantTimeEq;

const FILE: &str = "http.json";
const RANDOM_BYTES: usize = 32;
/// A shorter token, which only an edit of the file can bring in, opens nothing.
const MIN_TOKEN_BYTES: usize = 32;

/// What a token allows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Access {
    Read,
    Full,
}

/// It has no `Debug`, so that it cannot get into a log.
#[derive(Default, Serialize, Deserialize)]
#[serde(default)]
struct Contents {
    url: String,
    token: String,
    read_token: String,
}

/// A team's `http.json`. It is read for each request, so that a token which is changed there stops working at once.
#[derive(Clone, Debug)]
pub struct AccessFile(PathBuf);

impl AccessFile {
    /// That of a team, whether or not it exists.
    pub fn of(team: &TeamDir) -> AccessFile {
        AccessFile(team.path().join(FILE))
    }

    /// Where it is.
    pub fn path(&self) -> &Path {
        &self.0
    }

    fn read(&self) -> Option<Contents> {
        serde_json::from_str(fs::read_to_string(&self.0).ok()?.trim_start_matches('\u{feff}')).ok()
    }

    /// The URL of the team's last start.
    pub fn url(&self) -> Option<String> {
        self.read().map(|contents| contents.url)
    }

    pub(crate) fn port(&self) -> Option<u16> {
        self.url()?.parse::<Uri>().ok()?.port_u16()
    }

    /// Ends the tokens.
    pub fn remove(&self) -> Result<(), Failure> {
        match fs::remove_file(&self.0) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
            removed => removed.map_err(|error| Failure::io("remove", &self.0, &error)),
        }
    }

    /// Writes the URL, with the tokens that are there or with new ones.
    pub(crate) fn publish(&self, url: String) -> Result<(), Failure> {
        let old = self.read().unwrap_or_default();
        let contents =
            Contents { url, token: kept_or_new(old.token)?, read_token: kept_or_new(old.read_token)? };
        let json = serde_json::to_string_pretty(&contents).map_err(Failure::fault)?;
        replace_file_with_mode(&self.0, format!("{json}\n").as_bytes(), 0o600)
    }

    /// What the bearer token of a request allows, if anything.
    pub(crate) fn access(&self, headers: &HeaderMap) -> Option<Access> {
        let (scheme, given) = headers.get(header::AUTHORIZATION)?.to_str().ok()?.split_once(' ')?;
        let given = given.trim();
        if !scheme.eq_ignore_ascii_case("bearer") || given.len() < MIN_TOKEN_BYTES {
            return None;
        }
        let contents = self.read()?;
        let [reads, writes] = [contents.read_token, contents.token].map(|own| is_token(&own, given));
        match (reads, writes) {
            (true, _) => Some(Access::Read),
            (false, true) => Some(Access::Full),
            (false, false) => None,
        }
    }
}

fn kept_or_new(token: String) -> Result<String, Failure> {
    if token.len() >= MIN_TOKEN_BYTES { Ok(token) } else { new_token() }
}

/// Compares in a time that does not show how much of a guess is right.
pub fn is_token(own: &str, given: &str) -> bool {
    own.as_bytes().ct_eq(given.as_bytes()).into()
}

/// A random token, which may be part of a URL.
pub fn new_token() -> Result<String, Failure> {
    let mut random = [0; RANDOM_BYTES];
    getrandom::fill(&mut random)
        .map_err(|error| Failure::fault(format!("cannot generate a token: {error}")))?;
    // The prefix lets a scanner find a token that has leaked, and no token looks like a flag.
    Ok(format!("lamma_{}", BASE64_URL_SAFE_NO_PAD.encode(random)))
}
