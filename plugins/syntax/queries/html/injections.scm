; The attribute `lang` names the language, as in a Vue component.
(script_element
  (start_tag
    (attribute
      (attribute_name) @_name
      [
        (attribute_value) @injection.language
        (quoted_attribute_value (attribute_value) @injection.language)
      ]))
  (raw_text) @injection.content
  (#eq? @_name "lang"))

(style_element
  (start_tag
    (attribute
      (attribute_name) @_name
      [
        (attribute_value) @injection.language
        (quoted_attribute_value (attribute_value) @injection.language)
      ]))
  (raw_text) @injection.content
  (#eq? @_name "lang"))

((style_element (start_tag) @_tag (raw_text) @injection.content)
  (#not-match? @_tag "[ \t\n]lang *=")
  (#set! injection.language "css"))

((script_element (start_tag) @_tag (raw_text) @injection.content)
  (#not-match? @_tag "[ \t\n](lang|type) *=")
  (#set! injection.language "javascript"))

((script_element (start_tag) @_tag (raw_text) @injection.content)
  (#not-match? @_tag "[ \t\n]lang *=")
  (#match? @_tag "[ \t\n]type *= *.?(module|[a-z]+/(javascript|ecmascript|babel|jsx))")
  (#set! injection.language "javascript"))

((script_element (start_tag) @_tag (raw_text) @injection.content)
  (#match? @_tag "[ \t\n]type *= *.?(importmap|speculationrules|application/([a-z]+[+])?json)")
  (#set! injection.language "json"))
