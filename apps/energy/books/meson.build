energy_app_sources += files(
  'books.c',
  'books_fetch.c',
  'books_json.c',
  'books_tables.c',
  'statement.c',
)
