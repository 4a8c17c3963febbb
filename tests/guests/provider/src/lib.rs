//! The service `provider.do` does what its request says, without asking who calls.

use apex_sdk::{
    Error, Event, Result, ServiceCall, Tool, files, process, services, session, timers,
};

#[derive(Default)]
struct Provider;

impl Tool for Provider {
    fn start(&mut self) -> Result {
        services::provide("do")
    }

    fn event(&mut self, event: Event) -> Result {
        match event {
            Event::Deferred(id) => services::reply(id, Ok(" later")),
            _ => Ok(()),
        }
    }

    fn answer(&mut self, call: ServiceCall) -> Result<String> {
        let done = |_: u64| String::new();
        match *call.request.split(' ').collect::<Vec<_>>() {
            ["who"] => Ok(format!(" {} {}", call.caller, call.name)),
            ["read"] => session::buffer(call.buffer.unwrap())?.text(),
            ["read", id] => session::buffer(id.parse().unwrap())?.text(),
            ["edit"] => {
                let buffer = session::buffer(call.buffer.unwrap())?;
                buffer.replace((0..0).into(), "edited ".into()).map(done)
            }
            ["file", path] => files::read(path),
            ["list", path] => files::list_files(path).map(done),
            ["defer"] => services::defer().map(done),
            ["defer", "fail"] => services::defer().and(Err(Error::failed("as requested"))),
            ["timer"] => timers::set(0, 1).map(|()| String::new()),
            ["write"] => process::write(1, b"x").map(done),
            ["nest", service] => services::call(service, None, "who", 1000).map(done),
            ["repeat", len] => Ok("x".repeat(len.parse().unwrap())),
            ["spin"] => loop {
                std::hint::spin_loop();
            },
            ["trap"] => panic!("as requested"),
            _ => Err(Error::failed("unknown request")),
        }
    }
}

apex_sdk::export_tool!(Provider);
