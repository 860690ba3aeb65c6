text_catalog = custom_target(input: 'words.tsv', output: 'text_catalog.h', command: catalog_command)
# rules/ provides exact numbers, the calendar and the names of months.
text_deps = [rules_dep, input_dep, zip_dep, declare_dependency(sources: text_catalog)]
text_dep = declare_dependency(
  link_with: static_library(
    'text',
    files('csv.c', 'locale.c', 'markup.c', 'name_list.c', 'shell_word.c', 'spreadsheet.c', 'xlsx.c'),
    dependencies: text_deps,
  ),
  dependencies: text_deps,
)
