//! Comments and indentation in templates, front matter and MDX.

use super::check;

/// A file's name, the text before a line, the line, the line as a comment, and the text after it.
#[rustfmt::skip]
const COMMENTS: &[[&str; 5]] = &[
    ["f.php", "<?php\n", "go();|", "// go();|", ""],
    ["f.php", "", "go();|", "// go();|", ""],
    ["f.php", "", "<p>é|", "<!-- <p>é| -->", ""],
    ["f.php", "<div>\n", "é|", "<!-- é| -->", ""],
    ["f.php", "<?php go(); ?>\n", "<p>|", "<!-- <p>| -->", ""],
    ["f.php", "<?php // it's ?>\n", "<p>|", "<!-- <p>| -->", ""],
    ["f.php", "<p>\n", "<b><?= $a ?>|", "<?php /* <b><?= $a ?>| */ ?>", ""],
    ["f.php", "", "<?php /* a */ f() ?>|", "<?php /* <?php /\\* a *\\/ f() ?>| */ ?>", ""],
    ["f.php", "<p>it's <?php\n", "go();|", "// go();|", "\n?>"],
    ["f.php", "<?php\n$a = '?>'; /* ?> */\n", "go();|", "// go();|", ""],
    ["f.php", "<?php\n$a = <<<'E'\n?> '\nE;\n", "go();|", "// go();|", ""],
    ["f.php", "<?php a() ?>\n<script>\n", "go();|", "// go();|", ""],
    ["f.php", "<?php a() ?>\n<style>\n", "a {}|", "/* a {}| */", ""],
    ["f.blade.php", "@if ($a)\n", "{{ $a }}|", "{{-- {{ $a }}| --}}", ""],
    ["f.blade.php", "@php\n", "go();|", "// go();|", "\n@endphp"],
    ["f.blade.php", "@php\n@endphp\n@php($a = 1)\n", "a|", "{{-- a| --}}", ""],
    ["f.erb", "<% a %>\n", "<%= b %>|", "<%# <%= b %\\>| %>", ""],
    ["f.erb", "<%\n", "go|", "# go|", "\n%>"],
    ["f.heex", "<%= f(\n", "a|", "# a|", "\n) %>"],
    ["f.jsp", "<%-- <% --%>\n<%\n", "go();|", "// go();|", "\n%>"],
    ["f.twig", "{{ a }}\n", "<p>|", "{# <p>| #}", ""],
    ["f.twig", "{% set a = [\n", "1,|", "# 1,|", "\n] %}"],
    ["f.j2", "{% raw %}{{{% endraw %}\n", "<p>|", "{# <p>| #}", ""],
    ["f.svelte", "{#if a}it's\n", "<p>|", "<!-- <p>| -->", "\n{/if}"],
    ["f.svelte", "<a on:click={() => {\nf('}}');\n", "go();|", "// go();|", "\n}}>"],
    ["f.svelte", "<style>\na {\n", "b: c;|", "/* b: c;| */", ""],
    ["f.astro", "---\n", "go();|", "// go();|", "\n---"],
    ["f.md", "---\n", "a: 1|", "# a: 1|", "\n---"],
    ["f.md", "+++\n", "a = 1|", "# a = 1|", "\n+++"],
    ["f.md", "---\na: 1\n---\n", "b|", "<!-- b| -->", "\n\n---"],
    ["f.md", "---\n", "b|", "<!-- b| -->", ""],
    ["f.html", "---\n", "a: 1|", "# a: 1|", "\n---"],
    ["f.mdx", "---\n", "a: 1|", "# a: 1|", "\n---"],
    ["f.mdx", "src/*\n\n", "<A />|", "{/* <A />| */}", ""],
    ["f.mdx", "", "import A from 'a'|", "{/* import A from 'a'| */}", ""],
    ["f.mdx", "a\n\nexport const b = {\n", "c: 1,|", "// c: 1,|", "\n}"],
    ["f.mdx", "import A from 'a'\n\n", "b|", "{/* b| */}", ""],
    ["f.mdx", "```py\n", "a|", "# a|", "\n```"],
];

#[test]
fn a_comment_is_in_the_language_of_its_line() {
    for [name, before, line, comment, after] in COMMENTS {
        let plain = [*before, line, after].concat();
        let commented = [*before, comment, after].concat();
        let rows = [
            [&*plain, "<comment>", &commented],
            [&commented, "<comment>", &plain],
        ];
        check(name, &rows);
    }
}

#[test]
fn the_middle_of_a_long_php_file_is_code() {
    let before = ["<?php\n", &"go();\n".repeat(40_000), "$a = '<?xml ?>';\n"].concat();
    let [plain, commented] = ["b();|", "// b();|"].map(|line| [&before, line].concat());
    check("f.php", &[[&plain, "<comment>", &commented]]);
}

#[test]
fn a_tag_of_jinja_cannot_contain_a_comment() {
    let row = ["{% set a = [\n1|\n] %}", "<comment>", "!NoCommentSyntax"];
    check("f.j2", &[row]);
}

#[test]
fn typing_follows_the_language_at_the_cursor() {
    check(
        "f.php",
        &[
            ["<?php if ($a) {|", "\n", "<?php if ($a) {\n    |"],
            ["<p><?= f(|) ?>", "'", "<p><?= f('|') ?>"],
            ["<?php a() ?>\n<ul>|", "\n", "<?php a() ?>\n<ul>\n    |"],
        ],
    );
}
