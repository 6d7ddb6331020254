//! The syntax of a sentence: its clauses, each with its role, its place in the order and its condition.

use super::clauses::{Argument, Clause, Segment, segments};
use super::context::Matcher;
use super::items::{Item, Kind, Unread, span};
use super::lexicon::{COPULAS, FILLERS, MODALS, WISHES, is_content, is_motion};
use super::order::{Link, Node, Subordinate};

/// Beside robots or a deadline, they stand for the rest of the instruction.
pub const WHOLE: &str = "it this them whole mission work handle finish finished complete completed happen take takes part \
    involve involved used help idle alone leave keep only not avoid with using by for of from in any";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    /// It asks for something or forbids it.
    Request,
    /// It names robots and no more: "r1,", "use r2", "without r1".
    Robots,
    /// It is a deadline and no more.
    Deadline,
}

#[derive(Clone, Debug)]
pub struct Part {
    pub role: Role,
    pub clause: Clause,
    /// Without its goals yet.
    pub node: Node,
    /// False under a condition that does not hold.
    pub applies: bool,
    /// It follows "without".
    pub is_without: bool,
    /// It follows "but", "while" or "meanwhile".
    pub is_apart: bool,
}

/// What a sentence takes over from those before it.
#[derive(Clone, Debug, Default)]
pub struct Discourse {
    /// What "it" and "there" refer to.
    pub topic: Vec<Argument>,
    /// Whether the last condition held, for "otherwise".
    held: Option<bool>,
    /// What the conditions came to.
    pub notes: Vec<String>,
}

/// A piece of the text that is not understood, and why.
pub type Gap = (std::ops::Range<usize>, Unread);

impl Matcher<'_> {
    pub fn parts(&self, items: &[Item], text: &str, discourse: &mut Discourse) -> Result<Vec<Part>, Gap> {
        let (mut segments, mut parts) = (segments(items), Vec::<Part>::new());
        let (mut applies, mut wishes, mut at) = (true, false, 0);
        let mut pending = Vec::new();
        while let Some(segment) = segments.get(at) {
            let mut segment = Segment {
                joints: [std::mem::take(&mut pending), segment.joints.clone()].concat(),
                items: segment.items.clone(),
            };
            let place = if segment.items.is_empty() { span(items) } else { span(&segment.items) };
            let gap = |why: Unread| (place.clone(), why);
            at += 1;
            let is_otherwise = segment.follows("otherwise");
            let otherwise = if is_otherwise {
                !discourse.held.ok_or_else(|| gap("no condition comes before \"otherwise\"".into()))?
            } else {
                true
            };
            applies = if is_otherwise { otherwise } else { applies };
            if segment.follows("if unless") {
                let leads_on = segments.get(at).is_some_and(|next| !next.follows("and but otherwise"));
                let is_fronted = parts.is_empty()
                    || is_otherwise
                    || segment.follows("and but then meanwhile")
                    || segment.follows(",") && leads_on;
                let (holds, rest) = self
                    .condition(&segment.items, is_fronted && at == segments.len(), discourse)
                    .map_err(gap)?;
                let said = &text[span(&segment.items[..segment.items.len() - rest.len()])];
                discourse.notes.push(format!("\"{said}\" is {holds} now"));
                let holds = holds != segment.follows("unless");
                discourse.held = Some(holds || !otherwise);
                if !rest.is_empty() {
                    segments.insert(at, Segment { joints: Vec::new(), items: rest });
                }
                if is_fronted && at < segments.len() {
                    applies = holds && otherwise;
                    // The "then" of "if …, then" is no order.
                    segments[at].joints.retain(|joint| !joint.is("then"));
                    pending =
                        segment.joints.into_iter().filter(|joint| !joint.is("if unless otherwise")).collect();
                } else if parts.is_empty() {
                    return Err(gap("it is not clear what the condition is for".into()));
                } else {
                    // "Weigh and label tote 1 if it is heavy"
                    let shares = |part: &&Part| {
                        part.clause.arguments.is_empty()
                            && part.role == Role::Request
                            && part.clause.robots.is_none()
                    };
                    let last = parts.iter().rposition(|part| part.role == Role::Request).unwrap_or(0);
                    let start = last - parts[..last].iter().rev().take_while(shares).count();
                    parts[start..].iter_mut().for_each(|part| part.applies &= holds);
                }
                continue;
            }
            wishes |= segment.has(WISHES);
            if segment.items.iter().all(|item| item.is(FILLERS) && !item.is(COPULAS)) && at < segments.len() {
                // "First, …", "Next, …" and "please" belong to the next clause.
                let marks = segment.items.iter().filter(|item| item.is("first last next want")).cloned();
                segments[at].items.splice(0..0, marks);
                pending = segment.joints;
                continue;
            }
            if segment.items.iter().all(|item| item.is(FILLERS) && !item.is("first last"))
                && segment.joints.iter().all(|joint| joint.is(", and"))
            {
                continue;
            }
            let part = self.part(&mut segment, &mut parts, at == segments.len(), discourse).map_err(gap)?;
            let waits = |last: &Part| {
                last.node.subordinate.is_some() && segment.follows("and") && !segment.follows(",")
            };
            if is_statement(&segment, &part, wishes || parts.last().is_some_and(waits)) {
                return Err(gap("a statement, not a command".into()));
            }
            parts.pop_if(|last| last.clause.chooses_for(&part.clause) && last.clause.robots.is_none());
            match parts
                .last_mut()
                .filter(|last| last.role == Role::Request && last.clause.fetches_for(&part.clause))
            {
                Some(last) => {
                    last.clause.arguments.extend(part.clause.arguments.last().cloned());
                    (last.clause.words, last.clause.span.end) = (part.clause.words, part.clause.span.end);
                    last.clause.deadline = part.clause.deadline;
                }
                None => parts.push(Part { applies, ..part }),
            }
        }
        Ok(parts)
    }

    /// The truth of a condition. Without a comma, the command that `follows` begins where the condition ends.
    fn condition(
        &self,
        items: &[Item],
        follows: bool,
        discourse: &mut Discourse,
    ) -> Result<(bool, Vec<Item>), Unread> {
        let begins = |at: &usize| {
            let item = &items[*at];
            item.mention().is_some_and(|mention| self.are_robots(mention))
                || is_content(&item.word) && (is_motion(&item.word) || self.is_verb(&item.word))
        };
        let ends =
            if follows { Vec::from_iter((2..items.len().min(16)).filter(begins)) } else { vec![items.len()] };
        let mut why = "say with a comma where the condition ends".to_owned();
        for end in ends {
            let mut topic = discourse.topic.first().map(|argument| argument.mention.clone());
            match self.truth(&items[..end], &mut topic) {
                Ok(holds) => {
                    let place = items[..end].iter().filter_map(Item::mention).skip(1).last().cloned();
                    discourse.topic = topic.into_iter().chain(place).map(Argument::plain).collect();
                    return Ok((holds, items[end..].to_vec()));
                }
                Err(error) if !follows => why = error,
                Err(_) => {}
            }
        }
        Err(why)
    }

    fn part(
        &self,
        segment: &mut Segment,
        earlier: &mut [Part],
        is_last: bool,
        discourse: &mut Discourse,
    ) -> Result<Part, Unread> {
        let role = self.role(&segment.items);
        if role != Role::Request {
            segment
                .items
                .retain(|item| !item.is("it them") && item.mention().is_none_or(|mention| !mention.generic));
        }
        let mut clause = match role {
            Role::Request => Clause::read(&segment.items, &mut discourse.topic, &|m| self.are_robots(m))?,
            _ => Clause::read(&segment.items, &mut Vec::new(), &|m| self.are_robots(m))?,
        };
        if role == Role::Robots {
            clause.robots = clause.robots.or(clause.arguments.pop().map(|argument| argument.mention));
            clause.negated |= clause.has("idle") || clause.has("leave keep") && clause.has("alone");
            clause.robots_only |= segment.has("only") && !clause.negated;
        }
        let is_without = segment.follows("without");
        let last = earlier
            .last_mut()
            .filter(|last| last.clause.negated && !last.is_without || segment.follows("or"));
        let mut comes_first = segment.follows("after once when");
        match last {
            // "Don't open gate A or start pump 1"
            Some(last) if segment.follows("or") && last.clause.negated => clause.negated = true,
            // "Don't start pump 1 until gate A is open"
            Some(last)
                if segment.follows("until before") && !segment.follows(",") && !segment.follows("or") =>
            {
                (last.clause.negated, comes_first) = (false, true);
            }
            _ if segment.follows("or until so") => {
                return Err("its conjunction is not understood here".to_owned());
            }
            _ => {}
        }
        if is_without && std::mem::replace(&mut clause.negated, true) {
            return Err("it has two negations".to_owned());
        }
        if segment.follows("when")
            && (clause.amount.is_some()
                || clause.declarative && !clause.words.iter().any(|word| word.text.ends_with("ed")))
        {
            return Err(
                "nothing is waited for: say \"if\" for the state now, or \"after\" for an order".to_owned()
            );
        }
        let is_end = |item: Option<&Item>| item.is_some_and(|item| item.is("next"));
        let link = match () {
            () if segment.follows("earlier") => Link::Earlier,
            () if segment.follows("then finally")
                || is_end(segment.items.first())
                || is_end(segment.items.last()) =>
            {
                Link::Then
            }
            () if segment.follows("while meanwhile") => Link::Meanwhile,
            () => Link::And,
        };
        if clause.has("next") && link != Link::Then {
            return Err("\"next\" is not understood here".to_owned());
        }
        let is_first = earlier.iter().all(|part| part.role != Role::Request);
        let fronted = !is_last && (is_first || segment.follows("and but then meanwhile"));
        let subordinate =
            (comes_first || segment.follows("before")).then_some(Subordinate { comes_first, fronted });
        let node = Node { goals: Vec::new(), link, subordinate, follows_comma: segment.follows(",") };
        Ok(Part {
            role,
            clause,
            node,
            applies: true,
            is_without,
            is_apart: segment.follows("but while meanwhile"),
        })
    }

    fn role(&self, items: &[Item]) -> Role {
        let all = self.vocabulary.objects.declared.len() - self.vocabulary.robots.len();
        let is_everything = |item: &Item| item.mention().is_some_and(|m| m.generic && m.objects.len() == all);
        let is_empty = |item: &&Item| {
            item.is(WHOLE) || item.is(FILLERS) && !item.is("first last next") || is_everything(item)
        };
        let has = |list: &str| items.iter().any(|item| item.is(list));
        match &Vec::from_iter(items.iter().filter(|item| !is_empty(item)))[..] {
            [Item { kind: Kind::Deadline(_), .. }] if !has("not avoid") => Role::Deadline,
            [Item { kind: Kind::Objects(mention), .. }] if self.are_robots(mention) && !has("take takes") => {
                let is_idle = has("idle alone not avoid");
                if has("leave keep") && !is_idle || has("not") && has("leave") {
                    Role::Request
                } else {
                    Role::Robots
                }
            }
            _ => Role::Request,
        }
    }
}

/// "Tote 1 is in bay 3", "I have tote 1 in bay 3", "r1 moved tote 1".
fn is_statement(segment: &Segment, part: &Part, wishes: bool) -> bool {
    let items = Vec::from_iter(segment.items.iter().take_while(|item| !item.is("until")));
    let has = |list: &str| items.iter().any(|item| item.is(list));
    let is_past = |item: &&Item| {
        item.word.text.ends_with("ed") && !item.word.text.ends_with("eed") && item.word.text.len() > 4
            || item.is("brought sent")
    };
    let tells = has(COPULAS)
        || has("i we") && !has("let")
        || items.iter().any(is_past) && !has("get have keep leave be keeping stay stays remain remains");
    tells && !wishes && !has(MODALS) && part.node.subordinate.is_none() && part.role != Role::Deadline
}
