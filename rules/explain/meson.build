rules_sources += files(
  'explain.c',
  'explain_amount.c',
  'explain_words.c',
  'placeholders.c',
)
