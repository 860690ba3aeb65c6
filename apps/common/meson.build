office_sources = files(
  'paused.c',
  'up_to_date.c',
)
subdir('archive')
subdir('bank/export')
subdir('bank/orders')
subdir('bank/statements')
subdir('bank/tables')
subdir('directory')
subdir('dues')
subdir('letters')
subdir('lists')
subdir('people')
subdir('retention')
subdir('yearly')

subdir('reading')
subdir('schedule')
office_deps = [cli_governance_dep, document_dep, sqlite_dep, utf8proc_dep]
office_dep = declare_dependency(
  link_with: static_library(
    'office',
    office_sources,
    reading_catalog,
    schedule_catalog,
    dependencies: office_deps,
  ),
  dependencies: office_deps,
)
