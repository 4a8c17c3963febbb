//! Locking without poison: what is behind mutexes here is whole after every statement.

use std::sync::{Mutex, MutexGuard, PoisonError};

/// Locks a mutex whose data stays usable whatever panicked while it was held.
pub fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
