//! The `overlays` interface: permissions, limits and conversion to the wire format.

use apex_replica::ids::{AttachmentId, BufferId, Version, WindowId};
use apex_replica::limits::NAME_LEN_MAX;
use apex_replica::model::records;
use apex_replica::protocol::channel::ToTool;
use apex_replica::protocol::overlay::{self, Event, Update};
use apex_replica::text::Span;
use apex_replica::text::edit::Splice;

use crate::permissions::capability::Cap;
use crate::runtime::bindings::wit::overlays::{Completion, Host, Item, Picker, Popup};
use crate::runtime::bindings::wit::types;
use crate::runtime::bindings::{Code, Result, check_limit};
use crate::runtime::changes::has_parent_step;
use crate::runtime::effects::Effect;
use crate::runtime::guest::Guest;
use crate::runtime::overlays::{TOTAL_LEN_MAX, next_id};

const LINE_LEN_MAX: usize = 1024;
const TEXT_LEN_MAX: usize = 16 << 10;
const BATCH_COUNT_MAX: usize = 4096;
const ITEM_COUNT_MAX: usize = 500_000;
const EXTRA_COUNT_MAX: usize = 256;
const COMMAND_COUNT_MAX: usize = 64;

impl Host for Guest {
    fn declare_commands(&mut self, names: Vec<String>) -> Result {
        check_limit(names.len(), COMMAND_COUNT_MAX, "commands")?;
        let len = names.join(" ").len();
        check_limit(len, NAME_LEN_MAX, "bytes of command names")?;
        let names = names.iter().map(String::as_str).collect();
        let setting = records::DIALOG_COMMANDS.at(&self.identity.tool).set(names);
        self.request(Effect::Set(setting))
    }

    fn show_popup(&mut self, options: Popup) -> Result<u64> {
        let buffer = self.readable(self.body_of(options.window)?.raw())?;
        let at = Span::from(options.at);
        // An older version may have been longer than this one, so only absurd spans are known bad.
        if options.version > buffer.version().raw() || !at.fits(u64::MAX / 2) {
            return Err(Code::OutOfRange.error("the popup's span or version does not exist"));
        }
        let popup = overlay::Popup {
            window: WindowId::new(options.window),
            version: Version::new(options.version),
            at,
            text: popup_text(options.text),
            emphasis: options.emphasis.into(),
            is_sticky: options.sticky,
        };
        let id = next_id();
        self.overlays.push(None, Update::Popup(id, popup))?;
        self.effects.push(Effect::AddressPopup(id));
        Ok(id)
    }

    fn prompt(&mut self, call: u64, title: String, text: String) -> Result<u64> {
        check_limit(text.len(), NAME_LEN_MAX, "bytes in a prompt")?;
        let title = line(title);
        let prompt = |id| Update::Prompt { id, title, text };
        self.overlays.open(call, None, prompt)
    }

    fn pick(&mut self, call: u64, options: Picker) -> Result<u64> {
        let len = options.query.len().max(options.directory.len());
        check_limit(len, NAME_LEN_MAX, "bytes in a query or directory")?;
        let picker = overlay::Picker {
            title: line(options.title),
            query: options.query,
            directory: options.directory.clone(),
            is_live: options.live,
            alternate: line(options.alternate),
        };
        let picker = |id| Update::Picker(id, picker);
        self.overlays.open(call, Some(options.directory), picker)
    }

    fn add_items(&mut self, id: u64, generation: u64, items: Vec<Item>, is_done: bool) -> Result {
        check_limit(items.len(), BATCH_COUNT_MAX, "items at once")?;
        let (ui, mut dialog) = self.overlays.dialog(id)?;
        let Some(directory) = &dialog.directory else {
            return Err(Code::NotFound.error(format!("overlay {id} is not a picker")));
        };
        if generation != dialog.generation {
            return Ok(());
        }
        for item in &items {
            dialog.item_count += 1;
            dialog.items_len += item.label.len()
                + item.detail.len()
                + item.location.as_ref().map_or(0, |at| at.path.len());
        }
        check_limit(dialog.item_count, ITEM_COUNT_MAX, "items in a picker")?;
        check_limit(dialog.items_len, TOTAL_LEN_MAX, "bytes in a picker")?;
        let check = |item| checked_item(self, directory, item);
        let update = Update::Items {
            id,
            generation,
            items: items.into_iter().map(check).collect::<Result<_>>()?,
            is_done,
        };
        self.overlays.push(Some(ui), update)?;
        self.overlays.dialogs.insert(ui, dialog);
        Ok(())
    }

    fn set_status(&mut self, id: u64, text: String) -> Result {
        let (ui, dialog) = self.overlays.dialog(id)?;
        let update = Update::Status {
            id,
            generation: dialog.generation,
            text: line(text),
        };
        self.overlays.push(Some(ui), update)
    }

    fn close(&mut self, id: u64) {
        if self.overlays.push(None, Update::Close(id)).is_ok() {
            self.overlays.dialogs.retain(|_, dialog| dialog.id != id);
        }
    }

    fn provide_completions(&mut self) -> Result {
        let setting = records::COMPLETER.at(&self.identity.tool).set("on");
        self.request(Effect::Set(setting))
    }

    fn complete(&mut self, request: u64, items: Vec<Completion>, is_incomplete: bool) -> Result {
        check_limit(items.len(), BATCH_COUNT_MAX, "completions")?;
        let items = items.into_iter().map(completion).collect::<Result<_>>()?;
        let asked = self.overlays.request(request)?;
        check_editable(self, asked.request.buffer)?;
        let update = Update::Completions {
            request: asked.request.id,
            items,
            is_incomplete,
        };
        self.overlays.push(Some(asked.ui), update)
    }

    fn resolve_completion(
        &mut self,
        request: u64,
        index: u32,
        documentation: String,
        base: u64,
        extra: Vec<types::Splice>,
    ) -> Result {
        let extra = splices(extra)?;
        let asked = self.overlays.request(request)?;
        check_editable(self, asked.request.buffer)?;
        let update = Update::Resolved(overlay::Resolution {
            request: asked.request.id,
            index,
            documentation: popup_text(documentation),
            base: Version::new(base),
            extra,
        });
        self.overlays.push(Some(asked.ui), update)
    }
}

/// Returns the event in a UI's message, if the tool may see it.
pub(crate) fn event(guest: &mut Guest, ui: AttachmentId, message: &ToTool) -> Option<Event> {
    guest.askpass.receive(ui, message);
    if let ToTool::Overlay(_, Event::Complete(request)) = message
        && check_editable(guest, request.buffer).is_err()
    {
        let nothing = Update::Completions {
            request: request.id,
            items: Vec::new(),
            is_incomplete: false,
        };
        guest.overlays.push(Some(ui), nothing).ok()?;
        return None;
    }
    if let ToTool::Overlay(_, Event::Hover(request)) = message
        && guest.readable(request.buffer.raw()).is_err()
    {
        return None;
    }

    guest.overlays.receive(ui, message)
}

fn check_editable(guest: &Guest, id: BufferId) -> Result {
    guest.check_buffer(Cap::Propose, guest.readable(id.raw())?.name())
}

fn checked_item(guest: &Guest, directory: &str, item: Item) -> Result<overlay::Item> {
    let location = item.location.map(|at| overlay::Location {
        path: at.path,
        line: at.line,
        column: at.column,
    });
    let mut item = overlay::Item {
        label: item.label,
        detail: line(item.detail),
        location,
    };
    if let Some(at) = item.resolve(directory) {
        check_limit(at.path.len(), NAME_LEN_MAX, "bytes in a path")?;
        if !at.path.starts_with('/') || has_parent_step(&at.path) {
            let message = "a location must resolve to an absolute path without `..`";
            return Err(Code::OutOfRange.error(message));
        }
        guest.check(Cap::Open, &at.path)?;
        if item.label.len() > LINE_LEN_MAX {
            item.location = Some(at);
        }
    }
    item.label = line(item.label);
    Ok(item)
}

fn completion(item: Completion) -> Result<overlay::Completion> {
    Ok(overlay::Completion {
        label: line(item.label),
        kind: line(item.kind),
        detail: line(item.detail),
        documentation: popup_text(item.documentation),
        filter: line(item.filter),
        replace: item.replace.map(Span::from),
        text: item.text,
        is_snippet: item.snippet,
        extra: splices(item.extra)?,
    })
}

fn splices(extra: Vec<types::Splice>) -> Result<Vec<Splice>> {
    check_limit(extra.len(), EXTRA_COUNT_MAX, "extra edits")?;
    Ok(extra.into_iter().map(Splice::from).collect())
}

pub(super) fn line(text: String) -> String {
    cut(text, LINE_LEN_MAX)
}

pub(super) fn popup_text(text: String) -> String {
    cut(text, TEXT_LEN_MAX)
}

fn cut(mut text: String, len_max: usize) -> String {
    text.truncate(text.floor_char_boundary(len_max));
    text.shrink_to_fit();
    text
}
