//! The English that is the same in every world: function words, synonyms and opposites.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use crate::world::words::{Word, stem};

pub const ENDS: &str = ". ; ! ? \n";
pub const PREPOSITIONS: &str = "to into onto in on at inside from of with using by for through aboard";
pub const DETERMINERS: &str = "the a an any all every each both another other no these those some";
pub const MOTION: &str = "move take bring carry deliver put place send drive fly transport transfer return haul fetch drop \
    set park store stow leave head come navigate travel enter visit shift relocate run give hand push wheel ferry walk \
    lay hang deposit proceed going reach arrive belong end pass cross";
/// Verbs of motion unless the world has a meaning of its own for them.
pub const SPECIFIC_MOTION: &str = "ship shuttle cart tow pull roll drag dispatch route stack position station lug stash \
    gather swing report wait sit stand locate finish pop nip scoot dash hurry rush lead guide steer stick plonk shove slide tuck dump shunt \
    trundle whisk escort truck tote berth moor live assemble meet regroup muster retreat withdraw forward land";
/// They need "to": in "move the totes in bay 1" the bay is where the totes are.
pub const TRANSPORT: &str =
    "move take bring carry send transport transfer haul fetch shift relocate ferry ship load unload";
/// They need something that is moved.
pub const CARRYING: &str = "take bring carry deliver put place haul fetch transport";
pub const JOINTS: &str = ", : and & but or while meanwhile plus then finally earlier before after once when until \
    without if unless otherwise so whether ifso";
pub const NEGATIONS: &str = "not no avoid non";
/// A statement with one of these may be about the order, the extent or the time of the work.
pub const LOGIC: &str = "first last former latter next then finally earlier meanwhile inorder only alone priority urgent exception \
    exempt excepted excluded optional deadline limit instead enough same always untouched later sooner different both either necessary unnecessary joking kidding mistake wrong cancelled canceled \
    keep keeps keeping kept stay stays staying remain remains maintain";
/// The grammar reads them in amounts, noun phrases and prohibitions.
pub const OPERATORS: &str = "atleast atmost ormore orless above below under between exactly than half halve double per \
    adjacent respectively bythen bothways except everything nothing everywhere anywhere wherever whichever separate rest \
    ones others remaining none neither idle touch handle disturb";
/// They say no more than "is".
pub const STATIVE: &str = "which who whose where already yet presently moment there located sitting sits sit standing stands \
    stand lying lies lie parked waiting stored kept placed left marked flagged considered itself tagged classed rated \
    moored lives live living happens happen";
pub const COPULAS: &str = "is are am been has was were had";
pub const MODALS: &str = "should must shall will may can could would";
/// They turn a statement into a request.
pub const WISHES: &str = "want wants need needs needed require requires required like expect sure ensure goal aim \
    objective wanted please should must shall may";
pub const PRONOUNS: &str = "it its them their they him her he she his";
/// Words that add nothing to a command.
pub const FILLERS: &str = "please kindly now first last next also too again back over the a an be should must shall can \
    could would will may you i we me us my our s re any like want wants need needs needed require requires required \
    expect have has let tell ask make sure ensure that is are am been do does done thanks thank hi hello hey ok okay just \
    both either each all as well straight right asap immediately quickly promptly go goes get gets use goal aim objective \
    fully completely properly instead ever today tonight team job task currently still its their itself able anytime anyhow your was were had being did making getting letting ensuring";

/// Synonyms, and their opposites.
const SENSES: &[(&str, &str)] = &[
    ("vacuum hoover", ""),
    ("label tag", ""),
    ("wrap bundle", "unwrap"),
    ("pack box package", ""),
    ("cover sheet tarp", ""),
    ("trim prune clip", ""),
    ("polish buff shine", ""),
    ("water irrigate", ""),
    ("harvest reap", ""),
    ("sow plant", ""),
    ("open", "close shut"),
    ("on start activate active enable running powered", "off stop deactivate disable kill halt extinguish"),
    ("clean wash scrub wipe rinse", "dirty soiled filthy grubby mucky"),
    ("fill full refill", "empty drain"),
    ("repair fix mend", "broken faulty damaged defective torn cracked chipped holed leaking punctured"),
    ("inspect check examine", ""),
    ("pick pickup grab collect hold carry carrying carries lift", ""),
    ("photograph photo picture image", ""),
    ("raise", "lower"),
    ("mount attach install fit equip", "unmount detach uninstall dismount"),
    ("disinfect sanitise sterilise decontaminate", ""),
    ("discard dispose scrap", ""),
    ("heavy", "light lightweight"),
    ("large big", "small little"),
    ("wet damp moist", "dry"),
    ("occupied busy", "free vacant"),
    ("lift elevator", ""),
    ("adjacent next connected linked neighbour neighbor", ""),
    ("fragile delicate", ""),
    ("destination destined addressed bound", ""),
    ("hazardous dangerous", "safe"),
];

/// Every word of this file.
pub fn general_words() -> impl Iterator<Item = &'static str> {
    let lists = [PREPOSITIONS, DETERMINERS, MOTION, SPECIFIC_MOTION, JOINTS, NEGATIONS, PRONOUNS, FILLERS];

    let senses = SENSES.iter().flat_map(|(same, opposite)| [*same, *opposite]);
    lists.into_iter().chain([LOGIC, STATIVE]).chain(senses).flat_map(str::split_whitespace)
}

/// Whether a word is a form of one of the grammar's own.
pub fn is_function_word(word: &Word) -> bool {
    [PREPOSITIONS, DETERMINERS, MOTION, JOINTS, PRONOUNS, FILLERS, LOGIC, STATIVE]
        .iter()
        .any(|list| word.is_form_of(list))
}

pub fn is_motion(word: &Word) -> bool {
    word.is_form_of(MOTION) || word.is_form_of(SPECIFIC_MOTION)
}

pub fn is_content(word: &Word) -> bool {
    !word.text.is_empty() && !word.is(FILLERS) && !word.is(PREPOSITIONS)
}

/// Whether a word means something in any world.
pub fn is_common(word: &Word) -> bool {
    !is_content(word) || word.is("turn switch up down") || is_motion(word)
}

/// The classes of each word of [`SENSES`], with false for an opposite. A participle stands for itself only.
static CLASSES: LazyLock<BTreeMap<String, Vec<(&str, bool)>>> = LazyLock::new(|| {
    let mut classes: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for &(same, opposite) in SENSES {
        for (list, sign) in [(same, true), (opposite, false)] {
            for word in list.split_whitespace() {
                let is_inflected = word.ends_with("ing") || word.ends_with("ed");
                classes
                    .entry(if is_inflected { word.to_owned() } else { stem(word) })
                    .or_default()
                    .push((same, sign));
            }
        }
    }
    classes
});

/// What a word may mean: its classes and its own root, each with false if the word is the opposite.
fn senses(word: &Word) -> Vec<(&str, bool)> {
    let classes = |key: &str| CLASSES.get(key).into_iter().flatten().copied();
    let without = |prefix| word.stem.strip_prefix(prefix).filter(|rest| rest.len() > 2 && *rest != "mov");
    let opposite = without("un").or(without("dis"));
    let root = opposite.or(without("re")).unwrap_or(&word.stem);
    // An inspection is inspecting.
    let verbs = ["ion", "ation", "ment"]
        .into_iter()
        .filter_map(|ending| root.strip_suffix(ending))
        .filter(|verb| verb.len() > 4);
    let inverted = opposite.into_iter().flat_map(classes).map(|(class, sign)| (class, !sign));
    classes(&word.text)
        .chain(classes(&word.stem))
        .chain([(root, opposite.is_none())])
        .chain(verbs.map(|verb| (verb, opposite.is_none())))
        .chain(inverted)
        .collect()
}

/// True for synonyms, false for opposites.
pub fn agreement(one: &Word, other: &Word) -> Option<bool> {
    let theirs = senses(other);
    let agrees = |(class, sign)| theirs.iter().find(|(own, _)| *own == class).map(|(_, own)| *own == sign);
    senses(one).into_iter().find_map(agrees)
}

/// Whether two words are synonyms or opposites.
pub fn is_akin(one: &Word, other: &Word) -> bool {
    agreement(one, other).is_some()
}

/// Whether a word names the end or the absence of something: "unload", "close".
pub fn is_opposite(word: &Word) -> bool {
    senses(word).first().is_some_and(|(_, sign)| !sign)
}
