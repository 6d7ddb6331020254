//! Teams of one's own: robots that are not in the catalogue, and as many of the catalogue's as are wanted.

use serde::Deserialize;

use crate::goal::name_or_object;
use crate::records::records;
use crate::robots::{Member, Robot, SKILLS, catalogue, one_hand};
use crate::{HouseError, nearest};

/// The most robots that a number may ask for, as many as have ever been started together.
pub(crate) const MAX_TEAM: usize = 4096;

/// `Pickup` for `PickupObject`.
fn short(skill: &str) -> &str {
    skill.strip_suffix("Object").unwrap_or(skill)
}

/// The skills a person names: `GoToObject`, in any letter case and without its `Object`, or `all`.
fn skills<'a>(robot: &str, words: impl IntoIterator<Item = &'a str>) -> Result<Vec<String>, HouseError> {
    let mut wanted = [false; SKILLS.len()];
    for word in words.into_iter().map(str::trim).filter(|word| !word.is_empty()) {
        if word.eq_ignore_ascii_case("all") {
            wanted = [true; SKILLS.len()];
            continue;
        }
        let is = |skill: &&str| nearest::same(skill, word) || nearest::same(short(skill), word);
        let known = SKILLS.iter().position(is).ok_or_else(|| HouseError::UnknownSkill {
            robot: robot.to_string(),
            skill: word.to_string(),
            hint: nearest::hint(word, SKILLS.into_iter().chain(SKILLS.map(short))),
            known: format!("all {}", SKILLS.join(" ")),
        })?;
        wanted[known] = true;
    }
    Ok(SKILLS.iter().zip(wanted).filter(|(_, wanted)| *wanted).map(|(skill, _)| (*skill).into()).collect())
}

/// The robot in `name:skills:capacity` or `name:skills:capacity:hands`, such as `helper:GoTo+Pickup+Put:2.5`.
pub fn described(text: &str) -> Result<Robot, HouseError> {
    let parts: Vec<&str> = text.split(':').map(str::trim).collect();
    let bad = |what: String| HouseError::BadRobot { robot: parts[0].to_string(), what };
    let (name, words, capacity, hands) = match parts.as_slice() {
        [name, words, capacity] => (name, words, capacity, "1"),
        [name, words, capacity, hands] => (name, words, capacity, *hands),
        _ => {
            return Err(bad(format!(
                "`{text}` has {} parts; expected name:skills:capacity, such as helper:GoTo+Pickup+Put:2.5 \
                (kilograms)",
                parts.len()
            )));
        }
    };
    let kilograms = capacity.trim_end_matches("kg").trim_end();
    let robot = Robot {
        name: (*name).to_string(),
        skills: skills(name, words.split(['+', ' ']))?,
        capacity_kg: kilograms
            .parse()
            .map_err(|_| bad(format!("invalid capacity `{capacity}`: expected kilograms, such as 2.5")))?,
        hands: hands
            .parse()
            .map_err(|_| bad(format!("invalid number of hands `{hands}`: expected an integer")))?,
    };
    robot.check().map(|()| robot)
}

/// So many robots: those of the catalogue in order, then others like them under the next numbers.
pub fn so_many(count: usize) -> Result<Vec<Robot>, HouseError> {
    if !(1..=MAX_TEAM).contains(&count) {
        return Err(HouseError::BadTeam(format!("cannot have {count} robots; specify 1 to {MAX_TEAM}")));
    }
    let like =
        |(index, robot): (usize, &Robot)| Robot { name: format!("robot{}", index + 1), ..robot.clone() };
    Ok(catalogue().iter().cycle().take(count).enumerate().map(like).collect())
}

/// Who is meant by a number, in words.
pub fn who(count: usize) -> String {
    let known = catalogue().len();
    match count {
        1 => "robot1 from the catalogue".to_string(),
        _ if count <= known => format!("robot1 to robot{count} from the catalogue"),
        _ => format!(
            "robot1 to robot{known} from the catalogue, plus copies of them named robot{} to robot{count} \
            (robot{} is a copy of robot1)",
            known + 1,
            known + 1
        ),
    }
}

/// A file that lists a team: `team`, `robots` or `robot`, each a name of the catalogue or a description.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TeamFile {
    /// Its members.
    #[serde(alias = "robots", alias = "robot")]
    pub team: Vec<Entry>,
}

/// A member as a file may write it.
#[derive(Debug)]
pub enum Entry {
    /// By the name in the catalogue.
    Named(String),
    /// By what it can do.
    Described(Description),
}

impl<'de> Deserialize<'de> for Entry {
    fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        name_or_object(deserializer, "a robot's name or description", Entry::Named, Entry::Described)
    }
}

/// A robot as a file may describe it: like a task's, but skills may be named as on the command line.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Description {
    name: String,
    skills: Skills,
    #[serde(alias = "capacity", alias = "mass_capacity")]
    capacity_kg: f64,
    #[serde(default = "one_hand")]
    hands: u8,
}

#[derive(Debug, Deserialize)]
#[serde(untagged, expecting = "skills must be a list such as [\"GoToObject\", \"PickupObject\"], or \"all\"")]
enum Skills {
    List(Vec<String>),
    Words(String),
}

impl TeamFile {
    /// Its members, with their skills spelt right.
    pub fn members(self) -> Result<Vec<Member>, HouseError> {
        self.team.into_iter().map(Entry::member).collect()
    }
}

/// The members in a JSON text: a list of them, one a line, or an object as [`TeamFile`] has it.
pub fn members(text: &str) -> Result<Vec<Member>, String> {
    let mut found = Vec::new();
    for record in records(text) {
        let keys = ["\"team\"", "\"robots\"", "\"robot\""];
        let whole = keys
            .iter()
            .any(|key| record.text.trim_start_matches(['{', ' ', '\r', '\n', '\t']).starts_with(key));
        let entries = match whole {
            true => record.read::<TeamFile>().map(|file| file.team),
            false => record.read::<Entry>().map(|entry| vec![entry]),
        };
        for entry in entries.map_err(|flaw| flaw.to_string())? {
            found.push(entry.member().map_err(|error| format!("line {}: {error}", record.line))?);
        }
    }
    Ok(found)
}

impl Entry {
    /// The member that is meant.
    fn member(self) -> Result<Member, HouseError> {
        let of = match self {
            Entry::Named(name) => return Ok(Member::Named(name)),
            Entry::Described(of) => of,
        };
        let skills = match &of.skills {
            Skills::List(list) => skills(&of.name, list.iter().map(String::as_str)),
            Skills::Words(words) => skills(&of.name, words.split([',', '+', ' '])),
        }?;
        Ok(Member::Described(Robot { name: of.name, skills, capacity_kg: of.capacity_kg, hands: of.hands }))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_robot_is_described_in_a_word() {
        let robot = described("helper: goto + Pickup+PutObject :2.5 kg").unwrap();
        assert_eq!(robot.skills, ["GoToObject", "PickupObject", "PutObject"]);
        assert_eq!((robot.name.as_str(), robot.capacity_kg, robot.hands), ("helper", 2.5, 1));
        let robot = described("big:all:100:2").unwrap();
        assert_eq!((robot.skills.len(), robot.hands), (SKILLS.len(), 2));
    }

    #[test]
    fn what_is_wrong_with_a_description_is_told_with_the_cure() {
        for (text, says) in [
            ("helper", "expected name:skills:capacity"),
            ("a:b:c:d:e", "has 5 parts"),
            ("h:GoTo+Pikup:1", "did you mean `Pickup`"),
            ("h:GoTo:heavy", "expected kilograms"),
            ("h:GoTo:-1", "0 or more"),
            ("h:GoTo:1:9", "expected 1 to 4"),
            ("h:GoTo:1:two", "expected an integer"),
            ("9 lives:GoTo:1", "a name must be a letter"),
            (":GoTo:1", "a name must be a letter"),
        ] {
            let error = described(text).unwrap_err().to_string();
            assert!(error.contains(says), "{text}: {error}");
        }
    }

    #[test]
    fn forty_robots_have_forty_names() {
        let robots = so_many(40).unwrap();
        let members: Vec<Member> = robots.iter().cloned().map(Member::Described).collect();
        assert_eq!(crate::robots::team(&members).unwrap().len(), 40);
        assert_eq!(robots[..28], *catalogue());
        assert_eq!((robots[28].name.as_str(), &robots[28].skills), ("robot29", &catalogue()[0].skills));
        assert!(who(40).contains("robot29 to robot40") && who(3).contains("robot1 to robot3"));
        assert!(so_many(0).is_err() && so_many(MAX_TEAM + 1).is_err());
    }

    #[test]
    fn files_name_or_describe() {
        let text = r#"{"robots": ["Robot1", {"name": "r2", "skills": "all", "capacity_kg": 1},
                       {"name": "r3", "skills": ["goto"], "capacity": 0.5, "hands": 2}]}"#;
        let list = &text[text.find('[').unwrap()..=text.rfind(']').unwrap()];
        for text in [text, list, &list[1..list.len() - 1].replace("}, {", "}\n{")] {
            let team = crate::robots::team(&members(text).unwrap()).unwrap();
            let sizes: Vec<usize> = team.iter().map(|robot| robot.skills.len()).collect();
            assert_eq!(sizes, [13, SKILLS.len(), 1], "{text}");
        }
        for (wrong, says) in [
            (r#"{"team": [{"name": "r", "skills": 5, "capacity_kg": 1}]}"#, "skills must be a list"),
            (r#"{"team": [5]}"#, "a robot's name or description"),
            (r#"{"team": [{"name": "r", "skils": [], "capacity_kg": 1}]}"#, "`skils`"),
        ] {
            let error = members(wrong).unwrap_err();
            assert!(error.contains(says), "{wrong}: {error}");
        }
    }
}
