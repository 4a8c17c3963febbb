; These add to the patterns for C.

(namespace_definition name: (_) @name) @definition.module
(class_specifier name: (_) @name body: (_)) @definition.class
(alias_declaration name: (_) @name) @definition.type

(function_declarator
  declarator: [(field_identifier) (qualified_identifier) (destructor_name) (operator_name)] @name)
  @definition.method

(class_specifier
  body: (field_declaration_list
    (field_declaration
      declarator: [
        (field_identifier) @name
        (pointer_declarator declarator: (field_identifier) @name)
        (array_declarator declarator: (field_identifier) @name)
        (reference_declarator (field_identifier) @name)
      ]) @definition.field))
