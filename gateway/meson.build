openapi = custom_target(
  output: ['openapi.json', 'openapi_text.c'],
  input: descriptor_tables[1],
  command: [find_program('openapi.py'), meson.project_version(), '@INPUT@', '@OUTPUT@'],
  install: true,
  install_dir: [share_dir, false],
)
gateway_json_lib = static_library(
  'gateway_json',
  files('json_number.c', 'json_read.c', 'json_scan.c', 'json_write.c'),
  openapi[1],
  dependencies: [proto_dep, jansson_dep],
)
gateway_json_dep = declare_dependency(
  link_with: gateway_json_lib,
  dependencies: [proto_dep, jansson_dep],
)
