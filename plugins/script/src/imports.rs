//! The functions that JavaScript can call. `generate/bindings.rs` writes the code for each one, and
//! the conversion of each record and variant.

use apex_sdk::bindings::apex::tool as imports;
use apex_sdk::bindings::exports::apex::tool as exports;
use rquickjs::{Ctx, Exception, Object, Value};

use crate::convert::{Convert, Converted, Fault, Lend, field, object, tagged};

/// A function of apex that JavaScript can call.
pub type Import = for<'js> fn(&Call<'js>) -> Converted<Value<'js>>;

/// One call of an [`Import`].
pub struct Call<'js> {
    pub ctx: Ctx<'js>,
    pub arguments: Vec<Value<'js>>,
}

impl<'js> Call<'js> {
    pub fn argument<T: Convert>(&self, index: usize, name: &str) -> Converted<T> {
        let value = self.arguments.get(index).cloned();
        let value = value.unwrap_or_else(|| Value::new_undefined(self.ctx.clone()));
        T::from_js(value).map_err(|fault| fault.within(name))
    }

    pub fn return_value<T: Convert>(&self, value: T) -> Converted<Value<'js>> {
        Ok(value.to_js(&self.ctx)?)
    }

    fn return_or_throw<T: Convert>(&self, result: apex_sdk::Result<T>) -> Converted<Value<'js>> {
        let error = match result {
            Ok(value) => return Ok(value.to_js(&self.ctx)?),
            Err(error) => error,
        };
        let exception = Exception::from_message(self.ctx.clone(), &error.message)?;
        let payload = error.to_js(&self.ctx)?;
        exception.as_object().set("payload", payload)?;
        Err(exception.throw().into())
    }
}

include!(concat!(env!("OUT_DIR"), "/imports.rs"));
