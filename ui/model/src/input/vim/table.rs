//! The table of vim keys. The built-in layers and the help follow from it.

use std::sync::LazyLock;

use apex_config::presets::{VIM_KEYS, VimKey};
use apex_editing::clip::Shape;
use apex_editing::vi::motion::{self as m, Motion};
use apex_editing::vi::object::{self, Object};
use apex_editing::vi::operator::Case;
use apex_editing::vi::operator::Side::{After, Before};

use super::command::Way::{Back, Forward};
use super::command::{
    Act, Distance, Edge, Entrance, FileJump, Move, Operator, Target, Textual, Typing,
};
use super::word::{Mode, Rest, Word};

#[derive(Clone, Copy, Debug)]
pub(crate) struct Row {
    pub(crate) modes: &'static [Mode],
    /// Alternatives in vim's notation, separated by spaces.
    pub(crate) keys: &'static str,
    pub(crate) help: &'static str,
    pub(crate) meaning: Meaning,
}

#[derive(Clone, Copy, Debug)]
pub(crate) enum Meaning {
    Word(Word),
    /// Each key is the digit that it types.
    Digits,
    /// The keys follow `i` or `a`.
    Object(Object),
    /// The action with this name.
    Action(&'static str),
    /// An apex command line.
    Command(&'static str),
    /// Other vim keys.
    Keys(&'static str),
}

const N: &[Mode] = &[Mode::Normal];
const V: &[Mode] = &[Mode::Visual];
const O: &[Mode] = &[Mode::Operator];
const I: &[Mode] = &[Mode::Insert];
const P: &[Mode] = &[Mode::Panel];
const NV: &[Mode] = &[Mode::Normal, Mode::Visual];
const NP: &[Mode] = &[Mode::Normal, Mode::Panel];
const VO: &[Mode] = &[Mode::Visual, Mode::Operator];
const NVO: &[Mode] = &[Mode::Normal, Mode::Visual, Mode::Operator];
const NVOP: &[Mode] = &[Mode::Normal, Mode::Visual, Mode::Operator, Mode::Panel];
const NVI: &[Mode] = &[Mode::Normal, Mode::Visual, Mode::Insert];
const NVP: &[Mode] = &[Mode::Normal, Mode::Visual, Mode::Panel];

pub(crate) const RIGHT: Target = Target::Motion(Move::Text(m::RIGHT), None);
const LEFT: Target = Target::Motion(Move::Text(m::LEFT), None);
const REST: Target = Target::Motion(Move::Text(m::LINE_END), None);

/// The titled groups of rows, with the keys for tools' commands in their places.
pub(crate) static TABLE: LazyLock<Vec<(&str, Vec<Row>)>> = LazyLock::new(|| {
    let with_tools = |row: &'static Row| {
        let before = VIM_KEYS.iter().filter(|(next, _)| *next == row.keys);
        before.flat_map(|it| it.1).map(for_tool).chain([*row])
    };
    let group = |rows: &'static [Row]| rows.iter().flat_map(with_tools).collect();
    Vec::from_iter(BUILT_IN.iter().map(|(title, rows)| (*title, group(rows))))
});

#[rustfmt::skip]
const BUILT_IN: &[(&str, &[Row])] = &[
    ("Clipboard", &[
        keys(NV, "<Space>y", "yank to clipboard", "\"+y"),
        keys(NV, "<Space>p", "put clipboard", "\"+p"),
    ]),
    ("Code", &[
        file("gf", "open the file at the cursor", FileJump { splits: false, reads_line: false }),
        file("gF", "open it at the line after it", FileJump { splits: false, reads_line: true }),
        file("<C-w>f <C-w><C-f>", "gf in a new pane", FileJump { splits: true, reads_line: false }),
        file("<C-w>F", "gF in a new pane", FileJump { splits: true, reads_line: true }),
        action(NV, "gx", "open the file or link at the cursor", "look"),
        command(N, "]d", "go to the next diagnostic", "NextError diagnostics"),
        command(N, "[d", "go to the previous diagnostic", "PrevError diagnostics"),
        counted(N, "]q", "go to the next error or match", "next-error"),
        counted(N, "[q", "go to the previous error or match", "previous-error"),
        action(N, "za", "fold or unfold the block", "toggle-fold"),
        action(N, "zc", "fold the block", "fold"),
        action(N, "zo", "unfold the block", "unfold"),
        action(N, "zM", "fold all blocks", "fold-all"),
        action(N, "zR", "unfold all blocks", "unfold-all"),
        action(NV, "<C-n> gb", "select the word, then add its next occurrence", "select-next"),
    ]),
    ("Panes and files", &[
        action(NVP, "<C-w>s <C-w><C-s>", "split top and bottom", "split-down"),
        action(NVP, "<C-w>v <C-w><C-v>", "split side by side", "split-right"),
        action(NVP, "<C-w>h <C-w><C-h> <C-w><Left> <C-w><BS>", "go left", "focus-left"),
        action(NVP, "<C-w>j <C-w><C-j> <C-w><Down>", "go down", "focus-down"),
        action(NVP, "<C-w>k <C-w><C-k> <C-w><Up>", "go up", "focus-up"),
        action(NVP, "<C-w>l <C-w><C-l> <C-w><Right>", "go right", "focus-right"),
        action(NVP, "<C-w>w <C-w><C-w>", "go to the next pane", "next-pane"),
        action(NVP, "<C-w>p <C-w><C-p>", "return to the last used pane", "previous-pane"),
        action(NVP, "<C-w>c", "close the pane", "close-pane"),
        keys(NP, "<C-w>q <C-w><C-q>", "close the pane, or quit", ":q<CR>"),
        action(NVP, "<C-w>o <C-w><C-o>", "keep only this pane", "close-other-panes"),
        action(NVP, "<C-w>z <C-w>_ <C-w>|", "fill the screen, or stop", "zoom-window"),
        counted(NVP, "<C-w>>", "make the pane wider", "wider"),
        counted(NVP, "<C-w><lt>", "make the pane narrower", "narrower"),
        counted(NVP, "<C-w>+", "make the pane taller", "grow-window"),
        counted(NVP, "<C-w>-", "make the pane shorter", "shrink-window"),
        action(NVP, "<C-w>H", "move the pane left", "move-window-left"),
        action(NVP, "<C-w>J", "move the pane down", "move-window-down"),
        action(NVP, "<C-w>K", "move the pane up", "move-window-up"),
        action(NVP, "<C-w>L", "move the pane right", "move-window-right"),
        action(NVP, "<C-w>t", "go to the tag", "focus-tag"),
        act(NP, "gt", "go to the next tab, or the one with this number", Act::Tab(Forward)),
        act(NP, "gT", "go to the previous tab", Act::Tab(Back)),
        counted(NP, "]b", "go to the next open file", "next-window"),
        counted(NP, "[b", "go to the previous open file", "previous-window"),
        act(NVP, ": <C-w>:", "open the command line", Act::CommandLine),
        keys(N, "ZZ", "save if changed, and quit", ":x<CR>"),
        keys(N, "ZQ", "discard the file's changes, and quit", ":q!<CR>"),
        counted(NVP, "<C-z>", "suspend the UI", "suspend"),
        act(NV, "<C-g>", "show the file's name and size", Act::Describe),
    ]),
    ("Motions", &[
        row(NVOP, "0 1 2 3 4 5 6 7 8 9", "a count; 0 alone is the line's start", Meaning::Digits),
        word(NVO, "h <Left>", "left", Word::Move(Move::Text(m::LEFT))),
        motion("j <Down> <C-j>", "down", m::DOWN),
        motion("k <Up>", "up", m::UP),
        word(NVO, "l <Right>", "right", Word::Move(Move::Text(m::RIGHT))),
        motion("<BS> <C-h> <S-BS>", "left, across lines", m::BACK),
        keys(O, "<Space>", "", "l"),
        keys(O, "<C-n>", "", "j"),
        keys(O, "<C-p>", "", "k"),
        to("gj g<Down>", "a row down", Move::Row(Forward)),
        to("gk g<Up>", "a row up", Move::Row(Back)),
        to("g0", "the row's start", Move::InRow(m::LINE_START)),
        to("g^", "the start of the row's text", Move::InRow(m::FIRST_NON_BLANK)),
        to("g$", "the row's end", Move::InRow(m::LINE_END)),
        motion("w <C-Right> <S-Right> <C-S-Right>", "the next word", m::NEXT_WORD),
        motion("W", "the next WORD", m::NEXT_BIG_WORD),
        motion("b <C-Left> <S-Left> <C-S-Left>", "the start of a word", m::PREVIOUS_WORD),
        motion("B", "the start of a WORD", m::PREVIOUS_BIG_WORD),
        motion("e", "the end of a word", m::WORD_END),
        motion("E", "the end of a WORD", m::BIG_WORD_END),
        motion("ge", "the end of the previous word", m::PREVIOUS_WORD_END),
        motion("gE", "the end of the previous WORD", m::PREVIOUS_BIG_WORD_END),
        motion("<Home> <S-Home>", "the line's start", m::LINE_START),
        motion("^", "the start of the line's text", m::FIRST_NON_BLANK),
        motion("$ <End> <S-End>", "the line's end", m::LINE_END),
        motion("g_", "the end of the line's text", m::LAST_NON_BLANK),
        motion("|", "a column", m::COLUMN),
        motion("+ <C-m>", "the next line's text", m::NEXT_LINE),
        word(NVO, "<CR>", "like +, but opens the entry of a listing or an output", Word::Enter),
        motion("-", "the previous line's text", m::PREVIOUS_LINE),
        motion("_", "this line's text", m::LINE),
        motion("gg <C-Home> <C-S-Home>", "the first line", m::FIRST_LINE),
        motion("G", "the last line", m::LAST_LINE),
        keys(NV, "<C-End> <C-S-End>", "the end of the last line", "G$"),
        motion("f", "the next such character", m::FIND),
        motion("F", "the previous such character", m::FIND_BACK),
        motion("t", "before the next such character", m::TILL),
        motion("T", "after the previous such character", m::TILL_BACK),
        to(";", "repeat f, F, t or T", Move::FindAgain(Forward)),
        to(",", "repeat it in the other direction", Move::FindAgain(Back)),
        motion("%", "the matching bracket", m::MATCH),
        motion("}", "the next paragraph", m::NEXT_PARAGRAPH),
        motion("{", "the previous paragraph", m::PREVIOUS_PARAGRAPH),
        motion(")", "the next sentence", m::NEXT_SENTENCE),
        motion("(", "the previous sentence", m::PREVIOUS_SENTENCE),
        motion("]]", "the next brace in the first column", m::NEXT_SECTION),
        motion("[[", "the previous brace in the first column", m::PREVIOUS_SECTION),
        motion("[(", "the enclosing (", m::OPEN_PARENTHESIS),
        motion("])", "the enclosing )", m::CLOSE_PARENTHESIS),
        motion("[{", "the enclosing {", m::OPEN_BRACE),
        motion("]}", "the enclosing }", m::CLOSE_BRACE),
        to("H", "the top of the window", Move::Window(Edge::Top)),
        to("M", "the middle of the window", Move::Window(Edge::Middle)),
        to("L", "the bottom of the window", Move::Window(Edge::Bottom)),
    ]),
    ("Jumps and scrolling", &[
        word(NVOP, "/", "search forward", Word::Search(Forward)),
        word(NVOP, "?", "search backward", Word::Search(Back)),
        to("n", "repeat the search", Move::SearchAgain(Forward)),
        to("N", "repeat it in the other direction", Move::SearchAgain(Back)),
        to("*", "the next such word", Move::SearchWord { way: Forward, is_whole: true }),
        to("#", "the previous such word", Move::SearchWord { way: Back, is_whole: true }),
        to("g*", "like *, within words too", Move::SearchWord { way: Forward, is_whole: false }),
        to("g#", "like #, within words too", Move::SearchWord { way: Back, is_whole: false }),
        word(NVO, "gn", "select the next match", Word::Object(Textual::Match(Forward))),
        word(NVO, "gN", "select the previous match", Word::Object(Textual::Match(Back))),
        act(NV, "m", "set a mark", Act::SetMark),
        to("` g`", "a mark", Move::ToMark(Shape::Characters)),
        to("' g'", "a mark's line", Move::ToMark(Shape::Lines)),
        to("]`", "the next mark", Move::NextMark(Forward, Shape::Characters)),
        to("[`", "the previous mark", Move::NextMark(Back, Shape::Characters)),
        to("]'", "the next line with a mark", Move::NextMark(Forward, Shape::Lines)),
        to("['", "the previous line with a mark", Move::NextMark(Back, Shape::Lines)),
        word(N, "g;", "an older change", Word::Move(Move::Change(Back))),
        word(N, "g,", "a newer change", Word::Move(Move::Change(Forward))),
        counted(N, "<C-o> <C-t>", "go back to before a jump", "jump-back"),
        counted(N, "<Tab> <C-i>", "go forward again", "jump-forward"),
        scroll("<C-d>", "half a page down", Move::Scroll(Forward, Distance::HalfPage)),
        scroll("<C-u>", "half a page up", Move::Scroll(Back, Distance::HalfPage)),
        scroll("<C-f> <PageDown> <S-Down> <S-PageDown>", "a page down",
            Move::Scroll(Forward, Distance::Page)),
        scroll("<C-b> <PageUp> <S-Up> <S-PageUp>", "a page up", Move::Scroll(Back, Distance::Page)),
        scroll("<C-e>", "scroll a row down", Move::Scroll(Forward, Distance::Row)),
        scroll("<C-y>", "scroll a row up", Move::Scroll(Back, Distance::Row)),
        act(NVP, "zt z<CR>", "scroll the line to the top", Act::Align(Edge::Top)),
        act(NVP, "zz z.", "scroll the line to the middle", Act::Align(Edge::Middle)),
        act(NVP, "zb z-", "scroll the line to the bottom", Act::Align(Edge::Bottom)),
    ]),
    ("Operators", &[
        operator(NVO, "d", "delete", Operator::Delete),
        operator(NVO, "c", "change", Operator::Change),
        operator(NVO, "y", "yank", Operator::Yank),
        operator(NVO, ">", "indent", Operator::Shift(Forward)),
        operator(NVO, "<lt>", "unindent", Operator::Shift(Back)),
        operator(NVO, "gU", "change to upper case", Operator::Case(Case::Upper)),
        operator(NVO, "gu", "change to lower case", Operator::Case(Case::Lower)),
        operator(NVO, "g~", "swap the case", Operator::Case(Case::Opposite)),
        operator(NVO, "gc", "comment or uncomment", Operator::Comment),
        operator(NVO, "gq", "reflow", Operator::Reflow { advances: true }),
        operator(NVO, "gw", "reflow, and stay", Operator::Reflow { advances: false }),
        operator(NVO, "=", "correct the indentation", Operator::Reindent),
        operator(NVO, "!", "filter through a shell command", Operator::Filter),
        word(O, "s", "after y, c or d: add, change or delete delimiters",
            Word::Surround { has_own_lines: false }),
        word(O, "S", "", Word::Surround { has_own_lines: true }),
        operator(O, "q", "", Operator::Reflow { advances: true }),
        word(NV, "\"", "name the register for the next command", Word::Register),
    ]),
    ("Objects after i or a", &[
        row(VO, "w", "a word", Meaning::Object(object::WORD)),
        row(VO, "W", "a WORD", Meaning::Object(object::BIG_WORD)),
        row(VO, "s", "a sentence", Meaning::Object(object::SENTENCE)),
        row(VO, "p", "a paragraph", Meaning::Object(object::PARAGRAPH)),
        row(VO, "( ) b", "parentheses", Meaning::Object(object::PARENTHESES)),
        row(VO, "[ ]", "brackets", Meaning::Object(object::BRACKETS)),
        row(VO, "{ } B", "braces", Meaning::Object(object::BRACES)),
        row(VO, "<lt> >", "angle brackets", Meaning::Object(object::ANGLE_BRACKETS)),
        row(VO, "t", "an HTML element", Meaning::Object(object::TAG)),
        row(VO, "\"", "double quotes", Meaning::Object(object::DOUBLE_QUOTES)),
        row(VO, "'", "single quotes", Meaning::Object(object::SINGLE_QUOTES)),
        row(VO, "`", "backticks", Meaning::Object(object::BACKTICKS)),
        row(VO, "a", "an argument", Meaning::Object(object::ARGUMENT)),
        row(VO, "f", "a function", Meaning::Object(object::FUNCTION)),
    ]),
    ("Changes", &[
        insert("i <Insert>", "insert before the cursor", Entrance::Character(Before)),
        insert("a", "insert after the cursor", Entrance::Character(After)),
        insert("I", "insert before the line's text", Entrance::Line(Before)),
        insert("A", "insert at the line's end", Entrance::Line(After)),
        insert("gI", "insert in the first column", Entrance::FirstColumn),
        insert("gi", "insert where typing last ended", Entrance::Last),
        insert("o", "open a line below", Entrance::NewLine(After)),
        insert("O", "open a line above", Entrance::NewLine(Before)),
        insert("R gR", "replace as you type", Entrance::Replace),
        whole(NV, "x", "delete the character", Operator::Delete, RIGHT),
        word(NVO, "<Del> <C-Del>", "", Word::Delete),
        whole(N, "X", "delete the previous character", Operator::Delete, LEFT),
        whole(N, "D", "delete the rest of the line", Operator::Delete, REST),
        whole(NV, "s", "change the character", Operator::Change, RIGHT),
        whole(N, "C", "change the rest of the line", Operator::Change, REST),
        whole(N, "S", "change the line", Operator::Change, Target::Lines),
        whole(N, "Y", "yank the line", Operator::Yank, Target::Lines),
        whole(NV, "r", "replace the character", Operator::Overwrite, Target::Characters),
        whole(N, "~", "swap the case", Operator::Case(Case::Opposite), Target::Characters),
        whole(NV, "J", "join lines", Operator::Join { is_spaced: true }, Target::Lines),
        whole(NV, "gJ", "join without spaces", Operator::Join { is_spaced: false }, Target::Lines),
        at_cursor("p", "put after", Operator::Put { side: After, advances: false }),
        at_cursor("P", "put before", Operator::Put { side: Before, advances: false }),
        at_cursor("gp", "put after, and go past", Operator::Put { side: After, advances: true }),
        at_cursor("gP", "put before, and go past", Operator::Put { side: Before, advances: true }),
        at_cursor("<C-a>", "add to a number", Operator::Add { way: Forward, is_series: false }),
        at_cursor("<C-x>", "subtract from it", Operator::Add { way: Back, is_series: false }),
        act(N, "u", "undo", Act::History(Back)),
        act(N, "<C-r>", "redo", Act::History(Forward)),
        act(N, "g-", "an earlier version", Act::Travel(Back)),
        act(N, "g+", "a later version", Act::Travel(Forward)),
        act(N, "U", "undo the latest changes in one line", Act::RestoreLine),
        act(N, ".", "repeat the last change", Act::Repeat),
        keys(N, "&", "repeat the last :s on this line", ":&<CR>"),
        keys(N, "g&", "repeat it on all lines", ":%s//~/&<CR>"),
        whole(N, "]p", "put after, indented alike", Operator::PutIndented(After), Target::Cursor),
        whole(N, "[p [P ]P", "put before, indented alike",
            Operator::PutIndented(Before), Target::Cursor),
        act(NV, "q", "record a macro, or stop", Act::Record),
        act(NV, "@", "play a macro", Act::Play),
    ]),
    ("Visual mode", &[
        act(NVO, "v", "select characters", Act::Visual(Shape::Characters)),
        act(NVO, "V", "select lines", Act::Visual(Shape::Lines)),
        act(NVO, "<C-v> <C-q>", "select a block", Act::Visual(Shape::Block)),
        act(NV, "gv", "select the last selection again", Act::Reselect),
        act(V, "o", "go to the other end", Act::SwapEnds { keeps_lines: false }),
        act(V, "O", "go to the other side of a block", Act::SwapEnds { keeps_lines: true }),
        operator(V, "I", "insert before the selection", Operator::Open(Before)),
        operator(V, "A", "insert after the selection", Operator::Open(After)),
        operator(VO, "U", "change to upper case", Operator::Case(Case::Upper)),
        operator(VO, "u", "change to lower case", Operator::Case(Case::Lower)),
        operator(VO, "~", "swap the case", Operator::Case(Case::Opposite)),
        whole(V, "D X", "delete the lines", Operator::Delete, Target::SelectedLines),
        operator(V, "S", "surround the selection", Operator::Surround { has_own_lines: false }),
        whole(V, "C R", "change the lines", Operator::Change, Target::SelectedLines),
        whole(V, "Y", "yank the lines", Operator::Yank, Target::SelectedLines),
        operator(V, "g<C-a>", "count up", Operator::Add { way: Forward, is_series: true }),
        operator(V, "g<C-x>", "count down", Operator::Add { way: Back, is_series: true }),
        act(NVO, "<Esc> <C-[> <C-c>", "cancel", Act::Escape),
        word(NVO, r"<C-\><C-n> <C-\><C-g>", "", Word::Reset),
        word(P, r"<C-\><C-n>", "", Word::Unknown),
    ]),
    ("Insert mode", &[
        typing("<Esc> <C-[> <C-c>", "return to Normal mode", Typing::End),
        typing(r"<C-\><C-n> <C-\><C-g> <C-x><Esc>", "", Typing::End),
        typing(r"<C-o> <C-\><C-o>", "run one command of Normal mode", Typing::Pause),
        typing("<C-w>", "delete the previous word", Typing::EraseWord),
        typing("<C-u>", "delete to the start of the line", Typing::EraseLine),
        typing("<C-r>", "insert a register", Typing::Register),
        keys(I, "<C-a>", "insert the last typed text", "<C-r>."),
        typing("<C-v> <C-q>", "insert the next key as it is", Typing::Literal),
        typing("<C-y>", "copy the character above", Typing::Copy(Back)),
        typing("<C-e>", "copy the character below", Typing::Copy(Forward)),
        typing("<C-g>u", "begin another undo step", Typing::BreakUndo),
        keys(I, "<C-m> <C-CR> <C-S-CR>", "", "<CR>"),
        keys(I, "<S-Left> <C-S-Left>", "", "<C-Left>"),
        keys(I, "<S-Right> <C-S-Right>", "", "<C-Right>"),
        keys(I, "<S-Up> <S-PageUp>", "", "<PageUp>"),
        keys(I, "<S-Down> <S-PageDown>", "", "<PageDown>"),
        keys(I, "<S-Home>", "", "<Home>"),
        keys(I, "<S-End>", "", "<End>"),
        keys(I, "<C-S-Home>", "", "<C-Home>"),
        keys(I, "<C-S-End>", "", "<C-End>"),
        action(I, "<C-t>", "indent the line", "indent"),
        typing("<C-d>", "unindent the line", Typing::Outdent),
        typing("<C-x><C-l>", "complete the line", Typing::CompleteLine),
        action(I, "<C-n> <C-p> <C-x><C-o> <C-x><C-n> <C-x><C-f>", "complete", "complete"),
    ]),
    ("Lists and the help", &[
        counted(P, "h", "go left, or collapse", "cursor-left"),
        counted(P, "l", "go right, or expand", "cursor-right"),
        action(P, "q", "return to the text", "escape"),
    ]),
];

/// The commands of vim that apex lacks, if they take more keys, and the standard keys that would
/// change or select text where vim does not.
#[rustfmt::skip]
const UNSUPPORTED: &[Row] = &[
    refuse(N, "zf zy g? g@", Rest::Motion),
    refuse(O, ":", Rest::Line),
    refuse(O, "z <C-w>", Rest::Count),
    refuse(NV, "z1 z2 z3 z4 z5 z6 z7 z8 z9", Rest::Count),
    refuse(NVP, "<C-w>1 <C-w>2 <C-w>3 <C-w>4 <C-w>5 <C-w>6 <C-w>7 <C-w>8 <C-w>9", Rest::Count),
    refuse(NV, "zu <C-w>g <C-w><C-g>", Rest::Keys(1)),
    refuse(NV, "zp zP", Rest::Keys(0)),
    refuse(V, "gr", Rest::Keys(1)),
    refuse(I, "<C-k> <C-S-k>", Rest::Keys(2)),
    refuse(NVI, "<C-Up> <C-Down> <C-/>", Rest::Keys(0)),
    refuse(NV, "<S-Tab> <C-BS> <C-CR> <C-S-CR> <C-S-k> <C-Space>", Rest::Keys(0)),
    refuse(V, "<C-o> <C-r> <C-t> <C-]> <Insert>", Rest::Keys(0)),
    refuse(I, "<C-b> <C-f> <C-z> <C-]> <C-^> <Insert>", Rest::Keys(0)),
];

/// Neovim's spellings that add a key to a row's. The row does not wait, and that key is ignored.
pub(crate) const LONG_FORMS: &[&str] = &["grr"];

/// Returns all rows, including those that the help leaves out.
pub(crate) fn rows() -> impl Iterator<Item = &'static Row> {
    TABLE.iter().flat_map(|(_, rows)| rows).chain(UNSUPPORTED)
}

impl Row {
    /// Returns the keys to list in the help. A text object shows its inner form.
    pub(crate) fn labels(&self) -> Vec<String> {
        let label = |keys: &str| match self.meaning {
            Meaning::Object(_) => format!("i{keys}"),
            _ => keys.into(),
        };
        match self.meaning {
            Meaning::Digits => vec!["0-9".into()],
            _ => self
                .keys
                .split(' ')
                .take(3)
                .map(|keys| label(keys).replace("<lt>", "<"))
                .collect(),
        }
    }

    /// Returns each sequence of keys, with its meaning. That is never a group of keys.
    pub(crate) fn bindings(&self) -> Vec<(String, Meaning)> {
        let word = |keys: String, word| (keys, Meaning::Word(word));
        let bind = |keys: &str| match self.meaning {
            Meaning::Digits => vec![word(keys.into(), Word::Digit(keys.parse().unwrap_or(0)))],
            Meaning::Object(object) => vec![
                word(format!("i{keys}"), Word::Object(Textual::Inner(object))),
                word(format!("a{keys}"), Word::Object(Textual::Around(object))),
            ],
            other => vec![(keys.into(), other)],
        };
        self.keys.split(' ').flat_map(bind).collect()
    }
}

/// Returns whether a list's binding for these characters would hide a count, a motion or a search.
pub(crate) fn hides_motion(keys: &str) -> bool {
    // A list has no cursor within its row, so motions such as `b` and `f` mean nothing there.
    const BETWEEN_ROWS: &str = "0 1 2 3 4 5 6 7 8 9 h j k l gg G H M L n N / ?";
    let mut motions = BETWEEN_ROWS.split(' ');
    motions.any(|motion| motion.starts_with(keys) || keys.starts_with(motion))
}

/// Returns the motion that one character stands for, without a count or an argument.
pub(crate) fn motion_of(key: char) -> Option<Motion> {
    let keys = match key {
        '0' => "<Home>".into(),
        'g' => "gg".into(),
        key => key.to_string(),
    };
    rows().find_map(|row| match row.meaning {
        Meaning::Word(Word::Move(Move::Text(motion)))
            if row.keys.split(' ').any(|it| it == keys) =>
        {
            Some(motion)
        }
        _ => None,
    })
}

type Str = &'static str;
type Modes = &'static [Mode];

const fn row(modes: Modes, keys: Str, help: Str, meaning: Meaning) -> Row {
    Row {
        modes,
        keys,
        help,
        meaning,
    }
}

const fn word(modes: Modes, keys: Str, help: Str, word: Word) -> Row {
    row(modes, keys, help, Meaning::Word(word))
}

const fn refuse(modes: Modes, keys: Str, rest: Rest) -> Row {
    word(modes, keys, "", Word::Unsupported(rest))
}

const fn action(modes: Modes, keys: Str, help: Str, name: Str) -> Row {
    row(modes, keys, help, Meaning::Action(name))
}

const fn counted(modes: Modes, keys: Str, help: Str, name: Str) -> Row {
    word(modes, keys, help, Word::Counted(name))
}

const fn command(modes: Modes, keys: Str, help: Str, line: Str) -> Row {
    row(modes, keys, help, Meaning::Command(line))
}

const fn for_tool(&(keys, help, line): &VimKey) -> Row {
    command(N, keys, help, line)
}

const fn keys(modes: Modes, keys: Str, help: Str, others: Str) -> Row {
    row(modes, keys, help, Meaning::Keys(others))
}

const fn act(modes: Modes, keys: Str, help: Str, act: Act) -> Row {
    word(modes, keys, help, Word::Act(act))
}

const fn file(keys: Str, help: Str, jump: FileJump) -> Row {
    act(NV, keys, help, Act::FindFile(jump))
}

const fn to(keys: Str, help: Str, to: Move) -> Row {
    word(NVOP, keys, help, Word::Move(to))
}

const fn scroll(keys: Str, help: Str, to: Move) -> Row {
    word(NVP, keys, help, Word::Move(to))
}

const fn motion(keys: Str, help: Str, motion: Motion) -> Row {
    to(keys, help, Move::Text(motion))
}

const fn operator(modes: Modes, keys: Str, help: Str, operator: Operator) -> Row {
    word(modes, keys, help, Word::Operator(operator))
}

const fn whole(modes: Modes, keys: Str, help: Str, operator: Operator, target: Target) -> Row {
    word(modes, keys, help, Word::Complete(operator, target))
}

const fn at_cursor(keys: Str, help: Str, operator: Operator) -> Row {
    whole(NV, keys, help, operator, Target::Cursor)
}

const fn insert(keys: Str, help: Str, entrance: Entrance) -> Row {
    act(N, keys, help, Act::Insert(entrance))
}

const fn typing(keys: Str, help: Str, typing: Typing) -> Row {
    act(I, keys, help, Act::InInsert(typing))
}
