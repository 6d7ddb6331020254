//! What a sample's attachment says: a stamp alone, or followed by the label of a part or the header of a link.

use lamma_protocol::codec::{decode_value, encode_value};
use lamma_protocol::{LinkHeader, Topic};

use super::keys::Stamp;
use super::parts::Label;

#[derive(Debug, PartialEq)]
pub(super) enum Attachment {
    Plain(Stamp),
    Part(Label),
    /// The stamp's number is 0 if the sample has no message.
    Linked(Stamp, LinkHeader),
}

#[derive(Debug, PartialEq, Eq)]
pub(super) enum Unreadable {
    Foreign,
    /// It was sent under another key than the one under which it has arrived.
    OtherTopic,
}

impl Attachment {
    pub fn to_bytes(&self, topic: Topic) -> Vec<u8> {
        match self {
            Attachment::Plain(stamp) => stamp.to_bytes().to_vec(),
            Attachment::Part(label) => label.to_bytes(),
            Attachment::Linked(stamp, header) => {
                let mut bytes = stamp.to_bytes().to_vec();
                encode_value(&(rank(topic), header), &mut bytes);
                bytes
            }
        }
    }

    /// The three kinds differ in their lengths.
    pub fn from_bytes(topic: Topic, bytes: &[u8]) -> Result<Attachment, Unreadable> {
        let (stamp, rest) = bytes.split_at_checked(size_of::<Stamp>()).ok_or(Unreadable::Foreign)?;
        let stamp = Stamp::from_bytes(stamp).ok_or(Unreadable::Foreign)?;
        if rest.is_empty() {
            return Ok(Attachment::Plain(stamp));
        }
        if let Some(label) = Label::from_bytes(bytes) {
            return Ok(Attachment::Part(label));
        }
        let (sent_on, header): ((u32, u8), _) = decode_value(rest).ok_or(Unreadable::Foreign)?;
        if sent_on == rank(topic) {
            Ok(Attachment::Linked(stamp, header))
        } else {
            Err(Unreadable::OtherTopic)
        }
    }
}

/// Where a topic stands in [`Topic::all`].
pub(super) fn rank(topic: Topic) -> (u32, u8) {
    match topic {
        Topic::Command => (0, 0),
        Topic::Outcome => (0, 1),
        Topic::Grant => (0, 2),
        Topic::Vocabulary => (0, 3),
        Topic::Frame => (0, 4),
        Topic::Directive(a) => (1 + u32::from(a.0), 0),
        Topic::Report(a) => (1 + u32::from(a.0), 1),
        Topic::Request(a) => (1 + u32::from(a.0), 2),
        Topic::Ack(a) => (1 + u32::from(a.0), 3),
    }
}

#[cfg(test)]
mod tests {
    use lamma_protocol::{AgentId, Link, Tick};

    use super::*;

    #[test]
    fn topics_rank_as_they_are_listed() {
        assert!(Topic::all(300).windows(2).all(|pair| rank(pair[0]) < rank(pair[1])));
    }

    #[test]
    fn each_kind_is_read_as_written_and_a_links_sample_only_under_its_own_key() {
        let (topic, stamp) = (Topic::Ack(AgentId(3)), Stamp { session: 7, number: 2 });
        let linked = Attachment::Linked(stamp, Link::new(7).take(Tick(0)).0);
        let bytes = linked.to_bytes(topic);
        for attachment in
            [Attachment::Plain(stamp), Attachment::Part(Label { stamp, index: 0, count: 2 }), linked]
        {
            assert_eq!(Attachment::from_bytes(topic, &attachment.to_bytes(topic)), Ok(attachment));
        }
        assert_eq!(Attachment::from_bytes(Topic::Directive(AgentId(3)), &bytes), Err(Unreadable::OtherTopic));
        assert_eq!(Attachment::from_bytes(topic, &bytes[..bytes.len() - 1]), Err(Unreadable::Foreign));
    }
}
