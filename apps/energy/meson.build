energy_app_sources = files(
  'cmd_community_close.c',
  'cmd_community_keys.c',
  'cmd_community_members.c',
  'cmd_community_meters.c',
  'cmd_community_new.c',
  'cmd_community_prices.c',
  'cmd_community_report.c',
  'cmd_community_settle.c',
  'cmd_import.c',
  'cmd_invoice.c',
)
subdir('billing')
subdir('books')
subdir('import')

subdir('meter')
subdir('prices')
subdir('keys')
subdir('bill')
subdir('invoice')
energy_app_deps = [office_dep, meter_dep, prices_dep, invoice_dep, config_file_dep]
energy_app_dep = declare_dependency(
  link_with: static_library(
    'energy_app',
    energy_app_sources,
    key_sources,
    dependencies: energy_app_deps,
  ),
  dependencies: energy_app_deps,
)
