//! Divides a text into clauses, and tells requests from the rest.

use super::text::{DETERMINERS, JOINTS, PREPOSITIONS, Text, Words};

/// They begin a clause, and are part of it.
const OPENERS: &str = "without except apart aside excluding minus besides save instead rather leaving keeping avoiding skipping";
pub const POLITE: &str = "this time here okay ok anyway today tonight lastly afterwards instead actually plus please kindly now \
    just only also first next finally can could would will you go ahead simply still have let d like to i we want need";
pub const VERBS: &str = "put place move bring take get fetch carry set open close shut turn switch slice cut chop wash clean rinse \
    fill empty break smash cook heat warm chill cool toast make throw toss stash store stick drop pick grab give return pour \
    dice tidy clear gather collect pop do finish handle use microwave boil fry brew start stop power crack load hand lay \
    stack refrigerate dump bin prepare serve transfer shift flip scrub wipe drain ensure add chuck";
/// Verbs whose object goes to a place.
pub const PLACING: &str = "put place move bring take set leave carry drop throw toss stash store stick lay return want need like \
    get have pop chuck stand transfer shift stow tuck add dump fetch hide load stack gather collect";
pub const IRREGULAR: &str = "did done took taken left made got gotten brought broke broken threw thrown had ate eaten was were went \
    bought ran found hid kept lit saw seen gave sent drank fell dealt forgot said told wrote hung laid stuck swept";
/// Neither verbs nor adjectives.
pub const FUNCTION_WORDS: &str = "i we you he she they it me us them there here who what whatever which whichever where wherever \
    when whose why how if unless once after before until as or nor not no never t s d ll ve re m is are am be been has have does \
    can could would will should must may might for about over up down out away back already only even also just too with without \
    except than everything anything nothing something oh well now yes sorry thanks maybe still again like such quite half";
pub const STATES: &str =
    "on off open opened closed shut clean cleaned washed sliced chopped cooked heated filled emptied broken";
const WISHES: &str = "should must need needs want wants please goes belongs belong";

impl Text<'_> {
    /// A list of nouns stays in its clause.
    pub(super) fn split(&self) -> Vec<Words> {
        let (mut found, mut open): (Vec<Words>, bool) = (Vec::new(), false);
        for at in self.all() {
            let in_noun = self.noun_of(at).is_some_and(|(noun, _)| noun.start < at);
            let is_mark = !in_noun && !self.gap(at).is_empty() && self.gap_as_written(at) != "-";
            let is_joint = self.is(at, JOINTS) && !in_noun;
            let continues = open
                && [",", ""].contains(&self.gap(at))
                && (self.is(at, "and") || is_mark && !is_joint)
                && found.last().is_some_and(|last| self.continues_list(last, at));
            match found.last_mut() {
                Some(last) if continues || open && !is_mark && !is_joint && !self.is(at, OPENERS) => {
                    last.end = at + 1
                }
                _ if is_joint => open = false,
                _ => {
                    found.push(at..at + 1);
                    open = true;
                }
            }
        }
        found
    }

    fn continues_list(&self, clause: &Words, at: usize) -> bool {
        let next = self.noun_at(at + usize::from(self.is(at, "and or")));
        let (Some((last, _)), Some((next, _))) = (self.noun_of(at - 1), next) else { return false };
        // "The mug and the cup are …", "put the mug and the cup in …"
        let lacks_predicate = !self.is_oblique(last.start)
            && (self.is(next.end, "are were have go should must stay can")
                && self.noun_at(clause.start).is_some()
                && clause.clone().all(|at| self.is_in_list(at))
                || self.is(next.end, "in into on onto to") && self.has(clause.start..last.start, PLACING));
        !self.gap(next.end).is_empty()
            || self.is(next.end, "and or but so alone untouched already earlier")
            || lacks_predicate
    }

    pub fn is_in_list(&self, at: usize) -> bool {
        self.is(at, DETERMINERS) || self.is(at, "and or") || self.noun_of(at).is_some()
    }

    pub fn is_function_word(&self, at: usize) -> bool {
        [FUNCTION_WORDS, DETERMINERS, PREPOSITIONS, JOINTS].iter().any(|list| self.is(at, list))
    }

    pub fn is_past_form(&self, at: usize) -> bool {
        (self.is(at, IRREGULAR)
            || self.ends_in(at, "ed") && !self.ends_in(at, "eed") && !self.is(at, "need shred"))
            && self.noun_of(at).is_none()
    }

    /// Whether a clause is an imperative.
    pub fn is_command(&self, clause: &Words) -> bool {
        let start = self.skip(clause.start, "have let please ask tell get");
        let start = self.robot_at(start).map_or(clause.start, |(_, end)| end);
        let verb = self.skip(start, POLITE).min(clause.end - 1);
        let has_object = self.has_noun(clause.clone()) || self.has(clause.clone(), "everything whatever");
        let is_unknown_verb = !self.is_function_word(verb)
            && self.noun_of(verb).is_none()
            && !self.is_past_form(verb)
            && !self.ends_in(verb, "ing")
            && self.is(verb + 1, "the my all every both each everything whatever")
            && has_object;
        // "Hand towel" begins with no verb.
        let is_verb = self.is(verb, VERBS) && self.noun_of(verb).is_none_or(|(noun, _)| noun.len() == 1);
        (is_verb || is_unknown_verb)
            && !self.is(verb + 1, "not they you we i is s was")
            && !self.is(start, "i we")
    }

    /// Whether a clause asks for something in so many words.
    pub fn is_request(&self, clause: &Words) -> bool {
        let has_object = self.has_noun(clause.clone()) || self.has(clause.clone(), "everything whatever");
        let is_wish = self.has(clause.clone(), WISHES)
            || self
                .find(
                    clause.clone(),
                    "d like|would like|has to|have to go|have to be|can go|go in|go on|go into",
                )
                .is_some()
                && !self.has(clause.clone(), "ll will won");
        // "All you have to do is slice the tomato"
        let is_cleft = self.is(clause.start, "all what")
            && clause.clone().any(|at| {
                self.follows(at, "is to") && self.is_form(at, VERBS) && self.noun_at(at + 1).is_some()
            });
        self.is_command(clause)
            || is_cleft
            || is_wish && has_object && !self.has(clause.clone(), "not t never stay remain")
            || self.is_fragment(clause)
    }

    /// "Mug in the sink", "light off"
    pub fn is_fragment(&self, clause: &Words) -> bool {
        let start = self.skip(clause.start, "just now also first");
        let is_goal = |at: usize| {
            self.is(at, STATES) || self.is(at, "in into onto to") && self.noun_at(at + 1).is_some()
        };
        self.noun_at(start).is_some()
            && (start..clause.end).any(is_goal)
            && (start..clause.end)
                .all(|at| self.is_in_list(at) || is_goal(at) || self.is(at, "please now too first"))
    }

    pub fn requests(&self) -> impl Iterator<Item = &Words> {
        self.clauses.iter().filter(|clause| self.is_request(clause))
    }

    /// Whether a word is the last of a clause or stands before a conjunction.
    pub fn ends_clause(&self, next: usize) -> bool {
        !self.gap(next).is_empty() || self.is(next, JOINTS) || self.is(next, "please")
    }
}
