//! One run: asks for trust, saves the project, and runs the tests of each package.

use std::cell::RefCell;
use std::rc::Rc;
use std::time::Duration;

use apex_sdk::{Call, Error, Event, RequestEvent, Result, files, show_output, tasks};
use runners::{Naming, Package, Runners, Setup, disk};

use crate::package_run::PackageRun;
use crate::program;
use crate::results::Selection;
use crate::state::{Latest, Phase, State};

pub const OUTPUT_SUFFIX: &str = "/+TestOutput";
/// The directories that are examined in one call from apex.
const SAMPLE_COUNT_MAX: usize = 5;

#[derive(Clone)]
pub enum Request {
    /// Exactly these tests.
    Exact(Vec<Selection>),
    /// Tests of an earlier run, whose files stand in for those that no longer exist.
    Again(Vec<Selection>),
    Project(Runners),
}

/// The command that started a run. A script waits for the end, and a UI only for the saves.
struct Caller(Option<Call>);

impl Caller {
    fn release_keys(&mut self) {
        if let Some(call) = self.0.take_if(|it| it.is_interactive()) {
            call.finish(Ok(()));
        }
    }
}

impl Drop for Caller {
    fn drop(&mut self) {
        if let Some(call) = &self.0 {
            call.finish(Err(Error::failed("the tests were stopped")));
        }
    }
}

pub async fn run(state: Rc<RefCell<State>>, root: String, request: Request, call: Call) {
    let mut caller = Caller(Some(call));
    state.borrow_mut().latest = Latest::default();
    let result = steps(&state, &root, &request, &mut caller).await;
    let mut state = state.borrow_mut();
    state.enter(result.map_or_else(|it| Phase::Refused(it.message), |()| Phase::Finished));
    if let Some(call) = caller.0.take() {
        let summary = state.summary();
        call.finish(match state.has_passed() {
            true => call.print(&format!("{summary}\n")),
            false => Err(Error::failed(
                [&[summary], &state.latest.notes[..]].concat().join("; "),
            )),
        });
    }
}

async fn steps(
    state: &RefCell<State>,
    root: &str,
    request: &Request,
    caller: &mut Caller,
) -> Result {
    let selections = match request {
        Request::Exact(selections) | Request::Again(selections) => selections.clone(),
        Request::Project(runners) => whole_project(state, runners, root).await?,
    };

    let is_project = matches!(request, Request::Project(_));
    for Selection { package, .. } in &selections {
        // A missing runner needs no question. The other packages of a project can run without it.
        if !is_project {
            let installed = program::check(&Setup::new(package, None, None));
            if !runners::is_undecided(&installed) {
                installed?;
            }
        }

        // The project's own file of runners can name any program, and a directory above it.
        await_trust(state, root, caller).await?;
        await_trust(state, &package.directory, caller).await?;
    }

    state.borrow_mut().enter(Phase::Running);
    runners::save_project(root).await?;
    caller.release_keys();
    // The run that this one replaces may still hold a port or a lock.
    while state.borrow().process.is_some() {
        tasks::until(|_| Some(())).await;
    }
    let mut reasons = Vec::new();
    for Selection { package, tests } in &selections {
        let mut setup = Setup::load(package).await;
        program::store_reporter(&mut setup).await?;
        let place = disk::inside(root, &package.directory).map(|it| format!("{it}: "));
        let mut run = PackageRun::begin(state, setup, tests, place.unwrap_or_default());
        run.widens =
            matches!(request, Request::Again(_)) && package.runner.naming == Naming::Pytest;
        if package.runner.runs_everything() && !is_project {
            let command = run.setup.command.join(" ");
            let note = format!("`{command}` runs all tests, because apex cannot select any in it");
            state.borrow_mut().latest.note(&note);
        }
        if is_project {
            run.recorder.nested = nested(package, &selections);
        }
        match program::check(&run.setup) {
            Ok(()) => run.all(tests).await?,
            Err(error) if is_project => run.fall_short(&error.message),
            Err(error) => return Err(error),
        }
        reasons.append(&mut run.reasons);
    }
    let latest = &mut state.borrow_mut().latest;
    if !is_project || latest.counts.text().is_empty() {
        reasons.iter().for_each(|it| latest.note(it));
    }

    // Only the output tells what such a command has tested.
    if latest.counts.commands() > 0 {
        show_output(&format!("{root}{OUTPUT_SUFFIX}"), latest.log.clone())?;
    }
    Ok(())
}

async fn whole_project(
    state: &RefCell<State>,
    runners: &Runners,
    root: &str,
) -> Result<Vec<Selection>> {
    let request = files::list_files(root)?;
    let mut found = Vec::new();
    let listing = tasks::until(|event| match event {
        Event::Request(id, RequestEvent::Listed(paths)) if *id == request => {
            let paths = paths.iter().map(|it| disk::join(root, it));
            found.extend(runners.sample(root, paths.collect()));
            None
        }
        Event::Request(id, RequestEvent::Finished(result)) if *id == request => {
            Some(result.clone())
        }
        _ => None,
    })
    .await?;

    let omission = match listing.output.as_str() {
        _ if listing.truncated => Some("the project has too many files to list".into()),
        "" => None,
        problem => Some(format!("skipped {problem}")),
    };
    if let Some(why) = omission {
        let latest = &mut state.borrow_mut().latest;
        latest.is_incomplete = true;
        latest.note(&format!("some tests may not have been found: {why}"));
    }

    let mut packages = Vec::new();
    for paths in runners.sample(root, found).chunks(SAMPLE_COUNT_MAX) {
        packages.extend(paths.iter().flat_map(|path| runners.packages_with(path)));
        tasks::sleep(Duration::ZERO).await;
    }

    let packages = runners.distinct(packages);
    if packages.is_empty() {
        return Err(Error::failed(
            "the project has no files that look like tests; see `Help running-tests`",
        ));
    }
    let whole = |package| Selection {
        package,
        tests: Vec::new(),
    };
    Ok(packages.into_iter().map(whole).collect())
}

/// Returns the directories of the other packages whose files a package's runner may find too.
fn nested(package: &Package, all: &[Selection]) -> Vec<String> {
    let others = all.iter().map(|it| &it.package);
    let inner = others.filter(|it| {
        it.runner.files == package.runner.files
            && disk::inside(&package.directory, &it.directory).is_some()
    });
    inner.map(|it| it.directory.clone()).collect()
}

async fn await_trust(state: &RefCell<State>, directory: &str, caller: &mut Caller) -> Result {
    let first = runners::check_trust(directory);
    let is_script = caller.0.as_ref().is_some_and(|it| !it.is_interactive());
    if !runners::is_undecided(&first) || is_script {
        return first;
    }
    state.borrow_mut().enter(Phase::Untrusted);
    caller.release_keys();
    runners::await_trust(|| runners::check_trust(directory)).await
}
