//! Types well-formatted code without its indentation, and compares the result.

mod dialects;

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::tests::Document;

/// Types a text, whose lines are separated by `¶` or line feeds, from an empty file.
#[track_caller]
fn retype(name: &str, text: &str) {
    let text = text.trim_start_matches('\n').replace('¶', "\n");
    let keys: Vec<_> = text.split('\n').map(str::trim_start).collect();
    let mut document = Document::new(name, "|");
    // Enter supplies the stars of a block comment.
    document.type_text(&keys.join("\n").replace("\n* ", "\n").replace("\n*/", "\n/"));
    let typed: String = document.marked();
    assert!(typed == format!("{text}|"), "{name}:\n{typed}");
}

#[test]
fn rust_is_indented_like_rustfmt() {
    retype(
        "f.rs",
        r##"
fn f<'a, T>(a: &'a str) -> T
where
    T: Default,
{
    let open = ['{', '\'']; // }
    let raw = r#"a " {"#;
    let total = a
        .chars()
        .map(|c| {
            g(c, "}")
        })
        .count();
    let long =
        first + second;
    if a.is_empty()
        && total > 0
    {
        return T {
            x: 1,
            ..T::default()
        };
    }
    /*
     * A ( comment
     */
    h(
        1,
    )
    .into()
}"##,
    );
}

#[test]
fn c_has_conditions_without_braces_and_aligned_arguments() {
    retype(
        "f.c",
        r#"
#define A \
    b
int f(int a,
      int b)
{
    if (a &&
        b) {
        g("}");
    }
#ifdef X
    for (;;)
        if (a)
            g();
#endif
    if (b)
    {
        a++;
    }
    else
        b++;
    switch (a) {
    case 1:
        break;
    default:
        return '{';
    }
}"#,
    );
}

#[test]
fn go_and_typescript_have_their_own_cases_and_strings() {
    retype(
        "f.go",
        "func f() {¶\tif a &&¶\t\tb {¶\t\tg(`\\`, '}')¶\t}¶\
         \tswitch a {¶\tcase 1:¶\t\tg()¶\t}¶}",
    );
    retype(
        "f.tsx",
        r#"
type A =
  | B
  | D;
function f() {
  const a = /[{"]/.test(b)
    ? 1
    : 2;
  switch (a) {
    case 1:
      return a < b;
  }
  return (
    <ul>
      <Item
        name="a"
      />
      <li>it's</li>
    </ul>
  );
}"#,
    );
}

#[test]
fn python_finds_the_block_of_a_clause_or_method() {
    retype(
        "f.py",
        r##"
class A:
    def f(self):  # a: b
        """Says:
        return it.
        """
        try:
            g("#:")
        except B:
            raise C(
                1,
            )
        h()

    @property
    def g(self):
        h()


x = 1"##,
    );
}

#[test]
fn a_blank_line_ends_a_short_block_in_python() {
    retype(
        "f.py",
        "def f():¶    for a in b:¶        if a:¶            continue¶¶        g()¶¶        h()¶\
         \x20       return¶¶    if c:¶        g()¶¶    h()¶¶    i()",
    );
}

#[test]
fn docstrings_follow_their_markup() {
    retype(
        "f.py",
        r#"
def f(a, b):
    """Does it.

    :param a: A description that is too long to fit on one line, so
        it continues.
    :param b: Short.

    .. versionchanged:: 2.0
        Takes two.

    Args:
        a (int): Another description that is too long for a line, as
            https://example.com shows.
        *b: Short.

    Example::

        if a:
            f()

    a : int
        The first.
    b : str
        The second.
    """
    g()"#,
    );
}

#[test]
fn the_keys_of_an_item_in_yaml_line_up_after_its_dash() {
    retype("f.yaml", "steps:¶  - run: |¶      make¶      - not an item");
    retype(
        "f.yaml",
        "steps:¶  - with:¶      a:¶        - b¶        - c",
    );
    retype(
        "f.yaml",
        "- name: a¶  uses: b¶- name: c¶- d¶- {e: 1}¶- \"f: g\"¶- h",
    );
}

#[test]
fn a_value_in_yaml_is_indented_only_if_it_has_not_begun() {
    for text in [
        "base: &base¶  a: 1",
        "a: !Sub |2¶  text",
        "a: >- # why¶  text",
        "- |¶  text",
        "-¶  a: 1",
        "- &first¶  a: 1",
        "a: &one 1¶b: *one¶c: 2",
        "author: Me <me@example.org>¶b: cat -¶c: 1",
    ] {
        retype("f.yaml", text);
    }
}

#[test]
fn words_and_tags_make_blocks() {
    retype(
        "f.lua",
        "if a then¶    endless()¶else¶    if b then c() end¶end¶d()",
    );
    retype("f.rb", "def f¶  a.each do |b|¶    b if c¶  end¶end");
    retype("f.sh", "for a in b; do¶    echo ${#a} \"do\"¶done¶c");
    retype("f.yaml", "a:¶  b: |¶    it's");
    retype(
        "f.html",
        "<div>¶  <br>¶  <script>¶    if (a) {¶      b();¶    }¶  </script>¶</div>",
    );
    retype("f.md", "(a¶b)¶```python¶if a:¶    pass¶```");
}
