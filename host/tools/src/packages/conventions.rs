//! A package's build commands, forms of errors and signs of formatters.

use std::collections::BTreeMap;

use apex_config::conventions;
use apex_replica::settings::conventions::{Field, SEPARATOR, Topic};
use toml::Table;

/// A table such as `[builder.NAME]`, with each value as the text of a setting.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct PackagedConvention {
    topic: Topic,
    name: String,
    fields: BTreeMap<Field, String>,
}

impl PackagedConvention {
    pub(super) fn parse(topic: Topic, name: String, table: &Table) -> Result<Self, String> {
        let header = format!("[{}.{name}]", topic.key());
        let located = |why: String| format!("{header}: {why}");

        let mut fields = BTreeMap::new();
        for (key, value) in table {
            let field = conventions::field(topic, key).map_err(located)?;
            let text = conventions::text_of(value)
                .ok_or_else(|| located(format!("write {key} as a string, a list or a boolean")))?;
            if let Some(why) = field.mistake(&text) {
                return Err(located(why));
            }
            fields.insert(field, text);
        }

        // With these, the question can say what runs and what is read, even if the table changes
        // one that is defined elsewhere.
        let required: &[Field] = match topic {
            Topic::Builder => &[Field::Command, Field::Files],
            Topic::Errors => &[],
            Topic::FormatterSign => &[Field::Formatter, Field::Files],
        };
        let is_missing = |field: &&Field| fields.get(*field).is_none_or(String::is_empty);
        if let Some(field) = required.iter().find(is_missing) {
            return Err(located(format!("`{}` is missing; add it", field.key())));
        }

        Ok(Self {
            topic,
            name,
            fields,
        })
    }

    /// Returns each value with the key of the setting that would override it.
    pub(crate) fn settings(&self) -> impl Iterator<Item = (String, &str)> {
        self.fields.iter().map(|(field, value)| {
            let key = format!("{}.{}.{}", self.topic.key(), self.name, field.key());
            (key, value.as_str())
        })
    }

    /// Returns its line in the question.
    pub(super) fn describe(&self) -> String {
        let text = |field: Field| self.fields.get(&field).map_or("", String::as_str);
        let files = text(Field::Files).replace(SEPARATOR, "` or `");
        match self.topic {
            Topic::Builder => format!(
                "Run `{}` to build a directory with `{files}`, only in trusted projects",
                text(Field::Command)
            ),
            Topic::Errors => format!("Recognize the errors of {} in output", self.name),
            Topic::FormatterSign => format!(
                "Read `{files}` to tell whether a project uses the formatter {}",
                text(Field::Formatter)
            ),
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::packages::manifest::Manifest;

    fn describe(tables: &str) -> Result<Vec<String>, String> {
        let text = format!("id = 'a.b'\nversion = '1'\nsummary = 'A.'\n{tables}");
        let manifest = Manifest::parse(&text).map_err(|why| why.to_string())?;
        Ok(manifest.data.describe())
    }

    #[test]
    fn the_question_names_the_commands_and_the_files() {
        let tables = "builder.a = { files = ['x', 'y'], command = 'a make' }\n\
                      errors.a.positions = ['{file}@{line}']\n\
                      formatter-sign.a = { formatter = 'afmt', files = ['z'] }";
        assert_eq!(
            describe(tables).unwrap(),
            [
                "Run `a make` to build a directory with `x` or `y`, only in trusted projects",
                "Recognize the errors of a in output",
                "Read `z` to tell whether a project uses the formatter afmt",
            ]
        );
    }

    #[test]
    fn a_mistake_names_its_table_and_the_remedy() {
        for (line, words) in [
            ("builder.a.files = ['x']", "`command` is missing"),
            ("builder.a.comand = 'x'", "did you mean command?"),
            ("builder.a.command = ['x', 'y']", "one line"),
            ("formatter-sign.a.files = ['../x']", "without a directory"),
            ("errors.a.positions = ['{file}{line}']", "a form such as"),
            ("errors.a.relative-to = 'home'", "cargo-workspace"),
            ("errors.a.lines = [1]", "a string"),
        ] {
            let why = describe(line).unwrap_err();
            assert!(why.contains(".a]: ") && why.contains(words), "{why}");
        }
    }
}
