//! Keeps the decorations of visible files up to date.
//!
//! A file's staged version is fetched when the file is first shown or the user saves it, and when
//! apex reports a change to its repository. A clean filter is a program, so it does not run at
//! every pause in typing, but after a delay. Otherwise a pause paints only the stretch around the
//! edits.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use std::time::Instant;

use apex_sdk::decorations::Button;
use apex_sdk::drawing::Options;
use apex_sdk::identity::is_role_taken;
use apex_sdk::types::Edited;
use apex_sdk::{
    BufferId, BufferInfo, ErrorKind, Event, Layer, Level, Result, SaveCause, decorations, log,
    repository, session, timers, viewports,
};

use crate::blame::Annotations;
use crate::conflict::Conflict;
use crate::file::{self, File};
use crate::guide::Guide;
use crate::index::{self, Baseline};
use crate::repainting::Painted;
use crate::tasks::Task;
use crate::text::comparison::Comparison;
use crate::text::hunks::Ranges;
use crate::text::lines::Lines;
use crate::watcher::poll_interval;

use crate::{conflict, offers, paint, question};

const LAYERS: [&str; 4] = ["git", "inline", "conflicts", "blame"];
const BUTTON_LAYER: &str = "conflict-buttons";
const BELOW_OTHER_SIGNS: Options = Options {
    within: None,
    ui: 0,
    priority: -10,
};
const FETCH_COUNT_MAX: usize = 4;
/// The most hidden files that keep their baseline, so that going back to one runs no git.
const HIDDEN_COUNT_MAX: usize = 32;
/// Every other timer here starts fetches, and has its delay as its tag.
const PAINT_TIMER: u64 = 0;
/// The pause in typing after which a file is painted. A long file waits for a longer pause if all
/// of it must be compared.
const PAINT_DELAY_MS: u64 = 80;
const PAINT_DELAY_MAX_MS: u64 = 1000;
const CHARS_PER_DELAY_MS: u64 = 2000;
/// Limits how often git runs while a rebase or the like keeps changing the repository.
const CHANGE_DELAY_MS: u64 = 100;
/// The delay before a filter runs again, and before another attempt after a limit was reached.
const RETRY_DELAY_MS: u64 = 2000;

/// When a file's baseline is fetched next, from the earliest to the latest.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
enum Schedule {
    #[default]
    Now,
    /// Within this many milliseconds.
    Within(u64),
    OnChange,
}

/// The decorations that the user has turned on for a file.
#[derive(Default)]
pub struct Extras {
    pub has_inline_diff: bool,
    pub blame: Option<Annotations>,
}

#[derive(Default)]
struct Shown {
    baseline: Option<Baseline>,
    /// The file of the last fetch, if only a change to the repository can give it another result.
    fetched: Option<File>,
    is_watched: bool,
    /// When the running fetch began, if no watch will tell when the next is needed.
    polled_at: Option<Instant>,
    fetch: Schedule,
    fetching: Task<Result<Baseline>>,
    blaming: Task<Result<Annotations>>,
    guide: Guide,
    is_painted: bool,
    /// The buffer's length when all of it was last painted.
    length: u64,
    /// Present while the surroundings of an edit can be painted alone.
    painted: Option<Painted>,
    /// Whether each of [`LAYERS`] has items.
    has_layer: [bool; LAYERS.len()],
    has_buttons: bool,
    /// Whether any ever had.
    was_marked: bool,
    /// Whether another tool marks this file. Only its [`Extras`] are shown then.
    is_displaced: bool,
}

#[derive(Default)]
pub struct Marks {
    shown: BTreeMap<BufferId, Shown>,
    /// The files whose repository has not changed since they were hidden, the latest last.
    hidden: Vec<(BufferId, Shown)>,
    extras: BTreeMap<BufferId, Extras>,
    /// Buffers that are painted when typing pauses.
    edited: BTreeSet<BufferId>,
    /// Those that the next flush paints, when all edits of the batch have arrived.
    paused: BTreeSet<BufferId>,
    /// The delays whose timer is running.
    delays: BTreeSet<u64>,
}

impl Marks {
    /// Returns the version that a buffer's marks refer to.
    pub fn baseline(&self, buffer: BufferId) -> Option<Baseline> {
        self.shown.get(&buffer)?.baseline.clone()
    }

    /// Returns the hunks that a buffer's marks show. `None` stands for those of a whole comparison.
    pub fn hunks(&mut self, buffer: &BufferInfo, baseline: &Baseline) -> Option<Vec<Ranges>> {
        self.paint_edits(buffer.id);
        let painted = self.shown.get(&buffer.id)?.painted.as_ref()?;
        painted.hunks(buffer.version, baseline).map(Vec::from)
    }

    /// Lets the fetch that a command is about to make stand for the one that is due.
    pub fn expect_baseline(&mut self, buffer: BufferId) {
        let has_blame = self.has_blame(buffer);
        if let Some(shown) = self.shown.get_mut(&buffer)
            && shown.fetched.is_some()
            && !has_blame
            && repository::watch(buffer).is_ok()
        {
            shown.fetch = Schedule::OnChange;
            shown.fetching = Task::default();
        }
    }

    /// Shows a baseline that a command has fetched, so that the user's next key finds it.
    pub fn adopt(&mut self, buffer: BufferId, baseline: Result<Baseline>) {
        self.take_hidden(buffer);
        if let Some(shown) = self.shown.get_mut(&buffer) {
            shown.receive(baseline);
            // The running fetch may have read an older index.
            if std::mem::take(&mut shown.fetching).is_running() {
                shown.fetch = Schedule::Now;
            }
        }
    }

    /// Returns a buffer's extras, and paints it again afterwards.
    pub fn extras(&mut self, buffer: BufferId) -> &mut Extras {
        self.repaint(buffer);
        self.extras.entry(buffer).or_default()
    }

    /// Starts and stops following buffers as they are shown and hidden.
    pub fn update_visible(&mut self) {
        let visible: BTreeSet<_> = viewports::visible()
            .iter()
            .map(|view| view.buffer)
            .collect();
        let is_hidden = |buffer: &BufferId, _: &mut Shown| !visible.contains(buffer);
        for (buffer, shown) in Vec::from_iter(self.shown.extract_if(.., is_hidden)) {
            self.hide(buffer, shown);
        }

        for buffer in visible {
            if !self.shown.contains_key(&buffer) {
                let shown = self.take_hidden(buffer).unwrap_or_default();
                self.shown.insert(buffer, shown);
                self.review(buffer);
            }
        }
    }

    /// Outside a repository, only the conflicts that a file was found with are kept up to date.
    pub fn wants_edits(&self, buffer: BufferId) -> bool {
        let shown = self.shown.get(&buffer);
        shown.is_some_and(|it| it.baseline.is_some() || it.was_marked)
    }

    pub fn handle(&mut self, event: &Rc<Event>) -> Result {
        for (buffer, shown) in &mut self.shown {
            if let Some(result) = shown.fetching.handle(event) {
                shown.receive(result);
            }
            if shown.guide.handle(event) {
                shown.is_painted = false;
            }
            if let Some(Ok(new)) = shown.blaming.handle(event)
                && let Some(old) = self.extras.get_mut(buffer).and_then(|it| it.blame.as_mut())
            {
                (*old, shown.is_painted) = (new, false);
            }
        }
        match &**event {
            Event::Viewports => self.update_visible(),
            Event::Closed(buffer) => {
                self.extras.remove(buffer);
                self.update_visible();
                if self.take_hidden(*buffer).is_some() {
                    repository::unwatch(*buffer);
                }
            }
            Event::Reset(buffer) => self.refresh(*buffer),
            Event::BufferSetting(id) => {
                if let Some(shown) = self.shown.get(id)
                    && let Ok(buffer) = session::buffer(*id)
                    && shown.is_displaced != is_displaced(&buffer)
                {
                    self.refresh(*id);
                }
            }
            Event::Named(named) => self.refresh(named.buffer),
            Event::Saved(saved) => {
                // On a network file system, no watch reports a change from another machine.
                if saved.cause() == SaveCause::User
                    && let Some(shown) = self.shown.get_mut(&saved.buffer)
                {
                    shown.fetched = None;
                }
                self.refresh(saved.buffer);
            }
            Event::Edited(edit) => self.edit(edit)?,
            Event::Timer(PAINT_TIMER) => self.paused.append(&mut self.edited),
            Event::Timer(delay_ms) if self.delays.remove(delay_ms) => {
                let is_due = |shown: &&mut Shown| shown.fetch == Schedule::Within(*delay_ms);
                for shown in self.shown.values_mut().filter(is_due) {
                    shown.fetch = Schedule::Now;
                }
            }
            Event::Repository(buffer) => {
                self.take_hidden(*buffer);
                self.shown
                    .entry(*buffer)
                    .and_modify(|shown| shown.fetch_within(CHANGE_DELAY_MS));
            }
            _ => {}
        }
        Ok(())
    }

    pub fn flush(&mut self) -> Result {
        for buffer in std::mem::take(&mut self.paused) {
            self.paint_edits(buffer);
        }

        let mut result = Ok(());
        let fetching = self.shown.values().filter(|it| it.fetching.is_running());
        let (mut fetch_count, none) = (fetching.count(), Extras::default());
        for (&buffer, shown) in &mut self.shown {
            let extras = self.extras.get(&buffer).unwrap_or(&none);
            if shown.fetch == Schedule::Now
                && fetch_count < FETCH_COUNT_MAX
                && !shown.fetching.is_running()
            {
                shown.start_fetch(buffer, extras);
                fetch_count += usize::from(shown.fetching.is_running());
            }
            if !std::mem::replace(&mut shown.is_painted, true) {
                result = result.and(shown.paint(buffer, extras));
            }
            if let Schedule::Within(delay_ms) = shown.fetch
                && !self.delays.contains(&delay_ms)
            {
                timers::set(delay_ms, delay_ms)?;
                self.delays.insert(delay_ms);
            }
        }
        result
    }

    fn edit(&mut self, edit: &Edited) -> Result {
        let Some(shown) = self.shown.get_mut(&edit.buffer) else {
            return Ok(());
        };
        shown.painted = shown.painted.take().and_then(|old| old.edited(edit));
        shown.guide.edited(edit);

        self.edited.insert(edit.buffer);
        // Output that streams into another window must not postpone the marks for ever.
        if self.edited.len() == 1 {
            let extra_ms = match shown.painted {
                Some(_) => 0,
                None => shown.length / CHARS_PER_DELAY_MS,
            };
            let delay_ms = PAINT_DELAY_MAX_MS.min(PAINT_DELAY_MS + extra_ms);
            timers::set(delay_ms, PAINT_TIMER)?;
        }
        Ok(())
    }

    /// Paints the surroundings of a buffer's edits, or else has a flush paint all of it.
    fn paint_edits(&mut self, buffer: BufferId) {
        let none = Extras::default();
        let extras = self.extras.get(&buffer).unwrap_or(&none);
        if let Some(shown) = self.shown.get_mut(&buffer)
            && shown.is_painted
            && shown.patch(buffer, extras).is_none()
        {
            shown.is_painted = false;
        }
    }

    fn hide(&mut self, buffer: BufferId, mut shown: Shown) {
        // This fails for a closed buffer, which has no decorations anyway.
        shown.show(buffer, 0, Default::default()).ok();
        shown.show_buttons(buffer, 0, &[]).ok();
        shown.painted = None;

        let is_busy = shown.fetching.is_running() || shown.guide.is_reading();
        let is_settled = shown.fetch == Schedule::OnChange && !is_busy;
        if is_settled && shown.fetched.is_some() {
            shown.blaming = Task::default();
            self.hidden.push((buffer, shown));
        } else if shown.is_watched {
            repository::unwatch(buffer);
        }

        if self.hidden.len() > HIDDEN_COUNT_MAX {
            let (oldest, _) = self.hidden.remove(0);
            repository::unwatch(oldest);
        }
    }

    fn take_hidden(&mut self, buffer: BufferId) -> Option<Shown> {
        let index = self.hidden.iter().position(|(id, _)| *id == buffer)?;
        Some(self.hidden.remove(index).1)
    }

    fn refresh(&mut self, buffer: BufferId) {
        self.update_visible();
        self.review(buffer);
    }

    /// Paints a buffer again, and fetches its baseline unless that is known to be the same.
    fn review(&mut self, id: BufferId) {
        // Blame is about the file on disk.
        let has_blame = self.has_blame(id);
        let Some(shown) = self.shown.get_mut(&id) else {
            return;
        };
        shown.is_painted = false;

        let is_same = session::buffer(id).is_ok_and(|buffer| {
            let is_same_file = File::of(&buffer).is_ok_and(|file| shown.fetched == Some(file));
            is_same_file && shown.is_displaced == is_displaced(&buffer)
        });
        if !is_same || has_blame {
            shown.fetch = Schedule::Now;
        }
    }

    fn has_blame(&self, buffer: BufferId) -> bool {
        let extras = self.extras.get(&buffer);
        extras.is_some_and(|extras| extras.blame.is_some())
    }

    fn repaint(&mut self, buffer: BufferId) {
        if let Some(shown) = self.shown.get_mut(&buffer) {
            shown.is_painted = false;
        }
    }
}

impl Shown {
    fn start_fetch(&mut self, id: BufferId, extras: &Extras) {
        self.fetch = Schedule::OnChange;
        self.fetched = None;
        let Some(buffer) = session::buffer(id).ok().filter(BufferInfo::is_file) else {
            self.baseline = None;
            return;
        };
        // The watch comes first, so that no change is missed. If it fails for any reason but a
        // limit, the fetch fails too.
        self.is_watched = true;
        let must_poll = repository::watch(id).is_err_and(|error| error.kind() == ErrorKind::Limit);
        self.polled_at = must_poll.then(Instant::now);

        let was_displaced = std::mem::replace(&mut self.is_displaced, is_displaced(&buffer));
        self.is_painted &= was_displaced == self.is_displaced;
        if self.is_displaced && !extras.has_inline_diff && extras.blame.is_none() {
            self.baseline = None;
            return;
        }

        self.fetched = File::of(&buffer).ok();
        if let Some(result) = self
            .fetching
            .start(index::fetch_for_marks(id, self.baseline.clone()))
        {
            self.receive(result);
        }
        if extras.blame.is_some()
            && let Ok(file) = File::of(&buffer)
        {
            self.blaming.start(Annotations::fetch(file));
        }
    }

    fn fetch_within(&mut self, delay_ms: u64) {
        self.fetch = self.fetch.min(Schedule::Within(delay_ms));
    }

    fn receive(&mut self, result: Result<Baseline>) {
        if let Some(polled_at) = self.polled_at.take() {
            // Whole steps let files share their timers.
            let interval_ms = poll_interval(polled_at.elapsed()).as_millis() as u64;
            self.fetch_within(interval_ms.next_multiple_of(RETRY_DELAY_MS));
        }

        match &result {
            Err(error) if error.kind() == ErrorKind::Limit => self.fetch_within(RETRY_DELAY_MS),
            Err(error) if error.kind() == ErrorKind::Failed => log(Level::Debug, &error.message),
            _ => {}
        }

        // A filter depends on the text. An untracked file stays so until the index changes.
        let is_lasting = match &result {
            Ok(baseline) => baseline.staged.entry.attributes.filter.is_none(),
            Err(error) => error.kind() == ErrorKind::NotFound,
        };
        if !is_lasting {
            self.fetched = None;
        }

        let baseline = result.ok();
        self.is_painted &= baseline == self.baseline;
        self.guide.refresh(baseline.as_ref());
        self.baseline = baseline;
    }

    /// Returns `None` if the whole file must be painted instead.
    fn patch(&mut self, id: BufferId, extras: &Extras) -> Option<()> {
        let mut painted = self.painted.take()?;
        let buffer = session::buffer(id).ok()?;
        let blame = extras.blame.as_ref();
        let patches = painted.repaint(&buffer, buffer.version, extras.has_inline_diff, blame)?;

        let signs = if self.is_displaced {
            None
        } else {
            patches.signs
        };
        let layers = [signs, patches.inline_diff, None, patches.blame];
        for ((name, patch), has_items) in LAYERS.iter().zip(layers).zip(&mut self.has_layer) {
            let Some((span, layer)) = patch else {
                continue;
            };
            let options = Options {
                within: Some(span),
                ..BELOW_OTHER_SIGNS
            };
            layer.draw(id, buffer.version, name, options).ok()?;
            *has_items = true;
        }

        self.painted = Some(painted);
        Some(())
    }

    fn paint(&mut self, id: BufferId, extras: &Extras) -> Result {
        self.painted = None;
        let buffer = session::buffer(id)?;
        self.length = buffer.length;
        if self
            .baseline
            .as_ref()
            .is_some_and(|it| !it.is_current(&buffer))
        {
            // The old marks move with the text until the filter has run again.
            self.fetch_within(RETRY_DELAY_MS);
            return Ok(());
        }

        // A file that is too large to read has no decorations.
        let text = match buffer.is_file() {
            true => file::read(&buffer).ok(),
            false => None,
        };
        let Some(text) = text else {
            self.show_buttons(id, buffer.version, &[])?;
            return self.show(id, buffer.version, Default::default());
        };

        let conflicts = match self.is_displaced {
            true => Vec::new(),
            false => conflict::find(&text),
        };
        let (layers, painted) = self.layers(&buffer, &text, extras, &conflicts);
        let buttons = self.buttons(&buffer, &text, &conflicts);
        self.show_buttons(id, buffer.version, &buttons)?;
        self.show(id, buffer.version, layers)?;
        self.was_marked |= self.has_layer.contains(&true);
        if !self.guide.is_active() {
            self.painted = painted;
        }
        Ok(())
    }

    /// Returns the contents of [`LAYERS`], and what is needed to patch them.
    fn layers(
        &self,
        buffer: &BufferInfo,
        text: &str,
        extras: &Extras,
        conflicts: &[Conflict],
    ) -> ([Layer; LAYERS.len()], Option<Painted>) {
        let [mut signs, mut inline, mut blame] = Default::default();
        let mut unblamed = None;
        if let Some(annotations) = &extras.blame {
            let hunks = annotations.hunks(annotations.all_lines(), text);
            let labels = annotations.labels_after(annotations.all_lines(), &hunks);
            blame = paint::blame(text, 0, 0, &labels);
            unblamed = Some(hunks);
        }

        let mut painted = None;
        if let Some(baseline) = &self.baseline
            && let Ok(texts) = baseline.texts(buffer, text)
        {
            let hunks = Lines::new(texts.staged, &texts.cleaned).hunks;
            let comparison = Comparison::with_hunks(&texts, hunks.clone());
            signs = paint::signs(&comparison, &baseline.staged_hunks);
            if extras.has_inline_diff {
                inline = paint::inline_diff(&comparison);
            }
            painted = Painted::new(baseline, text, buffer.version, hunks, unblamed);
        }

        if self.is_displaced {
            return ([Layer::default(), inline, Layer::default(), blame], painted);
        }
        let conflicts = offers::conflicts(conflicts, self.guide.operation(), !question::is_acme());
        ([signs, inline, conflicts, blame], painted)
    }

    fn buttons(&mut self, buffer: &BufferInfo, text: &str, conflicts: &[Conflict]) -> Vec<Button> {
        if self.is_displaced {
            return Vec::new();
        }

        let mut buttons = offers::conflict_buttons(conflicts);
        let offer = self
            .guide
            .offer(buffer, text, conflicts, self.baseline.as_ref());
        let has_menu = !question::is_acme();
        buttons.extend(offer.map(|(step, place)| offers::next_step(step, place, has_menu)));
        buttons
    }

    fn show_buttons(&mut self, buffer: BufferId, version: u64, buttons: &[Button]) -> Result {
        let had_buttons = std::mem::replace(&mut self.has_buttons, !buttons.is_empty());
        if self.has_buttons {
            decorations::set_buttons(buffer, version, BUTTON_LAYER, buttons)?;
        } else if had_buttons {
            decorations::clear(buffer, BUTTON_LAYER)?;
        }
        Ok(())
    }

    fn show(&mut self, buffer: BufferId, version: u64, layers: [Layer; LAYERS.len()]) -> Result {
        for ((name, layer), has_items) in LAYERS.iter().zip(layers).zip(&mut self.has_layer) {
            if layer != Layer::default() {
                layer.draw(buffer, version, name, BELOW_OTHER_SIGNS)?;
                *has_items = true;
            } else if std::mem::take(has_items) {
                decorations::clear(buffer, name)?;
            }
        }
        Ok(())
    }
}

fn is_displaced(buffer: &BufferInfo) -> bool {
    buffer.is_file() && is_role_taken(&buffer.settings().unwrap_or_default(), "version-control")
}
