//! The form in which a program prints a position, such as `{file}({line},{column}):`.

use alloc::string::String;

/// The literal texts around the placeholders of a form.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PositionForm {
    /// It may be anywhere earlier in the line, since output does not say where a name starts.
    pub before_file: String,
    /// Never empty.
    pub before_line: String,
    /// `None` if the form has no column. Output may lack the column in any case.
    pub before_column: Option<String>,
    /// It must follow the last number.
    pub after: String,
}

impl PositionForm {
    /// Reads a form with `{file}`, `{line}` and perhaps `{column}`, with text between each two.
    #[must_use]
    pub fn parse(form: &str) -> Option<Self> {
        let (before_file, rest) = form.split_once("{file}")?;
        let (before_line, rest) = rest.split_once("{line}")?;
        let (before_column, after) = rest.split_once("{column}").unzip();

        let are_separated = !before_line.is_empty() && before_column != Some("");
        are_separated.then(|| Self {
            before_file: before_file.into(),
            before_line: before_line.into(),
            before_column: before_column.map(String::from),
            after: after.unwrap_or(rest).into(),
        })
    }
}
