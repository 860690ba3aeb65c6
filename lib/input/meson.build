input_dep = declare_dependency(
  link_with: static_library(
    'input',
    files('findings.c', 'iban.c', 'message.c'),
    dependencies: base_dep,
  ),
  dependencies: base_dep,
)
