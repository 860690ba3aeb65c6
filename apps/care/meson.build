care_app_deps = [office_dep]
care_app_dep = declare_dependency(
  link_with: static_library(
    'care_app',
    files(
      'remittance.c',
      'scheme.c',
    ),
    dependencies: care_app_deps,
  ),
  dependencies: care_app_deps,
)
