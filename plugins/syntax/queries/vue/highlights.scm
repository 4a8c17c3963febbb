(directive_name) @keyword
[(directive_value) (directive_modifier)] @attribute
(dynamic_directive_inner_value) @variable
["{{" "}}" ":" "@" "#"] @punctuation.special
(directive_attribute (quoted_attribute_value (attribute_value) @none))
