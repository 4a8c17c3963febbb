//! Plays `:` commands across several files and the shell, in apex and in vim, and compares the
//! files on disk.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use std::process::Stdio;

use apex_tests::harness::home::program;
use apex_tests::harness::{Home, Pty, of_run};
use rand::SeedableRng;
use rand::rngs::StdRng;
use rand::seq::{IndexedRandom as _, IteratorRandom as _};

/// For a short run and for a long one.
const SEED_COUNTS: (u64, u64) = (24, 200);
const COMMAND_COUNT: usize = 30;

const FILES: [(&str, &str); 7] = [
    ("a.c", "int one;\n  two(old);\nthree old old\nfour\n"),
    ("b.tar.gz", "pear\nold apple\nfig\n"),
    ("sub/c.h", "10\n9 old\n\told\n8\n"),
    ("d.txt", "  x old\n\n  b 2\nB 10\n\n\na -3\n"),
    ("empty", ""),
    (
        "Makefile",
        "all:\n\t@echo b.tar.gz:1:2: bad\n\t@echo a.c:2:30: worse\n\
         \t@echo sub/c.h:3: odd\n\t@echo a.c:99:2: far\n",
    ),
    (
        ".editorconfig",
        "[*]\nindent_style=space\nindent_size=4\ntab_width=8\n",
    ),
];
/// The options that apex always has, and those of `.editorconfig`.
const OPTIONS: &str = "set hidden nojoinspaces nomore startofline splitbelow splitright et sw=4\n";
/// As the manual says, deleting every line leaves one line ending.
const AFTER_DELETING: &str = "if had && !wordcount().bytes | call setline(1, '') | endif\n";

/// `FILE` stands for one of the files, `NAME` for an expansion, and `NEW` for an unused name.
const GROUPS: [&str; 7] = [EDITS, EDITS, SWITCHES, SWITCHES, TRANSFERS, LISTS, PANES];
const EDITS: &str = r"
    s/^/>/;; s/$/!/;; normal I^;; 1d;; 2,3m0;; 1t$;; %s/old/new/g;; g/old/d;; v/e/s/^/v/;; sort
    sort! u;; 1,2j;; $;; 2;; 1y|$pu;; 1d 2;; %!sort -r;; 1,2!tr a-z A-Z;; w;; up;; wa
    >;; 1,2>>|2;; <;; %<|1;; 99;; 3d 9;; j;; m$;; t0;; 2;3t.;; normal $;; g/o/s/l/L/;; %s/ /_\r/
    .!echo failed; exit 3";
const SWITCHES: &str = r"
    e FILE;; e FILE;; e #;; e +2 FILE;; e +99 FILE;; e sub/*.h;; e %:p:h/%:t;; find FILE;; b1;; b2
    3b;; b4;; b #;; bn;; bp;; 2bn;; bf;; bl;; n;; 2n;; prev;; first;; last;; wn;; argument 2
    args *.c sub/*.h;; argadd FILE;; badd FILE;; bufdo 1s/^/b/;; argdo $s/^/a/;; saveas NEW";
const TRANSFERS: &str = r"
    r FILE;; r #;; 0r !echo NAME;; $r !echo NAME;; w NEW;; 1,2w NEW;; w! %:r.out;; w! >>log
    2w! >>log;; w !cat >>out;; 1w !cat >>out;; w! %<.bak;; !echo NAME >>out;; !cp % NEW
    !echo NAME NAME >>out;; !echo \% \# >>out;; !echo a.c:2: no; false;; r !echo failed; false";
const LISTS: &str = r"
    vimgrep /old/ *.c sub/*;; vimgrep /old/g %;; vimgrep /e/j ##;; grep old *.gz a.c d.txt;; make
    cn;; 2cn;; cp;; cc;; cc 2;; cfirst;; clast;; cdo s/$/c/;; cfdo 1s/^/f/";
const PANES: &str = "sp;; vs FILE;; sp FILE;; close;; close;; only;; windo $s/$/w/";
const NAMES: &str = "% %< %:r %:r:r %:e %:e:e %:t %:h %:t:r %:p:t %:p:h:t %:.:r # #< #:t #1 #2:r";

/// Sequences that random ones seldom or never contain.
const FIXED: &str = r"
    1d;; saveas x.c;; argdo $s/^/a/;; bufdo 1s/^/b/;; b1;; r #
    vs Makefile;; windo $s/$/w/;; normal i^;; q;; normal i^
    sp sub/c.h;; vert sp b.tar.gz;; only;; windo 1d;; r #
    3;; vs d.txt;; e a.c;; normal i^;; windo s/$/w/;; r #
    3;; bn;; r #;; e #;; normal i^
    args sub/c.h d.txt;; normal i^;; vimgrep /old/ sub/* a.c;; normal i^
    w x.c;; b #;; bn;; bufdo 1d
    sp;; bd;; normal i^;; e d.txt;; bd;; normal i^
    tabe d.txt;; tabe empty;; tabp;; normal i^;; tabn;; tabn;; normal i^
    vimgrep /old/g a.c d.txt;; e d.txt;; 2t0;; b1;; 3m0;; %s/^/--/;; cdo normal i^
    grep old a.c sub/c.h;; !echo b.tar.gz:1: no;; saveas x.c;; cn;; normal i^
    make;; cfdo normal i^;; cp;; normal i^";

/// The lines that are refused, with a part of the message. The manual lists those that vim accepts.
const REFUSED: [(&str, &str); 16] = [
    ("!cp a.c %:s/a/b/", "not supported"),
    ("!cp % #<1", "not supported"),
    ("!cp % <afile>", "not supported"),
    ("!cp % #", "there is none"),
    ("w! ++ff=dos", "not supported"),
    ("1,2w!", "name a new file"),
    ("w Makefile", "exists"),
    ("w >>absent", "does not exist"),
    ("3,1w! log", "backwards"),
    ("%!false", "nothing was changed"),
    ("w >>%", "name another file"),
    ("2wa", "takes no range"),
    ("w! log|tabdo w", "not a command"),
    ("w! log|set foo", "not a supported option"),
    ("w! log|cd sub", "cannot be changed"),
    ("w! x.c \" comment", "comment"),
];

type Files = BTreeMap<String, String>;

fn project() -> Home {
    let home = Home::new();
    fs::create_dir(home.files().join("sub")).unwrap();
    for (name, text) in FILES {
        home.file(name, text.as_bytes());
    }
    home
}

fn files(home: &Home) -> Files {
    let mut files = Files::new();
    for directory in ["", "sub"] {
        for entry in fs::read_dir(home.files().join(directory)).unwrap() {
            let entry = entry.unwrap();
            if entry.path().is_file() {
                let name = Path::new(directory).join(entry.file_name());
                let text = fs::read_to_string(entry.path()).unwrap();
                files.insert(name.display().to_string(), text);
            }
        }
    }
    files
}

fn arguments() -> [&'static str; 3] {
    [FILES[0].0, FILES[1].0, FILES[2].0]
}

fn commands(seed: u64) -> Vec<String> {
    let mut random = StdRng::seed_from_u64(seed);
    let names = Vec::from_iter(NAMES.split(' '));
    let has_panes = seed % 2 == 1;
    let groups = &GROUPS[..GROUPS.len() - usize::from(!has_panes)];
    let mut lines = Vec::new();
    for index in 0..COMMAND_COUNT {
        let group = *groups.choose(&mut random).unwrap();
        let all = group.trim().lines().flat_map(|line| line.split(";;"));
        let mut line = all.choose(&mut random).unwrap().trim().to_owned();
        while line.contains("NAME") {
            line = line.replacen("NAME", names.choose(&mut random).unwrap(), 1);
        }
        let line = line.replace("FILE", FILES[..5].choose(&mut random).unwrap().0);
        lines.push(line.replace("NEW", &format!("new{index}.c")));
        if has_panes && [SWITCHES, PANES].contains(&group) {
            // Like a mark, the cursor of another pane follows its character, which vim's does not.
            lines.push("2".into());
        }
        if index % 3 == 0 {
            // This shows where the command has left the cursor.
            lines.push(format!("normal i{index}"));
        }
    }
    lines.push("normal I^".into());
    lines
}

/// Returns the files that vim leaves, or the index of the first command that it refuses.
fn in_vim(commands: &[String]) -> Result<Files, usize> {
    let home = project();
    let mut script = String::from(OPTIONS);
    for (index, command) in commands.iter().enumerate() {
        script += "try\nlet had = wordcount().bytes\n";
        if command.starts_with("cdo") || command.starts_with("cfdo") {
            // Without a list, vim does nothing, and apex says so.
            script += "let first = getqflist()[0]\n";
        }
        if command.ends_with(">>log") {
            script += "if @% == 'log' | throw 'apex refuses this' | endif\n";
        }
        script += &format!("silent execute '{}'\n", command.replace('\'', "''"));
        if command.trim_end_matches([' ', '2', '9']).ends_with('d') && command != "bd" {
            script += AFTER_DELETING;
        }
        if command.starts_with("saveas") {
            // vim caches the buffer of the last listed name, and would use it for the old file.
            script += "call getqflist({'lines': [@% . ':1:x']})\n";
        }
        script += &format!("catch\ncquit {}\nendtry\n", index + 1);
    }
    let path = home.path().join("script.vim");
    fs::write(&path, script + "wall\nqall!\n").unwrap();
    let options = ["-N", "-n", "-u", "NONE", "-i", "NONE", "--not-a-term", "-S"];
    let mut vim = home.program("vim".as_ref(), &options);
    vim.arg(path).args(arguments()).stdin(Stdio::null());
    match vim.output().unwrap().status.code().unwrap() {
        0 => Ok(files(&home)),
        code => Err(usize::try_from(code - 1).unwrap()),
    }
}

fn start(home: &Home) -> Pty {
    let arguments = [&["--keys", "vim"], &arguments()[..]].concat();
    // There is room for every split.
    let pty = Pty::program(home, (&program("apex"), &arguments), (280, 120), |_| {});
    pty.wait_for("NORMAL");
    pty
}

#[test]
fn commands_that_vim_accepts_leave_the_same_files() {
    let fixed = FIXED.trim().lines();
    let fixed = fixed.map(|line| Vec::from_iter(line.trim().split(";; ").map(String::from)));
    for mut commands in fixed.chain((0..of_run(SEED_COUNTS)).map(commands)) {
        let count = commands.len();
        let expected = loop {
            match in_vim(&commands) {
                Ok(files) => break files,
                Err(index) => drop(commands.remove(index)),
            }
        };
        assert!(commands.len() > count / 2, "{commands:?}");
        let home = project();
        let mut pty = start(&home);
        println!("{commands:?}");
        for line in &commands {
            pty.keys(&format!(":{line}\r"));
        }
        // This waits for the last program.
        pty.keys(":wqa\r");
        assert_eq!(pty.end().0, 0);
        assert_eq!(files(&home), expected, "{commands:?}");
    }
}

#[test]
fn a_refused_line_changes_no_file() {
    for (command, complaint) in REFUSED {
        let home = project();
        let before = files(&home);
        let mut pty = start(&home);
        pty.keys(&format!("x:{command}\r"));
        pty.wait(command, |screen| {
            screen
                .find(complaint)
                .filter(|_| screen.find(&format!(":{command}")).is_none())
        });
        assert_eq!(files(&home), before, "{command}");
    }
}

#[test]
fn the_output_of_a_compiler_is_named_without_the_extension() {
    let home = project();
    let mut pty = start(&home);
    pty.keys(":!cp % %< && cp % %:r.%:e.old\r:wqa\r");
    assert_eq!(pty.end().0, 0);
    let files = files(&home);
    assert_eq!(
        [&files["a"], &files["a.c"], &files["a.c.old"]],
        [FILES[0].1; 3]
    );
}
