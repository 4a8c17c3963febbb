//! The unsaved buffers of the other sessions.

use std::collections::BTreeSet;

use apex_replica::protocol::event::Topic;
use apex_replica::protocol::projects::{MAIN_SESSION, UnsavedElsewhere};
use apex_replica::replica::client::ClientEvent;

use super::geometry::catalog::last_component;
use super::session::{Asked, Session};

#[derive(Debug, Default)]
pub(crate) struct Neighbours {
    /// Whether other sessions are known to exist. The first keys then wait for the list of their
    /// unsaved buffers, because one of those keys may quit.
    pub(crate) are_expected: bool,
    /// The session from which the user has switched. The daemon may still count this UI there.
    origin: Option<String>,
    subscription: Option<Asked<Vec<UnsavedElsewhere>>>,
    /// Whether the subscription has yet to be answered.
    is_awaited: bool,
    all: Vec<UnsavedElsewhere>,
    /// The files that the user has been warned about, for as long as they are unsaved there.
    warned: BTreeSet<String>,
}

impl Neighbours {
    pub(crate) fn new(are_known: bool, origin: Option<String>) -> Self {
        Self {
            are_expected: are_known || origin.is_some(),
            origin,
            ..Self::default()
        }
    }

    /// Takes its share of an event.
    pub(crate) fn receive(&mut self, session: &mut Session, event: &ClientEvent) {
        match event {
            // A viewer stays in its own session.
            ClientEvent::Welcome | ClientEvent::Resumed if !session.is_viewer() => {
                self.subscription = Some(session.ask_typed(Topic::other_sessions()));
                self.is_awaited = true;
            }
            ClientEvent::Reply { request, answer } => {
                let Some(asked) = &self.subscription else {
                    return;
                };
                self.is_awaited &= asked.id != *request;

                if let Ok(answer) = answer
                    && let Some(all) = asked.decode(*request, answer)
                {
                    let is_unsaved =
                        |name: &String| all.iter().any(|other| other.names.contains(name));
                    self.warned.retain(is_unsaved);
                    self.all = all;
                }
            }
            _ => {}
        }
    }

    pub(crate) const fn is_awaited(&self) -> bool {
        self.are_expected && self.is_awaited
    }

    /// Returns a warning, the first time that it is asked about a file that is unsaved elsewhere.
    pub(crate) fn warn_once(&mut self, path: &str) -> Option<String> {
        let has_it = |other: &&UnsavedElsewhere| other.names.iter().any(|name| name == path);
        let other = self.all.iter().find(has_it)?;
        let file = last_component(path);
        let is_new = self.warned.insert(path.into());
        is_new.then(|| format!("{file} has unsaved changes in the session {}", other.label))
    }

    /// Returns the projects that have unsaved buffers and may have no UI to show them. A session
    /// that the user has named stands for itself.
    pub(crate) fn unattended(&self) -> impl Iterator<Item = &UnsavedElsewhere> {
        self.all.iter().filter(|other| {
            let is_project = other.project.is_some() || other.label == MAIN_SESSION;
            is_project && (!other.has_ui || self.origin.as_ref() == Some(&other.label))
        })
    }
}

/// Returns the names of a project's unsaved buffers, from the name of that project on.
pub(crate) fn short_names(other: &UnsavedElsewhere) -> impl Iterator<Item = String> {
    let root = other.project.as_deref().unwrap_or_default();
    other.names.iter().map(move |name| {
        if name.is_empty() {
            return format!("an unnamed window in {}", project_name(other));
        }
        match name.strip_prefix(root) {
            Some(rest) => format!("{}{rest}", last_component(root)),
            None => name.clone(),
        }
    })
}

pub(crate) fn project_name(other: &UnsavedElsewhere) -> &str {
    let root = other.project.as_deref();
    root.map_or(&other.label, |root| {
        last_component(root).trim_end_matches('/')
    })
}
