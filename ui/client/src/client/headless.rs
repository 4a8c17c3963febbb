//! A front end without a terminal, which another task of the same thread controls.

use std::cell::{Ref, RefCell};
use std::io;
use std::rc::Rc;

use apex_replica::model::state::State;
use apex_ui_model::layout::Size;
use apex_ui_model::view::grid::Grid;
use apex_ui_model::{Effect, Event, Model};
use tokio::sync::{mpsc, oneshot};

use super::{Driver, Ending, Frontend, Start};

/// The screen and the session, as the UI last had them.
#[derive(Debug, Default)]
pub struct Snapshot {
    pub grid: Rc<Grid>,
    /// `None` until the UI has attached.
    pub state: Option<State>,
}

#[derive(Debug)]
pub struct Headless {
    events: mpsc::UnboundedReceiver<(Event, oneshot::Sender<()>)>,
    /// Dropped once the snapshot shows the effect of the last event.
    receipt: Option<oneshot::Sender<()>>,
    snapshot: Rc<RefCell<Snapshot>>,
}

/// The keyboard and the eyes of a [`Headless`] UI.
#[derive(Debug)]
pub struct Controller {
    events: mpsc::UnboundedSender<(Event, oneshot::Sender<()>)>,
    snapshot: Rc<RefCell<Snapshot>>,
}

impl Headless {
    pub fn new() -> (Self, Controller) {
        let (sender, events) = mpsc::unbounded_channel();
        let controller = Controller {
            events: sender,
            snapshot: Rc::default(),
        };
        let headless = Self {
            events,
            receipt: None,
            snapshot: Rc::clone(&controller.snapshot),
        };
        (headless, controller)
    }

    /// Runs a UI of this size until it exits.
    pub async fn run(mut self, start: Start, size: Size) -> Ending {
        Box::pin(Driver::new(start, size).run(&mut self)).await
    }
}

impl Frontend for Headless {
    async fn events(&mut self) -> io::Result<Vec<Event>> {
        let (event, receipt) = self.events.recv().await.ok_or(io::ErrorKind::BrokenPipe)?;
        self.receipt = Some(receipt);
        Ok(vec![event])
    }

    fn has_input(&self) -> bool {
        !self.events.is_empty()
    }

    fn present(&mut self, effect: Effect) -> io::Result<Option<Event>> {
        if let Effect::Paint(grid, _) = effect {
            self.snapshot.borrow_mut().grid = grid;
        }
        Ok(None)
    }

    fn observe(&mut self, model: &Model) {
        self.snapshot.borrow_mut().state = model.state().cloned();
        self.receipt = None;
    }
}

impl Controller {
    /// Passes an event to the UI, and waits until the UI has handled it or has exited.
    pub async fn send(&self, event: Event) {
        let (receipt, handled) = oneshot::channel();
        self.events.send((event, receipt)).ok();
        handled.await.ok();
    }

    pub fn snapshot(&self) -> Ref<'_, Snapshot> {
        self.snapshot.borrow()
    }
}
