//! `:sort`.

use apex_editing::vi::lines;
use apex_replica::plan::Plan;
use apex_replica::sort::Sort;
use apex_replica::text::edit::Splice;
use apex_replica::text::{Span, Text};

use super::call::Call;
use super::lines::stay;
use crate::app::failure::Result;
use crate::app::overlay::search::Pattern;
use crate::app::overlay::search::vim::split;
use crate::app::vim::scene::{Next, Scene};

/// The flags that sort by the first number, with its radix and its optional prefix.
const NUMBERS: [(char, u32, &str); 4] =
    [('n', 10, ""), ('x', 16, "0x"), ('o', 8, ""), ('b', 2, "0b")];

pub(super) fn run(scene: &mut Scene<'_>, call: &mut Call<'_>) -> Result<Next> {
    let mut flags = call.argument.to_owned();
    let mut pattern = None;
    if let Some((before, rest)) = call.argument.split_once('/') {
        let (query, after) = split(rest, '/', true);
        flags = [before, after.unwrap_or_default()].concat();
        let last = scene.search.last();
        pattern = Some(scene.search.use_query(scene.ws, &query, None)?);
        scene.search.return_to(last);
    }
    let radix_count = NUMBERS.iter().filter(|it| flags.contains(it.0)).count();
    if flags.contains(|c| !"binorux ".contains(c)) || radix_count > 1 {
        return Err(format!("sort {flags}: use a /pattern/, or b, i, n, o, r, u or x").into());
    }
    let cx = scene.cx()?;
    call.or_whole(&cx);
    let text = cx.text();
    let (first, last) = call.ends();
    if first == last {
        return Ok(Next::Nothing);
    }
    let folded = |span: Span| match flags.contains('i') {
        true => text.slice(span).to_lowercase(),
        false => text.slice(span),
    };
    let key = |line: &Span| match &pattern {
        Some(pattern) => folded(part(pattern, text, *line, flags.contains('r'))),
        None => folded(*line),
    };
    let mut all: Vec<Span> = (first..=last).map(|it| lines::content(text, it)).collect();
    match NUMBERS.iter().find(|it| flags.contains(it.0)) {
        Some((_, radix, prefix)) => all.order_by_cached_key(|it| number(&key(it), *radix, prefix)),
        None => all.order_by_cached_key(key),
    }
    if call.is_forced {
        all.reverse();
    }
    all.dedup_by(|a, b| flags.contains('u') && folded(*a) == folded(*b));
    let at = call.content(&cx);
    let all: Vec<String> = all.into_iter().map(|it| text.slice(it)).collect();
    let sorted = all.join(text.line_ending_at(at.q0).map_or("\n", |it| it.as_str()));
    // With one splice, marks keep their line numbers, as in vim.
    let splices = (sorted != text.slice(at)).then(|| Splice::new(at, sorted));
    scene.edit(Plan::new(Vec::from_iter(splices), Span::at(at.q0).into()))?;
    stay(scene, first)
}

/// Returns the first match in a line, or the text after it.
fn part(pattern: &Pattern, text: &Text, line: Span, is_match: bool) -> Span {
    match pattern.find(text, line) {
        Some(found) if is_match => found,
        Some(found) => Span::new(found.q1, line.q1),
        None => Span::default(),
    }
}

fn number(text: &str, radix: u32, prefix: &str) -> Option<i128> {
    let (before, rest) = text.split_at(text.find(|c: char| c.is_digit(radix))?);
    let digits = rest
        .strip_prefix(prefix)
        .unwrap_or(rest)
        .chars()
        .map_while(|c| c.to_digit(radix));
    let value = digits.fold(0_i128, |sum, digit| {
        sum.saturating_mul(radix.into())
            .saturating_add(digit.into())
    });
    Some(if before.ends_with('-') { -value } else { value })
}
