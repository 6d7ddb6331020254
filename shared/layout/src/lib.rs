//! Reads site layouts and writes worlds on them.
