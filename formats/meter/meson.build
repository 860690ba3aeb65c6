# zip and expat are read here alone; rules/ lends the calendar.
meter_lib = static_library(
  'meter',
  files(
    'archive.c', 'check.c', 'clock.c', 'decimal.c', 'document.c', 'file.c', 'findings.c',
    'format_eda.c', 'format_edc.c', 'format_edistribuzione.c', 'format_enedis.c', 'format_eredes.c',
    'format_fluvius.c', 'format_green_button.c', 'format_mscons.c', 'format_netz_noe.c',
    'format_plain.c', 'format_sdat.c', 'format_spain.c', 'layout.c', 'meter.c', 'moment.c',
    'number.c', 'points.c', 'scratch.c', 'sheet.c', 'sorter.c', 'source.c', 'table.c', 'tabular.c',
    'tabular_take.c', 'tabular_time.c', 'take.c', 'texts.c', 'words.c', 'workbook.c', 'xml.c',
    'format_eda_record.c', 'format_mapped.c', 'mapping.c',
    'curve.c', 'quantity.c', 'tabular_screen.c', 'zone.c', 'stated_unit.c', 'styles.c',
    'tabular_units.c',
  ),
  include_directories: root_inc,
  dependencies: [rules_dep, zip_dep, expat_dep],
)
meter_dep = declare_dependency(
  link_with: meter_lib,
  include_directories: root_inc,
  dependencies: [rules_dep, zip_dep, expat_dep],
)
