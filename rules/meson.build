rules_sources = []
subdir('access')
subdir('eval')
subdir('explain')
subdir('host')
subdir('model')
subdir('modules')
subdir('syntax')
subdir('tools')
subdir('typecheck')

rules_lib = static_library(
  'rules',
  rules_sources,
  custom_target(input: 'explain/words.tsv', output: 'explain_catalog.h', command: catalog_command),
  include_directories: root_inc,
  dependencies: base_dep,
  c_args: hot_args,
)
rules_dep = declare_dependency(
  link_with: rules_lib,
  include_directories: root_inc,
  dependencies: base_dep,
)
