//! Edits the list of steps that git has made for a rebase. This module does not call apex.

/// A change to the steps. Commits are named by their full hashes.
#[derive(Clone)]
pub enum Edit {
    Drop(Vec<String>),
    Stop(String),
    /// Applies a commit just before another.
    Before(String, String),
    After(String, String),
}

/// Returns none if a commit has no step. The other steps stay, such as those that move branches.
pub fn edit(todo: &str, edit: &Edit) -> Option<String> {
    let mut lines = Vec::from_iter(todo.lines().map(String::from));
    match edit {
        Edit::Drop(hashes) => {
            for hash in hashes {
                set_verb(&mut lines, hash, "drop")?;
            }
        }
        Edit::Stop(hash) => set_verb(&mut lines, hash, "edit")?,
        Edit::Before(hash, other) | Edit::After(hash, other) => {
            let line = lines.remove(find(&lines, hash)?);
            let offset = usize::from(matches!(edit, Edit::After(..)));
            lines.insert(find(&lines, other)? + offset, line);
        }
    }
    Some(lines.join("\n") + "\n")
}

fn set_verb(lines: &mut [String], hash: &str, verb: &str) -> Option<()> {
    let index = find(lines, hash)?;
    lines[index] = format!("{verb} {}", lines[index].split_once(' ')?.1);
    Some(())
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
