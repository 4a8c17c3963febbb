//! What was typed at one place of a program, edited as shells and editors edit a line.

/// What a key does to a line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::app) enum Edit {
    /// Puts a character before the cursor.
    Insert(char),
    /// Takes the character before the cursor away.
    Back,
    /// Takes the character behind the cursor away.
    Delete,
    /// Moves the cursor back by a character.
    Left,
    /// Moves the cursor on by a character.
    Right,
}

/// What was typed.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Input {
    pub(super) text: Vec<char>,
    /// How many of the characters stand before the cursor.
    pub(super) cursor: usize,
}

impl Input {
    /// Edits it. Returns whether that is possible: what stands beyond its ends was not typed here.
    pub(super) fn press(&mut self, edit: Edit) -> bool {
        match edit {
            Edit::Insert(c) => {
                self.text.insert(self.cursor, c);
                self.cursor += 1;
            }
            Edit::Back if self.cursor > 0 => {
                self.cursor -= 1;
                self.text.remove(self.cursor);
            }
            Edit::Delete if self.cursor < self.text.len() => {
                self.text.remove(self.cursor);
            }
            Edit::Left if self.cursor > 0 => self.cursor -= 1,
            Edit::Right if self.cursor < self.text.len() => self.cursor += 1,
            _ => return false,
        }
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_is_edited_up_to_its_ends() {
        let mut input = Input::default();
        for edit in [Edit::Back, Edit::Delete, Edit::Left, Edit::Right] {
            assert!(!input.press(edit), "{edit:?}");
        }
        for c in "abd".chars() {
            assert!(input.press(Edit::Insert(c)));
        }
        assert!(!input.press(Edit::Right) && !input.press(Edit::Delete));
        assert!(input.press(Edit::Left) && input.press(Edit::Insert('c')));
        assert_eq!((&*input.text, input.cursor), (&['a', 'b', 'c', 'd'][..], 3));
        assert!(input.press(Edit::Back) && input.press(Edit::Delete) && input.press(Edit::Left));
        assert_eq!((&*input.text, input.cursor), (&['a', 'b'][..], 1));
    }
}
