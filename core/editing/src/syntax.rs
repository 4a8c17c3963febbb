//! The rules of the language at a position, which may be embedded in the buffer's own.

mod templates;

use alloc::string::String;

use apex_replica::settings::language::{self, Languages, Property};
use apex_replica::text::{self, Span};

pub(super) use self::templates::Template;
use super::cells::skip_blanks;
use super::context::Context;

/// How far before a position its syntax is read, in characters.
pub(super) const LOOKBEHIND_COUNT: u64 = 200_000;
/// How far after a position the end of front matter is looked for.
const FRONT_MATTER_COUNT_MAX: u64 = 16_384;

pub(super) const JSX_MARKS: Marks<'static> = ["{/*", "*/}"];
const BLADE_MARKS: Marks<'static> = ["{{--", "--}}"];

/// The marks that start and end a comment. The second is empty for a line comment.
pub(super) type Marks<'a> = [&'a str; 2];

/// A language, and where its text starts.
#[derive(Clone, Copy)]
pub(super) struct Syntax<'a> {
    languages: &'a Languages<'a>,
    name: &'a str,
    pub(super) start: u64,
    /// Whether the text is in a fence or an element, whose own language may be unknown.
    pub(super) is_embedded: bool,
    /// Where the code starts, if it is a section of a page or a template.
    section: Option<u64>,
    /// The template whose markup this is.
    template: Option<Template>,
    /// The marks of a comment here, if they are not the language's.
    marks: Option<Marks<'static>>,
}

/// The text that decides the language of a line.
struct Surroundings<'a> {
    cx: &'a Context<'a>,
    line: Span,
    /// The position of `before`.
    from: u64,
    /// The text before the line.
    before: String,
    /// The start of the line, without its indentation.
    own: String,
}

impl<'a> Surroundings<'a> {
    fn new(cx: &'a Context<'a>, q: u64) -> Self {
        Self::of_span(cx, cx.text.line_content(q))
    }

    /// Reads the text as if a span were a line.
    fn of_span(cx: &'a Context<'a>, line: Span) -> Self {
        let from = line.q0.saturating_sub(LOOKBEHIND_COUNT);
        let from = from.max(cx.text.content_start());
        let own = Span::new(line.q0, line.q1.min(line.q0 + 256));
        Self {
            cx,
            line,
            from,
            before: cx.text.slice(Span::new(from, line.q0)),
            own: cx.text.slice(own).trim().into(),
        }
    }

    fn is_whole(&self) -> bool {
        self.from == self.cx.text.content_start()
    }

    fn position(&self, offset: usize) -> u64 {
        self.from + text::count(&self.before[..offset])
    }

    fn has_file_ending(&self, ending: &str) -> bool {
        self.cx.buffer.name().ends_with(ending)
    }

    /// Returns the first line of the front matter that the line is in, with its line break.
    fn front_matter(&self) -> Option<&str> {
        let mut lines = self.before.split_inclusive('\n');
        let first = lines.next()?;
        let mark = first.trim_end();
        if !self.is_whole() || !matches!(mark, "---" | "+++") {
            return None;
        }

        let is_end = |line: &str| line.trim_end() == mark || line.trim_end() == "...";
        if lines.any(is_end) || is_end(&self.own) {
            return None;
        }

        // Without an end, the first line is a horizontal rule.
        let below = Span::new(self.line.q1, self.line.q1 + FRONT_MATTER_COUNT_MAX);
        let below = self.cx.text.slice(below);
        below.lines().any(is_end).then_some(first)
    }
}

impl<'a> Syntax<'a> {
    /// Returns the language of the line that contains `q`. Only PHP can start within a line.
    pub(super) fn at(cx: &'a Context<'a>, q: u64) -> Option<Self> {
        Self::find(cx, || Surroundings::new(cx, q), Some(q))
    }

    /// Returns the buffer's own language, whatever is embedded in it.
    pub(super) fn of_buffer(cx: &'a Context<'a>) -> Option<Self> {
        let mut outer = Self {
            languages: cx.settings.languages(),
            name: cx.language_name()?,
            start: cx.text.content_start(),
            is_embedded: false,
            section: None,
            template: None,
            marks: None,
        };
        outer.template = outer.lineage().find_map(Template::named);
        Some(outer)
    }

    /// Returns the language at the primary cursor.
    pub(super) fn of(cx: &'a Context<'a>) -> Option<Self> {
        Self::at(cx, cx.selections.primary().span().q0)
    }

    /// Returns the language in which a line starts. One that ends a section, such as `</script>`,
    /// is outside it.
    pub(super) fn of_line(cx: &'a Context<'a>, line: Span) -> Option<Self> {
        Self::find(cx, || Surroundings::of_span(cx, line), None)
    }

    /// Returns the language that an empty line would have if it were inserted at a position.
    pub(super) fn between_lines(cx: &'a Context<'a>, q: u64) -> Option<Self> {
        Self::of_line(cx, Span::at(q))
    }

    /// Calls `read` only if the buffer's language can contain others. `q` is a position in the
    /// line, if not its start.
    fn find(
        cx: &'a Context<'a>,
        read: impl FnOnce() -> Surroundings<'a>,
        q: Option<u64>,
    ) -> Option<Self> {
        let outer = Self::of_buffer(cx)?;
        let has_fences = outer.has(Property::Fences);
        let is_page = has_fences || outer.has(Property::Tags);
        if !is_page && outer.template.is_none() {
            return Some(outer);
        }

        let around = read();
        if is_page && let Some(first) = around.front_matter() {
            let name = match first.trim_end() {
                "+++" => "toml",
                _ if outer.lineage().any(|name| name == "astro") => "typescript",
                _ => "yaml",
            };
            return Some(outer.embedding(name, around.position(first.len())));
        }
        Some(match outer.template {
            _ if has_fences => outer.in_markdown(&around),
            Some(Template::Php) => outer.in_php(&around, q),
            Some(template) => outer.in_template(template, &around),
            None => outer.in_markup(&around),
        })
    }

    fn in_markdown(self, around: &Surroundings<'_>) -> Self {
        let is_mdx = around.has_file_ending(".mdx");
        let outer = Self {
            marks: is_mdx.then_some(JSX_MARKS),
            ..self
        };
        if let Some((name, offset)) = open_fence(&around.before, &around.own) {
            return outer.embedding(&name, around.position(offset));
        }

        let is_in_paragraph = is_mdx && !around.own.is_empty();
        match is_in_paragraph.then(|| open_module(&around.before)) {
            Some(Some(offset)) => outer.embedding("javascript", around.position(offset)),
            _ => outer,
        }
    }

    fn in_markup(self, around: &Surroundings<'_>) -> Self {
        if !self.has(Property::Tags) {
            return self;
        }
        match open_element(self.languages, &around.before, &around.own) {
            Some((name, offset)) => self.embedding(&name, around.position(offset)),
            None => self,
        }
    }

    /// Returns the language at a position in the line or, without one, at the line's start.
    fn in_php(self, around: &Surroundings<'_>, q: Option<u64>) -> Self {
        let is_blade = around.has_file_ending(".blade.php");
        let template = if is_blade {
            Template::Blade
        } else {
            Template::Php
        };

        // A tag at the start of the line counts wherever the position is.
        let text = &around.cx.text;
        let mut end = q.unwrap_or(around.line.q0);
        if q.is_some() && around.own.starts_with("<?php") {
            end = end.max(skip_blanks(text, around.line.q0) + text::count("<?php"));
        }
        let head = Span::new(around.line.q0, end.min(around.line.q0 + LOOKBEHIND_COUNT));
        let mut read = [around.before.as_str(), &text.slice(head)].concat();
        // On a file's first line, only the line itself can show that it is markup.
        if read.trim_start().is_empty() && around.own.starts_with('<') {
            read.push('<');
        }
        if let Some(offset) = template.open_code(&read, around.is_whole()) {
            // Code that is open from the first character read may have started at any time.
            let section = match offset {
                0 => self.start,
                _ => around.position(offset.min(around.before.len())),
            };
            return Self {
                section: Some(section),
                template: None,
                ..self
            };
        }

        let markup = Self {
            name: "html",
            template: Some(template),
            marks: is_blade.then_some(BLADE_MARKS),
            ..self
        };
        markup.in_markup(around)
    }

    fn in_template(self, template: Template, around: &Surroundings<'_>) -> Self {
        let Some(offset) = template.open_code(&around.before, around.is_whole()) else {
            return self.in_markup(around);
        };

        // The code is indented from the line that opens it.
        let start = around.cx.text.line_content(around.position(offset)).q0;
        let with_marks = |marks| Self {
            section: Some(start),
            marks: Some(marks),
            ..self
        };
        match template {
            Template::Erb => self.embedding("ruby", start),
            Template::Eex => self.embedding("elixir", start),
            Template::Jsp => self.embedding("java", start),
            Template::Svelte => self.embedding("typescript", start),
            Template::Php | Template::Blade => self.embedding("php", start),
            Template::Twig => with_marks(["#", ""]),
            // Jinja has no comments within a tag.
            Template::Jinja => with_marks(["", ""]),
        }
    }

    /// Returns the syntax of text that is embedded in this one, in a language that may be unknown.
    fn embedding(self, name: &str, start: u64) -> Self {
        let outer = Self {
            is_embedded: true,
            section: Some(start),
            ..self
        };
        self.languages.of_fence(name).map_or(outer, |name| Self {
            name,
            start,
            template: None,
            marks: None,
            ..outer
        })
    }

    /// Returns the names of the built-in languages that it is or is like, nearest first.
    pub(super) fn lineage(self) -> impl Iterator<Item = &'a str> {
        let names = self.languages.lineage(self.name);
        names.filter_map(|name| Some(language::named(name)?.name))
    }

    /// Returns whether both are the same text in the same language.
    pub(super) fn is_same(self, other: Self) -> bool {
        self.start == other.start && self.name == other.name
    }

    /// Returns whether this is a section of a page or a template, and not its own text.
    pub(super) const fn is_section(self) -> bool {
        self.section.is_some()
    }

    /// Returns whether this is still the section that an earlier position is in.
    pub(super) fn continues(self, earlier: Self, q: u64) -> bool {
        self.name == earlier.name && self.section.is_some_and(|start| start <= q)
    }

    /// Returns the kind of template if this is the HTML of a PHP file.
    pub(super) fn php_markup(self) -> Option<Template> {
        self.template.filter(|template| template.is_php())
    }

    /// Returns a property, which is empty if the language lacks it.
    pub(super) fn get(self, property: Property) -> &'a str {
        self.languages.property(self.name, property).unwrap_or("")
    }

    pub(super) fn has(self, property: Property) -> bool {
        self.languages.has(self.name, property)
    }

    /// Returns the marks that start and end a comment, if there can be one.
    pub(super) fn comment_marks(self) -> Option<Marks<'a>> {
        let usual = || [Property::Comment, Property::CommentEnd].map(|mark| self.get(mark));
        let marks = if let Some(marks) = self.marks {
            marks
        } else {
            usual()
        };
        (!marks[0].is_empty()).then_some(marks)
    }
}

/// Returns the language and the offset of a fenced block that is open after `before`, unless the
/// next line ends it.
fn open_fence(before: &str, next: &str) -> Option<(String, usize)> {
    let (mut open, mut offset) = (None::<(&str, &str, usize)>, 0);
    let closes = |line: &str, fence: &str| {
        line.starts_with(fence) && line.trim_start_matches(['`', '~']).is_empty()
    };
    for line in before.split_inclusive('\n') {
        offset += line.len();
        let line = line.trim();
        let info = line.trim_start_matches(['`', '~']);
        let fence = &line[..line.len() - info.len()];
        match open {
            Some((fence, ..)) if closes(line, fence) => open = None,
            None if fence.len() >= 3 && !info.contains('`') => open = Some((fence, info, offset)),
            _ => {}
        }
    }
    let (_, info, offset) = open.filter(|(fence, ..)| !closes(next, fence))?;
    let name = info
        .split([' ', ',', '{', '}', '.'])
        .find(|word| !word.is_empty());
    Some((name.unwrap_or("").into(), offset))
}

/// Returns the offset of the `import` or `export` of MDX that is open after `before`. It lasts
/// until a blank line.
fn open_module(before: &str) -> Option<usize> {
    let lines = before.split_inclusive('\n').rev();
    let paragraph = lines.take_while(|line| !line.trim().is_empty());

    let mut offset = before.len();
    let mut start = None;
    for line in paragraph {
        offset -= line.len();
        if line.starts_with("import ") || line.starts_with("export ") {
            start = Some(offset);
        } else if !line.starts_with(JSX_MARKS[0]) && line.trim_end() != "---" {
            start = None;
        } else if start.is_some() {
            break;
        }
    }
    start
}

/// Like [`open_fence`], for a `script` or `style` element.
fn open_element(languages: &Languages<'_>, before: &str, next: &str) -> Option<(String, usize)> {
    let before = before.to_ascii_lowercase();
    let mut rest = before.as_str();
    loop {
        rest = rest.split_once('<')?.1;
        if rest.starts_with("!--") {
            rest = rest.split_once("-->")?.1;
            continue;
        }
        let (tag, default) = match rest.split(['<', '>', ' ', '\t', '\r', '\n']).next() {
            Some("script") => ("</script", "javascript"),
            Some("style") => ("</style", "css"),
            _ => continue,
        };
        let (attributes, inside) = rest.split_once('>')?;
        if attributes.ends_with('/') {
            rest = inside;
        } else if let Some((_, after)) = inside.split_once(tag) {
            rest = after;
        } else {
            let value = attributes.split_once("lang=").map_or("", |(_, rest)| rest);
            let named = value.split(['"', '\'', ' ']).find(|it| !it.is_empty());
            let name = named.and_then(|it| languages.named(it)).unwrap_or(default);

            // Other closing tags are in a string or in JSX.
            let is_closed = next.to_ascii_lowercase().starts_with(tag);
            return (!is_closed).then(|| (name.into(), before.len() - inside.len()));
        }
    }
}
