prices_deps = [list_dep, meter_dep, text_dep]
prices_dep = declare_dependency(
  link_with: static_library(
    'prices',
    files(
      'calendar.c', 'calendar_days.c', 'pairs.c', 'price_cells.c', 'price_files.c',
      'price_options.c', 'schedule.c', 'series.c', 'series_times.c',
    ),
    dependencies: prices_deps,
  ),
  dependencies: prices_deps,
)
