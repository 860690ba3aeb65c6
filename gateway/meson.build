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

gateway_deps = [
  gateway_json_dep, net_dep, storage_dep, version_dep, yaml_dep,
  cc.find_library('http_parser', has_headers: 'http_parser.h'),
]
gateway_lib = static_library(
  'gateway',
  files(
    'answer.c', 'call.c', 'callers.c', 'desk.c', 'gateway.c', 'jobs.c', 'network.c', 'order.c',
    'proxies.c', 'rights.c', 'route.c', 'settings.c', 'site.c', 'uplink.c', 'watch.c', 'web.c',
    'web_http1.c', 'web_http2.c', 'work.c',
  ),
  c_args: [
    '-DINSTALLED_COMMAND="@0@"'.format(get_option('prefix') / get_option('bindir') / 'concordat'),
    '-DINSTALLED_PAGES="@0@"'.format(get_option('prefix') / share_dir / 'pages'),
  ],
  dependencies: gateway_deps,
)
gateway_dep = declare_dependency(link_with: gateway_lib, dependencies: gateway_deps)
concordat_gateway = executable(
  'concordat-gateway',
  'main.c',
  dependencies: gateway_dep,
  install: true,
)
