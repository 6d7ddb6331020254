//! The syntax of a sentence: its clauses, each with its role, its place in the order and its condition.

use std::ops::Range;

use super::clauses::{Argument, Clause, Segment, segments};
use super::context::Matcher;
use super::frames::Source;
use super::items::{Item, Kind, Remark, Unread, span};
use super::lexicon::{COPULAS, FILLERS, MODALS, NEGATIONS, PRONOUNS, STATIVE, WISHES, is_content, is_motion};
use super::measures::is_measure;
use super::order::{Link, Node, Subordinate};
use super::references::Antecedents;
use crate::world::words::Word;

/// Beside robots or a deadline, they stand for the rest of the instruction.
pub const WHOLE: &str = "it this them whole mission work handle finish finished complete completed happen take takes part \
    involve involved give used help idle alone leave keep only not avoid with using by for of from in any";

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
    /// What the clause, condition or remark before it was about, in case it leaves that unsaid.
    pub context: Context,
}

#[derive(Clone, Debug, Default)]
pub struct Context {
    pub subject: Option<Argument>,
    /// The names of functions, and nouns from the names of predicates: "thermostat", "lights".
    pub nouns: Vec<Word>,
}

/// What a sentence takes over from those before it.
#[derive(Clone, Debug, Default)]
pub struct Discourse {
    pub antecedents: Antecedents,
    context: Context,
    /// What "it" refers to.
    pub topic: Vec<Argument>,
    /// Whether the last condition held, for "otherwise".
    held: Option<bool>,
    /// Whether what it said was true, for "if so". After "unless" that is the opposite.
    was_true: Option<bool>,
    /// A question whose answer no clause has used yet.
    pub question: Option<Range<usize>>,
    pub remarks: Vec<(Range<usize>, Remark)>,
    /// What the conditions came to.
    pub notes: Vec<String>,
}

/// A piece of the text that is not understood, and why.
pub type Gap = (Range<usize>, Unread);

impl Matcher<'_> {
    pub fn parts(&self, items: &[Item], text: &str, discourse: &mut Discourse) -> Result<Vec<Part>, Gap> {
        let (mut segments, mut parts) = (segments(items), Vec::<Part>::new());
        let (mut applies, mut wishes, mut at) = (true, false, 0);
        let mut pending = Vec::new();
        // "Unless it is sealed, seal keg 1"
        if discourse.topic.is_empty()
            && items.first().is_some_and(|first| first.is("if unless before after once"))
        {
            let first = items.iter().skip_while(|item| !item.is(",")).find_map(Item::mention);
            discourse.topic.extend(first.cloned().map(Argument::plain));
        }
        let is_request = items.iter().any(|item| {
            item.is("please get have keep leave then first") || matches!(item.kind, Kind::Deadline(_))
        });
        while let Some(segment) = segments.get(at) {
            let mut segment = Segment {
                joints: [std::mem::take(&mut pending), segment.joints.clone()].concat(),
                items: segment.items.clone(),
            };
            let place = if segment.items.is_empty() { span(items) } else { span(&segment.items) };
            let gap = |why: Unread| (place.clone(), why);
            at += 1;
            if let [Item { kind: Kind::Remark(remark), .. }] = &segment.items[..] {
                let topic = Vec::from_iter(remark.mentions.iter().cloned().map(Argument::plain));
                if !topic.is_empty() {
                    discourse.context =
                        Context { subject: topic.first().cloned(), nouns: self.nouns(&remark.words) };
                    discourse.topic = topic;
                }
                discourse.remarks.push((place, remark.clone()));
                pending = segment.joints;
                continue;
            }
            if segment.follows("ifso") {
                let why = "it is not clear which condition that is: say it in full";
                applies = discourse.was_true.ok_or_else(|| gap(why.into()))?;
                segment.joints.retain(|joint| !joint.is("then"));
            }
            if segment.follows("ifso otherwise") {
                discourse.question = None;
            }
            applies |= segment.has("anyhow");
            let is_otherwise = segment.follows("otherwise");
            let otherwise = if is_otherwise {
                !discourse.held.ok_or_else(|| gap("no condition comes before \"otherwise\"".into()))?
            } else {
                true
            };
            applies = if is_otherwise { otherwise } else { applies };
            if segment.follows("whether") {
                let holds = self
                    .condition(&segment.items, text, discourse)
                    .map_err(|_| gap("a question, not a command".into()))?;
                (discourse.held, discourse.question) = (Some(holds), Some(place));
                continue;
            }
            if segment.follows("if unless") {
                let leads_on = segments.get(at).is_some_and(|next| !next.follows("and but otherwise ifso"));
                let is_fronted = parts.is_empty()
                    || is_otherwise
                    || segment.follows("and but then meanwhile") && at < segments.len()
                    || segment.follows(",") && leads_on;
                let holds = self.condition(&segment.items, text, discourse).map_err(gap)?
                    != segment.follows("unless");
                discourse.held = Some(holds || !otherwise);
                if is_fronted && at < segments.len() {
                    applies = holds && otherwise;
                    // The "then" of "if …, then" is no order.
                    segments[at].joints.retain(|joint| !joint.is("then"));
                    // "Unless it has been sealed, do it now"
                    if segments[at].has("do")
                        && segments[at].items.iter().all(|item| item.is(FILLERS) || item.is("it"))
                    {
                        let is_deed = |item: &&Item| {
                            ![COPULAS, NEGATIONS, STATIVE, WISHES].iter().any(|list| item.is(list))
                        };
                        let get = segments[at].items[0].as_word("get");
                        segments[at].items =
                            [get].into_iter().chain(segment.items.iter().filter(is_deed).cloned()).collect();
                    }
                    pending =
                        segment.joints.into_iter().filter(|joint| !joint.is("if unless otherwise")).collect();
                } else if parts.is_empty() || segment.follows("and but then") {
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
                    // "Weigh tote 1: r1 if it is free, otherwise r2"
                    let follows_robots =
                        last + 1 < parts.len() && items.iter().any(|item| item.is("otherwise"));
                    if !holds && (may_share_condition(&parts[..=start]) || follows_robots) {
                        let why = "it is not clear how much the condition covers: put it first if it is for all, \
                            or a comma before the clause that it is for";
                        return Err(gap(why.into()));
                    }
                    parts[start..].iter_mut().for_each(|part| part.applies &= holds);
                }
                continue;
            }
            if segment.items.last().is_some_and(|last| last.is("the an")) {
                return Err(gap("it ends without its noun".into()));
            }
            // "… and weigh the ones that do"
            let mut ending =
                segment.items.iter().rev().skip_while(|item| item.is("do does did is are has have not"));
            if ending.next().is_some_and(|item| item.is("that which"))
                && ending.next().is_some_and(|item| item.mention().is_some_and(|it| it.by_type))
            {
                return Err(gap("say in full which are meant".into()));
            }
            if matches!(&segment.items[..], [only] if only.is("back")) {
                return Err(gap("say where to".into()));
            }
            wishes |= segment.has(WISHES);
            if segment.has("anytime")
                && segment.items.iter().all(|item| item.is(FILLERS))
                && let Some(last) = parts.last_mut()
                && !segment.follows("and but")
            {
                last.clause.words.extend(
                    segment.items.iter().filter(|item| item.is("anytime")).map(|item| item.word.clone()),
                );
            }
            if segment.items.iter().all(|item| item.is(FILLERS) && !item.is(COPULAS)) && at < segments.len() {
                // "First, …", "Next, …" and "please" belong to the next clause.
                let marks = segment
                    .items
                    .iter()
                    .filter(|item| {
                        item.is("first last next want anyhow")
                            || item.is("anytime") && segment.follows("and but")
                    })
                    .cloned();
                segments[at].items.splice(0..0, marks);
                pending = segment.joints;
                continue;
            }
            if segment.items.iter().all(|item| item.is(FILLERS) && !item.is("first last"))
                && segment.joints.iter().all(|joint| joint.is(", and but so"))
            {
                continue;
            }
            let part = self.part(&mut segment, &mut parts, at == segments.len(), discourse).map_err(gap)?;
            let waits = |last: &Part| {
                last.node.subordinate.is_some() && segment.follows("and") && !segment.follows(",")
            };
            if is_statement(&segment, &part, is_request) && !wishes && !parts.last().is_some_and(waits) {
                return Err(gap("a statement, not a command".into()));
            }
            parts.push(Part { applies, ..part });
        }
        Ok(parts)
    }

    /// The truth of a condition, which becomes the topic.
    fn condition(&self, items: &[Item], text: &str, discourse: &mut Discourse) -> Result<bool, Unread> {
        let mut topic = discourse.topic.first().map(|argument| argument.mention.clone());
        let holds = self.truth(items, &mut topic)?;
        let has_subject = items.iter().any(|item| item.mention().is_some() || item.is(PRONOUNS));
        discourse.topic = topic.into_iter().filter(|_| has_subject).map(Argument::plain).collect();
        let hints = items
            .iter()
            .flat_map(|item| if let Kind::Amount(amount) = &item.kind { &amount.hints[..] } else { &[] });
        let nouns = self
            .nouns(&Vec::from_iter(items.iter().map(|item| item.word.clone())))
            .into_iter()
            .chain(hints.cloned())
            .collect();
        discourse.context = Context { subject: discourse.topic.first().cloned(), nouns };
        // After a negation, "if it is" and "if so" mean opposites.
        discourse.was_true = Some(holds).filter(|_| !items.iter().any(|item| item.is(NEGATIONS)));
        discourse.notes.push(format!("\"{}\" is {holds} now", &text[span(items)]));
        Ok(holds)
    }

    fn nouns(&self, words: &[Word]) -> Vec<Word> {
        let is_noun = |word: &&Word| {
            is_content(word)
                && (self.index.is_own(word) || is_measure(word))
                && !word.is_participle()
                && !word.is("on off up down")
        };
        // Neither the verb of a command nor the state after "is".
        let is_verb = |word: &Word| {
            self.frames.iter().any(|frame| {
                frame.source == Source::Action
                    && frame.words.first().is_some_and(|verb| verb.stem == word.stem)
            })
        };
        let start = usize::from(words.first().is_some_and(is_verb));
        let is_state = matches!(words, [.., copula, _] if copula.is("is are be not"));
        words[start..words.len() - usize::from(is_state)].iter().filter(is_noun).cloned().collect()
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
        // "Running" is a state where the world has it.
        clause.declarative |= clause.has("be is are")
            && clause.words.iter().all(|word| {
                !is_content(word) || !is_motion(word) || self.is_deed(word) && word.text.ends_with("ing")
            })
            && !clause.has("go goes get");
        if role == Role::Robots {
            clause.robots = clause.robots.or(clause.arguments.pop().map(|argument| argument.mention));
            clause.negated |= clause.has("idle") || clause.has("leave keep") && clause.has("alone");
            clause.robots_only |= segment.has("only") && !clause.negated;
        }
        let context = discourse.context.clone();
        let nouns = self.nouns(&clause.words);
        if role == Role::Request && !(nouns.is_empty() && segment.has(PRONOUNS)) {
            discourse.context = Context { subject: None, nouns };
        }
        let is_without = segment.follows("without");
        let follows_state = earlier.last().is_some_and(|last| last.clause.declarative);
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
            _ if segment.follows("or until") => {
                return Err("its conjunction is not understood here".to_owned());
            }
            _ => {}
        }
        // "… but not boxed", "… and the hall not dark" describe a state, as the clause before them does.
        let first = segment
            .items
            .iter()
            .find(|item| item.mention().is_some() || is_content(&item.word) && !item.is(NEGATIONS));
        let is_state = match first.map(|first| (first, first.mention())) {
            Some((_, Some(subject))) => !self.are_robots(subject) && (clause.has_verb() || clause.has("on")),
            Some((first, None)) => {
                first.word.is_past() || clause.arguments.is_empty() && follows_state && !clause.has("do")
            }
            None => false,
        };
        clause.declarative |= clause.negated
            && is_state
            && !is_without
            && !clause.words.iter().any(|word| is_motion(word) || word.is("go goes"));
        if is_without && std::mem::replace(&mut clause.negated, true) {
            return Err("it has two negations".to_owned());
        }
        if segment.follows("when")
            && clause.amount.is_some()
            && !clause.words.iter().any(|word| word.is_past())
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
            () if segment.follows(",") && segment.joints.iter().all(|joint| joint.is(",")) => Link::Comma,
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
            context,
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
            [Item { kind: Kind::Objects(mention), .. }]
                if self.are_robots(mention) && !has("take takes") && (has("idle") || !has("give")) =>
            {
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

/// "A and B if C": whether a condition on the last part may be meant for the one before it too.
fn may_share_condition(parts: &[Part]) -> bool {
    let [.., earlier, last] = parts else { return false };
    let is_separate = last.node.follows_comma || last.node.link == Link::Then || last.is_apart;
    earlier.role == Role::Request && earlier.applies && !is_separate
}

/// "Tote 1 is in bay 3", "I have tote 1 in bay 3", "r1 moved tote 1".
fn is_statement(segment: &Segment, part: &Part, is_request: bool) -> bool {
    let items = Vec::from_iter(segment.items.iter().take_while(|item| !item.is("until")));
    let has = |list: &str| items.iter().any(|item| item.is(list));
    let is_past =
        |item: &&Item| item.word.is_past() && item.word.text.len() > 4 || item.word.is_irregular_past();
    let tells = has(COPULAS)
        || has("i we") && !has("let")
        || items.iter().any(is_past)
            && !has("get have keep leave be keeping stay stays remain remains")
            && (!is_request
                || part.clause.robots_lead
                    && !part.clause.arguments.is_empty()
                    && part.clause.arguments[0].preposition.is_empty());
    let promises = items.windows(2).any(|two| two[0].is("i") && two[1].is("will can shall")) && !has("have");
    (promises || tells && !has(MODALS)) && part.node.subordinate.is_none() && part.role != Role::Deadline
}
