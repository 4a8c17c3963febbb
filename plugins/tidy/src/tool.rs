//! Reads each saved file, and proposes the fixes that [`crate::rules`] finds.

use std::collections::BTreeMap;

use apex_sdk::identity::own_key;
use apex_sdk::proposals::{Change, Edit};
use apex_sdk::{
    BufferId, BufferInfo, Event, Level, Progress, Result, Save, SaveHook, Span, Splice, Tool, desk,
    log,
};
use formatting::{exempt, scope};

use crate::policy::{self, Sniffer};
use crate::rules::{Fix, Rules, Scan, Settings};
use crate::strings::Syntax;

const HOOK_ORDER: u32 = 100;
/// A longer text would exceed the time limit of a call.
const CHAR_COUNT_MAX: u64 = 32 << 20;
/// A text that is searched for strings must fit into the tool's memory.
const SEARCHED_CHAR_COUNT_MAX: u64 = 2 << 20;
/// A larger change is too much of a surprise for a save.
const FIX_COUNT_MAX: usize = 50_000;

#[derive(Default)]
pub struct Tidy {
    hook: SaveHook,
    /// The saves of the current batch that missed the hook. Only a buffer's last one counts.
    written: BTreeMap<BufferId, Save>,
    undecided: BTreeMap<u64, Save>,
}

impl Tool for Tidy {
    const FOLLOW: &[&str] = &["buffer:*"];

    fn start(&mut self) -> Result {
        self.hook.register(HOOK_ORDER);
        Ok(())
    }

    fn before_put(&mut self, _put: u64, buffer: BufferId) -> Result<Progress> {
        if let Err(error) = self.hook.before(buffer).and_then(|save| self.tidy(save)) {
            warn(&format!("a file was not tidied: {}", error.message));
        }
        Ok(Progress::Done)
    }

    fn wants_edits(&self, _buffer: apex_sdk::BufferId) -> bool {
        false
    }

    fn event(&mut self, event: Event) -> Result {
        match event {
            Event::Saved(saved) => {
                let save = self.hook.after(saved);
                self.written.extend(save.map(|save| (save.buffer, save)));
            }
            Event::Decided(id, outcome) => match (self.undecided.remove(&id), outcome) {
                (Some(save), Err(error)) if error.is_outdated() => log_outdated(&save),
                (Some(Save { path, .. }), Err(error)) => {
                    warn(&format!("{path} was not tidied: {}", error.message));
                }
                _ => {}
            },
            _ => {}
        }
        Ok(())
    }

    fn flush(&mut self) -> Result {
        // A failure must not skip the remaining files.
        let mut result = Ok(());
        while let Some((_, save)) = self.written.pop_first() {
            result = result.and(self.tidy(save));
        }
        result
    }
}

impl Tidy {
    fn tidy(&mut self, save: Save) -> Result {
        let rules = Rules::of(&save.path, &user_settings());
        if rules.are_off() || self.undecided.values().any(|other| *other == save) {
            return Ok(());
        }
        let fixes = match save.current()? {
            Some(buffer) if buffer.version == save.version => find_fixes(&buffer, rules)?,
            Some(_) => {
                log_outdated(&save);
                return Ok(());
            }
            None => return Ok(()),
        };
        if fixes.is_empty() {
            return Ok(());
        }
        let splice = |Fix { q0, q1, text }| Splice {
            at: Span { q0, q1 },
            text: text.into(),
        };
        let id = save.amend(Change::Edit(Edit {
            buffer: save.buffer,
            base: save.version,
            splices: fixes.into_iter().map(splice).collect(),
        }))?;
        self.undecided.insert(id, save);
        Ok(())
    }
}

/// Returns no fixes for a file that must be left alone, and reports why if that is unexpected.
fn find_fixes(buffer: &BufferInfo, rules: Rules) -> Result<Vec<Fix>> {
    let (path, length) = (&buffer.name, buffer.length);
    let refuse = |reason: String| {
        warn(&format!("{path} {reason}"));
        Ok(Vec::new())
    };
    let settings = buffer.settings()?;
    let rules = policy::restrict(rules, path, &settings);
    if rules.are_off() || exempt::has_template_name(path, &settings) {
        return Ok(Vec::new());
    }
    if let Some(error) = settings.get("project.error") {
        return refuse(format!("was not tidied: {error}"));
    }
    if length > CHAR_COUNT_MAX {
        return refuse(format!("is too long to tidy: {length} characters"));
    }
    let (mut scan, mut sniffer) = (Scan::new(rules), Sniffer::new(path));
    scan.first_line_ending = policy::first_line_ending(&settings);
    for chunk in buffer.chunks() {
        let chunk = chunk?;
        sniffer.feed(&chunk);
        if sniffer.is_data() {
            log(
                Level::Info,
                &format!("skipped {path}: its whitespace is data"),
            );
            return Ok(Vec::new());
        }
        if exempt::has_conflict_marker(&chunk) {
            log(
                Level::Info,
                &format!("skipped {path}: it has conflict markers"),
            );
            return Ok(Vec::new());
        }
        scan.feed(&chunk);
        if scan.count() > FIX_COUNT_MAX {
            break;
        }
    }
    let mut fixes = scan.finish();
    if fixes.len() > FIX_COUNT_MAX {
        return refuse(format!(
            "has too many lines to tidy: more than {FIX_COUNT_MAX}"
        ));
    }

    if fixes.iter().any(Fix::removes_blanks)
        && let Some(syntax) = Syntax::of(&settings)
    {
        if length > SEARCHED_CHAR_COUNT_MAX {
            return refuse(format!("is too long to tidy: {length} characters"));
        }
        let text = buffer.chunks().collect::<Result<String>>()?;
        let strings = syntax.long_strings(&text);
        fixes.retain(|fix| !fix.removes_blanks_in(&strings));
    }

    let typing = scope::typing_lines(&settings);
    if !typing.is_empty() {
        fixes.retain(|&Fix { q0, q1, .. }| {
            let lines = scope::lines_at(buffer.id, Span { q0, q1 });
            lines.is_ok_and(|lines| typing.range(lines).next().is_none())
        });
    }
    Ok(fixes)
}

fn user_settings() -> Settings {
    let value = |key| desk::setting(&own_key("tidy", key)).unwrap_or_default();
    Settings {
        off: value("off"),
        keep_blanks: value("keep-blanks"),
        keep_eof: value("keep-eof"),
    }
}

/// Typing after a save is normal, so it is not worth a notice.
fn log_outdated(Save { path, .. }: &Save) {
    let line = format!("{path} was changed again before it was tidied; the next save will do it");
    log(Level::Info, &line);
}

fn warn(message: &str) {
    log(Level::Warning, message);
    if let Err(error) = desk::notify(Level::Warning as u32, message) {
        log(
            Level::Warning,
            &format!("cannot show a notice: {}", error.message),
        );
    }
}
