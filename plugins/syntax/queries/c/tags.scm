(struct_specifier name: (type_identifier) @name body: (_)) @definition.class
(union_specifier name: (type_identifier) @name body: (_)) @definition.class
(enum_specifier name: (type_identifier) @name body: (_)) @definition.type
(type_definition declarator: (type_identifier) @name) @definition.type

; A declaration in a function is a local, as in `Item item(size);`.
((function_declarator declarator: (identifier) @name) @definition.function
  (#not-has-ancestor? @name "compound_statement"))

; A function with a body counts anywhere, since a macro can make a file look like one block.
(function_definition
  declarator: (function_declarator declarator: (identifier) @name) @definition.function)

; A macro without a value is usually an include guard.
(preproc_def name: (_) @name value: (_)) @definition.constant
(preproc_function_def name: (_) @name) @definition.function

; The fields of a struct without a name would be listed without an owner.
(struct_specifier
  name: (_)
  body: (field_declaration_list
    (field_declaration
      declarator: [
        (field_identifier) @name
        (pointer_declarator declarator: (field_identifier) @name)
        (array_declarator declarator: (field_identifier) @name)
      ]) @definition.field))
