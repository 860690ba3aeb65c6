# rules/ provides the calendar.
table_deps = [rules_dep, input_dep, zip_dep, expat_dep]
table_dep = declare_dependency(
  link_with: static_library(
    'table',
    files(
      'archive.c', 'stored_text.c', 'decimal.c', 'meter_number.c', 'moment.c', 'number.c',
      'row_lookup.c', 'scratch.c', 'sheet.c', 'source.c', 'stated_unit.c', 'styles.c', 'table.c',
      'table_file.c',
  'utf8_copy.c', 'texts.c', 'words.c', 'workbook.c', 'xml.c',
    ),
    dependencies: table_deps,
  ),
  dependencies: table_deps,
)
