//! `gf` and its variants, which go to the file that is named at the cursor.

use apex_commands::exec::Invocation;
use apex_replica::word::is_word;

use super::call::{ex, play};
use super::{line, panes};
use crate::app::failure::Result;
use crate::app::input::queue::Step;
use crate::app::intent::opening;
use crate::app::vim::scene::{Next, Scene};
use crate::input::Input;
use crate::input::vim::command::{Act, Arrival, Command, FileJump};

/// How many characters from the cursor are searched for a name and its line.
const READ_COUNT_MAX: usize = 4096;

pub(crate) fn find_file(scene: &mut Scene<'_>, jump: FileJump) -> Result<Next> {
    // An earlier command can have left a selection, which Normal mode does not show.
    scene.go(scene.cx()?.selections().clone());
    scene.memory.captured.clear();

    let find = Invocation::FindFile {
        view: scene.view,
        directory: scene.ws.start_directory(),
    };
    play([Step::Run(find), Command::from(Act::ShowFile(jump)).into()])
}

pub(crate) fn show_file(scene: &mut Scene<'_>, jump: FileJump) -> Result<Next> {
    scene.leave_visual()?;
    let found = std::mem::take(&mut scene.memory.captured);
    // A tool or a plumbing rule may have taken the name.
    let Some((path, address)) = found.split_once('\0') else {
        return Ok(Next::Nothing);
    };

    let mut steps = if jump.splits {
        let split = Step::Input(Input::action("split-down"));
        vec![split, panes::opening(path.into(), Arrival::Split)]
    } else {
        vec![panes::opening(path.into(), Arrival::Edit)]
    };

    let line = match line::number(address) {
        (None, "") if jump.reads_line => line_after_name(scene)?,
        (line, "") => line,
        _ => {
            steps.push(Step::Run(opening(path.into(), address.into())));
            None
        }
    };
    steps.extend(line.map(|line| ex(&line.to_string())));
    Ok(Next::Play(steps))
}

/// Returns the number in `name 12`, `name @ 12`, `name (12)` or `name line 12`.
fn line_after_name(scene: &Scene<'_>) -> Result<Option<u64>> {
    let cx = scene.cx()?;
    let chars = cx.text().chars_from(scene.cursor()?).take(READ_COUNT_MAX);
    let rest: String = chars.take_while(|c| *c != '\n').collect();

    let is_in_name = |c: char| is_word(c) || "/.-+~".contains(c);
    let name = rest.trim_start_matches(|c| !is_in_name(c));
    let after = name.trim_start_matches(is_in_name).trim_start();
    let number = after
        .strip_prefix("line ")
        .or_else(|| after.strip_prefix(|c| !is_in_name(c)))
        .unwrap_or(after);
    Ok(line::number(number.trim_start()).0)
}
