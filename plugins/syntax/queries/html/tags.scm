((element (start_tag (tag_name) @_tag) (text) @name) @definition.heading
  (#any-of? @_tag "h1" "h2" "h3" "h4" "h5" "h6"))

((attribute
  (attribute_name) @_attribute
  [(attribute_value) @name (quoted_attribute_value (attribute_value) @name)]) @definition.element
  (#eq? @_attribute "id"))
