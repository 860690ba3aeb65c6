care_app_sources = files(
  'mapping.c',
  'mapping_report.c',
  'remittance.c',
  'scheme.c',
  'stored_names.c',
)
subdir('apply')
subdir('caseload')
subdir('corrections')
subdir('hours')

subdir('report')
care_app_deps = [office_dep]
care_app_dep = declare_dependency(
  link_with: static_library(
    'care_app',
    care_app_sources,
    care_report_sources,
    dependencies: care_app_deps,
  ),
  dependencies: care_app_deps,
)
