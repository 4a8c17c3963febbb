//! As many parties as there may be watch one session: who types does not notice, and all end equal.

use apex_core::ids::Shard;
use apex_tests::harness::{Home, Peer, is_left_to_long};
use rustix::process::{Resource, getrlimit, setrlimit};

use super::{TO_END, screen, wait_end};

const WATCHER_COUNT: usize = 1000;

#[test]
fn a_thousand_parties_watch_a_screen_and_have_what_it_has() {
    if is_left_to_long("programs") {
        return;
    }

    let mut limit = getrlimit(Resource::Nofile);
    limit.current = limit.maximum;
    setrlimit(Resource::Nofile, limit).unwrap();
    let home = Home::new();
    let path = home.file("a.txt", b"");
    let mut pty = screen(&home, &path);
    let mut watchers: Vec<Peer> = (0..WATCHER_COUNT).map(|_| Peer::follow(&home)).collect();
    let typed = "typed beside a thousand";
    pty.keys(TO_END);
    pty.keys(typed);
    pty.wait_for(typed);
    for watcher in &mut watchers {
        wait_end(watcher, &path, typed);
    }
    let shard = |peer: &Peer| Shard::Buffer(peer.buffer(&path).unwrap().0);
    let hashes = watchers
        .iter()
        .map(|peer| peer.state().shard_hash(shard(peer)));
    let hashes: Vec<_> = hashes.collect();
    assert!(hashes.windows(2).all(|pair| pair[0] == pair[1]));
}
