config_file_dep = declare_dependency(
  link_with: static_library('config_file', 'config_file.c', dependencies: [base_dep, yaml_dep]),
)
