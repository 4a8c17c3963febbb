//! The problems that belong to no running server. Each is shown once.

use std::collections::BTreeMap;

use apex_sdk::{Level, desk};

use crate::markup::one_line;

/// The notice of each problem.
#[derive(Default)]
pub struct Warnings(BTreeMap<String, Option<u64>>);

impl Warnings {
    pub fn all(&self) -> impl Iterator<Item = &String> {
        self.0.keys()
    }

    pub fn add(&mut self, level: Level, text: &str) {
        let notify = || desk::notify(level as u32, &one_line(text)).ok();
        self.0.entry(text.into()).or_insert_with(notify);
    }

    /// Takes back a problem that is gone.
    pub fn withdraw(&mut self, text: &str) {
        if let Some(notice) = self.0.remove(text).flatten() {
            desk::clear(notice);
        }
    }

    pub fn clear(&mut self) {
        let notices = std::mem::take(&mut self.0).into_values();
        notices.flatten().for_each(desk::clear);
    }
}
