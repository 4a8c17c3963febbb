//! Follows a theme's chain of `inherits`, which may mix formats, and combines it into a scheme.

use super::error::{CHAIN_COUNT_MAX, ThemeError};
use super::file::File;
use super::helix;
use super::import::Import;
use super::palette::Palette;
use super::scheme::Scheme;
use super::source::{Files, Finder, Format, Found};

enum Layer {
    File(File),
    Import(Import),
}

/// Loads a theme for a terminal with a light or dark background.
///
/// # Errors
/// The theme does not exist, cannot be read or has a mistake.
pub fn load(name: &str, is_light: bool, files: Files<'_>) -> Result<Scheme, ThemeError> {
    let own = layers(chain(name, is_light, files)?)?;
    // Every theme has a base, so selections and tags stay visible.
    let has_light_base = match own.first() {
        Some(Layer::File(file)) if file.is_built_in() => None,
        Some(Layer::Import(import)) => Some(import.is_light().unwrap_or(is_light)),
        _ => Some(is_light),
    };
    let base = match has_light_base {
        Some(true) => layers(chain("light", false, files)?)?,
        Some(false) => layers(chain("dark", false, files)?)?,
        None => Vec::new(),
    };
    let mut palette = Palette::default();
    for layer in base.iter().chain(&own) {
        match layer {
            Layer::File(file) => palette.extend(file.palette()?),
            Layer::Import(import) => palette.extend(import.palette.clone()),
        }
    }
    let mut scheme = Scheme::default();
    for (index, layer) in base.iter().chain(&own).enumerate() {
        match layer {
            Layer::File(file) => file.apply(&palette, &mut scheme)?,
            Layer::Import(import) => import.apply(&mut scheme, index > base.len()),
        }
    }
    Ok(scheme)
}

/// Returns a theme and then its ancestors.
fn chain(name: &str, is_light: bool, files: Files<'_>) -> Result<Vec<Found>, ThemeError> {
    let mut finder = Finder::new(files);
    let mut found = vec![finder.find(name)?];
    if let Some(Found::Text(first)) = found.first()
        && let Some(other) = first.string("if-light").filter(|_| is_light)
    {
        return chain(other, false, files);
    }
    while let Some(Found::Text(last)) = found.last()
        && let Some(parent) = last.string("inherits")
    {
        if found.len() == CHAIN_COUNT_MAX {
            let file = last.label.clone();
            return Err(ThemeError::Chain { file });
        }
        let parent = match last.format {
            Format::Helix => finder.find_for_helix(parent)?,
            Format::BuiltIn | Format::Apex | Format::Inherited => finder.find(parent)?,
        };
        found.push(parent);
    }
    Ok(found)
}

/// Parses a chain, ancestors first. Successive Helix files share a palette, and so are one layer.
fn layers(chain: Vec<Found>) -> Result<Vec<Layer>, ThemeError> {
    let (mut layers, mut run) = (Vec::new(), Vec::new());
    for found in chain.into_iter().rev() {
        let layer = match found {
            Found::Text(source)
                if source.format == Format::Helix
                    || source.format == Format::Inherited && !run.is_empty() =>
            {
                run.push(source);
                continue;
            }
            Found::Text(source) => Layer::File(File::parse(source)?),
            Found::Bundled(theme) => Layer::Import(theme.import()),
        };
        layers.extend((!run.is_empty()).then(|| Layer::Import(helix::import(&run))));
        run.clear();
        layers.push(layer);
    }
    layers.extend((!run.is_empty()).then(|| Layer::Import(helix::import(&run))));
    Ok(layers)
}
