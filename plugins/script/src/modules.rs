//! The modules that a script can import: the SDK as `apex`, a few of Node.js, and each interface as
//! `apex:tool/NAME@VERSION`. A script cannot import other files, so its hash covers its code.

use rquickjs::function::Rest;
use rquickjs::loader::{ImportAttributes, Loader, Resolver};
use rquickjs::{Ctx, Exception, Function, Module, Object, Result, Value};

use crate::imports::{Call, IMPORTS, Import};
use crate::{crypto, files, native};

/// The prefix of the built-in modules. `sdk/errors.js` skips stack frames that start with it.
const PREFIX: &str = "apex:";
const INTERFACE_PREFIX: &str = "apex:tool/";
const SDK: &[(&str, &str)] = &include!(concat!(env!("OUT_DIR"), "/sdk.rs"));

pub struct Modules;

impl Resolver for Modules {
    fn resolve<'js>(
        &mut self,
        ctx: &Ctx<'js>,
        base: &str,
        name: &str,
        _: Option<ImportAttributes<'js>>,
    ) -> Result<String> {
        if let Some((directory, _)) = base.strip_prefix(PREFIX).and_then(|it| it.split_once('/')) {
            match name.split_once('/') {
                Some((".", file)) => return Ok(format!("{PREFIX}{directory}/{file}")),
                Some(("..", path)) => return Ok(format!("{PREFIX}{path}")),
                _ => {}
            }
        }
        match name.split_once("@1.") {
            None if name == "apex" => Ok(format!("{PREFIX}sdk/index.js")),
            None if name == "node:crypto" => Ok(format!("{PREFIX}web/node-crypto.js")),
            None if name == "node:fs" => Ok(format!("{PREFIX}web/node-fs.js")),
            None if name == "node:fs/promises" => Ok(format!("{PREFIX}web/node-fs-promises.js")),
            // Each version only adds to the previous one.
            Some((module, _)) if functions(module).is_some() => Ok(module.to_owned()),
            _ => Err(Exception::throw_reference(
                ctx,
                &format!(
                    "cannot import {name:?}: a one-file tool can import only \"apex\" and \
                     interfaces such as \"apex:tool/session@1.6.0\"; bundle other modules into it"
                ),
            )),
        }
    }
}

impl Loader for Modules {
    fn load<'js>(
        &mut self,
        ctx: &Ctx<'js>,
        name: &str,
        _: Option<ImportAttributes<'js>>,
    ) -> Result<Module<'js>> {
        if let Some(functions) = functions(name) {
            return interface(ctx, name, functions);
        }
        let file = name.strip_prefix(PREFIX);
        let source = SDK.iter().find(|(name, _)| Some(*name) == file);
        let (_, source) = source.ok_or_else(|| rquickjs::Error::new_loading(name))?;
        Module::declare(ctx.clone(), name, *source)
    }
}

fn functions(module: &str) -> Option<&'static [(&'static str, Import)]> {
    let interface = module.strip_prefix(INTERFACE_PREFIX)?;
    let found = IMPORTS.iter().find(|(name, _)| *name == interface);
    found.map(|(_, functions)| *functions)
}

/// Declares a module that exports each function by name, and all of them as its default.
fn interface<'js>(
    ctx: &Ctx<'js>,
    module: &str,
    functions: &[(&'static str, Import)],
) -> Result<Module<'js>> {
    let mut source = String::from("const all = import.meta.all; export default all;");
    for (name, _) in functions {
        source += &format!("const _{name} = all.{name}; export {{ _{name} as {name} }};");
    }
    let module = Module::declare(ctx.clone(), module, source)?;
    module.meta()?.set("all", bind(ctx, functions)?)?;
    Ok(module)
}

fn bind<'js>(ctx: &Ctx<'js>, functions: &[(&'static str, Import)]) -> Result<Object<'js>> {
    let object = Object::new(ctx.clone())?;
    for &(name, import) in functions {
        let function = move |ctx: Ctx<'js>, Rest(arguments): Rest<Value<'js>>| {
            let call = Call { ctx, arguments };
            import(&call).map_err(|fault| fault.within(&format!("{name}: ")).throw(&call.ctx))
        };
        object.set(name, Function::new(ctx.clone(), function)?.with_name(name)?)?;
    }
    Ok(object)
}

/// Offers the SDK the engine's own functions. They are not a module, because the SDK must also load
/// in a compiled tool, which lacks them.
pub fn install_engine<'js>(ctx: &Ctx<'js>) -> Result<()> {
    let load = |ctx: Ctx<'js>, file: String| {
        evaluate(
            &ctx,
            "apex:web/lazy.js",
            &format!("export * from './{file}';"),
        )
    };
    let functions = [native::FUNCTIONS, crypto::FUNCTIONS, files::FUNCTIONS];
    let engine = bind(ctx, &functions.concat())?;
    engine.set("load", Function::new(ctx.clone(), load)?)?;
    ctx.globals().prop("apex:engine", engine)
}

/// Runs a module that does not wait, and returns its exports.
pub fn evaluate<'js>(ctx: &Ctx<'js>, name: &str, source: &str) -> Result<Object<'js>> {
    let (module, evaluated) = Module::declare(ctx.clone(), name, source)?.eval()?;
    evaluated.finish::<()>()?;
    module.namespace()
}
