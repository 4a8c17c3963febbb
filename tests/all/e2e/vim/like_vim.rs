//! Plays `:` commands across several files and the shell, in apex and in vim, and compares the
//! files on disk.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use std::process::Stdio;

use apex_tests::harness::{Home, Pty, of_run};
use rand::SeedableRng;
use rand::rngs::StdRng;
use rand::seq::{IndexedRandom as _, IteratorRandom as _};

/// For a short run and for a long one.
const SEED_COUNTS: (u64, u64) = (24, 200);
const COMMAND_COUNT: usize = 14;

const FILES: [(&str, &str); 4] = [
    ("a.c", "int one;\n  two(old);\nthree old old\nfour\n"),
    ("b.tar.gz", "pear\nold apple\nfig\n"),
    ("sub/c.h", "10\n9 old\n\told\n8\n"),
    (
        "Makefile",
        "all:\n\t@echo b.tar.gz:1:2: bad\n\t@echo a.c:1:3: worse\n",
    ),
];

/// `FILE` stands for one of the files, `NAME` for an expansion, and `NEW` for an unused name. An
/// edit without a range shows where the command before it has left the cursor.
const COMMANDS: &str = r"
    s/^/>/;; s/$/!/;; normal I^;; 1d;; 2,3m0;; 1t$;; %s/old/new/g;; g/old/d;; v/e/s/^/v/;; sort
    sort! u;; 1,2j;; $;; 2;; 1y|$pu;; 1d 2;; %!sort -r;; 1,2!tr a-z A-Z;; w;; up;; wa
    e FILE;; e #;; e +2 FILE;; e sub/*.h;; e %:p:h/%:t;; find FILE;; b1;; b2;; 3b;; bn
    bp;; 2bn;; bf;; bl;; n;; 2n;; prev;; first;; last;; wn;; args *.c sub/*.h;; argadd FILE
    bufdo 1s/^/b/;; argdo $s/^/a/
    r FILE;; r #;; 0r !echo NAME;; $r !echo NAME;; w NEW;; 1,2w NEW;; w! %:r.out;; w! >>log
    2w! >>log;; w !cat >>log;; 1w !cat >>log;; w! %<.bak;; !echo NAME >>log;; !cp % NEW
    !echo NAME NAME >>log;; !echo \% \# >>log;; LIST;; LIST;; LIST;; LIST;; LIST;; LIST";
/// `LIST` stands for one of each of these, after a save. Nothing is edited in between, because a
/// location follows its text in apex, and keeps its column in vim.
const LISTS: &str = "vimgrep /old/ *.c sub/*;; vimgrep /old/g %;; vimgrep /e/j ##;; \
    grep old *.gz a.c;; make";
const JUMPS: &str = "cn;; 2cn;; cp;; cc;; cc 2;; cfirst;; clast;; cdo s/$/c/;; cfdo 1s/^/f/";
const NAMES: &str = "% %< %:r %:r:r %:e %:e:e %:t %:h %:t:r %:p:t %:p:h:t %:.:r # #< #:t #1 #2:r";

/// Random commands cannot have these. Panes follow rules of their own, and after `:saveas`, vim's
/// next list leads to the new file in place of the old one.
const FIXED: [&str; 3] = [
    "1d;; saveas x.c;; argdo $s/^/a/;; bufdo 1s/^/b/;; b1;; r #",
    "vs Makefile;; windo $s/$/w/;; normal i^;; q;; normal i^",
    "sp sub/c.h;; vert sp b.tar.gz;; only;; windo 1d;; r #",
];

/// The lines that are refused, with a part of the message. The manual lists those that vim accepts.
const REFUSED: [(&str, &str); 14] = [
    ("!cp a.c %:s/a/b/", "not supported"),
    ("!cp % #<1", "not supported"),
    ("!cp % <afile>", "not supported"),
    ("!cp % #", "there is none"),
    ("w! ++ff=dos", "not supported"),
    ("1,2w!", "name a new file"),
    ("w Makefile", "exists"),
    ("w >>absent", "does not exist"),
    ("3,1w! log", "backwards"),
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
    let all = COMMANDS.lines().skip(1).flat_map(|line| line.split(";;"));
    let (all, names) = (Vec::from_iter(all), Vec::from_iter(NAMES.split(' ')));
    let command = |index| {
        let mut line = all.choose(&mut random).unwrap().trim().to_owned();
        if line == "LIST" {
            let [list, jump] =
                [LISTS, JUMPS].map(|it| it.split(";; ").choose(&mut random).unwrap());
            line = format!("wa\n{list}\n{jump}\nnormal i^");
        }
        while line.contains("NAME") {
            line = line.replacen("NAME", names.choose(&mut random).unwrap(), 1);
        }
        let line = line.replace("FILE", FILES.choose(&mut random).unwrap().0);
        line.replace("NEW", &format!("new{index}.c"))
    };
    let mut lines: Vec<String> = (0..COMMAND_COUNT).map(command).collect();
    lines.push("normal I^".into());
    lines
}

/// Returns the files that vim leaves, or the index of the first command that it refuses.
fn in_vim(commands: &[String]) -> Result<Files, usize> {
    let home = project();
    let mut script =
        String::from("set hidden nojoinspaces nomore startofline splitbelow splitright\n");
    for (index, command) in commands.iter().enumerate() {
        script += "try\n";
        for line in command.lines() {
            script += &format!("silent execute '{}'\n", line.replace('\'', "''"));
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
    let pty = Pty::apex(home, &[&["--keys", "vim"], &arguments()[..]].concat());
    pty.wait_for("NORMAL");
    pty
}

#[test]
fn commands_that_vim_accepts_leave_the_same_files() {
    let fixed = FIXED.map(|line| Vec::from_iter(line.split(";; ").map(String::from)));
    for mut commands in fixed
        .into_iter()
        .chain((0..of_run(SEED_COUNTS)).map(commands))
    {
        let expected = loop {
            match in_vim(&commands) {
                Ok(files) => break files,
                Err(index) => drop(commands.remove(index)),
            }
        };
        assert!(commands.len() > COMMAND_COUNT / 4, "{commands:?}");
        let home = project();
        let mut pty = start(&home);
        println!("{commands:?}");
        for line in commands.iter().flat_map(|command| command.lines()) {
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
