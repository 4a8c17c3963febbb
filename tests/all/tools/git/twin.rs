//! Random operations have the same effect in the tool as on git's command line in a twin.

use std::collections::BTreeMap;
use std::ops::Range;

use apex_tests::harness::{Editor, Ended, Home, of_run};
use rand::rngs::StdRng;
use rand::seq::IndexedRandom as _;
use rand::{RngExt, SeedableRng};

use super::staging::{open, run, set_identity};
use super::workflow::{exec_in, sh, try_sh};
use crate::tools::seeds;

const SETUP: &str = r"
git init -q; git checkout -qb main; printf '\0' >image; seq 9 | tee a b fixed; git add .
git commit -qm base; echo >>b; git commit -qam second
git clone -q --bare . ../remote; git remote add origin ../remote
git clone -q --bare . ../fork; git remote add fork ../fork
for name in one two; do
    git checkout -qb $name main; sed -i 1s/^/$name/ a; git commit -qam a --author='Al <al@a.org>'
    echo $name >>image; git commit -qam image --author='Cy <cy@a.org>'
done
git branch spare main~; git push -qu origin --all
git clone -q ../remote ../peer; cd ../peer; git checkout -q two
echo peer >>b; git commit -qam peer; git push -q";
/// Each twin has one line of each list.
const SET_UPS: &[&[&str]] = &[
    &[
        "",
        "git config push.default current",
        "git config push.default upstream",
        "git config push.default matching",
        "git config push.default nothing",
    ],
    &["", "git config rebase.updateRefs true"],
    &[
        "",
        "git config rebase.abbreviateCommands true",
        "git config rebase.autoSquash true",
        "git config merge.ff false",
        "git config commit.verbose true",
        "git config rebase.missingCommitsCheck error",
        "git config rebase.rebaseMerges true",
        "git config merge.log true",
    ],
    &[
        "",
        "git config pull.rebase false",
        "git config pull.rebase true",
        "git config pull.rebase merges",
        "git config pull.ff only",
        "git config pull.ff false; git config pull.rebase false",
        "git config branch.two.rebase true; git config branch.one.mergeOptions --no-ff",
    ],
    &[
        "",
        "git config rebase.autoStash true; git config merge.autoStash true",
        "git config fetch.prune true; git config rerere.enabled true",
        "git config notes.rewriteRef refs/notes/commits; git notes add -m note two
        git config notes.rewriteMode overwrite",
    ],
    &[
        "",
        "mkdir -p .git/hooks; cp $(command -v sign) .git/hooks/commit-msg",
        "git config hook.sign.event commit-msg; git config hook.sign.command sign",
    ],
    &[
        "",
        "git config remote.pushDefault fork",
        "git remote set-branches origin main; git branch -dr origin/one origin/two",
        "git fetch -q --depth=2 file://$PWD/../remote one two",
    ],
];
/// The part of [`STATE`] that `Git undo` restores.
const LOCAL: &str = "
git for-each-ref refs/heads; git rev-parse HEAD --symbolic-full-name HEAD
git stash list --format=%H
git ls-files --stage; cksum *; ls .git | grep 'MERGE_HEAD\\|PICK\\|REVERT\\|rebase' || :";
/// Equal hashes mean equal messages, authors and contents.
const STATE: &str = "
git for-each-ref --format='%(refname) %(objectname) %(upstream)' refs/heads refs/remotes refs/tags
git -C ../remote for-each-ref; git -C ../fork for-each-ref
git log --branches --format='%H %N'
[ $(git log -3 --format=%P | grep -cx '[0-9a-f]\\+') = 3 ] && echo linear
git log -3 --format='%H %an %B'; git stash list --format=%H; git ls-files --stage; cksum *
git --no-optional-locks status -sb; ls .git | grep 'MERGE_HEAD\\|PICK\\|REVERT\\|rebase' || :";

/// The tool's command and git's. Without the first, both twins run the second. `NAME`, `FILE`,
/// `NUMBER`, `OPERATION`, `BRANCH` and `REMOTE` are replaced.
type Step = (&'static str, &'static str);

const CHANGES: &[Step] = &[
    ("Stage", "git add FILE"),
    ("Stage", "git add FILE"),
    ("Commit #NUMBER é", "git commit -m '#NUMBER é'"),
    ("Git amend NUMBER", "git commit --amend -m NUMBER"),
    ("Git fixup HEAD", FIXUP),
    ("Unstage", "git reset -q FILE"),
    ("Git discard", "git restore FILE"),
    ("Git stash", "git stash"),
    ("Git stash all NUMBER", "git stash push -u -m NUMBER"),
    ("Git switch NAME", "git switch NAME"),
    (
        "Git no-verify commit NUMBER",
        "git commit --no-verify -m NUMBER",
    ),
    ("Git reset hard HEAD", "git reset --hard"),
    ("Git pull", PULL),
];
/// The tool has fetched even if git then refuses because of uncommitted changes.
const PULL: &str = "git config branch.BRANCH.merge; git pull --no-edit || git fetch";
const CLEAN: &[Step] = &[
    ("", "sed -i 1s/^/NUMBER/ FILE"),
    ("", "echo NUMBER >>FILE; git add ."),
    ("", "echo NUMBER >>FILE; git add ."),
    (
        "",
        "cd ../peer; git fetch; git checkout -B NAME origin/NAME; echo NUMBER >>FILE; \
         git commit -am NUMBER; git push origin NAME",
    ),
    ("Git switch NAME", "git switch NAME"),
    ("Git branch newNUMBER", "git switch -c newNUMBER"),
    (
        "Git reword HEAD",
        "git commit --amend -o --allow-empty -m new",
    ),
    ("Git stash pop", "git stash pop"),
    ("Git stash apply 1", "git stash apply 1"),
    ("Git stash drop", "git stash drop"),
    (
        "Git keep HEAD~ keptNUMBER",
        "git branch --no-track keptNUMBER HEAD~",
    ),
    (
        "Git delete-branch spare",
        "git merge-base --is-ancestor spare HEAD; git branch -D spare",
    ),
    ("Git fetch", "git fetch --all"),
    ("Git pull", PULL),
    (
        "",
        "cd ../peer; git fetch; git checkout -B BRANCH origin/BRANCH; echo NUMBER >>image; \
         git commit --amend -am NUMBER; git push --force origin BRANCH",
    ),
    (
        "Git pull merge",
        "git config branch.BRANCH.merge; git pull --no-rebase --no-edit",
    ),
    (
        "Git pull rebase",
        "git config branch.BRANCH.merge; git pull --rebase",
    ),
    ("", "git switch -c newNUMBER origin/main"),
    (
        "Git push REMOTE",
        "if git config branch.BRANCH.merge; then git push REMOTE; else git push -u REMOTE HEAD; fi",
    ),
    ("Git publish REMOTE", "git push -u REMOTE BRANCH:BRANCH"),
    (
        "Git force-push @{u}",
        "lease=$(git rev-parse @{u})
        to=$(git config remote.pushDefault || git config branch.BRANCH.remote); name=BRANCH
        if [ $(git config push.default)$to = upstream$(git config branch.BRANCH.remote) ]; then
            name=$(git config branch.BRANCH.merge)
        fi; git push --force-with-lease=$name:$lease $to HEAD:$name",
    ),
];
/// These need three commits that are no merges. `rebase` is [`REBASE`].
const EDITS: &[Step] = &[
    ("Git move-up HEAD~", "rebase '1{h;d};/^p/G'"),
    (
        "Git move-down HEAD",
        "rebase -n '1{h;d};/^p/{G;:a;p;n;ba};H'",
    ),
    ("Git drop HEAD~", "rebase '1s/^[a-z]*/drop/'"),
    ("Git edit HEAD~", "rebase '1s/^[a-z]*/edit/'"),
    (
        "Git reword HEAD~",
        "GIT_EDITOR='echo new >' rebase '1s/^[a-z]*/reword/'",
    ),
    (
        "Git squash HEAD",
        "git diff --quiet HEAD~2 HEAD || GIT_EDITOR=: rebase '1!s/^p[a-z]*/squash/'",
    ),
    (
        "Git fold HEAD",
        "git diff --quiet HEAD~2 HEAD || rebase '1!s/^p[a-z]*/fixup/'",
    ),
    (
        "Git squash HEAD~3..",
        "export BASE=HEAD~3 GIT_EDITOR=:
        git diff --quiet $BASE HEAD || rebase '1!s/^p[a-z]*/squash/' || git rebase --continue",
    ),
    (
        "Git drop HEAD~3..HEAD~",
        "BASE=HEAD~3 rebase -e '0,/^p[a-z]*/s//drop/' -e '0,/^p[a-z]*/s//drop/'",
    ),
    (
        "Git autosquash HEAD~2",
        "GIT_EDITOR=: git rebase --interactive --autosquash --rebase-merges HEAD~3",
    ),
    ("Git revert HEAD", "git revert --no-edit HEAD"),
    ("Git reset HEAD~", "git reset HEAD~"),
    ("Git reset soft HEAD~", "git reset --soft HEAD~"),
];
/// A commit whose subject is not unique is named by its hash.
const FIXUP: &str = r#"if [ $(git log --format=%s | grep -cxF -- "$(git log -1 --format=%s)") = 1 ]
then git commit --fixup=HEAD; else git commit -m "fixup! $(git rev-parse HEAD)"; fi"#;
/// Edits the steps for the last two commits, or those after `$BASE`, with sed.
const REBASE: &str = r#"#!/bin/sh
export GIT_SEQUENCE_EDITOR="sed -i $(printf "'%s' " "$@")"
exec git -c rebase.rebaseMerges=false rebase -i --no-autosquash --autostash "${BASE:-HEAD~2}""#;
/// A hook that leaves its mark in each message.
const SIGN: &str = r#"#!/bin/sh
git interpret-trailers --in-place --if-exists doNothing --trailer 'Hook: ran' "$1""#;
const STARTS: &[Step] = &[
    ("Git merge NAME", "git merge --no-edit NAME"),
    ("Git rebase NAME", "git rebase NAME"),
    ("Git cherry-pick NAME", "git cherry-pick NAME"),
];
/// These act on the second of three new lines. Both twins first run the part before `&&`.
const LINES: &[Step] = &[
    (
        "StageHunk",
        "INSERT && cp FILE ../all; sed -i '1d;3d' FILE; git add FILE; cp ../all FILE",
    ),
    (
        "UnstageHunk",
        "INSERT; git add FILE && cp FILE ../all; sed -i 2d FILE; git add FILE; cp ../all FILE",
    ),
    ("RevertHunk", "INSERT && sed -i 2d FILE"),
    ("Git discard", "INSERT && git restore FILE"),
];
const CONFLICTS: &[Step] = &[
    ("", "echo NUMBER >FILE; git add FILE"),
    ("", "git checkout --theirs FILE; git add FILE"),
];
const BINARY_CONFLICTS: &[Step] = &[
    ("Ours", "git checkout --ours FILE; git add FILE"),
    ("Theirs", "git checkout --theirs FILE; git add FILE"),
];
const STOPPED: &[Step] = &[
    ("Git continue", "GIT_EDITOR=: git OPERATION --continue"),
    ("Git continue", "GIT_EDITOR=: git OPERATION --continue"),
    ("Git skip", "git OPERATION --skip"),
    ("Git abort", "git OPERATION --abort"),
];

const OPERATIONS: [(&str, &str); 4] = [
    ("rebase-", "rebase"),
    ("MERGE_HEAD", "merge"),
    ("CHERRY_PICK_HEAD", "cherry-pick"),
    ("REVERT_HEAD", "revert"),
];

/// The cases that the seeds so far have exercised.
#[derive(Default)]
struct Tally {
    conflict_count: usize,
    undo_count: usize,
    steps: BTreeMap<Step, usize>,
}

#[test]
fn random_operations_agree_with_the_command_line() {
    compare_seeds(Home::new, seeds((1, 15)));
}

/// `new_home` decides which git is on the `PATH`.
pub(super) fn compare_seeds(new_home: fn() -> Home, seeds: Range<u64>) {
    let mut tally = Tally::default();
    for seed in seeds {
        compare_twins(new_home, seed, &mut tally);
    }
    assert!(tally.conflict_count > 0 && tally.undo_count > 0);

    let all = [
        CHANGES,
        CLEAN,
        EDITS,
        STARTS,
        LINES,
        CONFLICTS,
        BINARY_CONFLICTS,
        STOPPED,
    ];
    let required = of_run((Vec::new(), all.concat()));
    let missed = Vec::from_iter(
        required
            .iter()
            .filter(|step| !tally.steps.contains_key(step)),
    );
    assert!(missed.is_empty(), "{missed:?}");
}

fn compare_twins(new_home: fn() -> Home, seed: u64, tally: &mut Tally) {
    let random = &mut StdRng::seed_from_u64(seed);
    let set_up = SET_UPS.iter().map(|lines| *lines.choose(random).unwrap());
    let set_up = Vec::from_iter(set_up).join("\n");
    println!("seed {seed}: {set_up}");
    let twin = repository(new_home(), &set_up);
    // This is how git itself keeps a subject that starts with `#`.
    sh(&twin, "git config core.commentChar ';'");
    let home = repository(new_home(), &set_up);
    home.ok(&["trust"]);
    let path = home.files().join("fixed");
    let mut editor = Editor::open(home, "git", &path);
    let mut state = sh(&twin, STATE);
    for number in 0..50 {
        let (file, [command, script]) = choose(random, &state, number, tally);
        println!("seed {seed}: {command} | {script}");
        let expected = try_sh(&twin, &script);
        if let Some((preparation, _)) = script.split_once("&&") {
            sh(&editor.home, preparation);
        }
        if is_undoable(&command, &state) && random.random_bool(0.4) {
            let before = sh(&editor.home, LOCAL);
            perform(&mut editor, &file, &command);
            if sh(&editor.home, LOCAL) != before {
                run(&editor, "0", "Git undo");
                assert_eq!(sh(&editor.home, LOCAL), before, "seed {seed}");
                tally.undo_count += 1;
            }
        }
        let actual = match command.as_str() {
            "" => try_sh(&editor.home, &script),
            command => perform(&mut editor, &file, command),
        };
        state = sh(&twin, STATE);
        assert_eq!(
            sh(&editor.home, STATE),
            state,
            "seed {seed}: {}{}",
            actual.stderr,
            expected.stderr
        );
        tally.conflict_count += state.matches("\nUU ").count();
    }
}

/// Git cannot return to the middle of an operation, and a push is never taken back.
fn is_undoable(command: &str, state: &str) -> bool {
    let is_stopped = OPERATIONS.iter().any(|(file, _)| state.contains(file));
    let is_local = !command.contains("push") && !command.contains("publish");
    (command.starts_with("Git ") || command.starts_with("Commit"))
        && is_local
        && !is_stopped
        && !state.contains("\nUU ")
}

/// Returns a repository in which time stands still.
fn repository(home: Home, set_up: &str) -> Home {
    let git = format!("{}/git", sh(&home, "git --exec-path"));
    let date = "2020-01-01T00:00:00Z";
    let dates = format!("GIT_AUTHOR_DATE={date} GIT_COMMITTER_DATE={date}");
    home.add_program(
        "git",
        &format!("#!/bin/sh\nexport {dates}\nexec '{git}' \"$@\"\n"),
    );
    set_identity(&home);
    home.add_program("rebase", REBASE);
    home.add_program("sign", SIGN);
    sh(&home, SETUP);
    sh(&home, set_up);
    home
}

/// Returns a file, and a step that makes sense in a [`STATE`].
fn choose(
    random: &mut StdRng,
    state: &str,
    number: u32,
    tally: &mut Tally,
) -> (String, [String; 2]) {
    let file_with = |mark| state.lines().find_map(|line| line.strip_prefix(mark));
    let conflict = file_with("UU ");
    let changed = [" M ", "MM ", "M  "].into_iter().find_map(file_with);
    let operation = OPERATIONS.iter().find(|(file, _)| state.contains(file));
    let is_resolved_first = operation.is_none() || random.random_bool(0.8);
    let steps = match conflict.filter(|_| is_resolved_first) {
        Some("image") => BINARY_CONFLICTS,
        Some(_) => CONFLICTS,
        None if operation.is_some() => STOPPED,
        None if changed.is_some() => CHANGES,
        None if state.contains("\nlinear\n") && random.random_bool(0.25) => EDITS,
        None if random.random_bool(0.2) => STARTS,
        None if random.random_bool(0.25) => LINES,
        None => CLEAN,
    };
    // Of two steps, the rarer one is taken.
    let candidates = [(); 2].map(|()| *steps.choose(random).unwrap());
    let step = candidates
        .into_iter()
        .min_by_key(|step| tally.steps.get(step));
    let (command, script) = step.unwrap();
    *tally.steps.entry((command, script)).or_default() += 1;

    let file = conflict
        .or(changed)
        .unwrap_or(["a", "b"].choose(random).unwrap());
    let mut names = vec!["main", "one", "two"];
    names.retain(|name| command.is_empty() || !state.contains(&format!("## {name}")));
    let name = names.choose(random).unwrap();
    let branch = file_with("## ").and_then(|line| line.split(['.', ' ']).next());
    let remote = ["origin", "origin", "fork"].choose(random).unwrap();
    let fill = |text: &str| {
        let text = text
            .replace("BRANCH", branch.unwrap())
            .replace("REMOTE", remote);
        let text = text.replace("OPERATION", operation.map_or("", |it| it.1));
        let text = text.replace("INSERT", r"sed -i '1ixNUMBER\nyNUMBER\nzNUMBER' FILE");
        let text = text.replace("NUMBER", &number.to_string());
        text.replace("NAME", name).replace("FILE", file)
    };
    (file.into(), [command, script].map(fill))
}

fn perform(editor: &mut Editor, file: &str, command: &str) -> Ended {
    open(editor, file);
    editor.window(&["exec", "Get"]);
    if command.ends_with("Hunk") {
        editor.window(&["select", "2"]);
    }
    let ended = editor.window(&["exec", command]);
    if command == "RevertHunk" {
        editor.window(&["exec", "Put"]);
    }
    if command.starts_with("Git reword") {
        exec_in(editor, "+Reword", "Edit ,c/new/");
        exec_in(editor, "+Reword", "Commit");
    }
    ended
}
