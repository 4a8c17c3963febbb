//! Converts between WIT values and JavaScript values.
//!
//! A 64-bit integer is a BigInt, `list<u8>` a Uint8Array, a tuple an array, and none is null. A
//! record is an object with camel-case keys, and a variant or nested result is `{tag, val}`. An
//! enum is the name of its case, and flags are an object of booleans.

use rquickjs::{Array, BigInt, Ctx, Exception, IntoJs as _, Object, TypedArray, Value};

pub type Converted<T> = Result<T, Fault>;

/// A failed conversion.
pub enum Fault {
    /// QuickJS failed, usually with an exception that is now pending.
    Engine(rquickjs::Error),
    /// The value at `path` has the wrong type.
    Mismatch {
        path: String,
        expected: &'static str,
    },
}

impl Fault {
    pub fn expected(expected: &'static str) -> Self {
        let path = String::new();
        Self::Mismatch { path, expected }
    }

    /// Prepends a step to the path of a mismatch.
    pub fn within(mut self, step: &str) -> Self {
        if let Self::Mismatch { path, .. } = &mut self {
            path.insert_str(0, step);
        }
        self
    }

    /// Turns a mismatch into a TypeError.
    pub fn throw(self, ctx: &Ctx<'_>) -> rquickjs::Error {
        match self {
            Self::Engine(error) => error,
            Self::Mismatch { path, expected } => {
                Exception::throw_type(ctx, &format!("{path} must be {expected}"))
            }
        }
    }
}

impl From<rquickjs::Error> for Fault {
    fn from(error: rquickjs::Error) -> Self {
        Self::Engine(error)
    }
}

/// A WIT type. The list methods exist so that `u8` can override them.
pub trait Convert {
    fn to_js<'js>(&self, ctx: &Ctx<'js>) -> rquickjs::Result<Value<'js>>;

    fn from_js(value: Value<'_>) -> Converted<Self>
    where
        Self: Sized;

    fn list_to_js<'js>(items: &[Self], ctx: &Ctx<'js>) -> rquickjs::Result<Value<'js>>
    where
        Self: Sized,
    {
        let array = Array::new(ctx.clone())?;
        for (index, item) in items.iter().enumerate() {
            array.set(index, item.to_js(ctx)?)?;
        }
        Ok(array.into_value())
    }

    fn list_from_js(value: Value<'_>) -> Converted<Vec<Self>>
    where
        Self: Sized,
    {
        items(&array(value)?)
    }
}

/// A parameter of an import, which wit-bindgen may have declared as a reference.
pub trait Lend<'a> {
    type Owned;

    fn lend(owned: &'a Self::Owned) -> Self;
}

pub fn object(value: Value<'_>) -> Converted<Object<'_>> {
    let object = value.into_object();
    object.ok_or_else(|| Fault::expected("an object"))
}

pub fn field<T: Convert>(object: &Object<'_>, key: &str) -> Converted<T> {
    T::from_js(object.get(key)?).map_err(|fault| fault.within(&format!(".{key}")))
}

pub fn tagged<'js>(
    ctx: &Ctx<'js>,
    tag: &str,
    payload: &dyn Convert,
) -> rquickjs::Result<Value<'js>> {
    let (object, payload) = (Object::new(ctx.clone())?, payload.to_js(ctx)?);
    object.set("tag", tag)?;
    if !payload.is_undefined() {
        object.set("val", payload)?;
    }
    Ok(object.into_value())
}

fn array(value: Value<'_>) -> Converted<Array<'_>> {
    let array = value.into_array();
    array.ok_or_else(|| Fault::expected("an array"))
}

fn items<T: Convert>(array: &Array<'_>) -> Converted<Vec<T>> {
    (0..array.len()).map(|index| item(array, index)).collect()
}

fn item<T: Convert>(array: &Array<'_>, index: usize) -> Converted<T> {
    T::from_js(array.get(index)?).map_err(|fault| fault.within(&format!("[{index}]")))
}

fn integer<T: TryFrom<i64>>(value: &Value<'_>, expected: &'static str) -> Converted<T> {
    let number = value.as_number().filter(|number| number.fract() == 0.0);
    let integer = number.and_then(|number| T::try_from(number as i64).ok());
    integer.ok_or_else(|| Fault::expected(expected))
}

/// Implements [`Lend`] for types that are passed by value or by plain reference.
macro_rules! lend {
    ($($type:ty),*) => {$(
        impl<'a> Lend<'a> for $type {
            type Owned = Self;

            fn lend(owned: &'a Self) -> Self {
                Clone::clone(owned)
            }
        }

        impl<'a> Lend<'a> for &'a $type {
            type Owned = $type;

            fn lend(owned: &'a $type) -> Self {
                owned
            }
        }
    )*};
}

macro_rules! record {
    ($type:ty, $($field:ident $key:literal,)*) => {
        impl Convert for $type {
            fn to_js<'js>(&self, ctx: &Ctx<'js>) -> rquickjs::Result<Value<'js>> {
                let object = Object::new(ctx.clone())?;
                $(object.set($key, self.$field.to_js(ctx)?)?;)*
                Ok(object.into_value())
            }

            fn from_js(value: Value<'_>) -> Converted<Self> {
                let object = object(value)?;
                Ok(Self { $($field: field(&object, $key)?,)* })
            }
        }

        lend!($type);
    };
}

macro_rules! variant {
    (@payload) => { &() };
    (@payload $payload:ident) => { $payload };
    ($type:ty, $($case:ident $(($payload:ident))? $tag:literal,)*) => {
        impl Convert for $type {
            fn to_js<'js>(&self, ctx: &Ctx<'js>) -> rquickjs::Result<Value<'js>> {
                match self {
                    $(Self::$case $(($payload))? => {
                        tagged(ctx, $tag, variant!(@payload $($payload)?))
                    })*
                }
            }

            fn from_js(value: Value<'_>) -> Converted<Self> {
                let object = object(value)?;
                match field::<String>(&object, "tag")?.as_str() {
                    $($tag => {
                        $(let $payload = field(&object, "val")?;)?
                        Ok(Self::$case $(($payload))?)
                    })*
                    _ => Err(Fault::expected(concat!("one of:" $(, " ", $tag)*)).within(".tag")),
                }
            }
        }

        lend!($type);
    };
}

macro_rules! enumeration {
    ($type:ty, $($case:ident $name:literal,)*) => {
        impl Convert for $type {
            fn to_js<'js>(&self, ctx: &Ctx<'js>) -> rquickjs::Result<Value<'js>> {
                rquickjs::IntoJs::into_js(match self { $(Self::$case => $name,)* }, ctx)
            }

            fn from_js(value: Value<'_>) -> Converted<Self> {
                match String::from_js(value)?.as_str() {
                    $($name => Ok(Self::$case),)*
                    _ => Err(Fault::expected(concat!("one of:" $(, " ", $name)*))),
                }
            }
        }

        lend!($type);
    };
}

macro_rules! flags {
    ($type:ty, $($flag:ident $key:literal,)*) => {
        impl Convert for $type {
            fn to_js<'js>(&self, ctx: &Ctx<'js>) -> rquickjs::Result<Value<'js>> {
                let object = Object::new(ctx.clone())?;
                $(object.set($key, self.contains(Self::$flag))?;)*
                Ok(object.into_value())
            }

            fn from_js(value: Value<'_>) -> Converted<Self> {
                let object = object(value)?;
                let mut flags = Self::empty();
                $(flags.set(Self::$flag, field::<Option<bool>>(&object, $key)? == Some(true));)*
                Ok(flags)
            }
        }

        lend!($type);
    };
}

macro_rules! integers {
    ($($type:ty: $expected:literal),*) => {$(
        impl Convert for $type {
            fn to_js<'js>(&self, ctx: &Ctx<'js>) -> rquickjs::Result<Value<'js>> {
                self.into_js(ctx)
            }

            fn from_js(value: Value<'_>) -> Converted<Self> {
                integer(&value, $expected)
            }
        }
    )*};
}

macro_rules! tuples {
    ($(($($type:ident $index:tt),*))*) => {$(
        impl<$($type: Convert),*> Convert for ($($type,)*) {
            fn to_js<'js>(&self, ctx: &Ctx<'js>) -> rquickjs::Result<Value<'js>> {
                let array = Array::new(ctx.clone())?;
                $(array.set($index, self.$index.to_js(ctx)?)?;)*
                Ok(array.into_value())
            }

            fn from_js(value: Value<'_>) -> Converted<Self> {
                let array = array(value)?;
                Ok(($(item(&array, $index)?,)*))
            }
        }
    )*};
}

lend!((), bool, u8, u32, i32, u64);
integers!(u32: "a whole number from 0 to 2^32 - 1", i32: "a whole number of 32 bits");
tuples!((A 0, B 1)(A 0, B 1, C 2));

impl Convert for () {
    fn to_js<'js>(&self, ctx: &Ctx<'js>) -> rquickjs::Result<Value<'js>> {
        Ok(Value::new_undefined(ctx.clone()))
    }

    fn from_js(_: Value<'_>) -> Converted<Self> {
        Ok(())
    }
}

impl Convert for bool {
    fn to_js<'js>(&self, ctx: &Ctx<'js>) -> rquickjs::Result<Value<'js>> {
        Ok(Value::new_bool(ctx.clone(), *self))
    }

    fn from_js(value: Value<'_>) -> Converted<Self> {
        value.as_bool().ok_or_else(|| Fault::expected("a boolean"))
    }
}

impl Convert for u8 {
    fn to_js<'js>(&self, ctx: &Ctx<'js>) -> rquickjs::Result<Value<'js>> {
        self.into_js(ctx)
    }

    fn from_js(value: Value<'_>) -> Converted<Self> {
        integer(&value, "a whole number from 0 to 255")
    }

    fn list_to_js<'js>(items: &[Self], ctx: &Ctx<'js>) -> rquickjs::Result<Value<'js>> {
        Ok(TypedArray::<Self>::new_copy(ctx.clone(), items)?.into_value())
    }

    fn list_from_js(value: Value<'_>) -> Converted<Vec<Self>> {
        if let Some(array) = value.as_array() {
            return items(array);
        }
        let array = value.as_object().and_then(Object::as_typed_array::<Self>);
        // SAFETY: no JavaScript runs before the bytes are copied.
        let bytes = array.and_then(|array| unsafe { array.as_bytes() });
        let bytes = bytes.ok_or_else(|| Fault::expected("a Uint8Array"))?;
        Ok(bytes.to_vec())
    }
}

impl Convert for f64 {
    fn to_js<'js>(&self, ctx: &Ctx<'js>) -> rquickjs::Result<Value<'js>> {
        self.into_js(ctx)
    }

    fn from_js(value: Value<'_>) -> Converted<Self> {
        value.as_number().ok_or_else(|| Fault::expected("a number"))
    }
}

impl Convert for i64 {
    fn to_js<'js>(&self, ctx: &Ctx<'js>) -> rquickjs::Result<Value<'js>> {
        Ok(BigInt::from_i64(ctx.clone(), *self)?.into_value())
    }

    fn from_js(value: Value<'_>) -> Converted<Self> {
        let mismatch = || Fault::expected("a BigInt of 64 bits");
        let number = value.as_big_int().ok_or_else(mismatch)?.clone().to_i64()?;
        let is_exact = number.to_js(value.ctx())?.strict_eq(&value);
        is_exact.then_some(number).ok_or_else(mismatch)
    }
}

impl Convert for u64 {
    fn to_js<'js>(&self, ctx: &Ctx<'js>) -> rquickjs::Result<Value<'js>> {
        Ok(BigInt::from_u64(ctx.clone(), *self)?.into_value())
    }

    fn from_js(value: Value<'_>) -> Converted<Self> {
        let mismatch = || Fault::expected("a BigInt from 0n to 2n ** 64n - 1n");
        let big = value.as_big_int().ok_or_else(mismatch)?;
        // QuickJS keeps the low 64 bits, so a value out of range does not survive the way back.
        let number = big.clone().to_i64()?.cast_unsigned();
        let is_exact = number.to_js(value.ctx())?.strict_eq(&value);
        is_exact.then_some(number).ok_or_else(mismatch)
    }
}

impl Convert for String {
    fn to_js<'js>(&self, ctx: &Ctx<'js>) -> rquickjs::Result<Value<'js>> {
        self.as_str().into_js(ctx)
    }

    fn from_js(value: Value<'_>) -> Converted<Self> {
        let string = value.as_string();
        let string = string.ok_or_else(|| Fault::expected("a string"))?;
        // Replacing half a character would silently damage the user's text.
        string.to_string().map_err(|error| match error {
            rquickjs::Error::Utf8(_) => Fault::expected("a string without lone surrogates"),
            error => error.into(),
        })
    }
}

impl<T: Convert> Convert for Vec<T> {
    fn to_js<'js>(&self, ctx: &Ctx<'js>) -> rquickjs::Result<Value<'js>> {
        T::list_to_js(self, ctx)
    }

    fn from_js(value: Value<'_>) -> Converted<Self> {
        T::list_from_js(value)
    }
}

impl<T: Convert> Convert for Option<T> {
    fn to_js<'js>(&self, ctx: &Ctx<'js>) -> rquickjs::Result<Value<'js>> {
        match self {
            Some(value) => value.to_js(ctx),
            None => Ok(Value::new_null(ctx.clone())),
        }
    }

    fn from_js(value: Value<'_>) -> Converted<Self> {
        let is_some = !value.is_null() && !value.is_undefined();
        is_some.then(|| T::from_js(value)).transpose()
    }
}

impl<T: Convert, E: Convert> Convert for Result<T, E> {
    fn to_js<'js>(&self, ctx: &Ctx<'js>) -> rquickjs::Result<Value<'js>> {
        match self {
            Ok(value) => tagged(ctx, "ok", value),
            Err(error) => tagged(ctx, "err", error),
        }
    }

    fn from_js(value: Value<'_>) -> Converted<Self> {
        let object = object(value)?;
        match field::<String>(&object, "tag")?.as_str() {
            "ok" => field(&object, "val").map(Ok),
            "err" => field(&object, "val").map(Err),
            _ => Err(Fault::expected("ok or err").within(".tag")),
        }
    }
}

impl<'a> Lend<'a> for &'a str {
    type Owned = String;

    fn lend(owned: &'a String) -> Self {
        owned
    }
}

impl<'a, T> Lend<'a> for &'a [T] {
    type Owned = Vec<T>;

    fn lend(owned: &'a Vec<T>) -> Self {
        owned
    }
}

impl<'a, T: Lend<'a, Owned: 'a>> Lend<'a> for Option<T> {
    type Owned = Option<T::Owned>;

    fn lend(owned: &'a Self::Owned) -> Self {
        owned.as_ref().map(T::lend)
    }
}

impl<'a, T: Lend<'a, Owned: 'a>, E: Lend<'a, Owned: 'a>> Lend<'a> for Result<T, E> {
    type Owned = Result<T::Owned, E::Owned>;

    fn lend(owned: &'a Self::Owned) -> Self {
        owned.as_ref().map(T::lend).map_err(E::lend)
    }
}
