//! A web server on loopback for the files of one directory.

use std::fs;
use std::io::{self, BufRead as _, BufReader, Write as _};
use std::net::{TcpListener, TcpStream};
use std::path::Path;

/// Serves a directory until the tests exit, and returns the address.
///
/// `/files/NAME` is a file, `/moved/NAME` redirects to it, and `/cut/NAME` closes the connection in
/// the middle of an archive.
pub(super) fn serve(directory: &Path) -> String {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let address = format!("http://{}", listener.local_addr().unwrap());
    let directory = directory.to_owned();
    std::thread::spawn(move || {
        for stream in listener.incoming() {
            // A client may disconnect early.
            drop(answer(&stream.unwrap(), &directory));
        }
    });
    address
}

fn answer(mut stream: &TcpStream, directory: &Path) -> io::Result<()> {
    let lines = BufReader::new(stream).lines().map_while(Result::ok);
    let request = Vec::from_iter(lines.take_while(|line| !line.is_empty())).join(" ");
    let path = request.split(' ').nth(1).unwrap_or_default();
    let (route, name) = path.rsplit_once('/').unwrap_or_default();
    let (status, body) = match (route, fs::read(directory.join(name))) {
        ("/moved", _) => (format!("302 Found\r\nLocation: /files/{name}"), Vec::new()),
        ("/files" | "/cut", Ok(body)) => ("200 OK".into(), body),
        _ => ("404 Not Found".into(), b"<html>Not here</html>".into()),
    };
    let len = body.len();
    let head = format!("HTTP/1.1 {status}\r\nContent-Length: {len}\r\nConnection: close\r\n\r\n");
    stream.write_all(head.as_bytes())?;
    let is_cut = route == "/cut" && name.ends_with(".tar.gz");
    stream.write_all(&body[..if is_cut { len / 2 } else { len }])
}
