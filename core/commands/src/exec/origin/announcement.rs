//! Recognizes the `Entering directory` and `Leaving directory` lines of make, ninja and others.

/// The words for entering and for leaving in each language of GNU make.
const VERBS: &[(&str, &str)] = &[
    ("Entering directory", "Leaving directory"),
    ("влизане в", "излизане от"),
    ("Vstupuje se", "Opouští se"),
    ("Går til", "Forlader katalog"),
    ("Går till", "Lämnar katalogen"),
    ("wird betreten", "wird verlassen"),
    ("se entra en", "se sale del"),
    ("Siirrytään", "Poistutaan"),
    ("on entre dans", "on quitte le"),
    ("Ag dul isteach", "Ag dul amach"),
    ("Ulazi se", "Izlazi se"),
    ("Memasuki", "Meninggalkan"),
    ("ingresso nella", "uscita dalla"),
    ("に入ります", "から出ます"),
    ("들어감", "나감"),
    ("wordt binnengegaan", "wordt verlaten"),
    ("Wejście do", "Opuszczenie"),
    ("a entrar na", "a sair da"),
    ("Entrando no", "Saindo do"),
    ("вход в", "выход из"),
    ("Улазим у", "Напуштам"),
    ("входимо до", "Залишаю"),
    ("Vào thư mục", "Rời khỏi"),
    ("进入目录", "离开目录"),
    ("進入目錄", "離開目錄"),
];
const QUOTES: [char; 12] = [
    '\'', '`', '"', '‘', '’', '“', '”', '„', '«', '»', '「', '」',
];

/// A change of directory that a program prints.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Announcement<'a> {
    /// Empty if the line does not name it.
    pub(super) program: &'a str,
    /// How many makes are above this one.
    pub(super) level: u32,
    pub(super) directory: &'a str,
    pub(super) is_entering: bool,
}

impl<'a> Announcement<'a> {
    pub(super) fn parse(line: &'a str) -> Option<Self> {
        let is_english = |text: &str| text.starts_with("Entering ") || text.starts_with("Leaving ");
        let (speaker, message) = if is_english(line) {
            ("", line)
        } else {
            let (speaker, message) = line.split_once(':')?;
            (speaker.trim(), message.strip_prefix(' ')?)
        };
        if speaker.contains(' ') || !(is_english(message) || speaker.contains("make")) {
            return None;
        }
        let (program, level) = match speaker.strip_suffix(']') {
            Some(rest) => rest.rsplit_once('[')?,
            None => (speaker, "0"),
        };
        let (before, rest) = message.split_once(QUOTES)?;
        let (directory, after) = rest.rsplit_once(QUOTES)?;
        let after = after.trim();
        let is_said = |verb: &str| before.starts_with(verb) || after == verb;
        let (entering, _) = VERBS
            .iter()
            .find(|(entering, leaving)| is_said(entering) || is_said(leaving))?;
        Some(Self {
            program,
            level: level.parse().ok()?,
            directory: directory.trim_matches('\u{a0}'),
            is_entering: is_said(entering),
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
            let found = Announcement::parse(line).unwrap();
            let found = (found.level, found.directory, found.is_entering);
            assert_eq!(found, (2, "/it's é", is_entering), "{line}");
        }
        for line in [
            "make: Nothing to be done for '/all'.",
            "  3 | puts(\"make: Entering directory '/a'\");",
            "log:3:make: Entering directory '/a'",
        ] {
            assert_eq!(Announcement::parse(line), None);
        }
    }
}
