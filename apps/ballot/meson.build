subdir('format')
ballot_app_deps = [office_dep, ballot_dep]
ballot_app_dep = declare_dependency(
  link_with: static_library(
    'ballot_app',
    files(
      'cmd_ballot.c', 'election/archive.c', 'election/board.c', 'election/box.c',
      'election/ceremony.c', 'election/clerk.c', 'election/count.c', 'election/election.c',
      'election/paper.c', 'election/registrar.c', 'election/serve.c', 'election/status.c',
      'election/ties.c', 'election/tool.c',
    ),
    dependencies: ballot_app_deps,
  ),
  dependencies: ballot_app_deps,
)
