//! The commands that search and replace in a panel.

mod choices;
mod form;
mod inquiry;
mod panel;
mod plan;
mod rows;

use std::cell::{Cell, RefCell, RefMut};
use std::rc::Rc;

use apex_sdk::{Call, Error, Progress, Result, ask};

use self::choices::Choices;
use self::form::{Field, Form};
use self::inquiry::Findings;
use self::panel::{Kind, Review};
use self::rows::{Folds, Subject};
use crate::apply::Request;
use crate::folders::Folders;
use crate::symbols::name_at_cursor;
use crate::windows::unused_name;

/// Commands wait for the user and for searches, so they share it.
#[derive(Default)]
pub struct Reviews {
    all: RefCell<Vec<Review>>,
    /// The last one whose `Apply` skipped something. Its user is likely to search again.
    unfinished: RefCell<Option<Review>>,
    search_count: Cell<u32>,
}

/// A search to run again.
struct Revision {
    folders: Folders,
    form: Form,
    /// The field or the switch that changes first.
    part: Option<Subject>,
}

impl Revision {
    fn of(review: &Review, part: Option<Subject>) -> Self {
        Self {
            folders: review.folders.clone(),
            form: review.form(),
            part,
        }
    }
}

impl Reviews {
    /// Runs `GrepList`. `picked` is the query of a picker that the user has had open since.
    pub fn list(self: Rc<Self>, call: Call, folders: Folders, picked: Option<String>) -> Progress {
        call.spawn(async move |call| {
            require_ui(call, "Grep")?;
            let is_own = |review: &&Review| {
                (review.kind, review.owner, &review.folders)
                    == (Kind::Search, call.asked_by, &folders)
            };
            let kept = self.all.borrow().iter().find(is_own).map(Review::form);

            // The keys that were typed ahead expect a prompt, so there always is one.
            let kept = kept.filter(|_| picked.is_none());
            let suggested = picked.or_else(|| inquiry::selected_query(call));
            let suggested = suggested.or_else(|| Some(kept.as_ref()?.text.clone()));
            let title = inquiry::SEARCH_TITLE;
            let Some(query) = inquiry::ask_for_query(call, title, suggested).await? else {
                return Ok(());
            };

            // The same text again keeps the panel's other fields and its switches.
            let form = kept.filter(|form| form.text == query);
            let form = form.unwrap_or_else(|| Form::of_query(&query));
            let findings = inquiry::search(&folders, form).await?;
            self.open(call, Kind::Search, folders, findings)
        })
    }

    /// Runs `GrepReplace`.
    pub fn replace(self: Rc<Self>, call: Call, folders: Folders) -> Progress {
        call.spawn(async move |call| {
            require_ui(call, "GrepEdit and Apply")?;
            let Some(form) = inquiry::ask_what_to_replace(call).await? else {
                return Ok(());
            };
            let Some(form) = inquiry::ask_for_field(call, form, Field::Replace).await? else {
                return Ok(());
            };

            self.propose_replacement(call, folders, form).await
        })
    }

    /// Runs `GrepRename`, a replacement of the word at the cursor.
    pub fn rename(self: Rc<Self>, call: Call, folders: Folders) -> Progress {
        call.spawn(async move |call| {
            require_ui(call, "GrepEdit and Apply")?;
            let old = name_at_cursor(call)?;
            let title = format!("Without a language server, replace the word {old} with");
            let new = match call.arguments() {
                "" => ask::text(call, &title, &old).await?,
                given => Some(given.into()),
            };

            match new {
                Some(new) if !new.is_empty() && new != old => {
                    let form = Form::of_word(old, new);
                    self.propose_replacement(call, folders, form).await
                }
                _ => Ok(()),
            }
        })
    }

    /// The panel opens even without a match. Otherwise its keys, typed ahead, would edit the file.
    async fn propose_replacement(&self, call: &Call, folders: Folders, form: Form) -> Result {
        let findings = inquiry::search(&folders, form).await?;
        self.open(call, Kind::Replace, folders, findings)
    }

    /// Runs a command that belongs to an open panel.
    pub fn command(self: Rc<Self>, call: Call) -> Progress {
        call.spawn(async move |call| {
            let Some(Revision {
                folders,
                mut form,
                part,
            }) = self.act(call)?
            else {
                return Ok(());
            };
            match part {
                Some(Subject::Field(field)) => {
                    let Some(changed) = inquiry::ask_for_field(call, form, field).await? else {
                        return Ok(());
                    };
                    form = changed;
                }
                Some(Subject::Switch(switch)) => form.toggle(switch),
                _ => {}
            }

            let findings = inquiry::search(&folders, form).await?;
            let mut review = self.review(call)?;
            review.revise(findings, self.next_serial());
            review.open(call, !matches!(part, Some(Subject::Switch(_))))
        })
    }

    /// Returns what an `Apply` should change, if it was run in a panel.
    pub fn request(&self, call: &Call) -> Option<Result<Request>> {
        self.review(call).ok().map(|review| review.request())
    }

    /// Closes a panel after its `Apply`.
    pub fn close(&self, name: &str, has_skipped: bool) -> Result {
        let mut all = self.all.borrow_mut();
        let Some(review) = all.extract_if(.., |review| review.name == name).next() else {
            return Ok(());
        };

        let result = review.close();
        self.unfinished.replace(has_skipped.then_some(review));
        result
    }

    /// Forgets the results of the panels that the user has closed.
    pub fn forget_closed(&self) -> Result {
        let mut all = self.all.borrow_mut();
        let mut closed = all.extract_if(.., Review::is_closed);
        closed.try_for_each(|review| review.close())
    }

    /// Carries out a command, or returns the search that it has to run again.
    fn act(&self, call: &Call) -> Result<Option<Revision>> {
        let mut review = self.review(call)?;
        let is_of_form = |part: &Subject| matches!(part, Subject::Field(_) | Subject::Switch(_));
        let named = Subject::parse(call.arguments(), review.serial).filter(is_of_form);
        let is_check = call.name() == "LeaveOut";

        match (call.arguments(), named.or(review.subject(call))) {
            ("--show", _) => review.follow(call)?,
            ("--cancel", _) => review.close()?,
            ("toggle", Some(subject)) => review.fold(subject)?,
            ("again", _) => return Ok(Some(Revision::of(&review, None))),
            (_, part @ Some(Subject::Switch(_))) => return Ok(Some(Revision::of(&review, part))),
            (_, part @ Some(Subject::Field(_))) if !is_check => {
                return Ok(Some(Revision::of(&review, part)));
            }
            _ if is_check => review.leave_out(call)?,
            (_, Some(subject)) => review.activate(call, subject)?,
            (_, None) => return Err(Error::failed("there is no match here; move to one")),
        }
        Ok(None)
    }

    fn review(&self, call: &Call) -> Result<RefMut<'_, Review>> {
        let found = RefMut::filter_map(self.all.borrow_mut(), |all| {
            all.iter_mut().find(|review| review.has(call))
        });
        found.map_err(|_| Error::failed("there is no search here; choose `GrepList`"))
    }

    /// Shows findings in place of their UI's last ones of that kind. Other UIs keep theirs.
    fn open(&self, call: &Call, kind: Kind, folders: Folders, mut findings: Findings) -> Result {
        let mut all = self.all.borrow_mut();
        let is_over = |old: &mut Review| (old.kind, old.owner) == (kind, call.asked_by);
        let over = Vec::from_iter(all.extract_if(.., is_over));

        let is_used = |name: &str| all.iter().any(|other| other.name == name);
        let name = unused_name(&folders.absolute(kind.suffix()), is_used);
        let mut elsewhere = over.iter().filter(|old| old.name != name);
        elsewhere.try_for_each(Review::close)?;

        // A search for the same text continues the old one, with its ticks.
        let is_same = |old: &Review| {
            (old.owner, &old.folders) == (call.asked_by, &folders)
                && old.findings.form.text == findings.form.text
        };
        let unfinished = self.unfinished.borrow_mut().take_if(|old| is_same(old));
        let has_lost_ticks = over.is_empty() && panel::had_ticks(&name, &findings.form);
        let (choices, findings) = match over.into_iter().find(is_same).or(unfinished) {
            Some(mut old) => {
                old.revise(findings, old.serial);
                (old.choices, old.findings)
            }
            None => {
                if has_lost_ticks {
                    findings.plan.doubt_all();
                }
                (Choices::default(), findings)
            }
        };

        let review = Review {
            name,
            kind,
            folders,
            owner: call.asked_by,
            findings,
            choices,
            serial: self.next_serial(),
            folds: Folds::new(kind == Kind::Search),
            has_opened: false,
        };
        let result = review.open(call, true);
        all.push(review);
        result
    }

    fn next_serial(&self) -> u32 {
        self.search_count.replace(self.search_count.get() + 1)
    }
}

fn require_ui(call: &Call, alternative: &str) -> Result {
    if call.is_interactive() {
        return Ok(());
    }
    let name = call.name();
    Err(Error::failed(format!(
        "{name} needs a UI; in a script, use {alternative}"
    )))
}
