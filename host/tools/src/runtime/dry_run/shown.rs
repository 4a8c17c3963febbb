//! The lines of a replay for what a tool shows in UIs, and for its requests to the daemon.

use apex_daemon::channels::decorations::Change;
use apex_replica::model::decoration::{ButtonPlace, Item, Kind, Layer};
use apex_replica::protocol::call::Step;
use apex_replica::protocol::channel::ToUi;
use apex_replica::protocol::comparison::{ComparisonRequest, Content};
use apex_replica::protocol::overlay::Update;
use apex_replica::protocol::request::{CommandRequest, FileRequest, Request, ToolRequest};
use apex_replica::protocol::versions::VersionRequest;

/// `buffer` is the name of the change's buffer.
pub(super) fn decorations(buffer: &str, change: &Change) -> Vec<String> {
    let name = &change.id.name;
    let Some(layer) = &change.layer else {
        return vec![format!("undecorate {buffer} {name}")];
    };
    let within = change.within.map(|at| format!(" #{},#{}", at.q0, at.q1));
    let heading = format!("decorate {buffer} {name}{}", within.unwrap_or_default());
    let items = layer.items().iter().map(|item| decoration(layer, item));
    std::iter::once(heading).chain(items).collect()
}

fn decoration(layer: &Layer, item: &Item) -> String {
    let kind = match item.kind {
        Kind::Style => "style",
        Kind::Sign | Kind::RankedSign(_) => "sign",
        Kind::LineEnd => "line-end",
        Kind::Diagnostic(severity) => severity.name(),
        Kind::Inline => "inline",
        Kind::LineAbove => "line-above",
        Kind::LineBelow => "line-below",
        Kind::Foldable => "foldable",
        Kind::Folded => "folded",
        Kind::RowStyle => "row-style",
        Kind::Cover => "cover",
        Kind::Label => "label",
        Kind::Conceal => "conceal",
        Kind::Ghost => "ghost",
        Kind::Pinned => "pinned",
        Kind::Button(ButtonPlace::Above) => "button-above",
        Kind::Button(ButtonPlace::LineEnd) => "button-line-end",
        Kind::Button(ButtonPlace::QuickFix) => "quick-fix",
    };
    let mut line = format!("  #{},#{} {kind}", item.at.q0, item.at.q1);
    if let Some((label, command)) = item.label_and_command() {
        return format!("{line} {label:?} {command:?}");
    }
    let has_style = !matches!(item.kind, Kind::Diagnostic(_)) && !item.kind.is_fold();
    if let Some(style) = layer.styles().get(item.style).filter(|_| has_style) {
        line += &format!(" {style:?}");
    }
    if !item.text.is_empty() {
        line += &format!(" {:?}", item.text);
    }
    line
}

pub(super) fn message(message: &ToUi) -> Vec<String> {
    match message {
        ToUi::Overlay(_, update) => overlay(update),
        ToUi::Segments(_, all) => {
            let each = all
                .iter()
                .map(|it| format!("  {} {:?} {:?}", it.directory, it.text, it.command));
            std::iter::once("segments".into()).chain(each).collect()
        }
        ToUi::Questions(_, all) => {
            let each = all
                .iter()
                .map(|it| format!("  {:?} {:?}", it.title, it.choices));
            std::iter::once("questions".into()).chain(each).collect()
        }
        ToUi::Step { step: taken, .. } => Vec::from_iter(step(taken)),
        _ => Vec::new(),
    }
}

fn step(step: &Step) -> Option<String> {
    Some(match step {
        Step::Select(list) => {
            let all = list.selections()?;
            let each = all.iter().map(|it| format!("#{},#{}", it.anchor, it.head));
            format!("select {}", each.collect::<Vec<_>>().join(" "))
        }
        Step::Action(name) => format!("action {name}"),
        Step::Mode(name) => format!("mode {name:?}"),
        Step::ReadKey(_, mode) => format!("read-key {mode:?}"),
        Step::PassKey => "pass-key".into(),
        Step::Move(to) => format!("move-to #{},#{}", to.target.q0, to.target.q1),
        _ => return None,
    })
}

fn overlay(update: &Update) -> Vec<String> {
    match update {
        Update::Popup(_, popup) => {
            let (at, text) = (popup.at, &popup.text);
            vec![format!("popup #{},#{} {text:?}", at.q0, at.q1)]
        }
        Update::Prompt { title, text, .. } => vec![format!("prompt {title:?} {text:?}")],
        Update::Picker(_, picker) => vec![format!("picker {:?} {:?}", picker.title, picker.query)],
        Update::Items { items, .. } => {
            let each = items.iter().map(|item| {
                let at = item.location.as_ref();
                let at = at.map(|at| format!(" {:?}:{}:{}", at.path, at.line, at.column));
                let (label, detail) = (&item.label, &item.detail);
                format!("item {label:?} {detail:?}{}", at.unwrap_or_default())
            });
            each.collect()
        }
        Update::Status { text, .. } => vec![format!("status {text:?}")],
        Update::Secret(question) => vec![format!("secret {:?}", question.text)],
        Update::Offer(offer) => vec![format!("offer {:?} {:?}", offer.title, offer.choices)],
        Update::Close(_) => vec!["close overlay".into()],
        Update::CommandBlocked { name, error, .. } => vec![format!("blocked {name} {error:?}")],
        _ => Vec::new(),
    }
}

pub(super) fn request(request: &Request) -> Option<String> {
    Some(match request {
        Request::File(FileRequest::Load(path)) => format!("load {path}"),
        Request::File(FileRequest::Create(path, text)) => format!("create {path} {text:?}"),
        Request::File(FileRequest::Rename(from, to)) => format!("rename {from} {to}"),
        Request::File(FileRequest::Delete(path)) => format!("delete {path}"),
        Request::File(FileRequest::CreateDirectory(path)) => format!("create {path}/"),
        Request::File(FileRequest::Trash(path)) => format!("trash {path}"),
        Request::File(FileRequest::Copy(from, to)) => format!("copy {from} {to}"),
        Request::File(FileRequest::EditLines(files)) => {
            let files = files.iter().map(|(path, edits)| {
                let lines = edits.iter().map(|edit| (edit.line, &edit.after));
                format!("edit {path} {:?}", Vec::from_iter(lines))
            });
            Vec::from_iter(files).join("\n")
        }
        Request::File(FileRequest::Comparison(ComparisonRequest::Show(show))) => {
            let [before, after] = show.sides.each_ref().map(|side| match side {
                Content::Text(text) => format!("{text:?}"),
                _ => "buffer".into(),
            });
            format!("compare {} {before} {after}", show.description.name)
        }
        Request::File(FileRequest::Comparison(ComparisonRequest::Close(name))) => {
            format!("close {name}")
        }
        Request::Versions(
            VersionRequest::Store { path, reason }
            | VersionRequest::StoreContents { path, reason, .. },
        ) => format!("store {path} {reason:?}"),
        Request::Versions(VersionRequest::Mark { directory, name }) => {
            format!("mark {directory} {name:?}")
        }
        Request::Command(CommandRequest::Run(run)) => format!("execute {:?}", run.text),
        Request::Command(CommandRequest::ToolFinished(_, report)) if !report.output.is_empty() => {
            format!("print {:?}", report.output)
        }
        Request::Tool(ToolRequest::Set(_, key, Some(value))) => {
            format!("set-buffer {key} {value:?}")
        }
        Request::Tool(ToolRequest::Set(_, key, None)) => format!("unset-buffer {key}"),
        _ => return None,
    })
}
