//! Recognizes the `Entering directory` and `Leaving directory` lines of make, ninja and others.

use alloc::string::String;

use crate::exec::error_formats::{Announcer, ErrorFormats};

const QUOTES: [char; 12] = [
    '\'', '`', '"', '‘', '’', '“', '”', '„', '«', '»', '「', '」',
];

/// A change of directory that a program prints.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Announcement<'a> {
    /// How many makes are above this one. `None` if the program never says that it leaves.
    pub(super) level: Option<u32>,
    pub(super) directory: &'a str,
    pub(super) is_entering: bool,
}

impl<'a> Announcement<'a> {
    pub(super) fn parse(formats: &ErrorFormats, line: &'a str) -> Option<Self> {
        let starts_line = |announcer: &Announcer| {
            let mut verbs = announcer.entering.iter().chain(&announcer.leaving);
            announcer.program.is_none() && verbs.any(|verb| line.starts_with(verb))
        };
        let (speaker, message) = if formats.announcers.iter().any(starts_line) {
            ("", line)
        } else {
            let (speaker, message) = line.split_once(':')?;
            (speaker.trim(), message.strip_prefix(' ')?)
        };
        if speaker.contains(' ') {
            return None;
        }
        let (program, level) = match speaker.strip_suffix(']') {
            Some(rest) => rest.rsplit_once('[')?,
            None => (speaker, "0"),
        };
        let (before, rest) = message.split_once(QUOTES)?;
        let (directory, after) = rest.rsplit_once(QUOTES)?;
        let after = after.trim();

        let is_said = |verb: &String| before.starts_with(verb) || after == verb;
        let announcers = || formats.announcers.iter().filter(|it| it.is_for(program));
        let is_entering = announcers().any(|announcer| announcer.entering.iter().any(is_said));
        if !is_entering && !announcers().any(|announcer| announcer.leaving.iter().any(is_said)) {
            return None;
        }

        let never_leaves = announcers().any(Announcer::never_leaves);
        Some(Self {
            level: (!never_leaves).then_some(level.parse().ok()?),
            directory: directory.trim_matches('\u{a0}'),
            is_entering,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quotes_and_languages_vary_but_other_messages_are_not_announcements() {
        for (line, is_entering) in [
            ("make[2]: Entering directory '/it's é'", true),
            ("gmake[2]: Leaving directory `/it's é'", false),
            ("make[2]: Verzeichnis „/it's é“ wird betreten", true),
            (
                "make[2]\u{a0}: on quitte le répertoire «\u{a0}/it's é\u{a0}»",
                false,
            ),
            ("make[2]: 进入目录“/it's é”", true),
        ] {
            let found = Announcement::parse(&ErrorFormats::built_in(), line).unwrap();
            let found = (found.level, found.directory, found.is_entering);
            assert_eq!(found, (Some(2), "/it's é", is_entering), "{line}");
        }
        for line in [
            "make: Nothing to be done for '/all'.",
            "  3 | puts(\"make: Entering directory '/a'\");",
            "log:3:make: Entering directory '/a'",
        ] {
            assert_eq!(Announcement::parse(&ErrorFormats::built_in(), line), None);
        }
    }
}
