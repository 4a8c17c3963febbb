//! Compares a script's texts with what the session shows, and explains the difference.

use apex_ui_model::view::grid::{Content, Grid};

use super::script::{Condition, Subject, Target};

/// The equal lines that are shown on each side of a difference.
const CONTEXT_COUNT: usize = 2;
/// The most lines that are shown of one text.
const LINE_COUNT_MAX: usize = 40;
const LINE_LEN_MAX: usize = 300;

/// Checks the text of a subject, which is `None` if the subject does not exist. `project` replaces
/// `$PROJECT` in the condition.
pub(super) fn check(
    subject: &Subject,
    found: Option<&str>,
    condition: &Condition,
    project: &str,
) -> Result<(), String> {
    let expand = |text: &str| text.replace("$PROJECT", project);
    let Some(found) = found else {
        let is_missing = *condition == Condition::Missing;
        return is_missing
            .then_some(())
            .ok_or_else(|| "it does not exist".into());
    };
    let has = |text: &str| match subject {
        Subject::Screen => has_rows(found, &expand(text)),
        _ => found.contains(&expand(text)),
    };
    let problem = match condition {
        Condition::Is(text) if expand(text) != found => return Err(diff(&expand(text), found)),
        Condition::Contains(text) if !has(text) => format!("it does not contain {text:?}"),
        Condition::Lacks(text) if has(text) => format!("it contains {text:?}"),
        Condition::Missing => "it exists".into(),
        _ => return Ok(()),
    };
    Err(match subject {
        // Every report ends with these.
        Subject::Screen | Subject::Log => problem,
        _ if found.is_empty() => format!("{problem}; it is empty"),
        _ => format!("{problem}; its text is:\n{}", quote('|', &lines(found))),
    })
}

/// Returns whether consecutive rows contain the lines of a text.
fn has_rows(screen: &str, text: &str) -> bool {
    let (rows, wanted): (Vec<_>, Vec<_>) = (screen.lines().collect(), text.lines().collect());
    let matches = |rows: &[&str]| {
        let mut pairs = rows.iter().zip(&wanted);
        pairs.all(|(row, line)| row.contains(line.trim_end()))
    };
    rows.windows(wanted.len().max(1)).any(matches)
}

/// Shows everything from the first line that differs to the last.
fn diff(expected: &str, found: &str) -> String {
    let (old, new) = (lines(expected), lines(found));
    let is_same = |(a, b): &(&&str, &&str)| a == b;
    let head = old.iter().zip(&new).take_while(is_same).count();
    let ends = old[head..].iter().rev().zip(new[head..].iter().rev());
    let tail = ends.take_while(is_same).count();
    let (old_end, new_end) = (old.len() - tail, new.len() - tail);
    let parts = [
        quote(' ', &old[head.saturating_sub(CONTEXT_COUNT)..head]),
        quote('-', &old[head..old_end]),
        quote('+', &new[head..new_end]),
        quote(' ', &old[old_end..old_end + tail.min(CONTEXT_COUNT)]),
    ];
    let heading = format!("it differs from line {} (- expected, + found):", head + 1);
    let parts = parts.into_iter().filter(|part| !part.is_empty());
    parts.fold(heading, |text, part| text + "\n" + &part)
}

fn lines(text: &str) -> Vec<&str> {
    text.split_inclusive('\n').collect()
}

/// Puts a mark before each line, and points out how a line ends if that cannot be seen.
fn quote(mark: char, lines: &[&str]) -> String {
    let show = |line: &&str| {
        let (content, note) = match line.strip_suffix('\n') {
            None => (*line, " (no line break)"),
            Some(content) if content.ends_with([' ', '\t']) => (content, "(ends in a space)"),
            Some(content) => (content, ""),
        };
        match content.char_indices().nth(LINE_LEN_MAX) {
            Some((end, _)) => format!("  {mark} {}…", &content[..end]),
            None => format!("  {mark} {content}{note}"),
        }
    };
    let mut shown: Vec<_> = lines.iter().take(LINE_COUNT_MAX).map(show).collect();
    if lines.len() > LINE_COUNT_MAX {
        shown.push(format!("  {mark} … {} lines in all", lines.len()));
    }
    shown.join("\n")
}

/// Returns the column and row to click.
pub(super) fn locate(grid: &Grid, target: &Target) -> Result<(u16, u16), String> {
    let (text, index) = match *target {
        Target::Cell(x, y) if x < grid.size.width && y < grid.size.height => return Ok((x, y)),
        Target::Cell(..) => return Err("that cell is outside the screen".into()),
        Target::Text(ref text, index) => (text, index),
    };
    let in_row = |y| columns_of(grid, y, text).into_iter().map(move |x| (x, y));
    let cells: Vec<_> = (0..grid.size.height).flat_map(in_row).collect();
    match (cells.len(), index) {
        (0, _) => Err(format!("the screen does not show {text:?}")),
        (1, None) => Ok(cells[0]),
        (count, Some(index)) if index < count => Ok(cells[index]),
        (count, _) => Err(format!(
            "the screen shows {text:?} in {count} places; choose one, as in `click {text:?} 1`"
        )),
    }
}

/// Returns the columns at which a text starts in a row.
fn columns_of(grid: &Grid, y: u16, text: &str) -> Vec<u16> {
    let (mut row, mut column_of_byte) = (String::new(), Vec::new());
    for (cell, x) in grid.row(y).iter().zip(0..) {
        match grid.content(*cell) {
            Content::Char(c) => row.push(c),
            Content::Cluster(cluster) => row.push_str(cluster),
            Content::Half => {}
        }
        column_of_byte.resize(row.len(), x);
    }
    let starts = row.match_indices(text);
    starts.map(|(start, _)| column_of_byte[start]).collect()
}

#[cfg(test)]
mod tests {
    use apex_ui_model::layout::{Rect, Size};
    use apex_ui_model::theme::Role;

    use super::*;

    #[test]
    fn a_difference_is_shown_with_its_context_and_its_invisible_parts() {
        assert_eq!(
            diff("1\n2\n3\nold\n4\n", "1\n2\n3\nnew \n4\n"),
            "it differs from line 4 (- expected, + found):\n    2\n    3\n  - old\n  \
             + new (ends in a space)\n    4"
        );
        assert!(diff("a\n", "a").ends_with("  - a\n  + a (no line break)"));
        assert!(diff("a\n", "a\na\n").ends_with("    a\n  + a"));
    }

    #[test]
    fn only_missing_is_true_of_a_subject_that_does_not_exist() {
        let subject = Subject::File("a".into());
        let holds = |found, condition| check(&subject, found, &condition, "/p").is_ok();
        assert!(holds(None, Condition::Missing) && !holds(Some(""), Condition::Missing));
        assert!(!holds(None, Condition::Lacks("x".into())));
        assert!(holds(
            Some("in /p/a"),
            Condition::Is("in $PROJECT/a".into())
        ));
    }

    #[test]
    fn lines_match_parts_of_consecutive_rows() {
        let screen = "1 one  |\n2 two  |\n3 three|\n";
        assert!(has_rows(screen, "two\nthree\n") && !has_rows(screen, "one\nthree\n"));
    }

    #[test]
    fn a_click_counts_cells_and_needs_an_unambiguous_text() {
        let (width, height) = (12, 1);
        let mut grid = Grid::new(Size { width, height });
        let row = Rect {
            x: 0,
            y: 0,
            width,
            height,
        };
        grid.words(row, "日本 ab ab", Role::default());
        let find = |text: &str, index| locate(&grid, &Target::Text(text.into(), index));
        assert_eq!(find("本", None), Ok((2, 0)));
        assert_eq!(find("ab", Some(1)), Ok((8, 0)));
        assert!(find("ab", None).unwrap_err().contains("in 2 places"));
    }
}
