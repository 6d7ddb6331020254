//! The stems of English words, irregular forms included.

use std::collections::BTreeMap;
use std::sync::LazyLock;

const IRREGULAR: &str = "shelves:shelf knives:knife loaves:loaf calves:calf people:person geese:goose mice:mouse icing:ice going:go goes:go";
const IRREGULAR_PAST: &str = "iced:ice beaten:beat bent:bend blown:blow brought:bring built:build burnt:burn caught:catch drawn:draw driven:drive \
    dug:dig fed:feed flown:fly frozen:freeze given:give grown:grow held:hold hidden:hide hung:hang laid:lay led:lead \
    lit:light made:make mown:mow rung:ring sawn:saw sent:send sewn:sew shaken:shake shod:shoe shorn:shear sown:sow \
    spun:spin struck:strike strung:string swept:sweep taken:take thrown:throw torn:tear woken:wake wound:wind \
    woven:weave written:write wrung:wring";

fn pairs(list: &str) -> impl Iterator<Item = (&str, &str)> {
    list.split(' ').filter_map(|pair| pair.split_once(':'))
}

pub fn is_irregular_past(word: &str) -> bool {
    static FORMS: LazyLock<BTreeMap<&str, &str>> = LazyLock::new(|| pairs(IRREGULAR_PAST).collect());
    FORMS.contains_key(word)
}

/// Strips inflection only. A derivational stemmer would confuse the charger with charging.
pub fn stem(word: &str) -> String {
    static BASES: LazyLock<BTreeMap<&str, &str>> =
        LazyLock::new(|| pairs(IRREGULAR).chain(pairs(IRREGULAR_PAST)).collect());
    let word = BASES.get(word).copied().unwrap_or(word);
    if word.len() <= 3 || !word.bytes().all(|byte| byte.is_ascii_alphabetic()) {
        return word.replace('y', "i");
    }
    let mut stem = word;
    for ending in ["s", "ing", "ed", "e"] {
        let is_stem =
            |rest: &&str| rest.len() > 2 && (ending == "s" || rest.contains(['a', 'e', 'i', 'o', 'u', 'y']));
        if ending != "s" || !stem.ends_with("ss") {
            stem = stem.strip_suffix(ending).filter(is_stem).unwrap_or(stem);
        }
    }
    let doubled = stem.len() > 3 && matches!(stem.as_bytes(), [.., a, b] if a == b);
    stem[..stem.len() - usize::from(doubled)].replace('y', "i").replace("iz", "is")
}
