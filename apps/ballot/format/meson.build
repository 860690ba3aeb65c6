ballot_deps = [list_dep, crypto_dep, jansson_dep]
ballot_dep = declare_dependency(
  link_with: static_library(
    'ballot',
    files('ballot.c', 'bel.c', 'code.c', 'group.c', 'options.c', 'tally.c', 'totals.c'),
    dependencies: ballot_deps,
  ),
  dependencies: ballot_deps,
)
