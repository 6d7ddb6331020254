//! Numbers as people write them: with a decimal point or comma, grouped digits, and units.

/// What is wrong with a value, as the rest of a sentence about its key.
pub(crate) type Parsed<T> = Result<T, String>;

/// What a number measures. Its plain form is in seconds, metres, kilograms or degrees.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Quantity {
    Time,
    Length,
    Speed,
    Weight,
    Angle,
    Points,
}

impl Quantity {
    /// What the numbers under a key measure.
    pub fn of(key: &str) -> Option<Quantity> {
        Some(match key {
            "takes" | "wait" | "earliest" | "deadline" | "due" | "recharge" | "shift" => Quantity::Time,
            "x" | "y" | "range" | "distance" => Quantity::Length,
            "speed" => Quantity::Speed,
            "weight" | "payload" => Quantity::Weight,
            "lat" | "lon" => Quantity::Angle,
            "reward" | "priority" => Quantity::Points,
            _ => return None,
        })
    }

    /// The size of a unit.
    pub(crate) fn factor(self, unit: &str) -> Parsed<f64> {
        let lower = unit.trim().trim_end_matches('.').to_lowercase();
        let (factor, known) = match self {
            Quantity::Time => {
                let is_word = lower.chars().all(char::is_alphabetic);
                let one = humantime::parse_duration(&format!("1{lower}")).ok().filter(|_| is_word);
                (one.map(|it| it.as_secs_f64()), "`s`, `min` or `h`")
            }
            Quantity::Length => match lower.as_str() {
                "m" | "metre" | "metres" | "meter" | "meters" => (Some(1.0), ""),
                "km" => (Some(1e3), ""),
                _ => (None, "`m` or `km`"),
            },
            Quantity::Speed => match lower.as_str() {
                "m/s" => (Some(1.0), ""),
                "km/h" => (Some(1.0 / 3.6), ""),
                _ => (None, "`m/s` or `km/h`"),
            },
            Quantity::Weight => ((lower == "kg").then_some(1.0), "`kg` or no unit"),
            Quantity::Angle => {
                (["°", "deg", "degrees"].contains(&lower.as_str()).then_some(1.0), "decimal degrees")
            }
            Quantity::Points => (None, "no unit"),
        };
        factor.ok_or_else(|| format!("has the unit `{}`: use {known}", unit.trim()))
    }
}

/// How the numbers of a text are written.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Notation {
    /// The decimal mark, if the file shows which one it uses.
    pub mark: Option<char>,
    /// Whether the other mark then separates thousands.
    pub has_thousands: bool,
    /// The size of the unit of a number that has none.
    pub unit: f64,
}

impl Notation {
    /// That of TOML and JSON. Their own numbers have a point in every country, so they do not settle a comma in a text.
    pub const PLAIN: Notation = Notation { mark: Some('.'), has_thousands: false, unit: 1.0 };
    /// That of a CSV file, until its numbers show the mark.
    pub const UNKNOWN: Notation = Notation { mark: None, has_thousands: true, unit: 1.0 };

    /// Reads a number with or without a unit. A time may have several parts, as in `1 h 30 min` and `1:30:00`.
    pub fn parse(self, text: &str, quantity: Quantity) -> Parsed<f64> {
        let no_number = || format!("is `{}`: write a number, such as 90 or 2.5", text.trim());
        let plain = text.trim().replace('−', "-");
        let (sign, mut rest) = match plain.strip_prefix('-') {
            Some(rest) => (-1.0, rest),
            None => (1.0, plain.strip_prefix('+').unwrap_or(&plain)),
        };
        let (mut sum, mut is_first) = (0.0, true);
        loop {
            let (digits, tail) = rest.split_at(length_of_number(rest));
            if digits.is_empty() {
                return Err(no_number());
            }
            if tail.starts_with(':') && quantity == Quantity::Time {
                return Ok(sign * (sum + clock(rest).ok_or_else(|| wrong_clock(&plain))?));
            }
            let number = decimal(digits, self, quantity)?.ok_or_else(no_number)?;
            if tail.is_empty() {
                return if is_first { Ok(sign * scaled(number, self.unit)) } else { Err(no_number()) };
            }
            let (unit, next) = tail.split_at(tail.find(|it: char| it.is_ascii_digit()).unwrap_or(tail.len()));
            if !next.is_empty() && quantity != Quantity::Time {
                return Err(no_number());
            }
            let factor = quantity.factor(unit).map_err(|problem| format!("is `{plain}`, which {problem}"))?;
            sum += scaled(number, factor);
            if next.is_empty() {
                return Ok(sign * sum);
            }
            (rest, is_first) = (next, false);
        }
    }
}

/// The decimal mark of these cells, if some numbers can only be read with one of the two, and none only with the other.
pub(super) fn decimal_mark(cells: &str) -> Option<char> {
    let mut found = None;
    for digits in cells.split(|it: char| !it.is_ascii_digit() && it != '.' && it != ',') {
        let is_grouped = |mark: char| digits.split(mark).skip(1).filter(|group| group.len() == 3).count() > 1;
        let mark = match shape(digits) {
            Shape::Decimal(mark) => Some(mark),
            Shape::Whole if is_grouped(',') => Some('.'),
            Shape::Whole if is_grouped('.') => Some(','),
            _ => None,
        };
        if let Some(mark) = mark
            && digits.ends_with(|it: char| it.is_ascii_digit())
            && *found.get_or_insert(mark) != mark
        {
            return None;
        }
    }
    found
}

/// The product without the error of binary fractions, so that 4.1 min are 246 s.
fn scaled(number: f64, factor: f64) -> f64 {
    if factor == 1.0 { number } else { (number * factor * 1e6).round() / 1e6 }
}

/// The number of bytes of the number at the start.
fn length_of_number(text: &str) -> usize {
    let digits_at = |at: usize| text[at..].bytes().take_while(u8::is_ascii_digit).count();
    for (at, letter) in text.char_indices() {
        let next = at + letter.len_utf8();
        let goes_on = match letter {
            '0'..='9' | '.' | ',' => true,
            ' ' | '\u{202f}' | '\'' | '’' => at > 0 && digits_at(next) == 3,
            'e' | 'E' => at > 0 && digits_at(next + usize::from(text[next..].starts_with(['+', '-']))) > 0,
            '+' | '-' => text[..at].ends_with(['e', 'E']),
            _ => false,
        };
        if !goes_on {
            return at;
        }
    }
    text.len()
}

/// What the points and commas of a number say.
enum Shape {
    /// It has no fraction. All marks separate thousands.
    Whole,
    /// This mark begins the fraction.
    Decimal(char),
    /// This mark may begin the fraction, or separate thousands.
    Ambiguous(char),
}

fn shape(digits: &str) -> Shape {
    let Some(at) = digits.rfind(['.', ',']) else { return Shape::Whole };
    let (whole, mark, rest) = (&digits[..at], char::from(digits.as_bytes()[at]), &digits[at + 1..]);
    let is_plain = |part: &str| part.bytes().all(|digit| digit.is_ascii_digit());
    if whole.contains(mark) {
        Shape::Whole
    } else if (1..=3).contains(&whole.len())
        && !whole.starts_with('0')
        && rest.len() == 3
        && is_plain(whole)
        && is_plain(rest)
    {
        Shape::Ambiguous(mark)
    } else {
        Shape::Decimal(mark)
    }
}

/// `None` if it is no number.
fn decimal(digits: &str, notation: Notation, quantity: Quantity) -> Parsed<Option<f64>> {
    let (whole, fraction) = match shape(digits) {
        Shape::Whole => (digits, None),
        // No angle has thousands.
        Shape::Ambiguous(mark) if quantity != Quantity::Angle && notation.mark != Some(mark) => {
            if notation.mark.is_none() || !notation.has_thousands {
                let whole = digits.replace(mark, "");
                return Err(format!(
                    "is `{digits}`, which is ambiguous: write {whole}, or {digits}0 for a fraction"
                ));
            }
            (digits, None)
        }
        Shape::Ambiguous(mark) | Shape::Decimal(mark) => {
            digits.rsplit_once(mark).map_or((digits, None), |(whole, fraction)| (whole, Some(fraction)))
        }
    };
    let mut groups = whole.split(['.', ',', ' ', '\u{202f}', '\'', '’']);
    let mut plain = groups.next().unwrap_or_default().to_owned();
    let can_be_grouped = (1..=3).contains(&plain.len());
    for group in groups {
        if !can_be_grouped || group.len() != 3 {
            return Ok(None);
        }
        plain.push_str(group);
    }
    if let Some(fraction) = fraction {
        plain.extend([".", fraction]);
    }
    Ok(plain.parse().ok())
}

/// The seconds of `H:MM:SS`. Two parts could be hours or minutes.
fn clock(text: &str) -> Option<f64> {
    let [hours, minutes, seconds] = Vec::from_iter(text.split(':'))[..] else { return None };
    let (hours, minutes): (u32, u32) = (hours.parse().ok()?, minutes.parse().ok()?);
    let seconds: f64 = seconds.replace(',', ".").parse().ok()?;
    (minutes < 60 && (0.0..60.0).contains(&seconds))
        .then(|| f64::from(hours) * 3600.0 + f64::from(minutes) * 60.0 + seconds)
}

/// What is wrong with a time that has a colon, and is not `H:MM:SS`.
fn wrong_clock(text: &str) -> String {
    let parts = text.split_once(':').and_then(|(a, b)| a.parse::<u32>().ok().zip(b.parse::<u32>().ok()));
    match parts {
        Some((first, last @ ..60)) => format!(
            "is `{text}`, which is ambiguous: write {first}:{last:02}:00 for hours and minutes, or {}:{:02}:{last:02} for \
             minutes and seconds",
            first / 60,
            first % 60
        ),
        _ => format!("is `{text}`: write hours, minutes and seconds, as in 0:05:00, or a unit, as in 5 min"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const UNKNOWN: Notation = Notation::UNKNOWN;

    #[test]
    fn times_are_read_in_their_usual_forms() {
        let forms = [
            "5400",
            "90 min",
            "1,5h",
            "1 h 30 Min.",
            "1:30:00",
            "0 days 01:30:00",
            "5 400",
            "5.400,0",
            "5.4E+03",
        ];
        for text in forms {
            assert_eq!(UNKNOWN.parse(text, Quantity::Time), Ok(5400.0), "{text}");
        }
        for text in [
            "",
            "5:00",
            "12:05:00 AM",
            "1 h 30",
            "5 kg",
            "1.2.3",
            "5,400",
            "5.400 s",
            "1 2",
            "inf",
            "5-6",
            "e",
        ] {
            assert!(UNKNOWN.parse(text, Quantity::Time).is_err(), "{text}");
        }
    }

    #[test]
    fn the_other_numbers_of_a_file_show_its_decimal_mark() {
        let mark = |cells: &[&str]| decimal_mark(&cells.join(" "));
        assert_eq!(mark(&["1.500", "90,5"]), Some(','));
        assert_eq!(mark(&["1.500", "0.250"]), Some('.'));
        assert_eq!(mark(&["1,500", "1,250,000"]), Some('.'));
        assert_eq!([mark(&["1.500", "90"]), mark(&["2.5", "90,5"])], [None, None]);
    }
}
