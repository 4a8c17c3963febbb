//! A rename in three steps: `lsp` prepares, the file moves, and `lsp` updates the imports.
//!
//! The file moves whatever becomes of the other two steps.

use std::collections::BTreeSet;

use apex_sdk::formats::quote;
use apex_sdk::{Call, ErrorKind, Level, Response, Result, files, log, permissions, services};

const BEFORE: &str = "lsp.will-rename";
const AFTER: &str = "lsp.did-rename";
/// Longer than `lsp` waits for its servers.
const DEADLINE_MS: u32 = 7000;

pub struct Renaming {
    from: String,
    to: String,
    step: Step,
    warning: Option<String>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Step {
    Preparing,
    Moving { is_prepared: bool },
    Updating,
}

impl Renaming {
    /// Returns the rename and its first request.
    pub fn start(from: String, to: String) -> Result<(Self, u64)> {
        let mut renaming = Self {
            from,
            to,
            step: Step::Preparing,
            warning: None,
        };
        let request = match renaming.call(BEFORE) {
            Some(request) => request,
            None => renaming.move_file(false)?,
        };
        Ok((renaming, request))
    }

    /// Takes the result of the last request, and returns the next request, if there is one.
    /// `printed` has what the command has said about its other files, and need not repeat.
    pub fn advance(
        &mut self,
        call: &Call,
        result: Result<Response>,
        printed: &mut BTreeSet<String>,
    ) -> Result<Option<u64>> {
        match (self.step, result) {
            (Step::Preparing, Ok(_)) => return self.move_file(true).map(Some),
            (Step::Preparing, Err(error)) => {
                if error.kind() != ErrorKind::NotGranted {
                    self.warning = Some(format!("imports were not updated: {}", error.message));
                }
                return self.move_file(false).map(Some);
            }
            (Step::Moving { is_prepared }, result) => {
                result?;
                let request = is_prepared.then(|| self.call(AFTER)).flatten();
                // The tree's hints hide the notice of `lsp`, so the command reports the edits.
                if request.is_some() {
                    self.step = Step::Updating;
                    return Ok(request);
                }
            }
            (Step::Updating, Ok(Response { output, .. })) => {
                if !output.is_empty() && printed.insert(output.clone()) {
                    call.print(&format!("{output}\n"))?;
                }
            }
            // A warning from `lsp` is never hidden, and it says more.
            (Step::Updating, Err(_)) if call.is_interactive() => {}
            (Step::Updating, Err(error)) => self.warning = Some(error.message),
        }
        match &self.warning {
            Some(warning) if call.is_interactive() => call.print(&format!("{warning}\n"))?,
            Some(warning) => log(Level::Warning, warning),
            None => {}
        }
        Ok(None)
    }

    fn move_file(&mut self, is_prepared: bool) -> Result<u64> {
        self.step = Step::Moving { is_prepared };
        files::rename(&self.from, &self.to)
    }

    /// Returns `None` if `lsp` is not running or may not be called.
    fn call(&self, service: &str) -> Option<u64> {
        let (from, to) = (quote(&self.from), quote(&self.to));
        let request = format!(r#"{{"from": {from}, "to": {to}}}"#);
        permissions::is_granted("service.call", service)
            .then(|| services::call(service, None, &request, DEADLINE_MS).ok())?
    }
}
