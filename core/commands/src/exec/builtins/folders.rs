//! `AddFolder` and `ForgetFolder`, which give the session's project further roots.

use alloc::format;
use alloc::string::String;
use alloc::vec;
use alloc::vec::Vec;

use apex_replica::ids::ViewId;
use apex_replica::model::records::{ADDED_FOLDERS, Setting};
use apex_replica::model::state::State;
use apex_replica::protocol::request::DaemonRequest;
use apex_replica::protocol::shell::Project;
use apex_replica::protocol::typed::Lines;

use crate::exec::call::Call;
use crate::exec::context::{Context, Purpose};
use crate::exec::error::{Error, Result};
use crate::exec::path::{home, join, resolve};

pub(crate) fn add(cx: &mut Context<'_>, call: &Call) -> Result {
    let folder = named_folder(cx, call)?;

    cx.probe(vec![folder.clone()], move |cx, found: Vec<String>| {
        if found.is_empty() {
            let message = format!("{folder} is not a folder; check its name");
            return Err(Error::alert(message));
        }
        let request = DaemonRequest::find_project(folder);
        cx.ask_typed(Purpose::Query, request, |cx, project: Project| {
            cx.with_lease(ViewId::Top, move |cx| add_root(cx, &project.real_root))
        })
    })
}

fn add_root(cx: &mut Context<'_>, root: &str) -> Result {
    if let Some(obstacle) = obstacle(cx.env.state(), root) {
        return Err(Error::alert(format!("cannot add {root}: {obstacle}")));
    }

    let mut folders = cx.env.state().added_folders();
    folders.push(root);
    let setting = ADDED_FOLDERS.set(folders);
    store(cx, setting, &format!("added {root} to the project"))
}

fn store(cx: &mut Context<'_>, folders: Setting, report: &str) -> Result {
    let (top, _) = cx.env.buffer(ViewId::Top)?;
    cx.env.node_mut().append_buffer(top, folders.into())?;
    cx.say(report);
    Ok(())
}

/// Returns why a root cannot become a folder of the session's project.
fn obstacle(state: &State, root: &str) -> Option<String> {
    let contains_home = home(state).is_some_and(|home| join(home, "").starts_with(root));
    if root == "/" || contains_home {
        return Some("the home directory is not a project; choose a folder in it".into());
    }
    if root.contains('\n') {
        return Some("its name has a line break".into());
    }

    state.project_folders().into_iter().find_map(|folder| {
        if root.starts_with(folder) {
            return Some("the project has it already".into());
        }
        let advice = format!("it contains {folder}; open it as a project instead");
        folder.starts_with(root).then_some(advice)
    })
}

pub(crate) fn forget(cx: &mut Context<'_>, call: &Call) -> Result {
    let named = named_folder(cx, call)?;

    let request = DaemonRequest::resolve_paths(vec![named.clone()]);
    cx.ask_typed(Purpose::Query, request, move |cx, Lines(resolved)| {
        // A folder that has moved may have left a link behind.
        let spellings = Vec::from_iter(resolved.iter().chain([&named]).map(|path| join(path, "")));
        cx.with_lease(ViewId::Top, move |cx| {
            let mut folders = cx.env.state().added_folders();
            let is_meant = |folder: &&str| spellings.iter().any(|path| path == folder);
            let Some(index) = folders.iter().position(is_meant) else {
                return Err(Error::alert(format!("{named} is not an added folder")));
            };

            let report = format!("took {} out of the project", folders.remove(index));
            let setting = ADDED_FOLDERS.set(folders);
            store(cx, setting, &report)
        })
    })
}

/// Returns the command's argument as an absolute path that ends in a slash.
fn named_folder(cx: &Context<'_>, call: &Call) -> Result<String> {
    if call.argument.is_empty() {
        return Err(Error::alert("name a folder, such as ../api"));
    }
    let path = resolve(cx.env.state(), &cx.env.directory(call.view), &call.argument);
    Ok(join(&path, ""))
}
