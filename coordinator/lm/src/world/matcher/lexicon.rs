//! The English that is the same in every world: function words, paraphrases, synonyms and opposites.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use crate::world::words::{Word, stem, words};

pub const PREPOSITIONS: &str = "to into onto in on at inside from of with using by for through aboard";
pub const DETERMINERS: &str = "the a an any all every each both another other no these those some";
pub const MOTION: &str = "move take bring carry deliver put place send drive fly transport transfer return haul fetch drop \
    set park store stow leave head come navigate travel enter visit shift relocate run give hand push wheel ferry walk \
    lay hang deposit proceed going reach arrive belong end pass cross";
/// Verbs of motion unless the world has a meaning of its own for them.
pub const SPECIFIC_MOTION: &str = "ship shuttle cart tow pull roll drag dispatch route stack position station lug stash \
    gather swing report wait sit stand locate finish";
/// They need "to": in "move the totes in bay 1" the bay is where the totes are.
pub const TRANSPORT: &str =
    "move take bring carry send transport transfer haul fetch shift relocate ferry ship load unload";
/// They need something that is moved.
pub const CARRYING: &str = "take bring carry deliver put place haul fetch transport";
pub const JOINTS: &str = ", : and & but or while meanwhile plus then finally earlier before after once when until \
    without if unless otherwise so";
pub const NEGATIONS: &str = "not no avoid non";
pub const COPULAS: &str = "is are am been has";
pub const MODALS: &str = "should must shall will may can could would";
/// They turn a statement into a request.
pub const WISHES: &str = "want wants need needs needed require requires required like expect sure ensure goal aim \
    objective please should must shall may";
pub const PRONOUNS: &str = "it its them their they him her he she his";
/// Words that add nothing to a command.
pub const FILLERS: &str = "please kindly now first last next also too again back over the a an be should must shall can \
    could would will may you i we me us my our d s t ll ve re any like want wants need needs needed require requires required \
    expect have has let tell ask make sure ensure that is are am been do does done thanks thank hi hello hey ok okay just \
    both either each all as well straight right asap immediately quickly promptly go goes get gets use goal aim objective \
    fully completely properly instead ever today tonight team job task currently still its their itself able";

/// Phrases, and what they come to. Earlier entries are applied first.
const PARAPHRASES: &[(&str, &str)] = &[
    (
        "",
        "don t forget to|do not forget to|remember to|be sure to|go ahead and|for me|for us|number|from now|at the latest|\
          in any order|as soon as possible|right away|in total|at all costs|whatever you do|no matter what",
    ),
    (
        "atleast",
        "at least|no less than|not less than|no fewer than|no lower than|a minimum of|minimum of|at minimum",
    ),
    ("atmost", "at most|no more than|not more than|no higher than|no longer than|a maximum of|maximum of"),
    ("by", "no later than|not later than"),
    ("by step", "by the end of step"),
    ("in", "left in"),
    ("at", "left at"),
    ("be", "be left"),
    ("not in", "outside of|outside"),
    ("ormore", "or more|or higher|or above|or better|or greater|or over"),
    ("orless", "or less|or lower|or below|or fewer|or under"),
    ("above", "more than|greater than|higher than|in excess of|exceed|exceeds|exceeding"),
    ("below", "less than|fewer than|lower than"),
    ("percent", "per cent"),
    ("30 seconds", "half a minute"),
    ("60 seconds", "a minute"),
    ("", "on the way there|on the way|along the way|en route|be the 1 to"),
    ("2", "a couple of|a pair of"),
    (
        "then",
        "once that s finished|once that is finished|when that s finished|only after that|when you are done|when you re finished|after that|after this|after which|only then|once done|once that is done|once that s done|\
              when done|when that is done|when that s done|when you re done|when finished|followed by|afterwards|afterward|\
              subsequently",
    ),
    (
        "first",
        "before anything else|before everything else|before doing anything else|before you do anything else|\
               first of all|first thing|to start with|to begin with|start by|begin by|starting with|beginning with|start with|begin with",
    ),
    ("earlier", "before doing that|before doing so|before that|before this|prior to that|beforehand"),
    ("finally", "last of all|lastly|after everything else"),
    (
        "after",
        "but only after|but only once|but not before|but not until|only after|only once|only when|as soon as",
    ),
    ("before", "prior to|ahead of"),
    ("meanwhile", "at the same time|in parallel|in the meantime|separately|independently|simultaneously"),
    ("inorder", "in that order|in this order|in that sequence|1 after the other|1 after another"),
    (
        "if",
        "but only if|only if|provided that|provided|in case|as long as|so long as|assuming|in the event that",
    ),
    ("other everything", "everything else|anything else"),
    ("no other robot", "nobody else|no 1 else"),
    ("every other robot", "everybody else|everyone else"),
    ("otherwise", "or else|if not ,|if it isn t ,|if it is not ,|if it s not ,|else"),
    ("no robot", "nobody|no 1"),
    ("any robot", "anybody|anyone|somebody|someone|whoever"),
    ("every robot", "everybody|everyone|the whole team|the whole fleet"),
    ("everything that is", "whatever is|whatever s|whatever are"),
    ("everything", "anything|whatever"),
    (
        "except",
        "except for|apart from|other than|but not|excluding|with the exception of|aside from|save for|besides|\
                rather than|instead of|not including|not counting|leave out|leaving out|skip|skipping|ignore|ignoring",
    ),
    ("not", "don t|doesn t|dont|never|neither|under no circumstances|at no time|at no point"),
    ("must not", "isn t to|aren t to|is not to|are not to|mustn t|shouldn t|can t|cannot|won t"),
    ("is not", "isn t|aren t|hasn t|haven t"),
    ("or", "nor"),
    (
        "must idle",
        "is out of service|is unavailable|is not available|is off duty|stay put|stays put|stay idle|stays idle|\
                   remain idle|remains idle|sit this 1 out|sits this 1 out|stay out of it|stays out of it|out of it|out of this",
    ),
    (
        "must avoid",
        "is forbidden to|is forbidden from|are forbidden to|are forbidden from|is forbidden|is off limits|\
                    are off limits|is out of bounds|is barred from|are barred from|is banned from|are banned from",
    ),
    (
        "avoid",
        "stay out of|stays out of|staying out of|keep out of|keeping out of|stay away from|stays away from|\
               keep away from|steer clear of|stay off|keep off|stay clear of|keep clear of|avoiding|avoids",
    ),
    ("may", "allowed to|permitted to|allowed|permitted"),
    ("must", "has to|have to|needs to|need to|is to|are to|ought to|ve got to|is supposed to"),
    ("untouched", "where it is|where they are|as it is|as they are|as is|in place"),
    ("always", "at all times|the whole time|throughout|at any time|at any point"),
    ("adjacent", "next to|adjacent to|beside|connected to|linked to"),
    ("and", "as well as|along with|together with"),
    ("from", "out of|away from"),
    ("turn off", "shut down|shut off|power down|power off"),
    ("turn on", "power up"),
    ("on", "on top of|atop"),
    ("through", "via|by way of"),
    (
        "want",
        "see to it|see that|make it so|arrange for|arrange that|by the end of the shift|by the end of the day|\
              at the end of the shift|at the end of the day|at the end of the run|by the end of the run|in the end|by the end|\
              end state|final state|desired state|target state|end result|the result|the outcome|the target|wanted",
    ),
    ("want last", "at the end"),
    ("last", "ending with|finishing with"),
    ("", "at all"),
];

/// Synonyms, and their opposites.
const SENSES: [(&str, &str); 21] = [
    ("open", "close shut"),
    ("on start activate active enable running powered", "off stop deactivate disable"),
    ("clean wash scrub wipe rinse", "dirty soiled"),
    ("fill full refill", "empty drain"),
    ("repair fix mend", "broken faulty damaged"),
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

fn paraphrases() -> impl Iterator<Item = (&'static str, &'static str)> {
    PARAPHRASES.iter().flat_map(|(plain, phrases)| phrases.split('|').map(move |phrase| (*plain, phrase)))
}

/// Replaces phrases by the plainest words for them. A word that `is_name` in the world stays what it is there.
pub fn plainer(mut said: Vec<Word>, is_name: &dyn Fn(&str) -> bool) -> Vec<Word> {
    for (plain, phrase) in paraphrases().filter(|(_, phrase)| phrase.contains(' ') || !is_name(&stem(phrase)))
    {
        let (length, mut at) = (phrase.split(' ').count(), 0);
        while at + length <= said.len() {
            if !said[at..at + length].iter().map(|word| word.text.as_str()).eq(phrase.split(' ')) {
                at += 1;
                continue;
            }
            let span = said[at].span.start..said[at + length - 1].span.end;
            let new =
                Vec::from_iter(words(plain).into_iter().map(|word| Word { span: span.clone(), ..word }));
            let count = new.len();
            said.splice(at..at + length, new);
            at += count;
        }
    }
    said
}

/// Every word of this file.
pub fn general_words() -> impl Iterator<Item = &'static str> {
    let lists = [PREPOSITIONS, DETERMINERS, MOTION, SPECIFIC_MOTION, JOINTS, NEGATIONS, PRONOUNS, FILLERS];
    let phrases = paraphrases().flat_map(|(plain, phrase)| [plain, phrase]);
    let senses = SENSES.iter().flat_map(|(same, opposite)| [*same, *opposite]);
    lists.into_iter().chain(phrases).chain(senses).flat_map(str::split_whitespace)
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
    for (same, opposite) in SENSES {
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
    let inverted = opposite.into_iter().flat_map(classes).map(|(class, sign)| (class, !sign));
    classes(&word.text)
        .chain(classes(&word.stem))
        .chain([(root, opposite.is_none())])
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
