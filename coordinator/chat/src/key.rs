//! The hash by which a cassette knows a request or a world.

use serde_json::Value;

/// The keys of all cassettes were made with this number.
const SALT: u32 = 2;

/// FNV-1a with 128 bits over the salt and the canonical body (serde_json orders keys).
pub fn key(body: &Value) -> String {
    let text = format!("{SALT}\n{body}");
    let hash = text.bytes().fold(0x6c62_272e_07bb_0142_62b8_2175_6295_c58d_u128, |hash, byte| {
        (hash ^ u128::from(byte)).wrapping_mul(0x0000_0000_0100_0000_0000_0000_0000_013b)
    });
    format!("{hash:032x}")
}
