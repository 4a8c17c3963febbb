//! The pages of the manual, which a front end provides when it starts.
//!
//! If they were compiled into this crate, every edit of a page would recompile the editor.

use std::sync::OnceLock;

/// The name and Markdown of each page.
pub type Pages = &'static [(&'static str, &'static str)];

static PROVIDED: OnceLock<Pages> = OnceLock::new();

/// Sets the pages that `Help` shows. Only the first call has an effect.
pub fn provide(pages: Pages) {
    PROVIDED.get_or_init(|| pages);
}

pub(crate) fn all() -> Pages {
    PROVIDED.get().copied().unwrap_or_else(built_in)
}

fn built_in() -> Pages {
    cfg_select! {
        test => tests::pages(),
        _ => &[],
    }
}

#[cfg(test)]
mod tests {
    use std::fs;
    use std::sync::LazyLock;

    use super::*;

    /// Only the tests in a module named `help` see the manual, because only they run again after
    /// a page has changed.
    pub(super) fn pages() -> Pages {
        static PAGES: LazyLock<Pages> = LazyLock::new(read);
        match std::thread::current().name() {
            Some(test) if test.contains("::help::") => *PAGES,
            _ => &[],
        }
    }

    fn read() -> Pages {
        let mut pages: Vec<(&str, &str)> = Vec::new();
        let docs = concat!(env!("CARGO_MANIFEST_DIR"), "/../../docs");
        let list = |directory| fs::read_dir(format!("{docs}/{directory}")).unwrap();
        for entry in ["guide", "tools", "tools/reference", ""]
            .into_iter()
            .flat_map(list)
        {
            let entry = entry.unwrap();
            let file = entry.file_name().into_string().unwrap().leak();
            if let Some(name) = file.strip_suffix(".md")
                && !name.starts_with('.')
            {
                pages.push((name, fs::read_to_string(entry.path()).unwrap().leak()));
            }
        }
        pages.sort_unstable();
        pages.leak()
    }
}
