//! Divides a sentence at its conjunctions, and sorts the items of each part into a clause.

use std::ops::Range;

use super::items::{Amount, Item, Kind, Mention, Quantity, Unread, span};
use super::lexicon::{
    CARRYING, JOINTS, MODALS, NEGATIONS, PREPOSITIONS, PRONOUNS, is_common, is_content, is_motion,
};
use crate::world::words::{Word, listed, words};

/// A mention and the preposition before it.
#[derive(Clone, Debug)]
pub struct Argument {
    pub mention: Mention,
    pub preposition: String,
    /// The first stem of its name; empty for a pronoun.
    pub head: String,
}

#[derive(Clone, Debug, Default)]
pub struct Clause {
    pub span: Range<usize>,
    /// Everything but phrases and negations.
    pub words: Vec<Word>,
    pub arguments: Vec<Argument>,
    pub amount: Option<Amount>,
    pub deadline: Option<f64>,
    /// It stands before the objects, and so may be meant for the clauses that follow.
    pub deadline_leads: bool,
    /// The robots that are told to do it.
    pub robots: Option<Mention>,
    /// They stand at its beginning, not after "with".
    pub robots_lead: bool,
    /// "Only" stands before them.
    pub robots_only: bool,
    /// "Only" stands somewhere in it.
    pub is_exclusive: bool,
    pub negated: bool,
    /// It describes a state and names no deed.
    pub declarative: bool,
    /// It asks for the opposite of its words: "the hall must not be dirty".
    pub inverted: bool,
}

/// The items between two conjunctions or commas.
#[derive(Clone, Debug, Default)]
pub struct Segment {
    /// The conjunctions and commas before it.
    pub joints: Vec<Word>,
    pub items: Vec<Item>,
}

impl Segment {
    pub fn follows(&self, list: &str) -> bool {
        self.joints.iter().any(|joint| joint.is(list))
    }

    pub fn has(&self, list: &str) -> bool {
        self.items.iter().any(|item| item.is(list))
    }
}

/// A condition runs to the next comma, and "until 50" belongs to its verb.
pub fn segments(items: &[Item]) -> Vec<Segment> {
    let mut found = vec![Segment::default()];
    for (at, item) in items.iter().enumerate() {
        let Some(last) = found.last_mut() else { break };
        let rest = || items[at + 1..].iter().take_while(|next| !next.is(JOINTS));
        let in_condition = last.follows("if unless whether") && !last.items.is_empty() && item.is("and or");
        let is_target =
            item.is("until") && rest().any(Item::is_amount) && !last.has("not") && !last.items.is_empty();
        if !item.is(JOINTS) || in_condition || is_target {
            last.items.push(item.clone());
        } else if last.items.is_empty() {
            last.joints.push(item.word.clone());
        } else {
            found.push(Segment { joints: vec![item.word.clone()], items: Vec::new() });
        }
    }
    // "… and tote 3 to bay 8 after that": the conjunction is behind its clause.
    for at in (1..found.len()).rev() {
        let ends =
            found[at].items.is_empty() || found[at].joints.last().is_some_and(|joint| joint.is(", and"));
        if ends
            && found[at].joints.first().is_some_and(|joint| {
                joint.is("then earlier finally meanwhile otherwise ifso")
                    && (!joint.is("otherwise ifso") || found[at].items.is_empty())
            })
        {
            let joint = found[at].joints.remove(0);
            found[at - 1].joints.push(joint);
        }
    }
    found
        .retain(|segment| !segment.items.is_empty() || segment.joints.iter().any(|joint| !joint.is(", and")));
    found
}

impl Clause {
    /// A phrase in which no robot acts and no pronoun is resolved.
    pub fn of(items: &[Item]) -> Result<Self, Unread> {
        Self::read(items, &mut Vec::new(), &|_| false)
    }

    /// `topic` carries what "it" refers to from one clause to the next.
    pub fn read(
        items: &[Item],
        topic: &mut Vec<Argument>,
        are_robots: &dyn Fn(&Mention) -> bool,
    ) -> Result<Self, Unread> {
        let mut clause = Clause {
            span: span(items),
            is_exclusive: items.iter().any(|item| item.is("only")),
            ..Clause::default()
        };
        for (at, Item { word, kind }) in items.iter().enumerate() {
            let mut earlier = items[..at].iter().rev();
            let before =
                earlier.find(|item| !item.is("only")).filter(|item| item.is(PREPOSITIONS) || item.is("off"));
            let preposition = before.map(|item| item.word.text.clone()).unwrap_or_default();
            let is_repeated = items[..at].iter().any(|item| item.is("until"));
            match kind {
                Kind::Objects(mention) if is_repeated && clause.names(mention) => {}
                Kind::Objects(mention) => {
                    let mut mention = mention.clone();
                    if mention.quantity == Quantity::No {
                        clause.negate()?;
                        mention.quantity = Quantity::Each;
                    }
                    let leads = clause.arguments.is_empty()
                        && before.is_none()
                        && clause.words.iter().all(|word| !is_content(word) || word.is("send only"));
                    let acts = leads || before.is_some_and(|item| item.is("with using by"));
                    if acts && are_robots(&mention) && clause.robots.is_none() {
                        let is_only = |item: &Item| item.is("only alone");
                        clause.robots_only =
                            items[at.saturating_sub(2)..items.len().min(at + 2)].iter().any(is_only);
                        (clause.robots, clause.robots_lead) = (Some(mention), leads);
                        clause.words.retain(|word| !(leads && word.is("send") || word.is("only")));
                    } else {
                        clause.arguments.push(Argument { mention, preposition, head: word.stem.clone() });
                    }
                }
                Kind::Amount(amount) if clause.amount.is_none() => clause.amount = Some(amount.clone()),
                Kind::Deadline(time) if clause.deadline.is_none() => {
                    clause.deadline = Some(*time);
                    clause.deadline_leads =
                        clause.arguments.is_empty() && !clause.words.iter().any(is_content);
                }
                Kind::Remark(_) => {}
                Kind::Amount(_) | Kind::Deadline(_) => return Err("it has too many numbers".to_owned()),
                Kind::Word if word.is(NEGATIONS) => {
                    clause.negate()?;
                    clause.words.extend(word.is("avoid").then(|| word.clone()));
                }
                Kind::Word if word.is("only alone") && clause.robots_only => {}
                Kind::Word
                    if word.is(PRONOUNS)
                        && (is_repeated
                            || (word.is("its their") || clause.amount.is_some())
                                && clause.is_about_something()) => {}
                Kind::Word => {
                    if word.is("there")
                        && items.get(at + 1).is_some_and(|next| next.is("is are should must be"))
                    {
                        continue;
                    }
                    let referent =
                        topic.first().filter(|_| word.is(PRONOUNS)).map(|argument| (argument, preposition));
                    match referent {
                        // "… and have it bring tote 1"
                        Some((argument, _))
                            if are_robots(&argument.mention)
                                && !clause.is_about_something()
                                && clause.has("have let tell ask") =>
                        {
                            (clause.robots, clause.robots_lead) =
                                (Some(argument.again(String::new()).mention), true);
                        }
                        Some((argument, _)) if !argument.agrees_with(word, items) => {
                            return Err(format!("it is not clear what \"{}\" is", word.text));
                        }
                        Some((argument, preposition)) => clause.arguments.push(argument.again(preposition)),
                        None => clause.words.push(word.clone()),
                    }
                }
            }
        }
        let is_deed = |word: &Word| is_content(word) && is_motion(word) || word.is("go goes get");
        clause.declarative = (clause.has("be is are has have need needs")
            || clause.has("want") && !clause.has("last"))
            && !clause.words.iter().any(is_deed);
        clause.update(topic);
        Ok(clause)
    }

    pub fn has(&self, list: &str) -> bool {
        self.words.iter().any(|word| word.is(list))
    }

    pub fn has_verb(&self) -> bool {
        self.words.iter().any(|word| {
            is_content(word) && !word.is("only inorder respectively")
                || word.is("go goes get be is are let use using")
        })
    }

    /// The clause without these words, in any of their forms.
    pub fn without(&self, list: &str) -> Clause {
        let words = self.words.iter().filter(|word| !word.is_form_of(list)).cloned().collect();
        Clause { words, ..self.clone() }
    }

    /// Its "on" or "off", unless that is a preposition.
    fn particle(&self) -> Option<&Word> {
        let governs = |word: &Word| self.arguments.iter().any(|it| it.preposition == word.text);
        self.words.iter().find(|word| word.is("on off") && (self.has("turn switch") || !governs(word)))
    }

    fn is_about_something(&self) -> bool {
        self.robots.is_some() || !self.arguments.is_empty()
    }

    fn names(&self, mention: &Mention) -> bool {
        let mut all = self.arguments.iter().map(|argument| &argument.mention).chain(&self.robots);
        all.any(|known| known.objects == mention.objects)
    }

    fn negate(&mut self) -> Result<(), Unread> {
        if std::mem::replace(&mut self.negated, true) {
            Err("it has two negations".to_owned())
        } else {
            Ok(())
        }
    }

    fn update(&self, topic: &mut Vec<Argument>) {
        let moves = self.arguments.first().is_none_or(|first| first.preposition == "to") && !self.has("go");
        let robot = self.robots.clone().filter(|_| moves && self.robots_lead).map(Argument::plain);
        let names = self.arguments.first().is_some_and(|first| first.preposition != "to" || topic.is_empty());
        // "Tote 1 to bay 2, avoid bay 3, and don't weigh it"
        let is_detour =
            self.negated && self.has("avoid enter entering cross crossing through") && !topic.is_empty();
        if (robot.is_some() || names) && !is_detour {
            *topic = robot.into_iter().chain(self.arguments.iter().cloned()).collect();
        }
    }

    /// The clause with what it leaves to its neighbours filled in, the likelier reading first.
    pub fn completions<'c>(
        &self,
        last: Option<&'c Clause>,
        later: impl Iterator<Item = &'c Clause> + Clone,
    ) -> Vec<Clause> {
        let next = later.clone().next();
        let mut found = Vec::new();
        // "Weigh the totes in bay 1 and the totes in bay 2" moves none: this reading has missed a description.
        if let ([things, place], Some(last)) = (&self.arguments[..], last)
            && (things.mention.by_type && !self.has_verb() && listed("in at on", &place.preposition))
            && (last.arguments.len() == 1 && last.arguments[0].preposition.is_empty() && !last.declarative)
        {
            return found;
        }
        // "Tote 1 should be weighed and taken to bay 2"
        if let ([place], Some((last, [thing, ..]))) =
            (&self.arguments[..], last.map(|last| (last, &last.arguments[..])))
        {
            let is_passive = |word: &Word| {
                is_motion(word)
                    && (word.is_participle() && self.robots.is_none()
                        || word.is_past()
                        || word.is("taken brought sent put"))
            };
            let carries = self.words.iter().any(|word| is_passive(word) || word.is(CARRYING));
            let is_state = !self.has_verb()
                && last.arguments.len() == 1
                && (last.declarative || last.words.iter().any(|word| word.is_past()));
            if (carries || is_state)
                && !place.preposition.is_empty()
                && thing.preposition.is_empty()
                && !self.robots_lead
                && !self.negated
            {
                found.push(Clause { arguments: vec![thing.clone(), place.clone()], ..self.clone() });
            }
        }
        if let Some(last) =
            last.filter(|_| !self.has_verb() && (self.is_about_something() || self.amount.is_some()))
        {
            found.extend(self.ellipses(last));
        }
        // "Tote 1 should be weighed but not sealed". "No sealing" and "the lift must not be used" are not about it.
        let content = Vec::from_iter(self.words.iter().filter(|word| is_content(word)));
        if let Some(subject) = last.and_then(|last| last.arguments.first())
            && (self.negated && self.declarative && !self.is_about_something())
            && matches!(content[..], [state] if !state.text.ends_with("ing"))
        {
            found.push(Clause { arguments: vec![subject.clone()], ..self.clone() });
        }
        // "Take tote 1 to bay 2, then to bay 3" sends no robot there.
        let goes_on = matches!(&self.arguments[..], [place] if place.preposition == "to")
            && (self.robots.is_none() && !self.has_verb())
            && last.is_some_and(|last| last.arguments.len() > 1 && !last.negated);
        found.extend((!goes_on).then(|| self.clone()));
        let other = match &self.arguments[..] {
            // "take tote 1 to bay 7 and sweep it"
            [pronoun] if pronoun.head.is_empty() => last.and_then(|last| last.arguments.last()),
            // "wash and dry plate 1", "plate 1 needs washing and drying"
            [] if !self.negated
                && (self.amount.is_none()
                    || self.has_verb()
                    || last.is_none_or(|it| it.amount.is_some())) =>
            {
                later.chain(last).find_map(|clause| clause.arguments.first())
            }
            _ => None,
        };
        found.extend(other.map(|other| Clause { arguments: vec![other.clone()], ..self.clone() }));
        // "Bring tote 1 and a heavy tote to bay 3"
        if let ([own], Some([other, place])) =
            (&self.arguments[..], next.filter(|next| !next.has_verb()).map(|next| &next.arguments[..]))
            && (other.head != "1" || place.preposition == "to")
        {
            found.push(Clause { arguments: vec![own.clone(), place.clone()], ..self.clone() });
        }
        // "Ward 8 needs supply 3"
        if let [place, thing] = &self.arguments[..]
            && place.preposition.is_empty()
            && thing.preposition.is_empty()
            && (self.has("need needs want wants get gets has have requires") || self.has_verb())
        {
            let mut arguments =
                vec![thing.clone(), Argument { preposition: "to".to_owned(), ..place.clone() }];
            arguments[1].mention.distributive |= self.has("each");
            found.push(Clause { arguments, ..self.without("contain receive hold") });
        }
        // "Tote 1's place is bay 2"
        if let [thing, place] = &self.arguments[..]
            && thing.preposition.is_empty()
            && place.preposition.is_empty()
            && !thing.mention.by_type
            && (self.has("must") && !self.has_verb() || self.has("want") && self.has("is"))
        {
            let arguments = vec![thing.clone(), Argument { preposition: "to".to_owned(), ..place.clone() }];
            found.push(Clause { arguments, ..self.clone() });
        }
        // "Leave gate A open"
        found.extend((self.has("leave") && self.arguments.len() == 1).then(|| self.without("leave")));
        found
    }

    /// Its words, with the nouns that stand for objects and name something else too: "thermostat" in "every thermostat".
    pub fn words_and_nouns(&self, is_own: impl Fn(&Word) -> bool) -> Vec<Word> {
        let nouns = self
            .arguments
            .iter()
            .filter(|it| it.mention.generic)
            .map(|it| Word::new(&it.head, self.span.clone()));
        self.words.iter().cloned().chain(nouns.filter(is_own)).collect()
    }

    /// "If the lights in bay 1 are on, switch them off", "it is hot in bay 1, lower the thermostat to 18".
    pub fn in_context(&self, subject: Option<&Argument>, nouns: &[Word]) -> Vec<Clause> {
        let mut clause = self.clone();
        let mut found = Vec::new();
        if let Some(subject) = subject.filter(|_| self.arguments.is_empty() && !self.negated) {
            clause.arguments.push(subject.again(String::new()));
            found.push(clause.clone());
        }
        // "If the main gate is open, close it", where the gate is no object
        if self.arguments.is_empty() && self.has(PRONOUNS) && !nouns.is_empty() {
            let mut named = self.without(PRONOUNS);
            named.words.extend_from_slice(nouns);
            found.push(named);
        }
        let has_pronoun = clause.arguments.first().is_some_and(|it| it.head.is_empty());
        let has_particle =
            self.has("on off") && self.words.iter().all(|word| is_common(word) || word.is("off"));
        if has_pronoun && (self.amount.is_some() || has_particle) {
            clause.words.extend_from_slice(nouns);
            found.push(clause);
        }
        found
    }

    /// "… and tote 2 to bay 3", "…, then to bay 4", "… before tote 2".
    pub fn ellipses(&self, last: &Clause) -> Vec<Clause> {
        let same_robots =
            self.robots.as_ref().map(|m| &m.objects) == last.robots.as_ref().map(|m| &m.objects);
        let lacks_subject = self.arguments.len() < last.arguments.len()
            && self.arguments.iter().all(|argument| !argument.preposition.is_empty())
            && (same_robots || !self.robots_lead);
        // "Weigh the totes, only the heavy ones" asks for less, not for more.
        let narrows = (self.is_exclusive || self.has("just instead")) && !last.negated && same_robots;
        let particle = self.particle();
        if narrows || particle.is_some() && last.particle().is_none() {
            return Vec::new();
        }
        // "Don't enter bay 1, tote 2 to bay 3" forbids one thing only.
        let is_contrast = self.has("just only instead")
            || self.arguments.len() > last.arguments.len()
            || self.arguments.iter().any(|it| it.preposition == "to") && self.arguments.len() > 1;
        let directed = |clause: &Clause| clause.arguments.iter().any(|argument| argument.preposition == "to");
        let mut words = if directed(self) && !directed(last) { self } else { last }.words.clone();
        // "Heater off in the barn and on in the shed"
        if let Some((own, earlier)) =
            particle.zip(words.iter_mut().find(|word| Some(&**word) == last.particle()))
        {
            own.clone_into(earlier);
        }
        if last.negated && is_contrast && !self.negated && !self.has("just only instead") {
            return Vec::new();
        }
        // "Fill tank 1 to 50 and tank 2, 60"
        let mut amount = self.amount.clone().or_else(|| last.amount.clone());
        if let Some((own, earlier)) =
            amount.as_mut().filter(|it| it.preposition.is_empty()).zip(last.amount.as_ref())
        {
            own.preposition.clone_from(&earlier.preposition);
        }
        let with = |arguments: Vec<Argument>| Clause {
            words: words.clone(),
            arguments,
            amount: amount.clone(),
            // "Gate A shouldn't be open, gate B should."
            negated: self.negated || last.negated && !is_contrast && !self.has(MODALS),
            declarative: last.declarative,
            ..self.clone()
        };
        let subject = last.arguments.iter().take(usize::from(lacks_subject));
        let mut found = vec![with(subject.chain(&self.arguments).cloned().collect())];
        if let ([one], [first, second]) = (&self.arguments[..], &last.arguments[..])
            && one.preposition.is_empty()
        {
            found.insert(0, with(vec![one.clone(), second.clone()]));
            let place = Argument { preposition: second.preposition.clone(), ..one.clone() };
            found.extend(self.negated.then(|| with(vec![first.clone(), place])));
        }
        found
    }
}

impl Argument {
    pub fn plain(mention: Mention) -> Self {
        Argument { mention, preposition: String::new(), head: String::new() }
    }

    /// Whether a pronoun of this clause can stand for it.
    fn agrees_with(&self, pronoun: &Word, clause: &[Item]) -> bool {
        let Mention { objects, by_type, excepted, .. } = &self.mention;
        match &objects[..] {
            // In "the lights of bay 1: switch them off", it stands for a word of the predicate.
            [one] if pronoun.is("them they") && !by_type => {
                words(one.as_str()).iter().any(Word::is_plural)
                    || clause.iter().any(|item| item.is("on off") || item.is_amount())
            }
            // "All totes but tote 1, which goes to bay 2"
            [_, _, ..] => !pronoun.is("it") || excepted.is_empty(),
            _ => true,
        }
    }

    /// What a pronoun for it stands for.
    pub fn again(&self, preposition: String) -> Argument {
        Argument { preposition, ..Argument::plain(self.mention.again()) }
    }
}
