gateway_sources = files(
  'ballot_jobs.c',
  'branding.c',
  'call.c',
  'credential.c',
  'credentials.c',
  'doctor.c',
  'failover.c',
  'gateway.c',
  'invitations.c',
  'issuer.c',
  'job_profiles.c',
  'job_queue.c',
  'managers.c',
  'metrics.c',
  'monitor.c',
  'network.c',
  'node_trust.c',
  'public_queue.c',
  'public_table.c',
  'rate_limit.c',
  'response.c',
  'route.c',
  'security_events.c',
  'settings.c',
  'site.c',
  'status.c',
  'tls_files.c',
  'tokens.c',
  'upstream.c',
  'watch.c',
)
subdir('http')
subdir('jobs')

openapi = custom_target(
  output: ['openapi.json', 'openapi_text.c'],
  input: descriptor_tables[1],
  command: [find_program('openapi.py'), meson.project_version(), '@INPUT@', '@OUTPUT@'],
  install: true,
  install_dir: [share_dir, false],
)
gateway_json_lib = static_library(
  'gateway_json',
  files('json/json_number.c', 'json/json_read.c', 'json/json_scan.c', 'json/json_write.c'),
  openapi[1],
  dependencies: [proto_dep, jansson_dep],
)
gateway_json_dep = declare_dependency(
  link_with: gateway_json_lib,
  dependencies: [proto_dep, jansson_dep],
)

gateway_deps = [
  gateway_json_dep, net_dep, storage_dep, version_dep, config_file_dep, dependency('zlib'),
  client_dep, input_dep,
]
gateway_lib = static_library(
  'gateway',
  gateway_sources,
  c_args: [
    '-DINSTALLED_COMMAND="@0@"'.format(get_option('prefix') / get_option('bindir') / 'concordat'),
    pdf_module_args,
    '-DINSTALLED_DATA="@0@"'.format(get_option('prefix') / share_dir),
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
