//! Columns and the windows in them, top to bottom, with relative sizes.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use crate::ids::{BufferId, ColumnId, ViewId, WindowId};
use crate::model::buffer::OpError;
use crate::model::entry::LayoutOp;

/// Weight of a column or window that nobody resized.
pub const WEIGHT_DEFAULT: u32 = 1000;

/// A window's place in a column.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Slot {
    /// Which window.
    pub window: WindowId,
    /// Its height relative to its neighbours; 0 shows the tag alone.
    pub weight: u32,
}

/// A column.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Column {
    /// Its id.
    pub id: ColumnId,
    /// The buffer of its tag.
    pub tag: BufferId,
    /// Its width relative to its neighbours.
    pub weight: u32,
    /// Its windows, top to bottom.
    pub windows: Vec<Slot>,
}

/// The layout of a session.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Layout {
    /// The buffer of the top row.
    pub top: BufferId,
    /// The columns, left to right.
    pub columns: Vec<Column>,
    /// Which view has the keyboard.
    pub focus: Option<ViewId>,
}

impl Layout {
    /// Returns an empty layout, as its Create entry makes it.
    #[must_use]
    pub const fn new(top: BufferId) -> Self {
        Self {
            top,
            columns: Vec::new(),
            focus: None,
        }
    }

    /// Returns a column.
    #[must_use]
    pub fn column(&self, id: ColumnId) -> Option<&Column> {
        self.columns.iter().find(|column| column.id == id)
    }

    /// Returns the column and index of a window.
    #[must_use]
    pub fn place(&self, window: WindowId) -> Option<(ColumnId, usize)> {
        self.columns.iter().find_map(|column| {
            let index = column.windows.iter().position(|it| it.window == window)?;
            Some((column.id, index))
        })
    }

    /// Returns all windows, column by column.
    pub fn windows(&self) -> impl Iterator<Item = WindowId> + '_ {
        self.columns
            .iter()
            .flat_map(|column| column.windows.iter().map(|slot| slot.window))
    }

    /// Applies an operation other than Create.
    ///
    /// # Errors
    /// The operation names what does not exist, or exists already; nothing was changed.
    pub fn apply(&mut self, op: &LayoutOp) -> Result<(), OpError> {
        match *op {
            LayoutOp::Create { .. } => return Err(OpError::Create),
            LayoutOp::ColumnAdd {
                column: id,
                tag,
                index,
                weight,
            } => {
                let windows = Vec::new();
                self.add_column(
                    Column {
                        id,
                        tag,
                        weight,
                        windows,
                    },
                    index,
                )?;
            }
            LayoutOp::ColumnDel(column) => self.del_column(column)?,
            LayoutOp::ColumnMove { column, index } => {
                let column = self.columns.remove(self.index_of(column)?);
                insert(&mut self.columns, index, column);
            }
            LayoutOp::WindowAdd { window, .. } if self.place(window).is_some() => {
                return Err(OpError::Exists("the window"));
            }
            LayoutOp::WindowAdd {
                window,
                column,
                index,
                weight,
            }
            | LayoutOp::WindowMove {
                window,
                column,
                index,
                weight,
            } => {
                let at = self.index_of(column)?;
                if matches!(op, LayoutOp::WindowMove { .. }) {
                    self.del_window(window)?;
                }
                let slot = Slot { window, weight };
                insert(&mut self.columns[at].windows, index, slot);
            }
            LayoutOp::WindowDel(window) => self.del_window(window)?,
            LayoutOp::ColumnWeights(ref weights) => self.weigh_columns(weights)?,
            LayoutOp::WindowWeights(ref weights) => self.weigh_windows(weights)?,
            LayoutOp::Sort {
                column,
                ref windows,
            } => self.sort(column, windows)?,
            LayoutOp::Focus(focus) => self.focus = focus,
        }
        Ok(())
    }

    fn index_of(&self, column: ColumnId) -> Result<usize, OpError> {
        let index = self.columns.iter().position(|other| other.id == column);
        index.ok_or(OpError::Missing("the column"))
    }

    fn add_column(&mut self, column: Column, index: u32) -> Result<(), OpError> {
        if self.column(column.id).is_some() {
            return Err(OpError::Exists("the column"));
        }
        insert(&mut self.columns, index, column);
        Ok(())
    }

    fn del_column(&mut self, column: ColumnId) -> Result<(), OpError> {
        let index = self.index_of(column)?;
        if !self.columns[index].windows.is_empty() {
            return Err(OpError::Exists("a window in the column"));
        }
        self.columns.remove(index);
        Ok(())
    }

    fn del_window(&mut self, window: WindowId) -> Result<(), OpError> {
        let (column, index) = self.place(window).ok_or(OpError::Missing("the window"))?;
        let at = self.index_of(column)?;
        self.columns[at].windows.remove(index);
        Ok(())
    }

    fn weigh_columns(&mut self, weights: &[(ColumnId, u32)]) -> Result<(), OpError> {
        if weights.iter().any(|(id, _)| self.column(*id).is_none()) {
            return Err(OpError::Missing("the column"));
        }
        for column in &mut self.columns {
            let weight = weights.iter().find(|(id, _)| *id == column.id);
            column.weight = weight.map_or(column.weight, |(_, weight)| *weight);
        }
        Ok(())
    }

    fn weigh_windows(&mut self, weights: &[(WindowId, u32)]) -> Result<(), OpError> {
        if let [(window, weight)] = *weights {
            let mut slots = self.columns.iter_mut().flat_map(|it| &mut it.windows);
            let slot = slots.find(|slot| slot.window == window);
            slot.ok_or(OpError::Missing("the window"))?.weight = weight;
            return Ok(());
        }
        // Reversed, because the first weight for a window counts.
        let mut by_window = BTreeMap::new();
        by_window.extend(weights.iter().rev().copied());
        let known = self.windows().filter(|id| by_window.contains_key(id));
        if known.count() < by_window.len() {
            return Err(OpError::Missing("the window"));
        }
        for slot in self.columns.iter_mut().flat_map(|it| &mut it.windows) {
            slot.weight = by_window.get(&slot.window).copied().unwrap_or(slot.weight);
        }
        Ok(())
    }

    fn sort(&mut self, column: ColumnId, order: &[WindowId]) -> Result<(), OpError> {
        let at = self.index_of(column)?;
        let old = &self.columns[at].windows;
        let mut sorted = Vec::with_capacity(old.len());
        for window in order {
            let slot = old.iter().find(|slot| slot.window == *window);
            let slot = *slot.ok_or(OpError::Missing("the window"))?;
            if sorted.contains(&slot) {
                return Err(OpError::Exists("the window"));
            }
            sorted.push(slot);
        }
        if sorted.len() != old.len() {
            return Err(OpError::Missing("a window in the order"));
        }
        self.columns[at].windows = sorted;
        Ok(())
    }
}

/// Inserts an item at an index, or at the end if the index is beyond it.
fn insert<T>(items: &mut Vec<T>, index: u32, item: T) {
    let index = usize::try_from(index).unwrap_or(usize::MAX);
    items.insert(index.min(items.len()), item);
}
