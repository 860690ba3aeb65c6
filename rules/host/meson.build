rules_sources += files(
  'compiler.c',
  'event_shape.c',
  'exempt.c',
  'lookup.c',
  'named_effects.c',
  'query.c',
  'row_filter.c',
  'row_texts.c',
)
