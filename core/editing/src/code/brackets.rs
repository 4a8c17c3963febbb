//! Pairs the brackets of a text. Positions are indices into it.

use alloc::vec::Vec;

use super::finger::Finger;

/// How many brackets inside a pair may lack their closer.
const UNCLOSED_COUNT_MAX: usize = 3;

#[derive(Clone, Debug, Default)]
pub(crate) struct Brackets {
    /// In the order of the text, without the closers that close nothing.
    all: Vec<Bracket>,
    /// The indices into `all` of the brackets that are open after the last one.
    open: Vec<usize>,
    finger: Finger,
}

#[derive(Clone, Copy, Debug)]
struct Bracket {
    at: usize,
    partner: Option<usize>,
    /// The innermost bracket that is open after it.
    enclosing: Option<usize>,
}

impl Brackets {
    /// Adds the character at an index if it is a bracket. The indices must ascend.
    pub(super) fn add(&mut self, text: &[u8], at: usize) {
        let opener = match text[at] {
            b'(' | b'[' | b'{' => {
                self.open.push(self.all.len());
                return self.all.push(Bracket {
                    at,
                    partner: None,
                    enclosing: Some(at),
                });
            }
            b')' => b'(',
            b']' => b'[',
            b'}' => b'{',
            _ => return,
        };
        let open = self.open.iter().rev().map(|it| text[self.all[*it].at]);
        // A stray `)` must not end a block.
        let mut candidates = (open.take(UNCLOSED_COUNT_MAX + 1))
            .take_while(|other| opener == b'{' || *other != b'{');
        if let Some(depth) = candidates.position(|other| other == opener) {
            let index = self.open.len() - depth - 1;
            let opener = &mut self.all[self.open[index]];
            opener.partner = Some(at);
            let partner = Some(opener.at);
            self.open.truncate(index);
            let enclosing = self.open.last().map(|it| self.all[*it].at);
            self.all.push(Bracket {
                at,
                partner,
                enclosing,
            });
        }
    }

    /// Forgets the brackets from an index on.
    pub(super) fn truncate(&mut self, at: usize) {
        self.all.truncate(self.all.partition_point(|it| it.at < at));
        self.open.clear();
        let mut count = self.all.len();
        while let Some(opener) = self.all[..count].last().and_then(|it| it.enclosing) {
            count = self.all[..count].partition_point(|it| it.at < opener);
            self.all[count].partner = None;
            self.open.push(count);
        }
        self.open.reverse();
    }

    /// Returns the bracket that matches the one at an index.
    pub(crate) fn partner(&self, at: usize) -> Option<usize> {
        self.starting_at(at)
            .first()
            .filter(|it| it.at == at)?
            .partner
    }

    /// Returns the innermost bracket that is open at an index.
    pub(crate) fn enclosing(&self, at: usize) -> Option<usize> {
        let index = self.count_before(at);
        self.all[..index].last()?.enclosing
    }

    /// Returns the innermost pair around an index.
    pub(crate) fn around(&self, at: usize) -> Option<[usize; 2]> {
        let openers = core::iter::successors(self.enclosing(at), |it| self.enclosing(*it));
        let mut openers = openers.take(UNCLOSED_COUNT_MAX + 1);
        openers.find_map(|opener| Some([opener, self.partner(opener)?]))
    }

    /// Returns the earliest partner of the brackets from one index up to another.
    pub(super) fn first_partner(&self, from: usize, to: usize) -> Option<usize> {
        let within = self.starting_at(from).iter().take_while(|it| it.at < to);
        within.filter_map(|it| it.partner).min()
    }

    fn starting_at(&self, at: usize) -> &[Bracket] {
        &self.all[self.count_before(at)..]
    }

    fn count_before(&self, at: usize) -> usize {
        self.finger.partition_point(&self.all, |it| it.at < at)
    }
}
