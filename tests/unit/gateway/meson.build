# The probe has tables of its own: our messages, and one with every type that they may use.
json_kinds_set = custom_target(
  output: 'kinds.pb',
  input: [proto_sources, 'kinds.proto'],
  command: [
    descriptor_set_command,
    '-I@SOURCE_ROOT@/proto',
    '-I@CURRENT_SOURCE_DIR@',
    '@INPUT@',
  ],
)
json_kinds_tables = custom_target(
  output: ['kinds_tables.c', 'kinds.json'],
  input: json_kinds_set,
  command: [descriptor_py, '@INPUT@', '@OUTPUT@'],
)
test(
  'gateway_json',
  find_program('/usr/bin/python3', 'python3'),
  args: [
    files('json_test.py'),
    executable('json_probe', 'json_probe.c', json_kinds_tables[0], dependencies: gateway_json_dep),
    json_kinds_set,
  ],
  suite: 'unit',
  timeout: 300,
)
test(
  'gateway_limits',
  executable('gateway_limits_test', 'limits_test.c', dependencies: [gateway_dep, cmocka_dep]),
  suite: 'unit',
)
test(
  'gateway_credential',
  executable('gateway_credential_test', 'credential_test.c', dependencies: [gateway_dep, cmocka_dep]),
  suite: 'unit',
)
test(
  'gateway_settings',
  executable('gateway_settings_test', 'settings_test.c', dependencies: [gateway_dep, cmocka_dep]),
  suite: 'unit',
)
test(
  'gateway_order',
  executable('gateway_order_test', 'jobs/arguments_test.c', dependencies: [gateway_dep, cmocka_dep]),
  suite: 'unit',
)
test(
  'gateway_http1_parser',
  executable('http1_parser_test', 'http/http1_parser_test.c', dependencies: [gateway_dep, cmocka_dep]),
  suite: 'unit',
)
