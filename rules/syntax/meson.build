rules_sources += files(
  'compile.c',
  'confusables.c',
  'diagnostics.c',
  'lex.c',
  'parse_decl.c',
  'parse_expr.c',
  'parse_hint.c',
  'parse_stmt.c',
  'parse_type.c',
  'remedies.c',
  'roles.c',
  'tokenize.c',
)
