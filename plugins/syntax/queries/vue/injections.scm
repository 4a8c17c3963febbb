((interpolation (raw_text) @injection.content)
  (#set! injection.language "javascript"))

((directive_attribute (quoted_attribute_value (attribute_value) @injection.content))
  (#set! injection.language "javascript"))

((template_element
  (start_tag
    (attribute
      (attribute_name) @_name
      (quoted_attribute_value (attribute_value) @injection.language)))
  (text) @injection.content)
  (#eq? @_name "lang"))
