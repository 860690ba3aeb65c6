ballot_app_sources = files(
  'cmd_ballot.c',
)
subdir('election')

subdir('format')
ballot_app_deps = [office_dep, ballot_dep]
ballot_app_dep = declare_dependency(
  link_with: static_library(
    'ballot_app',
    ballot_app_sources,
    dependencies: ballot_app_deps,
  ),
  dependencies: ballot_app_deps,
)
