//! Groups tagged spans into commands.

use std::ops::Range;

use super::tagger::{Order, Role, Tagging};

/// Words of the sentence, by their indices.
pub type Span = Range<usize>;

/// One command: a theme is moved or changed, or a robot goes somewhere.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Frame {
    pub agent: Option<Span>,
    pub themes: Vec<Span>,
    pub except: Option<Span>,
    pub destination: Option<Span>,
    pub goto: Option<Span>,
    pub via: Vec<Span>,
    pub verb: Vec<Span>,
    pub amount: Option<Span>,
    pub deadline: Option<Span>,
}

impl Frame {
    /// Whether it has a part for which its kind of command has no place.
    pub(crate) fn has_spare_part(&self) -> bool {
        match (&self.goto, &self.destination) {
            (Some(_), _) => self.except.is_some(),
            (None, Some(_)) => !self.verb.is_empty(),
            (None, None) => !self.via.is_empty(),
        }
    }

    fn has_work(&self) -> bool {
        self.destination.is_some() || !self.verb.is_empty()
    }

    fn is_empty(&self) -> bool {
        !self.has_work() && self.themes.is_empty() && self.goto.is_none()
    }

    /// Whether a span of this role belongs to the next command.
    fn is_ended_by(&self, role: Role) -> bool {
        match role {
            Role::Agent | Role::Goto => !self.is_empty(),
            Role::Theme => self.goto.is_some() || self.has_work() && !self.themes.is_empty(),
            Role::Destination => self.goto.is_some() || self.destination.is_some(),
            Role::Verb => self.goto.is_some() || self.has_work(),
            _ => false,
        }
    }
}

/// The commands of a sentence in their order, and what restricts them all.
#[derive(Debug, Default, PartialEq)]
pub struct Commands {
    pub frames: Vec<Frame>,
    pub is_sequence: bool,
    pub avoided: Vec<Span>,
    pub unused: Vec<Span>,
}

/// `None` if the part is there already.
fn fill(part: &mut Option<Span>, span: Span) -> Option<()> {
    part.replace(span).is_none().then_some(())
}

/// `None` if a command has a part twice, or lacks one that none beside it has either.
pub fn commands(tagging: &Tagging) -> Option<Commands> {
    let mut commands = Commands::default();
    let mut frame = Frame::default();
    for (role, span) in tagging.spans.iter().cloned() {
        if frame.is_ended_by(role) {
            let next = Frame { agent: frame.agent.clone(), ..Frame::default() };
            commands.frames.push(std::mem::replace(&mut frame, next));
        }
        match role {
            Role::Agent | Role::By => frame.agent = Some(span),
            Role::Theme => frame.themes.push(span),
            Role::Except => fill(&mut frame.except, span)?,
            Role::Destination => frame.destination = Some(span),
            Role::Goto => frame.goto = Some(span),
            Role::Via => frame.via.push(span),
            Role::Verb | Role::Particle => frame.verb.push(span),
            Role::Amount => fill(&mut frame.amount, span)?,
            Role::Deadline => fill(&mut frame.deadline, span)?,
            Role::Avoid => commands.avoided.push(span),
            Role::Unused => commands.unused.push(span),
            Role::Other => {}
        }
    }
    if !frame.is_empty() {
        commands.frames.push(frame);
    }
    share_parts(&mut commands.frames)?;
    if tagging.order == Order::LastFirst {
        commands.frames.rotate_right(1);
    }
    // One robot cannot be in two places.
    let is_route = commands.frames.iter().any(|frame| frame.goto.is_some())
        && commands.frames.windows(2).all(|pair| pair[0].agent == pair[1].agent);
    commands.is_sequence = tagging.order != Order::Unordered || is_route;
    Some(commands)
}

/// "Open and clean it", "and tote 2 too": what a command leaves out, the one before it has, or else the one behind it.
fn share_parts(frames: &mut [Frame]) -> Option<()> {
    frames.first()?;
    for at in 0..frames.len() {
        let neighbours = || frames[..at].iter().rev().chain(&frames[at + 1..]);
        let mut frame = frames[at].clone();
        if frame.goto.is_some() {
            continue;
        }
        if frame.themes.is_empty() {
            frame.themes.clone_from(&neighbours().find(|other| !other.themes.is_empty())?.themes);
        }
        if !frame.has_work() {
            let other = neighbours().find(|other| other.has_work())?;
            frame.destination.clone_from(&other.destination);
            frame.verb.clone_from(&other.verb);
        }
        frames[at] = frame;
    }
    Some(())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn of(roles: &[Role], order: Order) -> Option<Commands> {
        let spans = roles.iter().enumerate().map(|(at, role)| (*role, at..at + 1)).collect();
        commands(&Tagging { spans, order, cost: 0.0 })
    }

    #[test]
    fn a_command_takes_what_it_lacks_from_its_neighbour() {
        let frames = of(&[Role::Theme, Role::Destination, Role::Theme], Order::Unordered).unwrap().frames;
        assert_eq!(frames[1].destination, Some(1..2));
        assert_eq!(of(&[Role::Theme], Order::Unordered), None);
        assert_eq!(of(&[Role::Avoid], Order::LastFirst), None);
    }

    #[test]
    fn no_part_is_dropped_unnoticed() {
        assert_eq!(of(&[Role::Theme, Role::Except, Role::Destination, Role::Except], Order::Unordered), None);
        let frames = of(&[Role::Verb, Role::Theme, Role::Destination], Order::Unordered).unwrap().frames;
        assert!(frames[0].has_spare_part());
    }

    #[test]
    fn a_robot_visits_places_in_turn() {
        let commands = of(&[Role::Goto, Role::Goto], Order::LastFirst).unwrap();
        assert!(commands.is_sequence && commands.frames[0].goto == Some(1..2));
    }
}
