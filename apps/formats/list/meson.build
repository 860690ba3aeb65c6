list_dep = declare_dependency(
  link_with: static_library(
    'list',
    files(
      'further_columns.c',
      'columns.c', 'durations.c', 'events.c', 'list.c', 'members.c', 'meter_names.c',
      'overlooked.c', 'schema.c', 'shares.c', 'time_unit.c', 'units.c', 'values.c',
    ),
    dependencies: [table_dep, text_dep, crypto_dep, jansson_dep],
  ),
  dependencies: [table_dep, text_dep, crypto_dep, jansson_dep],
)
