//! Reads the local pictures that previews refer to, one at a time, through the daemon.

use std::collections::{BTreeSet, VecDeque};

use apex_commands::exec::path::{directory_of, join};
use apex_replica::ids::{RequestId, WindowId};
use apex_replica::protocol::request::FileRequest;
use apex_replica::protocol::{Answer, ClientMessage};
use apex_replica::replica::private::is_private_name;
use apex_replica::small_map::SmallMap;
use apex_replica::text::encode;
use pulldown_cmark::{Event, Tag};

use super::formats::{PICTURE_LEN_MAX, picture_type};
use crate::app::events::{Effect, Media, Picture};
use crate::app::part::Reply;
use crate::app::workspace::Workspace;
use crate::blocks::{Blocks, Builder};
use crate::html::{self, Token};

/// The most pictures in one preview.
const COUNT_MAX: usize = 100;

#[derive(Debug, Default)]
pub(super) struct LinkedPictures {
    previews: SmallMap<WindowId, Preview>,
    waiting: VecDeque<Wanted>,
    /// The request for the first of `waiting`, and the bytes so far.
    reading: Option<(RequestId, Vec<u8>)>,
}

#[derive(Debug, Default)]
struct Preview {
    blocks: Blocks<Pictures>,
    /// The addresses that have been queued. Each is read once while the preview is visible.
    urls: BTreeSet<String>,
    /// The total length of the pictures that have been sent.
    sent_len: usize,
}

#[derive(Debug)]
struct Wanted {
    window: WindowId,
    url: String,
    path: String,
    media_type: &'static str,
}

impl LinkedPictures {
    /// Queues the pictures that are new in a window's media. `source` is the name of its file.
    pub(super) fn follow(&mut self, window: WindowId, root: &str, source: &str, media: &Media) {
        let Media::Markdown(text) = media else {
            return;
        };
        let Preview { blocks, urls, .. } = self.previews.get_or_default(window);
        let (parsed, _) = blocks.update(text);
        for url in blocks.all()[parsed].iter().flat_map(|it| it.value.urls()) {
            if let Some(path) = picture_path(root, source, &url)
                && let Some(media_type) = picture_type(&path)
                && urls.len() < COUNT_MAX
                && !urls.contains(&url)
            {
                urls.insert(url.clone());
                self.waiting.push_back(Wanted {
                    window,
                    url,
                    path,
                    media_type,
                });
            }
        }
    }

    pub(super) fn forget(&mut self, window: WindowId) {
        self.previews.remove(&window);
        if self.waiting.front().is_some_and(|it| it.window == window) {
            self.reading = None;
        }
        self.waiting.retain(|it| it.window != window);
    }

    pub(super) fn request_next(&mut self, ws: &mut Workspace) {
        if ws.session.is_offline() {
            // The answer is lost, so the request is repeated on the next connection.
            self.reading = None;
            return;
        }
        while self.reading.is_none()
            && let Some(Wanted { path, .. }) = self.waiting.front()
        {
            if is_private_name(ws.state(), path) {
                self.waiting.pop_front();
                continue;
            }
            let request = ws.session.client.next_request();
            let directory = "/".into();
            let path = path.clone();
            ws.session.send(ClientMessage::request(
                request,
                FileRequest::Read { directory, path },
            ));
            self.reading = Some((request, Vec::new()));
        }
    }

    /// Collects a picture. One that is missing, forbidden or too long stays a description.
    pub(super) fn on_reply(&mut self, ws: &mut Workspace, request: RequestId, answer: &Reply) {
        let Some((_, mut bytes)) = self.reading.take_if(|(id, _)| *id == request) else {
            return;
        };
        let Some(wanted) = self.waiting.pop_front() else {
            return;
        };
        let preview = self.previews.get_or_default(wanted.window);
        match answer {
            Ok(Answer::Text(piece)) => {
                bytes.extend(encode(piece));
                if preview.sent_len + bytes.len() <= PICTURE_LEN_MAX {
                    self.waiting.push_front(wanted);
                    self.reading = Some((request, bytes));
                }
            }
            Ok(Answer::Done) => {
                preview.sent_len += bytes.len();
                let picture = Picture {
                    media_type: wanted.media_type,
                    bytes,
                };
                let media = Media::LinkedPicture(wanted.url, picture);
                ws.effects.push(Effect::Media(wanted.window, media));
            }
            _ => {}
        }
        self.request_next(ws);
    }
}

/// The pictures in a block's Markdown, and its HTML.
#[derive(Debug, Default)]
struct Pictures {
    urls: Vec<String>,
    markup: String,
}

impl Builder for Pictures {
    fn add(&mut self, event: Event<'_>) {
        match event {
            Event::Start(Tag::Image { dest_url, .. }) => self.urls.push(dest_url.into_string()),
            Event::Html(piece) | Event::InlineHtml(piece) => self.markup.push_str(&piece),
            _ => {}
        }
    }
}

impl Pictures {
    fn urls(&self) -> impl Iterator<Item = String> {
        let in_html = html::tokens(&self.markup)
            .into_iter()
            .filter_map(|token| match token {
                Token::Tag(tag) if tag.name == "img" => tag.attribute("src"),
                _ => None,
            });
        self.urls.iter().cloned().chain(in_html)
    }
}

/// Returns the file of a picture in `source`. Unlike a link, a relative one may be outside `root`.
fn picture_path(root: &str, source: &str, url: &str) -> Option<String> {
    if url.starts_with('/') {
        return linked_file(root, source, url);
    }
    Some(join(directory_of(source), &relative_path(url)?))
}

/// Returns the file that a link in `source` leads to, unless that is outside `root`. As on a
/// forge, a link that starts with a slash starts at the root.
pub(super) fn linked_file(root: &str, source: &str, url: &str) -> Option<String> {
    let (start, url) = match url.strip_prefix('/') {
        Some(rest) => (root, rest),
        None => (directory_of(source), url),
    };
    let path = relative_path(url)?;

    let mut parts = Vec::new();
    for part in start.split('/').chain(path.split('/')) {
        match part {
            "" | "." => {}
            ".." => _ = parts.pop(),
            name => parts.push(name),
        }
    }

    let root = Vec::from_iter(root.split('/').filter(|part| !part.is_empty()));
    let is_plain = !path.contains(char::is_control);
    (is_plain && parts.starts_with(&root)).then(|| format!("/{}", parts.join("/")))
}

/// Returns the path in a relative URL, or `None` for an absolute or remote one.
fn relative_path(url: &str) -> Option<String> {
    let path = url.split(['?', '#']).next()?;
    if path.starts_with('/') || path.split('/').next()?.contains(':') {
        return None;
    }
    percent_decoded(path)
}

pub(super) fn percent_decoded(text: &str) -> Option<String> {
    let mut parts = text.split('%');
    let mut bytes = Vec::from(parts.next()?);
    for part in parts {
        let (digits, rest) = part.split_at_checked(2).unwrap_or_default();
        match u8::from_str_radix(digits, 16) {
            Ok(byte) => bytes.extend([byte].into_iter().chain(rest.bytes())),
            Err(_) => bytes.extend("%".bytes().chain(part.bytes())),
        }
    }
    String::from_utf8(bytes).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_link_leads_only_to_the_files_of_the_project() {
        for (url, path) in [
            ("b%20c.md#top", Some("/p/docs/b c.md")),
            ("../src/./a.rs", Some("/p/src/a.rs")),
            ("/README.md", Some("/p/README.md")),
            ("../../p2/a", None),
            ("%2e%2e/%2e%2e/etc/passwd", None),
            ("//example.org/a", None),
            ("javascript:alert(1)", None),
        ] {
            let found = linked_file("/p/", "/p/docs/a.md", url);
            assert_eq!(found.as_deref(), path, "{url}");
        }
    }

    #[test]
    fn only_relative_urls_name_files() {
        for (url, path) in [
            ("../a%20b%C3%A9.png?raw=1#top", Some("../a bé.png")),
            ("100%.png", Some("100%.png")),
            ("a/b:c.png", Some("a/b:c.png")),
            ("https://example.org/a.png", None),
            ("//example.org/a.png", None),
            ("file:a.png", None),
            ("/etc/a.png", None),
        ] {
            assert_eq!(relative_path(url).as_deref(), path, "{url}");
        }
    }
}
