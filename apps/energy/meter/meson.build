meter_deps = [table_dep]
meter_dep = declare_dependency(
  link_with: static_library(
    'meter',
    files(
      'check.c', 'clock.c', 'curve.c', 'document.c', 'file.c', 'format_eda.c',
      'format_eda_record.c', 'format_edc.c', 'format_edistribuzione.c', 'format_enedis.c',
      'format_eredes.c', 'format_fluvius.c', 'format_green_button.c', 'format_mapped.c',
      'format_mscons.c', 'format_netz_noe.c', 'format_plain.c', 'format_sdat.c', 'format_spain.c',
      'layout.c', 'mapping.c', 'meter.c', 'pairing.c', 'points.c', 'quantity.c',
      'share_columns.c', 'short_steps.c', 'sorter.c', 'tabular.c', 'tabular_screen.c',
      'tabular_take.c', 'tabular_time.c', 'tabular_units.c', 'take.c', 'zone.c',
    ),
    dependencies: meter_deps,
  ),
  dependencies: meter_deps,
)
