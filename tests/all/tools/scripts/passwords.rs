//! Passwords for a tool, and for the git and ssh that it runs.

use apex_tests::harness::sshd::Sshd;

use super::*;
use crate::e2e::screen;

const PASSWORD: &str = "s3crét $ word";
/// `ann` and the password, as HTTP sends them.
const CREDENTIALS: &str = "YW5uOnMzY3LDqXQgJCB3b3Jk";
const RUN: &str = "{ cap = 'notify' }, { cap = 'process.run', scope = 'sh', directory = '*' }";
const BODY: &str = "let child;
apex.command('Stop', '', () => child.kill());
apex.command('Token', '', async (call) => {
  apex.status('/', 'length ' + (await call.askSecret('Your token:'))?.length);
});
apex.command('Forget', '', async (call) => {
  apex.status('/', 'chose ' + await call.offer('Forget?', ['This token', 'All tokens']));
});
apex.command('Go', '', async (call) => {
  child = apex.spawn(['sh'], { directory: call.buffer.directory, authenticate: call });
  child.write('. ./program');
  child.end();
  apex.status('/', 'exit ' + (await child.exited).code);
});";

fn start() -> (Author, Pty) {
    let author = Author::new("");
    let wants = format!("{RUN}, {{ cap = 'process.authenticate' }}");
    author.write_with(&wants, "", BODY);
    author.start("Go");
    let ui = screen(&author.home, &author.home.files().join("a.txt"));
    (author, ui)
}

fn run(home: &Home, ui: &mut Pty, program: &str) {
    home.file("program", program.as_bytes());
    ui.keys("\x1bxGo\r");
}

fn assert_not_stored(home: &Home) {
    home.wait_kept();
    let arguments = ["-rlF", "--exclude-dir=cache", PASSWORD, text(home.path())];
    let found = home.program(Path::new("grep"), &arguments).output();
    assert_eq!(String::from_utf8_lossy(&found.unwrap().stdout), "");
    assert!(!home.ok(&["tool", "log", "t"]).contains(PASSWORD));
    Peer::follow(home).wait_buffer(&home.files().join("a.txt"), |it| it.undo_group().is_none());
}

/// Serves an empty repository that needs the password, and returns its URL.
fn serve_git() -> String {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let url = format!("http://{}/r", listener.local_addr().unwrap());
    std::thread::spawn(move || {
        for mut stream in listener.incoming().map_while(Result::ok) {
            let lines = BufReader::new(&stream).lines().map_while(Result::ok);
            let head: String = lines.take_while(|line| !line.is_empty()).collect();
            let status = match head.contains(CREDENTIALS) {
                true => "200 OK",
                false => "401 Unauthorized\r\nWWW-Authenticate: Basic realm=\"r\"",
            };
            let rest = "Content-Length: 0\r\nConnection: close\r\n\r\n";
            write!(stream, "HTTP/1.1 {status}\r\n{rest}").unwrap();
        }
    });
    url
}

#[test]
fn a_tool_gets_a_secret_that_was_typed_early_and_a_later_ui_gets_its_status() {
    let (Author { home, .. }, mut ui) = start();
    ui.keys(&format!("\x1bxToken\r{PASSWORD}\r"));
    ui.wait_for("[length 13]");
    assert_not_stored(&home);
    screen(&home, &home.files().join("a.txt")).wait_for("[length 13]");
    home.ok(&["tool", "revoke", "t"]);
    ui.wait_gone("[length 13]");
}

#[test]
fn git_asks_only_the_user_who_ran_the_command() {
    let (author, mut ui) = start();
    let home = &author.home;
    let mut other = screen(home, &home.files().join("a.txt"));
    run(home, &mut ui, &format!("git ls-remote {}", serve_git()));
    ui.wait_for("Username for 'http://127.0.0.1");
    ui.keys("ann");
    ui.wait_for("> ann");
    other.keys("\x1bxToken\r");
    other.wait_for("Your token:");
    assert!(!other.text().contains("Username") && !other.text().contains("question"));
    ui.keys(&format!("\r\x1b[200~{PASSWORD}\n\x1b[201~\r"));
    ui.wait_for("[exit 0]");
    ui.wait_gone("via t");
    assert_not_stored(home);
    author.exec("Go").unwrap();
    ui.wait_for("[exit 128]");
}

#[test]
fn ssh_shows_the_whole_fingerprint_and_asks_until_the_passphrase_is_right() {
    let (Author { home, .. }, mut ui) = start();
    let server = Sshd::start(&home, "StrictHostKeyChecking ask");
    let directory = home.path().join("sshd");
    let key = home.files().join("key");
    fs::copy(directory.join("key"), &key).unwrap();
    let config = directory.join("ssh_config");
    let old = fs::read_to_string(&config).unwrap();
    fs::write(
        config,
        old.replace(text(&directory.join("key")), text(&key)),
    )
    .unwrap();
    let listed = home
        .program(Path::new("ssh-keygen"), &["-lf", text(&key)])
        .output();
    let listed = String::from_utf8(listed.unwrap().stdout).unwrap();
    let program = format!(
        "ssh-keygen -p -a 1 -f key && {} there exit 7",
        text(&server.ssh())
    );
    run(&home, &mut ui, &program);
    for question in ["Enter new passphrase", "Enter same passphrase"] {
        ui.wait_for(question);
        ui.keys(&format!("{PASSWORD}\r"));
    }
    ui.wait_for(listed.split(' ').nth(1).unwrap());
    ui.keys("yes");
    ui.wait_for("> yes");
    ui.keys("\r");
    ui.wait_for("Enter passphrase for key");
    ui.keys(&format!("wrong\r{PASSWORD}\r"));
    ui.wait_for("[exit 7]");
    assert_not_stored(&home);
}

#[test]
fn a_pin_is_hidden_and_nothing_is_asked_after_the_user_has_cancelled_or_left() {
    let (Author { home, .. }, mut ui) = start();
    let program = "SSH_ASKPASS_PROMPT=none $SSH_ASKPASS Touch
        $SSH_ASKPASS 'Enter PIN for authenticator:' || $SSH_ASKPASS Again || exit";
    run(&home, &mut ui, &format!("{program} 5"));
    ui.wait_for("Enter PIN");
    ui.keys("12");
    ui.wait_for("> ****");
    ui.keys("\x03");
    ui.wait_for("[exit 5]");
    run(&home, &mut ui, &format!("{program} 6"));
    ui.wait_for("Enter PIN");
    ui.kill();
    screen(&home, &home.files().join("a.txt")).wait_for("[exit 6]");
}

#[test]
fn a_killed_program_can_clean_up_and_its_password_goes_nowhere() {
    let (author, mut ui) = start();
    run(
        &author.home,
        &mut ui,
        "trap 'exit 4' TERM; $GIT_ASKPASS Password:",
    );
    ui.wait_for("Password:");
    author.exec("Stop").unwrap();
    ui.wait_for("[exit 4]");
    ui.wait_for("No answer is expected");
    ui.keys(&format!("{PASSWORD}\r"));
    ui.wait_gone("via t");
    assert_not_stored(&author.home);
}

#[test]
fn authenticating_needs_its_permission() {
    let author = Author::new("");
    author.write_with(RUN, "", BODY);
    author.start("Go");
    assert_has(
        &author.exec("Go").unwrap_err(),
        &["lacks the permission process.authenticate"],
    );
}

#[test]
fn a_script_offers_steps_that_typing_does_not_take() {
    let (_author, mut ui) = start();
    ui.keys("\x1b[19~Forget\r");
    ui.wait_for("○ All tokens");
    ui.keys("y\r");
    ui.choose(2);
    ui.wait_for("chose All tokens");

    ui.keys("\x1b[19~Forget\r");
    ui.choose(3);
    ui.wait_for("chose undefined");
}
