//! Colour arithmetic: xterm's palette, contrast, and terminals' colour reports.

/// Red, green and blue.
pub type Rgb = [u8; 3];

const BLACK: Rgb = [0; 3];
const WHITE: Rgb = [255; 3];
/// The channel values of xterm's colour cube.
const STEPS: [u8; 6] = [0, 95, 135, 175, 215, 255];
/// The greatest difference between the channels of a colour that counts as grey.
const GREY_RANGE_MAX: u8 = 20;
/// xterm's first sixteen colours.
const ANSI: [u32; 16] = [
    0x000000, 0xcd0000, 0x00cd00, 0xcdcd00, 0x0000ee, 0xcd00cd, 0x00cdcd, 0xe5e5e5, 0x7f7f7f,
    0xff0000, 0x00ff00, 0xffff00, 0x5c5cff, 0xff00ff, 0x00ffff, 0xffffff,
];

/// Returns one of xterm's 256 colours.
pub(super) fn indexed(index: u8) -> Rgb {
    match index {
        0..=15 => {
            let [_, rgb @ ..] = ANSI[usize::from(index)].to_be_bytes();
            rgb
        }
        16..=231 => [36, 6, 1].map(|unit| STEPS[usize::from((index - 16) / unit % 6)]),
        _ => [8 + 10 * (index - 232); 3],
    }
}

/// Returns the nearest colour in xterm's cube, or among its greys if the colour is nearly grey.
pub(super) fn nearest(rgb: Rgb) -> u8 {
    let [r, g, b] = rgb;
    // The cube has no dark tints.
    let is_grey = r.max(g).max(b) < 80 || chroma(rgb) <= GREY_RANGE_MAX;
    let distance = |index: &u8| -> u32 {
        let channels = indexed(*index).into_iter().zip(rgb);
        channels.map(|(a, b)| u32::from(a.abs_diff(b)).pow(2)).sum()
    };
    (16..=if is_grey { 255 } else { 231 })
        .min_by_key(distance)
        .unwrap_or_default()
}

/// Returns the contrast ratio of WCAG 2, from 1 to 21.
pub(super) fn contrast(one: Rgb, other: Rgb) -> f64 {
    let linear = |value: u8| match f64::from(value) / 255.0 {
        value if value <= 0.040_45 => value / 12.92,
        value => ((value + 0.055) / 1.055).powf(2.4),
    };
    let [one, other] = [one, other].map(|rgb| {
        let [r, g, b] = rgb.map(linear);
        0.2126 * r + 0.7152 * g + 0.0722 * b + 0.05
    });
    one.max(other) / one.min(other)
}

pub(crate) fn is_light(rgb: Rgb) -> bool {
    contrast(rgb, BLACK) > contrast(rgb, WHITE)
}

/// Returns black or white, whichever stands out more on a background.
pub(super) fn opposite(background: Rgb) -> Rgb {
    if is_light(background) { BLACK } else { WHITE }
}

/// Returns the sum of the differences of the channels. Unlike contrast, it also sees hue.
pub(super) fn distance(one: Rgb, other: Rgb) -> u16 {
    let channels = one.into_iter().zip(other);
    channels.map(|(a, b)| u16::from(a.abs_diff(b))).sum()
}

/// Returns the colour that is `percent` of the way from one to another.
pub(super) fn mix(from: Rgb, to: Rgb, percent: u16) -> Rgb {
    std::array::from_fn(|index| {
        let sum = u16::from(from[index]) * (100 - percent) + u16::from(to[index]) * percent;
        u8::try_from(sum / 100).unwrap_or(u8::MAX)
    })
}

/// Returns the difference between the greatest and the least channel, which is 0 for a grey.
pub(super) fn chroma([r, g, b]: Rgb) -> u8 {
    r.max(g).max(b) - r.min(g).min(b)
}

/// Returns the palest colour of xterm's cube that has a colour's hue. A grey has none.
pub(super) fn pale_tint(colour: Rgb) -> Option<Rgb> {
    let [r, g, b] = colour;
    let (brightest, range) = (r.max(g).max(b), chroma(colour));
    let step = |value: u8| STEPS[4 + usize::from(brightest - value < range / 3)];
    (range > GREY_RANGE_MAX).then(|| colour.map(step))
}

/// Returns a grey in place of a dark tint that xterm's cube would make more vivid than it is. The
/// cube's channels jump from 0 to 95, so that its dark colours are all saturated.
pub(super) fn grey_for_dark_tint(colour: Rgb) -> Option<Rgb> {
    let is_exaggerated = !is_light(colour) && chroma(indexed(nearest(colour))) > chroma(colour);
    let [r, g, b] = colour.map(u16::from);
    let luma = u8::try_from((2 * r + 5 * g + b) / 8).unwrap_or(u8::MAX);
    is_exaggerated.then_some([luma; 3])
}

/// Returns the brightest colour of the same hue.
pub(super) fn brightest(colour: Rgb) -> Rgb {
    let most = u16::from(colour.into_iter().max().unwrap_or(0).max(1));
    colour.map(|value| u8::try_from(u16::from(value) * 255 / most).unwrap_or(u8::MAX))
}

/// Returns `text` in steps towards black or white, whichever stands out more on `background`.
pub(super) fn shades(text: Rgb, background: Rgb) -> impl Iterator<Item = Rgb> {
    let goal = if is_light(background) { 0 } else { 255 };
    (0..=16_u16).map(move |step| {
        text.map(|value| {
            u8::try_from((u16::from(value) * (16 - step) + goal * step) / 16).unwrap_or(u8::MAX)
        })
    })
}

/// Parses a terminal's answer to a colour query, such as `rgb:ffff/8080/0000`.
pub fn from_report(report: &str) -> Option<Rgb> {
    let (_, channels) = report.split_once(':')?;
    let mut channels = channels.split('/').map(|digits| {
        let max: u32 = *[0xf, 0xff, 0xfff, 0xffff].get(digits.len().checked_sub(1)?)?;
        u8::try_from(u32::from_str_radix(digits, 16).ok()? * 255 / max).ok()
    });
    Some([channels.next()??, channels.next()??, channels.next()??])
}

/// Returns the background that the variable `COLORFGBG` names, as in `0;15`.
pub fn from_variable(value: &str) -> Option<Rgb> {
    let index: u8 = value.rsplit(';').next()?.parse().ok()?;
    Some(if matches!(index, 7 | 9..=15) {
        WHITE
    } else {
        BLACK
    })
}
