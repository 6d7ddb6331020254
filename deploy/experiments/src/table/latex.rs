//! Text for LaTeX, which every engine typesets without further packages.

/// Each symbol before its name in mathematics.
const SYMBOLS: &str = "αalpha βbeta γgamma δdelta εvarepsilon ϵepsilon ζzeta ηeta θtheta ιiota κkappa λlambda μmu µmu νnu ξxi πpi \
    ρrho σsigma τtau υupsilon φvarphi ϕphi χchi ψpsi ωomega ΓGamma ΔDelta ΘTheta ΛLambda ΞXi ΠPi ΣSigma ΦPhi ΨPsi ΩOmega ±pm ×times \
    ≤leq ≥geq ≠neq ≈approx ∞infty →rightarrow ←leftarrow ⏎hookleftarrow";

/// The Latin characters that pdfLaTeX's default fonts lack.
const LACKING: &str = "«»ÐÞðþĄąĐđĘęĦħĮįĸĿŀŉŊŋŦŧŲųſ";

/// Escapes text for TeX.
pub fn escaped(text: &str) -> String {
    // At the start of a row, these would be read as arguments of the line break or the rule before it.
    let mut out = String::from(if text.starts_with(['[', '*']) { "{}" } else { "" });
    for letter in text.chars() {
        match letter {
            '&' | '%' | '$' | '#' | '_' | '{' | '}' => out.extend(['\\', letter]),
            '~' => out += "\\textasciitilde{}",
            '^' => out += "\\textasciicircum{}",
            '\\' => out += "\\textbackslash{}",
            '<' | '>' | '|' => out.extend(['$', letter, '$']),
            '–' => out += "--",
            // Two hyphens in a row would become one dash.
            '-' if out.ends_with('-') => out += "{}-",
            _ if letter.is_control() => out.push(' '),
            _ if letter.is_ascii() => out.push(letter),
            _ => out += &non_ascii(letter),
        }
    }
    out
}

/// A character beyond ASCII. One that pdfLaTeX would stop at is shown by its number there.
fn non_ascii(letter: char) -> String {
    if let Some(name) = SYMBOLS.split(' ').find_map(|symbol| symbol.strip_prefix(letter)) {
        format!("$\\{name}$")
    } else if letter <= 'ſ' && !LACKING.contains(letter) || "—‘’“”…".contains(letter) {
        letter.into()
    } else {
        format!("{{\\ifdefined\\Umathchar{{}}{letter}\\else[U+{:04X}]\\fi}}", u32::from(letter))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn options_keep_both_dashes_and_greek_is_mathematics() {
        assert_eq!(escaped("--no-improve 1–2 ε-é"), r"-{}-no-improve 1--2 $\varepsilon$-é");
        assert!(escaped("字").contains("[U+5B57]"));
    }
}
