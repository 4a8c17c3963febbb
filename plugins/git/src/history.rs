//! `Log`: lists commits, and shows the one that the user picks.

use apex_sdk::overlays::{self, Item, Picker};
use apex_sdk::{Call, Error, Event, OverlayEvent, Result};

use crate::path::Path;
use crate::repository::{self, Repository};
use crate::tasks;
use crate::windows::Kind;

/// A picker accepts about this many items at once.
const LOG: &str = "--literal-pathspecs log --no-show-signature --encoding=UTF-8 --max-count=4000 \
                   --format=%x00%h%x20%as%x20%aN%x09%s";
const SHOW: &str = "--literal-pathspecs show --no-show-signature --no-color --no-ext-diff \
                    --encoding=UTF-8 --format=medium --stat --patch";

struct Commit<'a> {
    /// The hash, date and author, and after a tab the subject.
    summary: &'a str,
    /// The file's name in this commit, if the log is that of a file.
    path: Option<Path>,
}

/// Lists the commits of a file, also under its earlier names, or else of the branch.
pub async fn log(call: &Call, at: &Repository, path: Option<&Path>) -> Result {
    let (git, title) = match path.map(repository::argument).transpose()? {
        Some(path) => (
            at.git(LOG)
                .arguments(&["--follow", "--name-only", "--", path]),
            path,
        ),
        None => (at.git(LOG), "the branch"),
    };
    let log = git.text().await?;
    let commits: Vec<Commit> = log.split('\0').filter_map(parse).collect();
    if commits.is_empty() {
        return Err(Error::failed(format!("{title} has no commits yet")));
    } else if !call.is_interactive() {
        let lines = commits.iter().flat_map(|commit| [commit.summary, "\n"]);
        return call.print(&String::from_iter(lines));
    }
    let Some(picked @ [commit, ..]) = pick(call, format!("Log of {title}"), &commits).await? else {
        return Ok(());
    };
    let hash = commit.summary.split(' ').next().unwrap_or_default();
    // With the name in the commit before, git shows a rename as such.
    let paths = picked
        .iter()
        .take(2)
        .filter_map(|it| it.path.as_ref()?.as_str());
    let show = at.git(SHOW).arguments(&[hash, "--"]);
    let text = show.arguments(&Vec::from_iter(paths)).read().await?;
    let text = String::from_utf8_lossy(&text).into();
    Kind::Show.show(&at.root, text, 0).await
}

fn parse(record: &str) -> Option<Commit<'_>> {
    let mut lines = record.lines();
    Some(Commit {
        summary: lines.next()?,
        path: lines.rfind(|line| !line.is_empty()).map(Path::parse),
    })
}

/// Returns the commits from the picked one on.
async fn pick<'a>(
    call: &Call,
    title: String,
    commits: &'a [Commit<'a>],
) -> Result<Option<&'a [Commit<'a>]>> {
    let options = Picker {
        title,
        query: String::new(),
        directory: "/".into(),
        live: false,
        alternate: String::new(),
    };
    let picker = overlays::pick(call.call, &options)?;
    let item = |Commit { summary, .. }: &Commit| {
        let (detail, subject) = summary.split_once('\t').unwrap_or((*summary, ""));
        Item {
            label: subject.into(),
            detail: detail.into(),
            location: None,
        }
    };
    overlays::add_items(picker, 0, &Vec::from_iter(commits.iter().map(item)), true)?;
    let index = tasks::until(|event| match event {
        Event::Overlay(id, OverlayEvent::Picked(choice)) if *id == picker => Some(choice.index),
        Event::Overlay(id, OverlayEvent::Cancelled) if *id == picker => Some(None),
        _ => None,
    });
    Ok(index.await.and_then(|it| commits.get(it as usize..)))
}
