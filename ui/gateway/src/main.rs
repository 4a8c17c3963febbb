//! apex-gateway: serves one session to browsers.
//!
//! 1. Each session has its own gateway and port, so browsers keep their storage apart.
//! 2. The gateway does not understand the daemon's protocol. It checks a login, and then copies
//!    bytes between the WebSocket and an `apex proxy` process. A viewer's proxy has the daemon
//!    enforce the read-only role.
//! 3. Everything runs on one thread, so no byte is passed on once a revocation has been answered.
//! 4. It writes no log. Errors go to `apex web` or to the page.

use std::fs::{File, TryLockError};
use std::io::{self, IsTerminal as _, Write as _};
use std::process::ExitCode;
use std::rc::Rc;

use apex_gateway_control::{Answer, Config, Directory, Reply, encode};
use apex_sys::private;
use tokio::task::LocalSet;

mod limits;

mod error;

mod secret;

mod credentials;

mod site;

mod reservation;

mod listener;

mod assets;

mod gateway;

mod relay;

mod routes;

mod server;

mod control;

use assets::Assets;
use credentials::Credentials;
use error::GatewayError;
use gateway::Gateway;
use listener::Listener;

fn main() -> ExitCode {
    if let [_, flag, socket] = &Vec::from_iter(std::env::args_os())[..]
        && flag == reservation::ARGUMENT
    {
        return reservation::keep(socket.as_ref())
            .map_or(ExitCode::FAILURE, |()| ExitCode::SUCCESS);
    }

    let Some(config) = read_config() else {
        writeln!(io::stderr(), "apex-gateway: run `apex web start` instead").ok();
        return ExitCode::from(2);
    };
    // The gateway outlives the terminal that it was started in.
    rustix::process::setsid().ok();
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build();
    let result = runtime
        .map_err(GatewayError::System)
        .and_then(|runtime| LocalSet::new().block_on(&runtime, run(config)));
    match result {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            report(&Err(error.to_string()));
            ExitCode::FAILURE
        }
    }
}

fn read_config() -> Option<Config> {
    let input = Some(io::stdin()).filter(|input| !input.is_terminal())?;
    let has_arguments = std::env::args_os().len() > 1;
    (!has_arguments).then(|| serde_json::from_reader(input).ok())?
}

async fn run(config: Config) -> Result<(), GatewayError> {
    let assets = Assets::find()?;
    let lock = lock(&config.directory)?;
    let mut warnings = Vec::new();
    let listener = Listener::bind(&config, &mut warnings)?;
    let mut credentials = Credentials::open(&config, &mut warnings)?;
    if listener.was_reserved
        && let Some(logins) = &config.logins
    {
        credentials.inherit(logins, &mut warnings);
    }
    let control = control::Socket::bind(&config.directory, lock)?;
    let gateway = Rc::new(Gateway::new(
        config,
        listener.site.clone(),
        assets,
        credentials,
    ));
    report(&Ok(Answer::Started(warnings)));
    let server = server::serve(listener, gateway.clone());
    control.serve(&gateway, server).await;
    // Pages learn why their sockets close, and proxies deliver the bytes that they have.
    gateway.wait_for_relays().await;
    Ok(())
}

fn lock(directory: &Directory) -> Result<File, GatewayError> {
    let path = directory.lock();
    let file = private::create_dir(&directory.0)
        .and_then(|()| private::options().create(true).append(true).open(&path))
        .map_err(GatewayError::file("create", &path))?;
    match file.try_lock() {
        Ok(()) => Ok(file),
        Err(TryLockError::WouldBlock) => Err(GatewayError::Running),
        Err(TryLockError::Error(error)) => Err(GatewayError::file("lock", &path)(error)),
    }
}

fn report(reply: &Reply) {
    let mut output = io::stdout();
    output.write_all(&encode(reply).unwrap_or_default()).ok();
}
