tax_app_deps = [office_dep]
tax_app_dep = declare_dependency(
  link_with: static_library(
    'tax_app',
    files(
      'tax.c', 'tax_roll.c', 'tax_texts.c',
    ),
    dependencies: tax_app_deps,
  ),
  dependencies: tax_app_deps,
)
