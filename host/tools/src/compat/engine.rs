//! The released items of `tools::engine`. apex now measures a call's CPU time instead.

use std::fmt;

use apex_wasi::data::Data;
use wasmtime::{Store, StoreContextMut, UpdateDeadline};

use crate::limits;
use crate::runtime::engine::Meter;

/// What one call may use.
#[derive(Debug)]
pub struct Budget {
    slices_left: u64,
}

/// The guest has used its CPU time; an error of the call, never seen by the guest.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct OverBudget;

impl fmt::Display for OverBudget {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("the call used all of its CPU time")
    }
}

impl std::error::Error for OverBudget {}

impl Budget {
    /// Returns the budget of a call of so many milliseconds of CPU time.
    #[must_use]
    pub fn of_ms(call_ms: u64) -> Self {
        Self {
            slices_left: call_ms.div_ceil(limits::TICK_MS).max(1),
        }
    }

    /// Takes one slice, and says what comes next.
    fn next_slice(&mut self) -> wasmtime::Result<UpdateDeadline> {
        if self.slices_left == 0 {
            return Err(OverBudget.into());
        }
        self.slices_left -= 1;
        Ok(UpdateDeadline::YieldCustom(
            1,
            Box::pin(tokio::task::yield_now()),
        ))
    }
}

/// What the store of a tool holds for this module.
pub trait Metered: 'static {
    /// Returns the budget of the call that runs.
    fn budget(&mut self) -> &mut Budget;
    /// Returns what counts its memory.
    fn meter(&mut self) -> &mut Meter;
}

/// Sets all limits of a new store; a call still needs a [`Budget`].
pub fn limit_store<T: Metered>(store: &mut Store<T>) {
    store.limiter(|data| data.meter());
    store.set_hostcall_fuel(limits::HOSTCALL_LEN_MAX);
    store.set_max_component_handles(limits::HANDLE_COUNT_MAX);
    // A new store's deadline has passed already; start functions run under one of their own.
    store.set_epoch_deadline(1);
    store.epoch_deadline_callback(|mut store: StoreContextMut<'_, T>| {
        store.data_mut().budget().next_slice()
    });
}

/// For data whose owner stored a `(Budget, Meter)`.
impl Metered for Data {
    fn budget(&mut self) -> &mut Budget {
        &mut self.own_mut::<(Budget, Meter)>().0
    }

    fn meter(&mut self) -> &mut Meter {
        &mut self.own_mut::<(Budget, Meter)>().1
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_budget_yields_and_then_interrupts() {
        let mut budget = Budget::of_ms(2 * limits::TICK_MS);
        for _ in 0..2 {
            assert!(matches!(
                budget.next_slice(),
                Ok(UpdateDeadline::YieldCustom(1, _))
            ));
        }
        let error = budget.next_slice().err().unwrap();
        assert!(error.is::<OverBudget>());
    }
}
