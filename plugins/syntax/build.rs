//! Exports what the grammars of packages import, when apex links them into this component.

/// The C functions that tree-sitter allows a scanner to call, and others that scanners use anyway.
const FUNCTIONS: &str = "__assert_fail abort calloc free isalnum isalpha isdigit islower isspace \
    isupper iswalnum iswalpha iswblank iswdigit iswlower iswpunct iswspace iswupper iswxdigit \
    malloc memchr memcmp memcpy memmove memset realloc strchr strcmp strcpy strlen strncat strncmp \
    strncpy tolower toupper towlower towupper \
    atoi bsearch isblank iscntrl isprint ispunct iswcntrl iswprint isxdigit qsort snprintf strcat \
    strcasecmp strdup strncasecmp strndup strrchr strstr strtol";

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    if std::env::var("CARGO_CFG_TARGET_FAMILY").is_ok_and(|family| family.contains("wasm")) {
        let exports = FUNCTIONS.split(' ').map(|name| format!("--export={name}"));
        for option in exports.chain(["--export-table".into(), "--growable-table".into()]) {
            println!("cargo::rustc-link-arg-cdylib={option}");
        }
    }
}
