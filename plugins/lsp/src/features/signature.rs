//! Signature help, while typing a call and through `Signature`.

use std::cell::Cell;
use std::rc::Rc;

use apex_sdk::overlays::{self, Popup};
use apex_sdk::{CompletionRequest, Mirror, Result, Span, WindowId, highlighting, session};
use lsp_types::request::{Request as _, SignatureHelpRequest};
use lsp_types::{ParameterLabel, SignatureHelp};

use super::context::{Context, Need, is_trigger, position_params};
use crate::document::Document;
use crate::markup::{Prose, clip};
use crate::server::Server;
use crate::tasks::Slot;
use crate::text::{self, Encoding};
use crate::workspace::Served;

const METHOD: &str = SignatureHelpRequest::METHOD;

#[derive(Default)]
pub struct Signatures {
    request: Slot,
    popup: Cell<Option<u64>>,
}

struct Signature {
    label: String,
    active_parameter: Span,
}

impl Signatures {
    pub async fn run(&self, context: &Context) -> Result {
        let (call, server) = (&context.call, context.server(METHOD).await?);
        let params = |at: Span| position_params(server, &context.document, at.q0);
        let reply = context.ask(server, METHOD, Need::AnyResult, params).await?;
        match server
            .parse::<Option<SignatureHelp>>(&reply.json)?
            .and_then(active_signature)
        {
            None => context.nothing("the cursor is not in a call"),
            Some(signature) if call.is_interactive() => self.show(
                signature,
                call.window,
                &context.base,
                call.body_selection.q0,
            ),
            Some(signature) => context.show(&signature.label),
        }
    }

    /// Updates the popup if the typed character starts, continues or ends a call.
    pub fn typed(self: &Rc<Self>, request: &CompletionRequest, served: &Served) {
        let (typed, window) = (request.trigger.as_str(), request.window);
        // A snippet inserts the punctuation of a call without any request.
        let starts_argument = served
            .document
            .at_version(request.version)
            .is_some_and(|base| {
                let before = base.text().get_chars_at(request.position as usize);
                let mut before = before
                    .into_iter()
                    .flat_map(|chars| chars.reversed().skip(1));
                matches!(before.find(|c| *c != ' '), Some('(' | ','))
            });
        let server = served.servers.iter().find(|server| {
            server
                .options(METHOD, &served.document)
                .is_some_and(|options| {
                    let is_open = self.popup.get().is_some();
                    starts_argument
                        || typed == ")"
                        || is_trigger(&options["triggerCharacters"], typed)
                        || (is_open
                            && (typed == ";" || is_trigger(&options["retriggerCharacters"], typed)))
                })
        });
        if let Some(server) = server {
            self.update(server, &served.document, window);
        }
    }

    /// Shows the signature of the call at a window's cursor, or closes the popup.
    pub fn update(self: &Rc<Self>, server: &Rc<Server>, document: &Rc<Document>, window: WindowId) {
        let (this, server, document) = (Rc::clone(self), Rc::clone(server), Rc::clone(document));
        self.request.start(async move {
            let (base, cursor) = (document.current(), session::selection_of(window, 0)?.at.q0);
            let reply = server
                .request(METHOD, position_params(&server, &document, cursor))
                .await;
            this.popup.take().into_iter().for_each(overlays::close);
            let signature = server
                .parse::<Option<SignatureHelp>>(&reply?)?
                .and_then(active_signature);
            signature.map_or(Ok(()), |signature| {
                this.show(signature, window, &base, cursor)
            })
        });
    }

    fn show(&self, signature: Signature, window: WindowId, base: &Mirror, cursor: u64) -> Result {
        let text = base.text();
        let cursor = text.len_chars().min(cursor as usize);
        // The popup lasts while the cursor stays in this argument.
        let is_inside = |c: &char| !"(),\n".contains(*c);
        let before = text
            .chars_at(cursor)
            .reversed()
            .take_while(is_inside)
            .count();
        let after = text.chars_at(cursor).take_while(is_inside).count();
        let label = Prose::code(String::new(), signature.label);
        let code = label.blocks();
        let popup = Popup {
            window,
            version: base.version(),
            at: (cursor - before..cursor + after).into(),
            text: label.text,
            emphasis: signature.active_parameter,
            sticky: true,
        };
        let id = overlays::show_popup(&popup)?;
        self.popup.set(Some(id));
        highlighting::mark_popup(id, &code)
    }
}

fn active_signature(help: SignatureHelp) -> Option<Signature> {
    let chosen = help
        .signatures
        .get(help.active_signature.unwrap_or(0) as usize);
    let signature = chosen.or(help.signatures.first())?;
    let label = clip(&signature.label, 4096);
    let index = signature
        .active_parameter
        .or(help.active_parameter)
        .unwrap_or(0);
    let parameter = signature.parameters.iter().flatten().nth(index as usize);
    let range = parameter.and_then(|parameter| match &parameter.label {
        ParameterLabel::LabelOffsets(offsets) => {
            let [start, end] = offsets.map(|offset| Encoding::Utf16.column(label.into(), offset));
            Some(start..end.max(start))
        }
        ParameterLabel::Simple(name) => {
            let list_start = label.find('(').unwrap_or(0);
            let (start, _) = label.match_indices(name).find(|(start, _)| {
                *start >= list_start
                    && !label[..*start].ends_with(text::is_word)
                    && !label[start + name.len()..].starts_with(text::is_word)
            })?;
            let start = label[..start].chars().count();
            Some(start..start + name.chars().count())
        }
    });
    Some(Signature {
        label: label.into(),
        active_parameter: range.unwrap_or_default().into(),
    })
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn the_active_parameter_is_found_by_offsets_or_by_name() {
        for label in [json!([8, 9]), json!("a")] {
            let parameters = json!([{"label": "ab"}, {"label": label}]);
            let signatures = json!([{"label": "😀a(ab, a)", "parameters": parameters}]);
            let help = json!({"signatures": signatures, "activeParameter": 1});
            let signature = active_signature(serde_json::from_value(help).unwrap()).unwrap();
            assert_eq!(signature.active_parameter.range(), 7..8);
        }
    }
}
