//! Turns the rows that a session has of a terminal back into output.

use apex_replica::model::term::{Colour, Style, Term, attribute};

const ATTRIBUTES: [(u16, &str); 9] = [
    (attribute::BOLD, ";1"),
    (attribute::DIM, ";2"),
    (attribute::ITALIC, ";3"),
    (attribute::UNDERLINED, ";4"),
    (attribute::DOUBLE, ";4:2"),
    (attribute::WAVE, ";4:3"),
    (attribute::INVERSE, ";7"),
    (attribute::HIDDEN, ";8"),
    (attribute::STRUCK, ";9"),
];

/// Returns output that prints the rows up to the last one with text, and then starts a new line.
pub(super) fn reprint(term: &Term) -> String {
    let last = term.rows.iter().rposition(|row| !row.runs.is_empty());
    let mut out = String::new();
    for (index, row) in term
        .rows
        .iter()
        .enumerate()
        .take(last.map_or(0, |last| last + 1))
    {
        for run in row.shown() {
            out += &select(Style::unpack(run.style));
            if run.is_tab() {
                out.push('\t');
            } else {
                // In an older daemon's rows, the cell in which a tab started holds the tab.
                out += &run.text.replace(char::is_control, " ");
            }
        }
        if !row.is_wrapped || Some(index) == last {
            out += "\x1b[0m\r\n";
        }
    }
    out
}

/// Returns the parameters that select a colour. `code` is 38 for text and 48 for its background.
pub(super) fn colour_parameters(code: u8, colour: Colour) -> String {
    match colour {
        Colour::Default => String::new(),
        Colour::Indexed(index) => format!(";{code};5;{index}"),
        Colour::Rgb(r, g, b) => format!(";{code};2;{r};{g};{b}"),
    }
}

fn select(style: Style) -> String {
    let set = ATTRIBUTES
        .iter()
        .filter(|(bit, _)| style.attributes & bit != 0);
    let attributes: String = set.map(|(_, parameter)| *parameter).collect();
    let (ink, ground) = (
        colour_parameters(38, style.ink),
        colour_parameters(48, style.ground),
    );
    format!("\x1b[0{attributes}{ink}{ground}m")
}
