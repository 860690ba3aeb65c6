input_dep = declare_dependency(
  link_with: static_library(
    'input',
    files('csv_cell.c', 'findings.c', 'iban.c', 'message.c', 'plain_text.c',
      'text_encoding.c'),
    dependencies: base_dep,
  ),
  dependencies: base_dep,
)
