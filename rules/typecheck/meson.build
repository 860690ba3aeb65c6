rules_sources += files(
  'authority.c',
  'check.c',
  'check_call.c',
  'check_define.c',
  'check_expr.c',
  'check_first.c',
  'check_ops.c',
  'check_stmt.c',
  'presence.c',
)
