//! A UI forwards ports as a plain login does. Both machines are this one, so each forward leads
//! from one loopback port to another.

use std::fs;
use std::io::{Read, Write as _};
use std::net::{Ipv4Addr, TcpListener, TcpStream};
use std::os::unix::net::{UnixListener, UnixStream};
use std::sync::atomic::{AtomicU16, Ordering};

use apex_tests::harness::home::Patience;
use apex_tests::harness::proxy::Way;
use apex_tests::harness::sshd::Sshd;
use apex_tests::harness::{Pty, deadlines, is_left_to_long};

use super::{MASTERS, Machines, save_and_exit};
use crate::e2e::EXIT;

const FORWARD: &str = "\x0b,f";
const GREETING: &[u8; 5] = b"hello";

/// Starts a server that greets each client and keeps its connection open. Returns its port.
fn serve() -> u16 {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).unwrap();
    let port = listener.local_addr().unwrap().port();
    std::thread::spawn(move || {
        let mut clients = Vec::new();
        for mut client in listener.incoming().flatten() {
            client.write_all(GREETING).ok();
            clients.push(client);
        }
    });
    port
}

/// Returns a free port below those that the system hands out, so that no other test gets it.
fn free_port() -> u16 {
    static NEXT: AtomicU16 = AtomicU16::new(0);
    let first = 10_000 + u16::try_from(std::process::id() % 400).unwrap() * 50;
    loop {
        let port = first + NEXT.fetch_add(1, Ordering::Relaxed);
        if connect(port).is_none() {
            return port;
        }
    }
}

fn connect(port: u16) -> Option<TcpStream> {
    TcpStream::connect((Ipv4Addr::LOCALHOST, port)).ok()
}

/// Returns a connection to the server, if a port leads there.
fn reach(port: u16) -> Option<TcpStream> {
    greeted(connect(port)?)
}

fn reach_by_socks(proxy: u16, target: u16) -> Option<TcpStream> {
    let mut stream = connect(proxy)?;
    let [high, low] = target.to_be_bytes();
    stream.write_all(&[4, 1, high, low, 127, 0, 0, 1, 0]).ok()?;
    stream.read_exact(&mut [0; 8]).ok()?;
    greeted(stream)
}

fn greeted<S: Read>(mut stream: S) -> Option<S> {
    let mut greeting = [0; GREETING.len()];
    stream.read_exact(&mut greeting).ok()?;
    (greeting == *GREETING).then_some(stream)
}

#[track_caller]
fn wait<T>(ui: &Pty, mut look: impl FnMut() -> Option<T>) -> T {
    let patience = Patience::new();
    loop {
        if let Some(found) = look() {
            return found;
        }
        patience.check(|| ui.text());
    }
}

fn add(ui: &mut Pty, answer: &str) {
    ui.keys(FORWARD);
    ui.wait_for("Forward a port of there");
    ui.keys(&format!("{answer}\r"));
}

/// Drops the connection, and waits until an edit has arrived through the next one.
fn reconnect(machines: &Machines, ui: &mut Pty) {
    machines.sshd.cut();
    ui.keys("x");
    machines.wait_text(ui, "x");
}

#[test]
fn configured_and_added_forwards_return_after_a_reconnect_and_end_with_the_ui() {
    let target = serve();
    let [local, remote, dynamic, added] = std::array::from_fn(|_| free_port());
    let machines = Machines::new(&format!(
        "LocalForward {local} 127.0.0.1:{target}\nRemoteForward {remote} 127.0.0.1:{target}\n\
         DynamicForward {dynamic}\nLocalForward HOME/near 127.0.0.1:{target}"
    ));
    let socket = machines.there.path().join("near");
    // This leaves a dead socket, as a killed UI does.
    drop(UnixListener::bind(&socket).unwrap());
    let mut ui = machines.screen();
    ui.wait_for(" on there ");
    add(&mut ui, &format!("{added}:{target}"));
    ui.wait_for(&format!("forwarding localhost:{added} to port {target}"));
    let reach_all = |ui: &Pty| {
        wait(ui, || reach_by_socks(dynamic, target));
        wait(ui, || greeted(UnixStream::connect(&socket).ok()?));
        [local, remote, added].map(|port| wait(ui, || reach(port)))
    };
    reach_all(&ui);

    reconnect(&machines, &mut ui);
    let _keep_ssh_running = reach_all(&ui);

    save_and_exit(ui);
    assert!(
        [local, dynamic, added]
            .into_iter()
            .all(|port| connect(port).is_none())
    );
    assert!(!socket.exists());
}

#[test]
fn a_port_in_use_is_a_warning_and_passes_to_the_next_ui() {
    let port = free_port();
    let machines = Machines::new(&format!(
        "ExitOnForwardFailure yes\nLocalForward {port} 127.0.0.1:{}",
        serve()
    ));
    let mut first = machines.screen();
    wait(&first, || reach(port));

    let second = machines.screen();
    second.wait_for(&format!("cannot forward port {port}: it is in use"));
    let listed = machines.run(&["ls"]);
    assert_eq!((listed.code, listed.stderr.as_str()), (Some(0), ""));

    first.keys(EXIT);
    first.end();
    second.wait_for(&format!("now forwarding port {port}"));
    assert!(reach(port).is_some());
}

#[test]
fn a_port_that_the_server_cannot_open_is_a_warning_beside_that_of_the_login() {
    let busy = serve();
    let machines = Machines::new(&format!(
        "ExitOnForwardFailure yes\nRemoteForward 127.0.0.1:{busy} 127.0.0.1:{busy}"
    ));
    // sshd binds both loopback addresses, and is content with either.
    let _other = TcpListener::bind(("::1", busy));
    machines.write(".profile", "exit");
    let ui = machines.screen();
    ui.wait_for(&format!(
        "port {busy}: it is in use or not allowed on there"
    ));
    ui.wait_for("APEX_LOGIN");
}

#[test]
fn an_added_port_is_only_on_loopback_and_is_refused_if_busy() {
    let target = serve();
    let port = free_port();
    let machines = Machines::new("GatewayPorts yes");
    let mut ui = machines.screen();

    add(&mut ui, "http");
    ui.wait_for("nothing was forwarded");
    add(&mut ui, &target.to_string());
    ui.wait_for(&format!("cannot forward port {target}: it is in use"));

    add(&mut ui, &format!("{port}:{target}"));
    ui.wait_for(&format!("forwarding localhost:{port}"));
    assert!(reach(port).is_some());
    assert!(TcpStream::connect((Ipv4Addr::new(127, 0, 0, 2), port)).is_err());

    add(&mut ui, &format!("{port}:1"));
    ui.wait_for("apex forwards it already");
    assert!(reach(port).is_some());
}

#[test]
fn a_server_that_forbids_forwarding_is_named_at_the_first_connection() {
    let port = free_port();
    let machines = Machines::new("LogLevel INFO");
    let settings = machines.there.path().join("sshd/sshd_config");
    let text = fs::read_to_string(&settings).unwrap();
    fs::write(settings, text + "AllowTcpForwarding no\n").unwrap();

    let mut ui = machines.screen();
    add(&mut ui, &format!("{port}:{}", serve()));
    ui.wait_for("forwarding localhost:");
    assert!(reach(port).is_none());
    ui.wait_for("there has forbidden a forwarded connection");
}

#[test]
fn a_socket_on_the_server_returns_once_the_old_one_is_deleted() {
    let machines = Machines::new(&format!("RemoteForward HOME/far 127.0.0.1:{}", serve()));
    let socket = machines.there.path().join("far");
    let reach_socket = || greeted(UnixStream::connect(&socket).ok()?);
    let mut ui = machines.screen();
    wait(&ui, reach_socket);

    reconnect(&machines, &mut ui);
    ui.wait_for("delete the old socket there");
    fs::remove_file(&socket).unwrap();
    wait(&ui, reach_socket);
}

#[test]
fn the_users_master_keeps_its_own_forwards_and_loses_the_added_one() {
    let target = serve();
    let [configured, added] = std::array::from_fn(|_| free_port());
    let machines = Machines::new(&format!(
        "{MASTERS}\nLocalForward {configured} 127.0.0.1:{target}"
    ));
    assert!(machines.ssh(&[Sshd::HOST, "true"]));
    let mut ui = machines.screen();
    add(&mut ui, &format!("{added}:{target}"));
    ui.wait_for(&format!("forwarding localhost:{added}"));
    assert!(reach(added).is_some());

    ui.keys(EXIT);
    ui.end();
    assert!(reach(configured).is_some() && connect(added).is_none());
    assert_eq!(machines.sshd.connection_count(), 1);
    assert!(machines.ssh(&["-O", "exit", Sshd::HOST]));
}

#[test]
fn another_session_keeps_the_login_and_the_ports() {
    let target = serve();
    let port = free_port();
    let machines = Machines::new("");
    machines.there.ok(&["new", "other"]);
    let mut ui = machines.screen();
    add(&mut ui, &format!("{port}:{target}"));
    ui.wait_for(&format!("forwarding localhost:{port}"));

    ui.keys("\x1bs");
    ui.wait_for("other");
    ui.keys("other\r");
    ui.wait_gone("forwarding");
    ui.wait("the other session", |screen| {
        let top = screen.row(0);
        (top.contains("other") && top.contains(" on there")).then_some(())
    });
    wait(&ui, || reach(port));
    assert_eq!(machines.sshd.connection_count(), 1);
}

#[test]
fn an_ssh_that_has_not_noticed_its_dead_connection_gives_up_its_ports() {
    if is_left_to_long("ssh") {
        return;
    }
    deadlines::use_real();
    for sharing in ["", MASTERS] {
        let port = free_port();
        let machines = Machines::new(&format!(
            "{sharing}\nServerAliveInterval 1000\nLocalForward {port} 127.0.0.1:{}",
            serve()
        ));
        let mut ui = machines.screen();
        wait(&ui, || reach(port));

        machines.sshd.freeze(Way::Up);
        machines.sshd.freeze(Way::Down);
        ui.keys("x");
        machines.wait_text(&ui, "x");

        // The answer comes after the configured port has been dealt with.
        add(&mut ui, &format!("{}:1", free_port()));
        ui.wait_for("forwarding localhost:");
        assert!(reach(port).is_some());
    }
}
