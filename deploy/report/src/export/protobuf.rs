//! Writing messages of Protocol Buffers (<https://protobuf.dev/programming-guides/encoding>): varints, 64-bit numbers
//! and what has a length.

/// A message that is being written.
#[derive(Clone, Debug, Default)]
pub struct Message(Vec<u8>);

impl Message {
    fn varint(&mut self, mut value: u64) {
        while value >= 0x80 {
            self.0.push(value as u8 | 0x80);
            value >>= 7;
        }
        self.0.push(value as u8);
    }

    /// Field `number` of an integer type.
    pub(crate) fn int(mut self, number: u32, value: u64) -> Self {
        self.varint(u64::from(number) << 3);
        self.varint(value);
        self
    }

    /// Field `number` of type `fixed64`.
    pub(crate) fn fixed64(mut self, number: u32, value: u64) -> Self {
        self.varint(u64::from(number) << 3 | 1);
        self.0.extend(value.to_le_bytes());
        self
    }

    /// Field `number`: text, or another message.
    pub fn bytes(mut self, number: u32, value: impl AsRef<[u8]>) -> Self {
        let value = value.as_ref();
        self.varint(u64::from(number) << 3 | 2);
        self.varint(value.len() as u64);
        self.0.extend(value);
        self
    }
}

impl AsRef<[u8]> for Message {
    fn as_ref(&self) -> &[u8] {
        &self.0
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_examples_of_the_guide_are_written_as_it_says() {
        assert_eq!(Message::default().int(1, 150).as_ref(), [0x08, 0x96, 0x01]);
        let text = Message::default().bytes(2, "testing");
        assert_eq!(text.as_ref(), b"\x12\x07testing");
        assert_eq!(
            Message::default().bytes(3, Message::default().int(1, 150)).as_ref(),
            b"\x1a\x03\x08\x96\x01"
        );
    }
}
