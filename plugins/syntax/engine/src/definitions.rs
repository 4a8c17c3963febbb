//! The definitions of a text and their nesting, whether or not a grammar found them.

use std::ops::Range;

use apex_sdk::Rope;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// A class, a module, a heading or the like.
    Container,
    Function,
    /// A field, a constant or a variable.
    Value,
}

/// The ranges count code points.
pub struct Definition {
    pub name: Range<usize>,
    pub whole: Range<usize>,
    pub kind: Kind,
}

/// The definitions in a text, in the order of their names.
pub struct Listing {
    pub text: Rope,
    pub definitions: Vec<Definition>,
    /// The number of lines that were read, if the rest would have taken too long.
    pub stopped_after: Option<usize>,
}

/// Returns for each definition the index of the innermost earlier one that contains it.
pub fn owners(all: &[Definition]) -> Vec<Option<usize>> {
    let mut open: Vec<usize> = Vec::new();
    let mut owners = Vec::new();

    for (index, definition) in all.iter().enumerate() {
        // Several names can share one declaration.
        let is_owner = |outer: &usize| {
            let outer = &all[*outer].whole;
            outer.start < definition.whole.start && definition.whole.end <= outer.end
        };
        open.truncate(open.iter().rposition(is_owner).map_or(0, |at| at + 1));
        owners.push(open.last().copied());
        open.push(index);
    }
    owners
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_definition_belongs_to_the_innermost_one_around_it() {
        let all = [0..50, 5..30, 10..20, 35..50, 60..70, 60..70].map(|whole| Definition {
            name: whole.clone(),
            whole,
            kind: Kind::Container,
        });
        assert_eq!(owners(&all), [None, Some(0), Some(1), Some(0), None, None]);
    }
}
