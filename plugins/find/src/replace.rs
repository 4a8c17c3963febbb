//! The commands `GrepReplace` and `LeaveOut`.

mod inquiry;
mod plan;
mod review;

use apex_sdk::{Call, Error, Event, Progress, Result, panels};

use self::inquiry::{Inquiry, Outcome};
use self::plan::Plan;
use self::review::Review;
use crate::apply::Request;
use crate::roots::Roots;
use crate::windows::unused_name;

#[derive(Default)]
pub struct Replacements {
    inquiries: Vec<Inquiry>,
    reviews: Vec<Review>,
}

impl Replacements {
    pub fn command(&mut self, call: Call, roots: &mut Roots) -> Result<Progress> {
        match (call.name(), call.arguments()) {
            ("LeaveOut", _) => self.review(&call)?.leave_out(&call)?,
            (_, "--show") => self.review(&call)?.show(&call)?,
            (_, "--cancel") => {
                let name = self.review(&call)?.name.clone();
                self.close(&name)?;
            }
            _ => {
                self.inquiries.push(Inquiry::new(roots.of(&call)?, call)?);
                return Ok(Progress::Pending);
            }
        }
        Ok(Progress::Done)
    }

    /// Returns what an `Apply` should change, if it was run in a review.
    pub fn request(&mut self, call: &Call) -> Option<Result<Request>> {
        self.review(call).ok().map(|review| review.request())
    }

    pub fn close(&mut self, name: &str) -> Result {
        let mut named = self.reviews.extract_if(.., |it| it.name == name);
        named.try_for_each(|review| review.close())
    }

    pub fn handle(&mut self, event: &Event) {
        for mut inquiry in std::mem::take(&mut self.inquiries) {
            match inquiry.handle(event) {
                Ok(Outcome::Waiting) => self.inquiries.push(inquiry),
                Ok(Outcome::Cancelled) => inquiry.call.finish(Ok(())),
                Ok(Outcome::Found(plan)) => inquiry.call.finish(self.open(&inquiry, plan)),
                Err(error) => inquiry.call.finish(Err(error)),
            }
        }
    }

    fn review(&mut self, call: &Call) -> Result<&mut Review> {
        let review = self.reviews.iter_mut().find(|it| it.has(call));
        review.ok_or_else(|| Error::failed("there is no replacement here; run GrepReplace"))
    }

    /// Shows a plan in place of its UI's last one. Other UIs keep theirs.
    fn open(&mut self, inquiry: &Inquiry, plan: Plan) -> Result {
        let Inquiry { call, root, .. } = inquiry;
        let is_over =
            |it: &mut Review| it.owner == call.asked_by || panels::window_of(&it.name).is_none();
        let over = Vec::from_iter(self.reviews.extract_if(.., is_over));
        let name = unused_name(&format!("{root}/+Replace"), |name| {
            self.reviews.iter().any(|it| it.name == name)
        });
        over.iter()
            .filter(|it| it.name != name)
            .try_for_each(Review::close)?;
        let review = Review {
            name,
            root: root.clone(),
            owner: call.asked_by,
            plan,
            omission: inquiry.omission.clone(),
        };
        let result = review.open(call);
        self.reviews.push(review);
        result
    }
}
