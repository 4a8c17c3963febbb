//! Discards changes on disk. The timeline stores the files before the user is asked, so that the
//! question can say whether they can be brought back.

use apex_sdk::{Call, Error, Result, files};

use crate::diff::change::Change;
use crate::path::Path;
use crate::program::Program;
use crate::question;
use crate::recording::Recording;
use crate::repository::{self, Direction, Repository, file_changed};
use crate::status::{Item, Section, describe};
use crate::text::patch;
use crate::{ask, index, risk, running, staging};

const CHECK: &str = "apply --check --whitespace=nowarn --no-ignore-whitespace";
const OVERWRITE: &str = "checkout-index --force --index -z --stdin";
/// Without `--force`, git keeps whatever has taken the place of the file or of its directory.
const RECREATE: &str = "checkout-index --index -z --stdin";
const DELETE: &str = "--literal-pathspecs clean --force --quiet --";
const ACTIVITY: &str = "discarding";
/// A result of [`files::kind`].
const DIRECTORY: u32 = 2;
/// The most paths in one command line.
const PATH_COUNT_MAX: usize = 100;

/// Gives files their staged versions again, and deletes those that have none.
pub async fn whole_files(call: &Call, at: &Repository, rows: &[Item]) -> Result {
    let mut items = Vec::new();
    for row in rows {
        if row.path.0.ends_with(b"/") {
            items.extend(at.untracked(&row.path).await?);
        } else {
            items.push(row.clone());
        }
    }
    let (new, old): (Vec<_>, Vec<_>) = items.iter().partition(is_new);
    let question = match (&old[..], &new[..]) {
        ([], []) => return Err(file_changed()),
        ([], _) => format!("Delete {}?", describe(&new)),
        (_, []) => format!("Discard the changes to {}?", describe(&old)),
        _ => format!(
            "Discard the changes to {}, and delete {}?",
            describe(&old),
            describe(&new)
        ),
    };
    let Some(recording) = confirm(call, at, &items, &question).await? else {
        return Ok(());
    };
    let result = restore_and_delete(at, &items).await;
    recording
        .end(&format!("discarded {}", describe(&Vec::from_iter(&items))))
        .await;
    result
}

const fn is_new(item: &&Item) -> bool {
    matches!(item.letter, '?' | 'A')
}

async fn restore_and_delete(at: &Repository, items: &[Item]) -> Result {
    let (new, old): (Vec<_>, Vec<_>) = items.iter().partition(is_new);
    let (deleted, changed): (Vec<_>, Vec<_>) = old.into_iter().partition(|it| it.letter == 'D');
    let replaced = restore_in_place(at, changed).await?;
    for (command, items) in [(RECREATE, deleted), (OVERWRITE, replaced)] {
        let paths = Vec::from_iter(items.iter().flat_map(|it| [&it.path.0[..], b"\0"])).concat();
        if !paths.is_empty() {
            running::change(at.git(command).input(&paths)).await?;
        }
    }
    // These were added with `--intent-to-add`.
    let announced = Vec::from_iter(items.iter().filter(|it| it.letter == 'A').cloned());
    if !announced.is_empty() {
        at.move_files(Direction::Unstage, &announced).await?;
    }
    let names = Vec::from_iter(new.iter().filter_map(|it| it.path.as_str()));
    for names in names.chunks(PATH_COUNT_MAX) {
        running::change(at.git(DELETE).arguments(names)).await?;
    }
    Ok(())
}

/// Returns the files that git has to replace instead, such as links and very large ones.
async fn restore_in_place<'a>(at: &Repository, items: Vec<&'a Item>) -> Result<Vec<&'a Item>> {
    let mut rest = Vec::new();
    let mut entries = Vec::new();
    for item in items {
        let Change { before, after, .. } = Change::of(item);
        let object = &item.objects[1];
        if before.is_regular()
            && before.mode == after.mode
            && write(at, "cat-file", &item.path, object).await.is_ok()
        {
            let entry = format!("{} {object} 0\t", before.mode);
            entries.extend([entry.as_bytes(), &item.path.0, b"\0"].concat());
        } else {
            rest.push(item);
        }
    }
    if !entries.is_empty() {
        // Git takes a file for changed if the index has another size for it. This clears the size.
        running::change(at.git("update-index -z --index-info").input(&entries)).await?;
        running::run(at.git("update-index -q --unmerged --refresh")).await?;
    }
    Ok(rest)
}

/// Checks an object out into an existing file. Git itself would create a new one, with other
/// permissions and without the hard links. `reader` is `cat-file`, with any settings before it.
async fn write(at: &Repository, reader: &str, path: &Path, object: &str) -> Result {
    let name = repository::argument(path)?;
    let read = at
        .git(reader)
        .arguments(&["--filters", &format!("--path={name}"), object]);
    let bytes = read.read().await?;
    let write = Program::new(&["dd", "bs=65536", &format!("of={name}")], &at.root).input(&bytes);
    let failed = |error: Error| {
        let why = error.message.lines().next().unwrap_or_default();
        Error::failed(format!(
            "cannot write {path} ({why}); `Git undo` restores it if it has changed"
        ))
    };
    let output = write.start()?.wait().await?;
    output.success().map(drop).map_err(failed)
}

/// Changes a file from `old` to `new`, both in the form that git stores.
pub async fn lines(call: &Call, at: &Repository, item: &Item, old: &[u8], new: &[u8]) -> Result {
    let path = &item.path;
    // Git would write the file without the lines that the filter drops.
    if index::attributes(&at.root, repository::argument(path)?)
        .await?
        .filter
        .is_some()
    {
        return Err(Error::failed(format!(
            "{path} has a filter that may hide text from git; open it and use `RevertHunk`"
        )));
    }
    // Git would give every line the same ending, because it stores them all as LF.
    if has_mixed_endings(&files::read(&at.absolute(path)?)?) && !old.contains(&b'\r') {
        return Err(Error::failed(format!(
            "{path} mixes line endings, which git would change; open it and use `RevertHunk`"
        )));
    }

    let question = format!("Discard this change to {path}?");
    if let Some(recording) = confirm(call, at, std::slice::from_ref(item), &question).await? {
        let result = replace(at, path, old, new).await;
        recording
            .end(&format!("discarded a change to {path}"))
            .await;
        return result;
    }
    Ok(())
}

fn has_mixed_endings(text: &str) -> bool {
    let crlf_count = text.matches("\r\n").count();
    crlf_count > 0 && crlf_count < text.matches('\n').count()
}

async fn replace(at: &Repository, path: &Path, old: &[u8], new: &[u8]) -> Result {
    // The whole file is written, and should keep the line endings that it has on disk.
    let has_crlf = files::read(&at.absolute(path)?)?.contains("\r\n");
    let setting = match (has_crlf, old.contains(&b'\r')) {
        (true, true) => "-c core.autocrlf=false",
        (true, false) => "-c core.autocrlf=true",
        (false, _) => "-c core.autocrlf=input",
    };
    let store = at.git("hash-object -w --stdin --no-filters");
    let object = store.input(new).text().await?;
    let check = at.git(&format!("{setting} {CHECK}"));
    let check = check.input(&patch::replacement(path, old, new));
    check.output().await?.success().or(Err(file_changed()))?;
    write(at, &format!("{setting} cat-file"), path, &object).await
}

/// Begins the operation if the user agrees, and fails if a file has changed by then.
async fn confirm(
    call: &Call,
    at: &Repository,
    items: &[Item],
    question: &str,
) -> Result<Option<Recording>> {
    let inspect_all = || Result::<Vec<_>>::from_iter(items.iter().map(|it| inspect(at, it)));
    let before = inspect_all()?;
    let risk = risk::of_files(items.iter().map(|it| &it.path));
    let trial = Recording::begin(&at.root, ACTIVITY, &risk).await;
    let (shortfall, unkept_count) = (trial.shortfall(), trial.unkept.len());
    trial.cancel();
    let is_agreed = match &shortfall {
        None => question::confirm(call, question, "Discard, and keep the text in History").await?,
        Some(why) if call.is_interactive() => {
            let warning = format!("No copy can be kept. {question}");
            let step = ask::item("Discard permanently", why);
            question::warn(call, &warning, &[step]).await?.is_some()
        }
        Some(why) => {
            return Err(Error::failed(format!(
                "nothing was discarded, because {why}; use git itself"
            )));
        }
    };
    if !is_agreed {
        return Ok(None);
    }
    let status = at.status().await?;
    // A program can change a file and keep its time.
    let recording = Recording::begin(&at.root, ACTIVITY, &risk).await;
    let mut tracked = items.iter().filter(|it| it.section == Section::Changed);
    let problem = match recording
        .shortfall()
        .filter(|_| recording.unkept.len() > unkept_count)
    {
        Some(why) => Error::failed(format!("nothing was discarded, because {why}; try again")),
        None if tracked.any(|it| status.find(it.section, &it.path) != Some(it))
            || inspect_all() != Ok(before) =>
        {
            file_changed()
        }
        None => return Ok(Some(recording)),
    };
    recording.cancel();
    Err(problem)
}

/// Fails unless a file can be discarded. Returns when it was last written.
fn inspect(at: &Repository, item: &Item) -> Result<Option<u64>> {
    let path = &item.path;
    let obstacle = match item.section {
        Section::Staged => "is staged; unstage it first",
        Section::Conflicts => "has a conflict; resolve it with `Ours` or `Theirs`",
        _ if item.origin.is_some() => "was renamed; use `git restore`",
        _ if path.0.ends_with(b"/") || Change::of(item).after.is_submodule() => {
            "is a repository of its own; discard its changes there"
        }
        _ if files::kind(&at.absolute(path)?) == Ok(DIRECTORY) && item.letter == 'D' => {
            "is now a directory; move that away first"
        }
        _ => {
            staging::check_saved(at, [item])?;
            return Ok(files::modified(&at.absolute(path)?).ok());
        }
    };
    Err(Error::failed(format!("{path} {obstacle}")))
}
