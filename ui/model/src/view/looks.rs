//! Interned cell styles: those that programs print, and stacks of theme style names.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;

use apex_replica::model::term::Style;

use crate::theme::scheme::Scheme;
use crate::theme::{Depth, Look, Mark, Role};

/// The looks of all grids that are compared with each other, by their numbers. Cloning shares them.
#[derive(Clone, Debug, Default)]
pub struct Looks(Rc<RefCell<Table>>);

#[derive(Debug)]
enum Definition {
    Printed(Style),
    Named { below: Look, name: Rc<str> },
}

#[derive(Debug, Default)]
struct Table {
    printed: BTreeMap<Style, Look>,
    /// By the number of the look below, then by name.
    named: BTreeMap<u16, BTreeMap<Rc<str>, Look>>,
    definitions: Vec<Definition>,
}

impl Table {
    fn add(&mut self, definition: Definition) -> Option<Look> {
        let number = u16::try_from(self.definitions.len() + 1).ok()?;
        self.definitions.push(definition);
        Some(Look(number))
    }

    fn get(&self, look: Look) -> Option<&Definition> {
        self.definitions.get(usize::from(look.0).checked_sub(1)?)
    }
}

impl Looks {
    /// Returns the number of a program's style, or the plain look if the table is full.
    #[must_use]
    pub fn number(&self, style: Style) -> Look {
        if style == Style::default() {
            return Look::default();
        }
        let mut table = self.0.borrow_mut();
        if let Some(look) = table.printed.get(&style) {
            return *look;
        }
        let look = table.add(Definition::Printed(style));
        table.printed.extend(look.map(|look| (style, look)));
        look.unwrap_or_default()
    }

    /// Returns the program's style that a look stands for, if it is one.
    #[must_use]
    pub fn style(&self, look: Look) -> Option<Style> {
        match self.0.borrow().get(look)? {
            Definition::Printed(style) => Some(*style),
            Definition::Named { .. } => None,
        }
    }

    /// Returns the colours and attributes of a role in a theme.
    #[must_use]
    pub fn resolve(&self, role: Role, scheme: &Scheme, depth: Depth) -> Style {
        match self.style(role.look).filter(|_| role.mark == Mark::Plain) {
            Some(style) => scheme.printed(style, depth),
            None => scheme.style(role, &self.names(role.look), depth),
        }
    }

    /// Returns the role for a theme style, such as `ui.popup`.
    pub(crate) fn role(&self, name: &str) -> Role {
        self.over(Role::default(), name)
    }

    /// Stacks a theme style on a role. The role shows through where the style sets nothing.
    pub(crate) fn over(&self, role: Role, name: &str) -> Role {
        let below = role.look;
        let mut table = self.0.borrow_mut();
        let known = table.named.get(&below.0).and_then(|names| names.get(name));
        let look = known.copied().or_else(|| {
            let name: Rc<str> = name.into();
            let key = name.clone();
            let look = table.add(Definition::Named { below, name })?;
            table.named.entry(below.0).or_default().insert(key, look);
            Some(look)
        });
        Role {
            look: look.unwrap_or(below),
            ..role
        }
    }

    /// Returns the theme styles of a look, bottom first.
    pub fn names(&self, mut look: Look) -> Vec<Rc<str>> {
        let table = self.0.borrow();
        let mut names = Vec::new();
        while let Some(Definition::Named { below, name }) = table.get(look) {
            names.push(name.clone());
            look = *below;
        }
        names.reverse();
        names
    }

    /// Returns whether all numbers are used, so that the next frame needs a new table.
    pub(crate) fn is_full(&self) -> bool {
        self.0.borrow().definitions.len() >= usize::from(u16::MAX)
    }

    /// Returns whether equal numbers mean equal looks in both.
    pub fn is_same_table(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}
