//! Lets a program start that imports the sockets or HTTP of 0.3, without giving it the network.
//!
//! Toolchains import these interfaces whether or not a program uses them. The definitions follow
//! the program's own imports, so that none of wasmtime's code for them is linked.

use std::fmt;

use wasmtime::component::types::ComponentItem;
use wasmtime::component::{Component, Linker, ResourceType, Val};

use crate::data::Data;
use crate::network::Reaching as _;

/// Stops a program that needs the network through WASI 0.3.
#[derive(Debug)]
pub struct NoNetwork;

impl fmt::Display for NoNetwork {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(
            "it uses the network through WASI 0.3, which apex does not provide even with \
             net.connect, because wasmtime makes no security releases for it; use a build that \
             imports wasi:http or wasi:sockets 0.2",
        )
    }
}

impl std::error::Error for NoNetwork {}

#[derive(Clone, Copy)]
enum Package {
    Sockets,
    Http,
}

impl Package {
    fn of(interface: &str) -> Option<Self> {
        let (name, version) = interface.split_once('@')?;
        if !version.starts_with("0.3.") {
            return None;
        }

        match name.split_once('/')? {
            ("wasi:sockets", _) => Some(Self::Sockets),
            ("wasi:http", _) => Some(Self::Http),
            _ => None,
        }
    }

    /// Answers a call of any function.
    ///
    /// Without a socket, a program can only create one or look up a name, and both can be denied.
    /// HTTP starts with constructors, which cannot fail. A program with a permission is stopped
    /// too: if it carried on without the network, its user would never learn why.
    fn refuse(self, data: &Data, results: &mut [Val]) -> wasmtime::Result<()> {
        match (self, results) {
            (Self::Sockets, [result]) if data.endpoints().is_empty() => {
                let code = Val::Variant("access-denied".into(), None);
                *result = Val::Result(Err(Some(Box::new(code))));
                Ok(())
            }
            _ => Err(NoNetwork.into()),
        }
    }
}

pub(super) fn add_to_linker(
    linker: &mut Linker<Data>,
    component: &Component,
) -> wasmtime::Result<()> {
    let engine = component.engine();
    for (name, import) in component.component_type().imports(engine) {
        let (Some(package), ComponentItem::ComponentInstance(wanted)) =
            (Package::of(name), import.ty)
        else {
            continue;
        };

        let mut interface = linker.instance(name)?;
        for (name, item) in wanted.exports(engine) {
            match item.ty {
                // No value of these types ever exists.
                ComponentItem::Resource(_) => {
                    interface.resource(name, ResourceType::host::<NoNetwork>(), |_, _| Ok(()))?;
                }
                ComponentItem::ComponentFunc(function) if function.async_() => {
                    interface.func_new_concurrent(name, move |accessor, _, _, results| {
                        Box::pin(async move {
                            accessor.with(|mut store| package.refuse(store.data_mut(), results))
                        })
                    })?;
                }
                ComponentItem::ComponentFunc(_) => {
                    interface.func_new(name, move |store, _, _, results| {
                        package.refuse(store.data(), results)
                    })?;
                }
                _ => {}
            }
        }
    }
    Ok(())
}
