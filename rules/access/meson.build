rules_sources += files(
  'filter.c',
  'owners.c',
  'owners_scan.c',
  'policy_check.c',
  'policy_compile.c',
  'policy_eval.c',
  'policy_language.c',
  'policy_leaks.c',
  'rights.c',
  'subjects.c',
  'trace_filter.c',
)
