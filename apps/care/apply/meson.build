care_app_sources += files(
  'change.c',
  'cmd_care_apply.c',
  'cmd_care_new.c',
  'deployment.c',
  'describe.c',
  'people.c',
  'registers.c',
  'roles.c',
  'run.c',
  'scheme_file.c',
  'staff.c',
  'versions.c',
)
