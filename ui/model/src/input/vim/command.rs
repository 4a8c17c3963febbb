//! Complete commands, such as `"a2dw`. They are values, so they can wait and be repeated.

use apex_editing::clip::Shape;
use apex_editing::vi::motion::{self, Motion};
use apex_editing::vi::object::Object;
use apex_editing::vi::operator::{Case, Side};
use apex_replica::ids::WindowId;
use apex_replica::text::Span;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Command {
    pub(crate) verb: Verb,
    pub(crate) count: Option<u64>,
    pub(crate) register: Option<char>,
    /// The argument of `f`, `r`, `m` and the like.
    pub(crate) character: Option<char>,
    /// The texts that `ys` or `cs` puts before and after.
    pub(crate) delimiters: Option<Box<[String; 2]>>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Verb {
    Move(Move),
    /// Selects an object in Visual mode.
    Select(Textual),
    Operate(Operator, Target),
    Act(Act),
    /// A line for the command line, without its colon.
    Ex(String),
    /// A shell command whose output the next step uses.
    Capture(String, Option<Span>),
    /// Shows the file with this path in the current pane.
    Open(String, Arrival),
}

/// The place of the cursor in a file that a command has gone to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Arrival {
    /// The text of the line at which the file was left, as for `:edit`.
    Edit,
    /// Like `Edit`, in a new pane.
    Split,
    /// The first column of that line, as for `:buffer`.
    Buffer,
    /// A line and column of the quickfix list, from 0.
    Location(u64, Option<u64>),
}

/// A motion of core, or one that depends on the UI's state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Move {
    Text(Motion),
    /// The last `f`, `F`, `t` or `T`.
    FindAgain(Way),
    ToMark(Shape),
    /// The nearest mark with a small letter.
    NextMark(Way, Shape),
    /// An older or a newer entry of the change list.
    Change(Way),
    /// The search that was just typed.
    Searched,
    /// The last search.
    SearchAgain(Way),
    /// The word at the cursor, or the selection.
    SearchWord {
        way: Way,
        is_whole: bool,
    },
    /// A row of the screen, of which a wrapped line has several.
    Row(Way),
    /// A motion within the line, limited to the cursor's row.
    InRow(Motion),
    Window(Edge),
    Scroll(Way, Distance),
    /// The destination that a tool has just named.
    ByTool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Way {
    Forward,
    Back,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Edge {
    Top,
    Middle,
    Bottom,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Distance {
    Row,
    HalfPage,
    Page,
}

/// A text object.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Textual {
    Inner(Object),
    Around(Object),
    /// The match of the last search that is at the cursor, or else the next one.
    Match(Way),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Operator {
    Delete,
    Change,
    Yank,
    Shift(Way),
    Case(Case),
    Comment,
    Reflow {
        /// Whether the cursor ends on the last line.
        advances: bool,
    },
    Reindent,
    Filter,
    Join {
        is_spaced: bool,
    },
    Overwrite,
    Add {
        way: Way,
        is_series: bool,
    },
    Put {
        side: Side,
        advances: bool,
    },
    /// Puts lines with the indentation of the cursor's.
    PutIndented(Side),
    Surround {
        has_own_lines: bool,
    },
    /// Removes the delimiters that the command's character names.
    Unsurround,
    /// Replaces them.
    Resurround,
    /// Starts typing beside the selection.
    Open(Side),
}

/// The text that an operator acts on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Target {
    /// The text that a motion passes, in its usual shape or the given one.
    Motion(Move, Option<Shape>),
    Object(Textual),
    /// As many lines as the count gives.
    Lines,
    /// As many characters of the line as the count gives.
    Characters,
    Cursor,
    Selection,
    /// The lines of the selection, or a block up to the ends of its lines.
    SelectedLines,
    /// As much text at the cursor as an earlier selection had.
    Size(Size),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Size {
    pub(crate) shape: Shape,
    /// The number of lines after the first.
    pub(crate) height: u64,
    /// The number of columns, but the last column for characters on several lines.
    pub(crate) width: u64,
}

/// A command that takes no motion.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Act {
    Insert(Entrance),
    Visual(Shape),
    Reselect,
    SwapEnds {
        keeps_lines: bool,
    },
    Escape,
    /// Undo, or going forward Redo.
    History(Way),
    /// Goes to an earlier or a later version of the file.
    Travel(Way),
    /// Takes back the latest changes within one line.
    RestoreLine,
    Repeat,
    Record,
    Play,
    SetMark,
    /// Scrolls the cursor's line to an edge.
    Align(Edge),
    CommandLine,
    Describe,
    /// Goes to the file that is named at the cursor.
    FindFile(FileJump),
    /// Goes on with that, once the file is found.
    ShowFile(FileJump),
    Tab(Way),
    /// Ends the UI with a failure.
    Abort,
    /// Goes on with `:global`.
    NextMarkedLine,
    /// Goes on with `:cdo`.
    AtLocation,
    /// Goes on with `:grep`.
    ListMatches,
    /// Goes to the location that `NextError` has found in the quickfix list.
    ShowLocation,
    /// Ends `:read` or a filter, whose new lines have this many old ones above and below them.
    AfterRead {
        above: u64,
        below: u64,
        was_empty: bool,
    },
    /// Fails with this message, after the steps before it.
    Miss(&'static str),
    /// Places the cursor after [`Verb::Open`].
    Arrive(Arrival),
    /// Keeps the names that the shell has expanded for the next command line.
    TakeNames,
    /// Goes to a window, for `:windo` or after a tab page.
    Focus(WindowId),
    /// Goes to a line for `:normal`, or to the last if there are fewer.
    StartOfLine(u64),
    InInsert(Typing),
}

/// A variant of `gf`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct FileJump {
    pub(crate) splits: bool,
    /// Whether any number after the name is a line, as in `main.c (12)`.
    pub(crate) reads_line: bool,
}

/// The place at which typing starts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Entrance {
    Character(Side),
    Line(Side),
    FirstColumn,
    NewLine(Side),
    /// Where it last ended.
    Last,
    Replace,
}

/// A command of Insert or Replace mode.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Typing {
    End,
    /// Ends it for one command.
    Pause,
    /// Goes on after that command. The line is the one at whose end the cursor was, if any.
    Resume(Option<u64>),
    EraseWord,
    EraseLine,
    Outdent,
    CompleteLine,
    Register,
    /// Inserts the next key's character, without indentation or pairs.
    Literal,
    /// Inserts the character of the next or the previous line.
    Copy(Way),
    BreakUndo,
    /// Breaks the line if it has become wider than `textwidth`.
    Wrap,
    Overwrite,
    /// Brings back the last overwritten character.
    Restore,
}

impl Command {
    pub(crate) fn changes_text(&self) -> bool {
        match self.verb {
            Verb::Operate(operator, _) => operator != Operator::Yank,
            Verb::Act(Act::InInsert(typing)) => {
                !matches!(typing, Typing::End | Typing::Pause | Typing::Resume(_))
            }
            Verb::Act(Act::AfterRead { was_empty, .. }) => was_empty,
            Verb::Act(Act::Insert(_) | Act::RestoreLine) | Verb::Ex(_) => true,
            Verb::Move(_) | Verb::Select(_) | Verb::Act(_) | Verb::Capture(..) | Verb::Open(..) => {
                false
            }
        }
    }

    pub(crate) fn is_jump(&self) -> bool {
        match &self.verb {
            Verb::Move(to) => to.is_jump(),
            verb => matches!(
                verb,
                Verb::Ex(_) | Verb::Open(..) | Verb::Act(Act::Arrive(Arrival::Location(..)))
            ),
        }
    }

    /// Returns whether the command needs only the text with its marks and folds, and stays in it.
    pub(crate) const fn is_textual(&self) -> bool {
        match self.verb {
            Verb::Move(to) | Verb::Operate(_, Target::Motion(to, _)) => !matches!(
                to,
                Move::ToMark(_)
                    | Move::Row(_)
                    | Move::InRow(_)
                    | Move::Window(_)
                    | Move::Scroll(..)
            ),
            Verb::Select(_) | Verb::Operate(..) => true,
            Verb::Act(act) => matches!(
                act,
                Act::Insert(_)
                    | Act::InInsert(_)
                    | Act::Visual(_)
                    | Act::Escape
                    | Act::StartOfLine(_)
                    | Act::NextMarkedLine
            ),
            Verb::Ex(_) | Verb::Capture(..) | Verb::Open(..) => false,
        }
    }

    /// Returns whether the command depends on what the window shows.
    pub(crate) const fn needs_window(&self) -> bool {
        let (Verb::Move(to) | Verb::Operate(_, Target::Motion(to, _))) = self.verb else {
            return false;
        };
        matches!(to, Move::Window(_) | Move::Scroll(..))
    }

    /// Returns the register that the command reads, if it does. `"` is the unnamed one.
    pub(crate) fn source(&self) -> Option<char> {
        match self.verb {
            Verb::Operate(Operator::Put { .. } | Operator::PutIndented(_), _) => {
                self.register.or(Some('"'))
            }
            Verb::Act(Act::Play | Act::InInsert(Typing::Register)) => self.character,
            _ => None,
        }
    }
}

impl From<Verb> for Command {
    fn from(verb: Verb) -> Self {
        Self {
            verb,
            count: None,
            register: None,
            character: None,
            delimiters: None,
        }
    }
}

impl From<Act> for Command {
    fn from(act: Act) -> Self {
        Verb::Act(act).into()
    }
}

impl Verb {
    pub(crate) fn takes_character(&self) -> bool {
        match self {
            Self::Move(to) | Self::Operate(_, Target::Motion(to, _)) => match to {
                Move::Text(motion) => motion.reversed_find().is_some(),
                other => matches!(other, Move::ToMark(_)),
            },
            Self::Operate(operator, _) => matches!(
                operator,
                Operator::Overwrite | Operator::Unsurround | Operator::Resurround
            ),
            Self::Act(act) => matches!(
                act,
                Act::Record
                    | Act::Play
                    | Act::SetMark
                    | Act::InInsert(Typing::Register | Typing::Literal)
            ),
            Self::Select(_) | Self::Ex(_) | Self::Capture(..) | Self::Open(..) => false,
        }
    }
}

impl Move {
    pub(crate) const LINE_START: Self = Self::Text(motion::LINE_START);
    pub(crate) const NEXT_LINE: Self = Self::Text(motion::NEXT_LINE);

    pub(crate) const fn is_jump(self) -> bool {
        match self {
            Self::Text(motion) => motion.is_jump(),
            Self::ToMark(_)
            | Self::NextMark(..)
            | Self::Searched
            | Self::ByTool
            | Self::SearchAgain(_)
            | Self::SearchWord { .. }
            | Self::Window(_) => true,
            Self::FindAgain(_)
            | Self::Change(_)
            | Self::Row(_)
            | Self::InRow(_)
            | Self::Scroll(..) => false,
        }
    }
}

impl Way {
    pub(crate) const fn forward_if(is_forward: bool) -> Self {
        if is_forward {
            Self::Forward
        } else {
            Self::Back
        }
    }

    /// Returns a number that is negative for going back.
    pub(crate) fn signed(self, count: u64) -> i64 {
        let count = i64::try_from(count).unwrap_or(i64::MAX);
        if self == Self::Forward { count } else { -count }
    }
}
