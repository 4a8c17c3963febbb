//! A terminal window shows each cell and the cursor where the emulator has them.

use apex_core::replica::terminals;
use apex_core::replica::windows;
use std::collections::BTreeMap;

use alacritty_terminal::grid::Dimensions as _;
use alacritty_terminal::index::Line;
use alacritty_terminal::term::cell::{Cell, Flags};
use apex_core::ids::{TermId, ViewId};
use apex_core::model::buffer::View;
use apex_core::model::term::attribute;
use apex_core::replica::node::Node;
use apex_core::replica::windows::Placement;
use apex_daemon::terminal::Screen;
use apex_tests::harness::of_run;
use apex_ui_model::layout::{Rect, Size};
use apex_ui_model::view::grid::{Content, Grid, Looks};
use apex_ui_model::view::{self, Frame, Scene, Status};
use rand::rngs::StdRng;
use rand::{RngExt as _, SeedableRng as _};

/// Seeds in a normal and in a long run.
const SEED_COUNTS: (u64, u64) = (100, 3000);
const STEP_COUNT: usize = 120;
const COLUMNS_MAX: u16 = 13;
const UI_SIZE: Size = Size {
    width: 60,
    height: 14,
};
/// Pieces of output, separated by `|`. `#` stands for a random number.
const OUTPUT: &str = "a|word |a line that wraps|   |                |\t|\r\n|\r\n|\r|\n|\x08|\
    漢|字字字|e\u{301}|\u{301}|\u{200b}|\u{200d}|\u{fe0f}|\u{fe0e}|✔\u{fe0f}|✔|⌚\u{fe0e}|👋🏾|👋|🏾|\
    🇩🇪|🇫|1\u{fe0f}\u{20e3}|👨\u{200d}👩\u{200d}👧|❤\u{fe0f}\u{200d}🔥|कि|क्षि|\u{93f}|กำ|\u{1100}|가|\
    \u{600}|\u{10ffff}|\x1b[#;#H|\x1b[#G|\x1b[99G|\x1b[99G\x08|\x1b[#A|\x1b[#b|\x1b[K|\
    \x1b[1K|\x1b[2K|\x1b[J|\x1b[1J|\x1b[2J|\x1b[3J|\x1b[#X|\x1b[#P|\x1b[#@|\x1b[#L|\x1b[#M|\x1b[#S|\
    \x1b[#T|\x1bM|\x1b[#;#r|\x1b[r|\x1b7|\x1b8|\x1b[4h|\x1b[4l|\x1b[?7l|\x1b[?7h|\x1b[?1049h|\
    \x1b[?1049l|\x1b[1m|\x1b[44m|\x1b[m|\x1b[!p";

/// An emulator, and a session whose only window shows it.
struct Window {
    emulator: Screen,
    node: Node,
    term: TermId,
    view: ViewId,
    looks: Looks,
    last: Option<Frame>,
}

impl Window {
    fn new(size: (u16, u16)) -> Self {
        let mut node = Node::authority();
        let first = windows::init_session(&mut node, "/", "").unwrap();
        let (term, _) = terminals::new_term(&mut node, size, "sh".into(), "/".into()).unwrap();
        let window = windows::new_window(&mut node, term.text(), Placement::Active).unwrap();
        windows::close_window(&mut node, first).unwrap();
        Self {
            emulator: Screen::new(size, 1000),
            node,
            term,
            view: ViewId::Body(window),
            looks: Looks::default(),
            last: None,
        }
    }

    /// Replicates the emulator's screen and paints it. Returns the UI's cells and the body's area.
    fn paint(&mut self, has_scrollback: bool) -> (Grid, Rect) {
        let frame = self.emulator.frame(has_scrollback);
        terminals::show_frame(&mut self.node, self.term, &frame).unwrap();
        let state = self.node.state();
        let screen = view::screen(state, UI_SIZE);
        let at_screen = View {
            origin: state.term(self.term).unwrap().screen(),
            ..View::default()
        };
        let scene = Scene {
            state,
            screen: &screen,
            local: &BTreeMap::from([(self.view, at_screen)]),
            focus: Some(self.view),
            sweep: None,
            status: &Status::default(),
            entry: None,
            looks: &self.looks,
            expected: None,
            seen: &BTreeMap::new(),
            selections: None,
        };
        let frame = view::next_frame(&scene, self.last.as_ref());
        let grid = Grid::clone(&self.last.insert(frame).grid);
        (grid, screen.text_area(self.view).unwrap())
    }

    fn check(&mut self, has_scrollback: bool, context: &dyn Fn() -> String) {
        let (grid, area) = self.paint(has_scrollback);
        let cells = self.emulator.grid();
        for y in 0..area.height {
            let row = (usize::from(y) < cells.screen_lines()).then(|| &cells[Line(y.into())][..]);
            let mut columns = 0..usize::from(COLUMNS_MAX) + 2;
            let expected = |x| expected_cell(row.unwrap_or_default(), x);
            let painted = |x| painted_cell(&grid, area.y + y, usize::from(area.x) + x);
            let differs = columns.find(|x| painted(*x) != expected(*x));
            let found = differs.map(|x| (x, painted(x), expected(x)));
            assert_eq!(found, None, "row {y}, {}\n{}", context(), grid.to_text());
        }
        let point = cells.cursor.point;
        let x = area.x + u16::try_from(point.column.0).unwrap();
        let y = area.y + u16::try_from(point.line.0).unwrap();
        assert_eq!(grid.cursor, Some((x, y)), "{}", context());
    }
}

/// Returns a cell's text, which is empty for the second half of a wide one, and whether it is bold.
fn painted_cell(grid: &Grid, y: u16, x: usize) -> (String, bool) {
    let cell = grid.row(y)[x];
    let text = match grid.content(cell) {
        Content::Char(c) => c.into(),
        Content::Cluster(cluster) => cluster.into(),
        Content::Half => String::new(),
    };
    let style = grid.looks.style(cell.role.look).unwrap_or_default();
    let is_bold = style.attributes & attribute::BOLD != 0 && !matches!(&*text, "" | " ");
    (text, is_bold)
}

/// Like [`painted_cell`], for a row of the emulator. Half of a wide character is blank.
fn expected_cell(row: &[Cell], x: usize) -> (String, bool) {
    let has = |x: usize, flags| row.get(x).is_some_and(|cell| cell.flags.intersects(flags));
    let is_pair = |x| has(x, Flags::WIDE_CHAR) && has(x + 1, Flags::WIDE_CHAR_SPACER);
    let parts = Flags::WIDE_CHAR | Flags::WIDE_CHAR_SPACER | Flags::LEADING_WIDE_CHAR_SPACER;
    let text = match row.get(x) {
        _ if x > 0 && is_pair(x - 1) => String::new(),
        Some(cell) if is_pair(x) || !has(x, parts) => {
            let marks: String = cell.zerowidth().into_iter().flatten().collect();
            format!("{}{marks}", cell.c).replace('\t', " ")
        }
        _ => " ".into(),
    };
    let is_bold = has(x, Flags::BOLD) && !matches!(&*text, "" | " ");
    (text, is_bold)
}

#[test]
fn painted_rows_and_the_cursor_match_the_emulator() {
    let pieces: Vec<&str> = OUTPUT.split('|').collect();
    for seed in 0..of_run(SEED_COUNTS) {
        let mut random = StdRng::seed_from_u64(seed);
        let size = |random: &mut StdRng| {
            (
                random.random_range(2..=COLUMNS_MAX),
                random.random_range(1..8),
            )
        };
        let first = size(&mut random);
        let (mut window, mut steps) = (Window::new(first), format!("{first:?}"));
        for _ in 0..STEP_COUNT {
            if random.random_ratio(1, 25) {
                let size = size(&mut random);
                window.emulator.resize(size);
                steps += &format!(" {size:?}");
            } else {
                let mut output = pieces[random.random_range(0..pieces.len())].to_owned();
                while output.contains('#') {
                    output = output.replacen('#', &random.random_range(1..8).to_string(), 1);
                }
                let (head, tail) = output
                    .as_bytes()
                    .split_at(random.random_range(0..output.len()));
                window.emulator.feed(head);
                window.emulator.feed(tail);
                steps += &format!(" {output:?}");
            }
            window.check(random.random(), &|| format!("seed {seed}: {steps}"));
        }
    }
}
