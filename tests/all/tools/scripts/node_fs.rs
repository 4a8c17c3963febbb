//! `node:fs` reads what a compiled tool may read, and changes nothing.

use std::fs;
use std::os::unix::fs::symlink;

use apex_tests::harness::home::text;

use super::Author;

const BODY: &str = "import fs from 'node:fs';
    import { readFile } from 'node:fs/promises';
    apex.command('Try', '', async (call) => {
        const result = await (async () => eval(call.args))().catch((error) => error.code);
        call.print(String(result));
    });";

/// Starts the script in a repository that has a secret, and a link to a file outside it.
fn author(wants: &str) -> Author {
    let author = Author::new("é\n");
    let home = &author.home;
    home.git(&["init", "-q"]);
    fs::create_dir(home.files().join("src")).unwrap();
    home.file("src/b.txt", b"two");
    home.file(".env", b"KEY=1");
    symlink("src", home.files().join("near")).unwrap();
    symlink(home.file("../c.txt", b"far"), home.files().join("far")).unwrap();

    author.write_with(wants, "", BODY);
    author.start("Try");
    author
}

/// `@` stands for the project's root, also in the result.
#[track_caller]
fn check(author: &Author, cases: &[(&str, &str)]) {
    let root = author.home.files();
    for (code, expected) in cases {
        let line = format!("Try {}", code.replace('@', text(&root)));
        let result = author.exec(&line).unwrap().replace(text(&root), "@");
        assert_eq!(result.trim_end(), *expected, "{code}");
    }
}

#[test]
fn it_reads_the_project_and_nothing_else() {
    let author = author("{ cap = 'dir.read', scope = 'open-project' }");
    let called_back = "new Promise((done) => fs.stat('@/near', (_, it) => done(it.isDirectory())))";
    let cases = [
        ("fs.readFileSync('@/a.txt', 'utf8')", "é"),
        ("readFile(new URL('file://@/a.txt'))", "195,169,10"),
        ("fs.statSync('@/near/b.txt').size", "3"),
        ("fs.lstatSync('@/near').isSymbolicLink()", "true"),
        (called_back, "true"),
        ("fs.realpathSync('@/near/../near/b.txt')", "@/src/b.txt"),
        (
            "fs.readdirSync('@/src', { withFileTypes: true })[0].isFile()",
            "true",
        ),
        (
            "fs.readdirSync('@', { recursive: true }).includes('src/b.txt')",
            "true",
        ),
        ("fs.existsSync('@/missing')", "false"),
        (
            "fs.statSync('@/missing', { throwIfNoEntry: false })",
            "undefined",
        ),
        ("readFile('@/missing')", "ENOENT"),
        ("readFile('@/src')", "EISDIR"),
        ("readFile('@/.env')", "EACCES"),
        ("readFile('@/far')", "ENOENT"),
        ("readFile('@/.git/HEAD')", "ENOENT"),
        ("fs.writeFileSync('@/a.txt', '')", "EROFS"),
    ];
    check(&author, &cases);
}

#[test]
fn it_reads_nothing_without_a_permission() {
    let cases = [
        ("readFile('@/a.txt')", "ENOENT"),
        ("fs.readdirSync('@')", "ENOENT"),
    ];
    check(&author(""), &cases);
}
