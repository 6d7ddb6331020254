//! Reads what is said to a standing team: work, a rule, a later start, or a word about the last mission.
//!
//! A *turn* here is one utterance in the dialogue with the operator. A worker passes a `TurnReading` to
//! `TurnReader::read`, which yields a `Directive` to act on, a question with directives to choose from, or a failure. A
//! *follow-up* refers to the last mission, as "cancel that" does. A *read-back* states in English what was understood.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use lamma_lm::world::{Meaning, Vocabulary, WorldRequest};
use lamma_lm::{self, FollowUp, LanguageModel, Note, Turn, with_answer};
use lamma_pddl::Name;
use lamma_pddl::ast::GroundAtom;
use lamma_planner::WorldState;
use lamma_planning::mission::instruction::Instruction;
use lamma_planning::mission::reading::Reading;
use lamma_planning::mission::result::OutcomeKind;
use lamma_planning::mission::understand::{MissionSpec, Understood};
use lamma_planning::team::Team;
use lamma_protocol::shell_operand;
use serde::{Deserialize, Serialize};

use super::confirmation::Confirmation;
use super::interpreted::{Candidate, Interpreted, for_operator};
use super::known::known_facts;
use super::rule::{NoRule, ReadRule, RuleMeaning, RuleReading};
use super::world::{interpret, interpreted, meaning_of};

/// A submission's instruction, with all that its meaning depends on.
#[derive(Debug)]
pub struct TurnReading {
    /// The instruction, with the answers to questions about it.
    pub text: String,
    pub assume: bool,
    /// Whether the team will tidy up after the mission.
    pub is_tidy: bool,
    pub state: WorldState,
    /// A marker atom for each hidden fact that is unknown.
    pub markers: Vec<GroundAtom>,
    pub team: Arc<Team>,
    /// The robots that take no work now.
    pub off_duty: BTreeSet<Name>,
    pub previous: Option<Previous>,
    /// Why its mission has become impossible, if another reading is sought.
    pub objection: Option<String>,
}

/// What the same client has submitted before the one that is read.
#[derive(Debug)]
pub struct Previous {
    pub id: String,
    pub is_open: bool,
    /// The submission has imposed a standing rule, under the same id.
    pub has_rule: bool,
    /// Its text, if a question about it is open.
    pub asked: Option<String>,
    pub mission: Option<MissionSpec>,
    /// Where its objects were when it began.
    pub origins: BTreeSet<GroundAtom>,
}

impl Previous {
    fn cancellation(&self) -> Verdict {
        let id = &self.id;
        let rule = self
            .has_rule
            .then(|| format!(" Its rule applies until you run `lamma rule remove {}`.", shell_operand(id)));
        let rule = rule.unwrap_or_default();
        if !self.is_open && self.asked.is_none() {
            return Verdict::asking(format!(
                "The last mission, {id}, has already ended.{rule} What should be done?"
            ));
        }
        let read_back = format!("Cancel the mission {id}.{rule}");
        let cancels = Some(id.clone());
        Verdict::Act(Box::new(Directive { read_back, cancels, is_parsed: true, ..Directive::default() }))
    }
}

/// What an instruction has a standing team do.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Directive {
    pub read_back: String,
    pub mission: Option<MissionSpec>,
    /// A standing rule, and the words for it. It is imposed before the mission begins.
    pub rule: Option<(String, RuleMeaning)>,
    /// The delay before the mission starts.
    pub after_ms: Option<u64>,
    /// The mission that is withdrawn.
    pub cancels: Option<String>,
    /// The mission whose question this answers, and whose place it takes.
    pub settles: Option<String>,
    /// The grammar has read every word. It matters only until the directive is offered or acted on.
    #[serde(skip)]
    pub is_parsed: bool,
}

impl Directive {
    /// What the user is asked before it is acted on, if anything.
    pub fn question(&self, confirmation: Confirmation) -> Option<String> {
        confirmation.question(self.is_parsed, self.mission.as_ref().map_or(&[][..], |it| &it.assumptions))
    }

    pub fn reading(&self) -> Reading {
        Reading::new(&self.read_back, self.mission.as_ref())
    }
}

impl From<Candidate> for Directive {
    fn from(Candidate { read_back, mission, .. }: Candidate) -> Self {
        Directive { read_back, mission: Some(mission), ..Directive::default() }
    }
}

/// What comes of a [`TurnReading`].
#[derive(Debug)]
pub enum Verdict {
    Act(Box<Directive>),
    Ask(String, Vec<Directive>),
    Fail(OutcomeKind, String),
}

impl Verdict {
    fn asking(question: impl Into<String>) -> Self {
        Verdict::Ask(question.into(), Vec::new())
    }

    /// Changes what is acted on, or each thing that is offered.
    fn edit(&mut self, change: impl Fn(&mut Directive)) {
        match self {
            Verdict::Act(directive) => change(directive),
            Verdict::Ask(_, offered) => offered.iter_mut().for_each(change),
            Verdict::Fail(..) => {}
        }
    }
}

impl From<Interpreted> for Verdict {
    fn from(read: Interpreted) -> Self {
        let Interpreted { understood, read_back, candidates, stand_in, is_parsed, .. } = read;
        match understood {
            Understood::Yes(mission) => {
                let read_back = read_back.unwrap_or_default();
                Verdict::Act(Box::new(Directive {
                    is_parsed,
                    ..Candidate::new(read_back, mission, &[]).into()
                }))
            }
            Understood::Ask(asked) => {
                Verdict::Ask(for_operator(asked, stand_in), candidates.into_iter().map(Into::into).collect())
            }
            Understood::NoAnswer(why) => Verdict::Fail(OutcomeKind::GaveUp, why),
            Understood::Failed(why) => Verdict::Fail(OutcomeKind::Error, why),
        }
    }
}

impl From<Understood> for Verdict {
    fn from(understood: Understood) -> Self {
        Interpreted::from(understood).into()
    }
}

/// How the plain instructions of a team are read.
pub enum Words<'a> {
    /// With the names of any world.
    World(&'a Vocabulary),
    /// By the household's reader.
    Household(&'a dyn Fn(&mut dyn LanguageModel, &BTreeSet<GroundAtom>, &Instruction) -> Interpreted),
}

/// The reader of a standing team.
pub struct TurnReader<'a> {
    /// The team's language model.
    pub model: &'a mut dyn LanguageModel,
    /// The reader for the team's world.
    pub words: Words<'a>,
    /// How long the model may take for one text.
    pub deadline: Duration,
    /// Whether the team takes the best reading of every instruction.
    pub assume: bool,
    /// Set when the answer is no longer wanted.
    pub cancel: &'a AtomicBool,
}

impl TurnReading {
    fn fact_table(&self) -> BTreeSet<GroundAtom> {
        self.state.facts.iter().chain(&self.markers).cloned().collect()
    }
}

impl TurnReader<'_> {
    /// What an instruction has the team do.
    pub fn read(mut self, said: &TurnReading) -> Verdict {
        self.assume |= said.assume;
        match (&said.objection, self.follow_up_in(said, last_words(&said.text))) {
            (Some(_), Some(_)) => Verdict::asking("a follow-up has no alternative interpretation"),
            (Some(why), None) => {
                self.model.object(why);
                self.plain(said, &Turn::of(&said.text).rest, false).into()
            }
            (None, Some(follow_up)) => self.follow_up(said, &follow_up),
            (None, None) => {
                let verdict = self.instruction(said, &said.text);
                self.instead_or_besides(said, verdict)
            }
        }
    }

    /// "Actually, …" may take the place of the last mission while that is open. Nothing is cancelled on a guess.
    fn instead_or_besides(&self, said: &TurnReading, verdict: Verdict) -> Verdict {
        let Some(previous) = said.previous.as_ref().filter(|it| it.is_open) else { return verdict };
        let id = &previous.id;
        let last = previous.mission.as_ref().map(meaning_of);
        let request = match self.words {
            Words::World(vocabulary) => Some(self.request(said, vocabulary)),
            Words::Household(_) => None,
        };
        let context = request.as_ref().zip(last.as_ref());
        if !lamma_lm::may_correct(&said.text, context) {
            return verdict;
        }
        let replaces = format!("Does that replace the last mission, {id}?");
        let instead = |besides: &Directive| {
            let read_back = format!("Cancel the mission {id}. {}", besides.read_back);
            Directive { read_back, cancels: Some(id.clone()), ..besides.clone() }
        };
        match verdict {
            Verdict::Act(mut besides) => match &mut besides.mission {
                None => Verdict::Act(besides),
                Some(mission) if self.assume => {
                    mission.assumptions.push(Note::remark(format!("the last mission, {id}, continues")));
                    Verdict::Act(besides)
                }
                Some(_) => Verdict::Ask(replaces, vec![instead(&besides), *besides]),
            },
            Verdict::Ask(question, mut offered) => {
                // "Take it to bay 4 instead" makes sense only as a correction of the last mission.
                if let Some(whole) = context.and_then(|(request, last)| corrected(request, last)) {
                    let besides = offered.into_iter().take(1);
                    return Verdict::Ask(replaces, std::iter::once(instead(&whole)).chain(besides).collect());
                }
                let Some(first) = offered.first().filter(|it| it.mission.is_some()) else {
                    return Verdict::Ask(question, offered);
                };
                offered.insert(0, instead(first));
                offered.truncate(lamma_lm::MOST_READINGS);
                Verdict::Ask(format!("{question} {replaces}"), offered)
            }
            Verdict::Fail(..) => verdict,
        }
    }

    fn plain(&mut self, said: &TurnReading, text: &str, assume: bool) -> Interpreted {
        let instruction = Instruction { text: text.to_owned(), assume, deadline: self.deadline };
        match self.words {
            Words::World(vocabulary) => {
                let mut vocabulary = vocabulary.clone().for_standing_team(said.off_duty.clone());
                // A chat model is shown the present numbers, and the distances that follow from them.
                if self.model.name() != "offline" {
                    vocabulary = vocabulary.with_values(said.state.values.clone());
                }
                interpret(
                    self.model,
                    &vocabulary,
                    &known_facts(&said.fact_table()),
                    &instruction,
                    self.cancel,
                )
            }
            Words::Household(read) => read(self.model, &said.fact_table(), &instruction),
        }
    }

    fn instruction(&mut self, said: &TurnReading, text: &str) -> Verdict {
        let turn = Turn::of(text);
        let rule = match turn.rule.as_ref().map(|text| self.rule(said, text)).transpose() {
            Ok(rule) => rule,
            Err(why) => return Verdict::asking(format!("I cannot make that a permanent rule: {why}")),
        };
        let mut verdict = match (&rule, self.follow_up_in(said, last_words(&turn.rest))) {
            (Some(_), _) if turn.rest.is_empty() => {
                Verdict::Act(Box::new(Directive { is_parsed: true, ..Directive::default() }))
            }
            (_, Some(FollowUp::Cancel)) if turn.delay.is_some() => {
                return Verdict::asking("A mission can only be cancelled immediately. What should be done?");
            }
            (_, Some(follow_up)) => self.follow_up(said, &follow_up),
            (_, None) => self.work(said, &turn),
        };
        if let Some(delay) = &turn.delay {
            let seconds = delay.time.as_secs_f64();
            verdict.edit(|directive| {
                directive.after_ms = Some((seconds * 1e3) as u64);
                directive.read_back = format!("Wait {seconds} seconds. {}", directive.read_back);
            });
            if delay.is_doubtful
                && let Verdict::Act(later) = verdict
            {
                verdict = self.later_or_at_once(said, text, later, seconds);
                verdict.edit(|directive| directive.is_parsed = false);
            }
        }
        if let Some(rule) = rule {
            verdict.edit(|directive| {
                directive.read_back = format!("{} {}", rule.read_back, directive.read_back).trim().to_owned();
                directive.rule.clone_from(&rule.rule);
                directive.is_parsed &= rule.is_parsed;
            });
        }
        verdict
    }

    /// A time may be a later start. If the model reads it as a part of the mission, a deadline, that is likelier.
    fn later_or_at_once(
        &mut self,
        said: &TurnReading,
        text: &str,
        later: Box<Directive>,
        seconds: f64,
    ) -> Verdict {
        let start = format!("the whole mission start only after {seconds} s?");
        match self.plain(said, text, false).into() {
            Verdict::Act(at_once) if self.assume => Verdict::Act(at_once),
            Verdict::Act(at_once) => {
                Verdict::Ask(format!("Is that a deadline, or should {start}"), vec![*at_once, *later])
            }
            _ if self.assume => Verdict::Act(later),
            _ => Verdict::Ask(format!("Should {start}"), vec![*later]),
        }
    }

    /// Words that are no mission by themselves may answer the question before them, or be meant as a rule.
    fn work(&mut self, said: &TurnReading, turn: &Turn) -> Verdict {
        let (mut question, mut offered) = match self.plain(said, &turn.rest, self.assume).into() {
            Verdict::Ask(question, offered) => (question, offered),
            verdict => return verdict,
        };
        if turn.has_vague_time {
            question.push_str(
                " To start later, answer with a delay such as \"in 2 hours\". Otherwise, answer \"now\".",
            );
        }
        let Words::World(vocabulary) = self.words else { return Verdict::Ask(question, offered) };
        let request = self.request(said, vocabulary);
        if let Some(Previous { id, asked: Some(asked), .. }) = &said.previous
            && turn.rest == said.text
            && lamma_lm::only_names(&request, &turn.rest).is_some()
            && let Verdict::Act(mut completed) = self.instruction(said, &with_answer(asked, &turn.rest))
        {
            if let Some(mission) = &mut completed.mission {
                mission.assumptions.push(Note::remark(format!("this answers the question about {id}")));
            }
            completed.settles = Some(id.clone());
            return Verdict::Act(completed);
        }
        if turn.rule.is_none() && turn.delay.is_none() && lamma_lm::is_prohibition(&request, &turn.rest) {
            offered = Vec::from_iter(self.rule(said, &turn.rest).ok());
        }
        Verdict::Ask(question, offered)
    }

    fn rule(&mut self, said: &TurnReading, text: &str) -> Result<Directive, NoRule> {
        let Words::World(vocabulary) = self.words else { return Err(NoRule::Unsupported) };
        let reading =
            RuleReading { text: text.to_owned(), state: said.state.clone(), team: said.team.clone() };
        let ReadRule { meaning, read_back, is_certain } =
            reading.read_back(self.model, vocabulary.clone(), self.deadline, self.cancel)?;
        Ok(Directive {
            read_back: format!("From now on: {read_back}"),
            rule: Some((text.to_owned(), meaning)),
            is_parsed: is_certain,
            ..Directive::default()
        })
    }

    fn request<'r>(&self, said: &'r TurnReading, vocabulary: &'r Vocabulary) -> WorldRequest<'r> {
        let facts = &said.state.facts;
        WorldRequest { vocabulary, facts, instruction: &said.text, assume: false, deadline: self.deadline }
    }

    /// "Take tote 1 to bay 2 and come back" has the form of a follow-up, but more than names in it.
    fn follow_up_in(&self, said: &TurnReading, text: &str) -> Option<FollowUp> {
        FollowUp::of(text).filter(|follow_up| match (follow_up, &self.words) {
            (FollowUp::Back(Some(words)) | FollowUp::Same(words), Words::World(vocabulary)) => {
                lamma_lm::only_names(&self.request(said, vocabulary), words).is_some()
            }
            (FollowUp::Back(Some(_)) | FollowUp::Same(_), Words::Household(_)) => false,
            _ => true,
        })
    }

    fn follow_up(&self, said: &TurnReading, follow_up: &FollowUp) -> Verdict {
        let Some(previous) = &said.previous else {
            return Verdict::asking(
                "I cannot find an earlier mission that this refers to. What should be done?",
            );
        };
        let id = &previous.id;
        if *follow_up == FollowUp::Cancel {
            return previous.cancellation();
        }
        let (Some(last), Words::World(vocabulary)) = (&previous.mission, &self.words) else {
            return Verdict::asking(format!(
                "I cannot reuse the goals of {id}. Please give the full instruction."
            ));
        };
        let request = self.request(said, vocabulary);
        let mut last = meaning_of(last);
        let named = |words: &String| lamma_lm::only_names(&request, words).unwrap_or_default();
        let ranked = match follow_up {
            FollowUp::Back(words) => {
                lamma_lm::back(&request, &last, &previous.origins, words.as_ref().map(named).as_ref())
            }
            FollowUp::Same(words) => lamma_lm::same_for(&request, &last, &named(words)),
            FollowUp::Again | FollowUp::Cancel => {
                last.extent.again = true;
                lamma_lm::world::Interpretation::Understood(last)
            }
        };
        Interpreted { is_parsed: true, ..interpreted(ranked, vocabulary, &said.state.facts) }.into()
    }
}

/// The last mission as a correction changes it.
fn corrected(request: &WorldRequest<'_>, last: &Meaning) -> Option<Directive> {
    let whole = lamma_lm::world::Interpretation::Understood(lamma_lm::corrected(request, last)?);
    interpreted(whole, request.vocabulary, request.facts).into_candidates().pop().map(Into::into)
}

/// The last answer, or else the instruction.
fn last_words(text: &str) -> &str {
    let (instruction, answers) = lamma_lm::split(text);
    answers.last().copied().unwrap_or(instruction)
}
