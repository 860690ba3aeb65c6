rules_lib = static_library(
  'rules',
  files(
    'adopt.c', 'apply.c', 'apportion.c', 'args.c', 'authority.c', 'bears.c', 'borne.c', 'canon.c', 'check.c', 'check_call.c',
    'lookup.c',
    'check_define.c', 'check_expr.c', 'check_ops.c', 'check_stmt.c', 'cities.c', 'civil.c', 'clear.c', 'compile.c', 'cost.c',
    'digits.c', 'eval.c', 'eval_call.c', 'exec.c', 'exec_effect.c', 'explain.c', 'explain_words.c', 'expr.c',
    'format.c', 'input.c', 'intake.c', 'intake_days.c', 'json.c', 'lex.c', 'machine.c', 'memory.c', 'mutate.c', 'num.c', 'order.c',
    'overlay.c', 'parse_decl.c', 'parse_expr.c', 'parse_hint.c', 'parse_stmt.c', 'parse_type.c',
    'place.c', 'plain.c', 'presence.c', 'program.c', 'query.c', 'run.c', 'seen.c', 'sight.c', 'span.c', 'test_run.c', 'unit.c',
    'advice.c', 'claim.c', 'explain_amount.c', 'mend.c', 'missing.c', 'reword.c', 'risk.c', 'stray.c',
    'typed.c', 'value.c',
  ),
  include_directories: root_inc,
  dependencies: base_dep,
)
rules_dep = declare_dependency(
  link_with: rules_lib,
  include_directories: root_inc,
  dependencies: base_dep,
)
