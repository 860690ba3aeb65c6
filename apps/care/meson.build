subdir('report')
care_app_deps = [office_dep]
care_app_dep = declare_dependency(
  link_with: static_library(
    'care_app',
    files(
      'corrections/casebook.c',
      'corrections/cmd_care_confirm.c',
      'corrections/cmd_care_recalculate.c',
      'corrections/confirmation.c',
      'corrections/entry.c',
      'corrections/listing.c',
      'corrections/recalculation.c',
      'corrections/tasks.c',
      'apply/change.c', 'apply/cmd_care_apply.c', 'apply/cmd_care_new.c', 'apply/deployment.c',
      'apply/describe.c', 'apply/people.c', 'apply/registers.c', 'apply/roles.c', 'apply/run.c',
      'apply/scheme_file.c', 'apply/staff.c', 'apply/versions.c',
      'remittance.c',
      'scheme.c',
    ),
    care_report_sources,
    dependencies: care_app_deps,
  ),
  dependencies: care_app_deps,
)
