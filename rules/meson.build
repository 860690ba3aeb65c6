rules_lib = static_library(
  'rules',
  files(
    'adopt.c', 'advice.c', 'apply.c', 'apportion.c', 'authority.c', 'bears.c', 'borne.c', 'check.c',
    'check_call.c', 'check_define.c', 'check_expr.c', 'check_ops.c', 'check_stmt.c', 'claim.c',
    'clear.c', 'cost.c', 'eval.c', 'eval_call.c', 'exec.c', 'exec_effect.c', 'explain.c',
    'explain_amount.c', 'explain_words.c', 'expr.c', 'format.c', 'intake.c', 'intake_days.c',
    'lookup.c', 'machine.c', 'memory.c', 'mend.c', 'missing.c', 'mutate.c', 'overlay.c', 'plain.c',
    'presence.c', 'query.c', 'risk.c', 'run.c', 'seen.c', 'sight.c', 'test_run.c', 'typed.c',
    'model/args.c', 'model/canon.c', 'model/cities.c', 'model/civil.c', 'model/digits.c',
    'model/input.c', 'model/json.c', 'model/num.c', 'model/order.c', 'model/place.c',
    'model/program.c', 'model/span.c', 'model/unit.c', 'model/value.c',
    'syntax/compile.c', 'syntax/confusables.c', 'syntax/diagnostics.c', 'syntax/lex.c',
    'syntax/parse_decl.c', 'syntax/parse_expr.c', 'syntax/parse_hint.c', 'syntax/parse_stmt.c',
    'syntax/parse_type.c',
  ),
  include_directories: root_inc,
  dependencies: base_dep,
)
rules_dep = declare_dependency(
  link_with: rules_lib,
  include_directories: root_inc,
  dependencies: base_dep,
)
