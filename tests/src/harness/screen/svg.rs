//! Draws the cells of a true-colour terminal as an SVG image.

use alacritty_terminal::Grid;
use alacritty_terminal::term::cell::{Cell, Flags};
use alacritty_terminal::vte::ansi::Color;

const CELL_WIDTH: usize = 9;
const CELL_HEIGHT: usize = 19;
const BASELINE: usize = 14;

pub(super) fn render(grid: &Grid<Cell>, columns: usize) -> String {
    let cells: Vec<&Cell> = grid.display_iter().map(|indexed| indexed.cell).collect();
    let (width, height) = (columns * CELL_WIDTH, cells.len() / columns * CELL_HEIGHT);
    let mut svg = format!(
        "<svg xmlns='http://www.w3.org/2000/svg' width='{width}' height='{height}' \
         viewBox='0 0 {width} {height}' shape-rendering='crispEdges' font-size='15' \
         font-family='DejaVu Sans Mono,Menlo,Consolas,monospace'>\n"
    );
    for (row, cells) in cells.chunks(columns).enumerate() {
        let mut x = 0;
        let style = |cell: &Cell| (cell.fg, cell.bg, cell.flags, cell.c == '█');
        for run in cells.chunk_by(|a, b| style(a) == style(b)) {
            svg += &render_run(run, x, row * CELL_HEIGHT);
            x += run.len() * CELL_WIDTH;
        }
        svg.push('\n');
    }
    svg + "</svg>\n"
}

/// Draws adjacent cells of one style.
fn render_run(run: &[&Cell], mut x: usize, y: usize) -> String {
    let first = run[0];
    let width = run.len() * CELL_WIDTH;
    // A font's full block leaves gaps between rows.
    let is_block = first.c == '█';
    let fill = colour(if is_block { first.fg } else { first.bg });
    let mut svg =
        format!("<rect x='{x}' y='{y}' width='{width}' height='{CELL_HEIGHT}' fill='{fill}'/>");
    let is_bold = first.flags.contains(Flags::BOLD);
    let weight = if is_bold { " font-weight='bold'" } else { "" };
    // Placing each word keeps the columns aligned in any font.
    for word in run.split(|cell| is_block || cell.c == ' ') {
        if !word.is_empty() {
            let text: String = word.iter().map(|cell| cell.c).collect();
            let text = text.replace('&', "&amp;").replace('<', "&lt;");
            let (y, fill) = (y + BASELINE, colour(first.fg));
            svg += &format!("<text x='{x}' y='{y}' fill='{fill}'{weight}>{text}</text>");
        }
        x += (word.len() + 1) * CELL_WIDTH;
    }
    svg
}

fn colour(colour: Color) -> String {
    let Color::Spec(rgb) = colour else {
        panic!("{colour:?} depends on a palette; run the program with COLORTERM=truecolor");
    };
    format!("#{:02x}{:02x}{:02x}", rgb.r, rgb.g, rgb.b)
}
