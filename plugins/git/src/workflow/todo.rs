//! Edits the list of steps that git has made for a rebase. This module does not call apex.

/// A change to the steps. Commits are named by their full hashes.
pub enum Edit {
    Drop(Vec<String>),
    /// Joins each with the commit before it.
    Squash(Vec<String>),
    /// The same without their messages.
    Fold(Vec<String>),
    Stop(String),
    /// Applies a commit just before another.
    Before(String, String),
    After(String, String),
    /// Gives these merges the files that they had, instead of merging again.
    KeepMerges(Vec<String>),
}

/// Returns none if a commit has no step. The other steps stay, such as those that move branches.
pub fn edit(todo: &str, edit: &Edit) -> Option<String> {
    let mut lines = Vec::from_iter(todo.lines().map(String::from));
    match edit {
        Edit::Drop(hashes) => set_verb(&mut lines, hashes, "drop")?,
        Edit::Squash(hashes) => set_verb(&mut lines, hashes, "squash")?,
        Edit::Fold(hashes) => set_verb(&mut lines, hashes, "fixup")?,
        Edit::Stop(hash) => match find_merge(&lines, hash) {
            Some(index) => lines.insert(index + 1, "break".into()),
            None => set_verb(&mut lines, std::slice::from_ref(hash), "edit")?,
        },
        Edit::KeepMerges(hashes) => {
            for hash in hashes {
                let index = find_merge(&lines, hash)?;
                lines[index] = copy_of_merge(&lines[index], hash);
            }
        }
        Edit::Before(hash, other) | Edit::After(hash, other) => {
            let line = lines.remove(find(&lines, hash)?);
            let offset = usize::from(matches!(edit, Edit::After(..)));
            lines.insert(find(&lines, other)? + offset, line);
        }
    }
    Some(lines.join("\n") + "\n")
}

fn set_verb(lines: &mut [String], hashes: &[String], verb: &str) -> Option<()> {
    for hash in hashes {
        let index = find(lines, hash)?;
        lines[index] = format!("{verb} {}", lines[index].split_once(' ')?.1);
    }
    Some(())
}

/// Returns what replaces a step such as `merge -C 1f3a9c2 topic # Merge topic`.
fn copy_of_merge(step: &str, hash: &str) -> String {
    // A parent that the rebase has not made is named by its hash.
    let resolve = |label: &str| {
        let label = format!("'{}'", label.replace('\'', r"'\''"));
        format!(" \"$(git rev-parse --quiet --verify refs/rewritten/{label} || echo {label})\"")
    };
    let labels = step.split(' ').skip(3).take_while(|word| *word != "#");
    let parents = String::from_iter(labels.map(resolve));

    format!(
        "exec git merge --quiet --no-ff --no-commit --no-verify-signatures -s ours{parents} && \
         git read-tree --reset -u {hash} && \
         git commit --quiet --no-verify --allow-empty --cleanup=verbatim -C {hash}"
    )
}

fn find_merge(lines: &[String], hash: &str) -> Option<usize> {
    lines.iter().position(|line| {
        let words = Vec::from_iter(line.splitn(4, ' '));
        matches!(words[..], ["merge" | "m", "-C", short, _] if hash.starts_with(short))
    })
}

fn find(lines: &[String], hash: &str) -> Option<usize> {
    lines.iter().position(|line| {
        let mut words = line.split(' ');
        matches!(words.next(), Some("pick" | "p"))
            && words.next().is_some_and(|short| hash.starts_with(short))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_step_is_found_by_its_hash_and_the_others_keep_their_order() {
        let todo = "pick aaaa bbbb\nupdate-ref x\np bbbb same\npick cccc same\n# pick dddd";
        let [a, b, c, d] = ["a", "b", "c", "d"].map(|digit| digit.repeat(40));
        for (change, expected) in [
            (
                Edit::Drop(vec![b.clone()]),
                "pick aaaa|update-ref x|drop bbbb|pick cccc",
            ),
            (
                Edit::Stop(c.clone()),
                "pick aaaa|update-ref x|p bbbb|edit cccc",
            ),
            (
                Edit::Before(b.clone(), a.clone()),
                "p bbbb|pick aaaa|update-ref x|pick cccc",
            ),
            (Edit::After(b, c), "pick aaaa|update-ref x|pick cccc|p bbbb"),
        ] {
            let edited = edit(todo, &change).unwrap();
            let steps = edited.lines().take(4);
            let steps = steps.map(|line| Vec::from_iter(line.split(' ').take(2)).join(" "));
            assert_eq!(Vec::from_iter(steps).join("|"), expected);
        }
        assert_eq!(edit(todo, &Edit::After(a, d)), None);
    }
}
