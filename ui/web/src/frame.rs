//! Turns frames into the rows and the controls that have changed.

use std::rc::Rc;
use std::sync::Arc;

use apex_replica::model::term::attribute;
use apex_ui_model::browser::parts::{Area, Controls};
use apex_ui_model::theme::rgb::Rgb;
use apex_ui_model::theme::scheme::{Scheme, to_rgb};
use apex_ui_model::theme::{Colours, Depth, Mark, Role, Theme};
use apex_ui_model::view::grid::{Content, Grid, Looks};
use apex_ui_model::{Model, Region};
use serde::Serialize;

/// The attributes that the page can show, by the names that it uses.
const ATTRIBUTES: [(&str, u16); 9] = [
    ("bold", attribute::BOLD),
    ("dim", attribute::DIM),
    ("italic", attribute::ITALIC),
    ("inverse", attribute::INVERSE),
    ("hidden", attribute::HIDDEN),
    ("struck", attribute::STRUCK),
    ("underline", attribute::UNDERLINED | attribute::LINK),
    ("double", attribute::DOUBLE),
    ("wavy", attribute::WAVE),
];

/// The difference from the previous frame.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Frame {
    width: u16,
    height: u16,
    /// Whether the earlier styles and rows are void. The first style is then that of plain text.
    is_fresh: bool,
    /// The styles that are used for the first time. They are numbered in this order.
    styles: Vec<Style>,
    rows: Vec<(u16, Vec<Run>)>,
    /// The parts that are new or have changed.
    parts: Controls,
    #[serde(flatten)]
    details: Details,
    #[serde(skip)]
    pub(crate) changes_nothing: bool,
}

/// The parts of a frame that are always sent whole.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
struct Details {
    cursor: Option<(u16, u16)>,
    cursor_shape: u8,
    regions: Vec<Body>,
    /// The names of all parts, in order.
    order: Vec<String>,
    status: String,
    /// The settings for the family and the size.
    font: [Option<String>; 2],
}

/// Text, its width in cells, its style, and whether it is a series: characters of equal width, each
/// one UTF-16 unit. Any other run is a single grapheme.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
struct Run(String, u16, usize, bool);

#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
struct Style {
    foreground: Option<Rgb>,
    background: Option<Rgb>,
    underline: Option<Rgb>,
    attributes: Vec<&'static str>,
    /// The theme's names for it, from which a screen reader learns which lines were added.
    names: Vec<String>,
    is_selected: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
struct Body {
    window: String,
    label: String,
    body: Area,
    text: Area,
    is_focused: bool,
    is_terminal: bool,
    is_panel: bool,
}

/// Remembers what the page shows.
#[derive(Debug, Default)]
pub(crate) struct Encoder {
    grid: Rc<Grid>,
    rows: Vec<Vec<Run>>,
    scheme: Option<Arc<Scheme>>,
    /// The numbers of the roles' styles, by the number of the look.
    numbers: Vec<Vec<(Role, usize)>>,
    style_count: usize,
    parts: Controls,
    details: Details,
}

impl Encoder {
    pub(crate) fn encode(
        &mut self,
        grid: Rc<Grid>,
        scheme: Option<Arc<Scheme>>,
        model: &Model,
    ) -> Frame {
        // Until the theme is known, the page's own colours avoid a flash.
        let (depth, theme) = (Depth::True, Theme::Terminal);
        let scheme = scheme.unwrap_or_else(|| Colours { depth, theme }.scheme().clone());
        let is_fresh = self.grid.size != grid.size
            || !self.grid.looks.is_same_table(&grid.looks)
            || !self
                .scheme
                .as_ref()
                .is_some_and(|old| Arc::ptr_eq(old, &scheme));
        let mut frame = Frame {
            width: grid.size.width,
            height: grid.size.height,
            is_fresh,
            styles: Vec::new(),
            rows: Vec::new(),
            parts: Vec::new(),
            changes_nothing: false,
            details: Details {
                cursor: grid.cursor,
                cursor_shape: grid.cursor_shape,
                regions: model.regions().into_iter().map(Body::from).collect(),
                order: Vec::new(),
                status: model.status().text,
                font: ["browser.font", "browser.font-size"]
                    .map(|key| model.state()?.meta().settings.get(key).cloned()),
            },
        };
        if is_fresh {
            *self = Self::default();
            self.rows.resize(grid.size.height.into(), Vec::new());
        }
        let mut added = Vec::new();
        self.number(Role::default(), &mut added);
        for y in 0..grid.size.height {
            if grid.has_same_row(&self.grid, y) {
                continue;
            }
            let runs = self.runs(&grid, y, &mut added);
            let shown = &mut self.rows[usize::from(y)];
            if *shown != runs {
                shown.clone_from(&runs);
                frame.rows.push((y, runs));
            }
        }
        let parts = model.controls(&grid, &mut |role| self.number(role, &mut added));
        frame.details.order = parts.iter().map(|(name, _)| name.clone()).collect();
        let changed = parts.iter().filter(|part| !self.parts.contains(part));
        frame.parts = changed.cloned().collect();
        self.parts = parts;
        let style = |role| Style::new(role, &grid.looks, &scheme);
        frame.styles = added.into_iter().map(style).collect();
        (self.grid, self.scheme) = (grid, Some(scheme));
        let old = std::mem::replace(&mut self.details, frame.details.clone());
        let is_same = frame.rows.is_empty() && frame.parts.is_empty() && frame.styles.is_empty();
        frame.changes_nothing = !is_fresh && is_same && old == frame.details;
        frame
    }

    fn runs(&mut self, grid: &Grid, y: u16, added: &mut Vec<Role>) -> Vec<Run> {
        let mut runs: Vec<Run> = Vec::new();
        // The role and the width of the characters that can join the last run.
        let mut open = None;
        let mut cells = grid.row(y).iter().copied().peekable();
        while let Some(cell) = cells.next() {
            let mut bytes = [0; 4];
            let text = match grid.content(cell) {
                // The first half has been painted over.
                Content::Half => " ",
                Content::Char(c) => c.encode_utf8(&mut bytes),
                Content::Cluster(cluster) => cluster,
            };
            let is_half = |next: &_| matches!(grid.content(*next), Content::Half);
            let mut width = 1;
            while !text.is_ascii() && cells.next_if(is_half).is_some() {
                width += 1;
            }
            let is_series = text.encode_utf16().count() == 1;
            let kind = is_series.then_some((cell.role, width));
            match runs.last_mut() {
                Some(Run(series, total, ..)) if is_series && open == kind => {
                    series.push_str(text);
                    *total += width;
                }
                _ => {
                    let style = self.number(cell.role, added);
                    runs.push(Run(text.into(), width, style, is_series));
                }
            }
            open = kind;
        }
        runs
    }

    /// Returns the number of a role's style, and adds the role to `added` if it is new.
    fn number(&mut self, role: Role, added: &mut Vec<Role>) -> usize {
        let look = role.look.index();
        if self.numbers.len() <= look {
            self.numbers.resize_with(look + 1, Vec::new);
        }
        let known = &mut self.numbers[look];
        if let Some((_, number)) = known.iter().find(|(other, _)| *other == role) {
            return *number;
        }
        known.push((role, self.style_count));
        added.push(role);
        self.style_count += 1;
        self.style_count - 1
    }
}

impl Style {
    fn new(role: Role, looks: &Looks, scheme: &Scheme) -> Self {
        let style = looks.resolve(role, scheme, Depth::True);
        let set = ATTRIBUTES
            .iter()
            .filter(|(_, bits)| style.attributes & bits != 0);
        let names = looks.names(role.look);
        Self {
            foreground: to_rgb(style.ink),
            background: to_rgb(style.ground),
            underline: to_rgb(style.line),
            attributes: set.map(|(name, _)| *name).collect(),
            names: names.iter().map(ToString::to_string).collect(),
            is_selected: role.mark == Mark::Selected,
        }
    }
}

impl From<Region> for Body {
    fn from(region: Region) -> Self {
        Self {
            window: region.window.raw().to_string(),
            label: region.label,
            body: region.body.into(),
            text: region.text.into(),
            is_focused: region.is_focused,
            is_terminal: region.is_terminal,
            is_panel: region.is_panel,
        }
    }
}
