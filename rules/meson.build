rules_lib = static_library(
  'rules',
  files(
    'advice.c', 'claim.c', 'format.c', 'memory.c', 'mend.c', 'mutate.c', 'risk.c', 'run.c',
    'test_run.c', 'typed.c',
    'access/filter.c', 'access/owners.c', 'access/owners_scan.c', 'access/rights.c',
    'eval/adopt.c', 'eval/apply.c', 'eval/apportion.c', 'eval/clear.c', 'eval/cost.c',
    'eval/eval.c', 'eval/eval_call.c', 'eval/exec.c', 'eval/exec_effect.c', 'eval/machine.c',
    'eval/missing.c', 'eval/overlay.c', 'eval/specialize.c',
    'explain/explain.c', 'explain/explain_amount.c', 'explain/explain_words.c',
    'host/expr.c', 'host/intake.c', 'host/intake_days.c', 'host/lookup.c', 'host/query.c',
    'model/args.c', 'model/canon.c', 'model/cities.c', 'model/civil.c', 'model/digits.c',
    'model/input.c', 'model/json.c', 'model/num.c', 'model/order.c', 'model/place.c',
    'model/program.c', 'model/span.c', 'model/unit.c', 'model/value.c',
    'syntax/compile.c', 'syntax/confusables.c', 'syntax/diagnostics.c', 'syntax/lex.c',
    'syntax/parse_decl.c', 'syntax/parse_expr.c', 'syntax/parse_hint.c', 'syntax/parse_stmt.c',
    'syntax/parse_type.c',
    'typecheck/authority.c', 'typecheck/check.c', 'typecheck/check_call.c',
    'typecheck/check_define.c', 'typecheck/check_expr.c', 'typecheck/check_ops.c',
    'typecheck/check_stmt.c', 'typecheck/presence.c',
  ),
  include_directories: root_inc,
  dependencies: base_dep,
)
rules_dep = declare_dependency(
  link_with: rules_lib,
  include_directories: root_inc,
  dependencies: base_dep,
)
