protoc_c = [
  find_program('protoc'),
  '--plugin=protoc-gen-c=' + find_program('protoc-gen-c').full_path(),
]
proto_source_dir = meson.current_source_dir()
proto_build_dir = meson.current_build_dir()
proto_generated = []
proto_sources = files(
  'concordat/v1/rules.proto',
  'grpc/health/v1/health.proto',
  'grpc/reflection/v1/reflection.proto',
  'grpc/reflection/v1alpha/reflection.proto',
)
subdir('concordat/v1')
subdir('grpc/health/v1')

# Generated code is not ours to warn about.
proto_messages_lib = static_library(
  'proto_messages',
  proto_generated,
  c_args: ['-w'],
  override_options: ['werror=false'],
  include_directories: include_directories('.'),
  dependencies: [protobuf_c_dep],
)
proto_headers = []
foreach target : proto_generated
  proto_headers += target[1]
endforeach

# The files themselves as tables, for JSON and reflection, and as a model for OpenAPI.
descriptor_py = find_program('descriptor.py')
descriptor_set_command = [
  protoc_c, '--include_source_info', '--include_imports', '--descriptor_set_out=@OUTPUT@',
]
descriptor_set = custom_target(
  output: 'descriptor.pb',
  input: proto_sources,
  command: [descriptor_set_command, '-I@CURRENT_SOURCE_DIR@', '@INPUT@'],
)
descriptor_tables = custom_target(
  output: ['descriptor_tables.c', 'descriptor.json'],
  input: descriptor_set,
  command: [descriptor_py, '@INPUT@', '@OUTPUT@'],
)

proto_lib = static_library(
  'proto',
  files(
    'block.c', 'envelope.c', 'genesis.c', 'genesis_annex.c', 'genesis_build.c', 'genesis_check.c',
    'genesis_hosts.c', 'reason.c',
    'key_attributes.c',
    'clocks.c', 'margin.c', 'status_parts.c',
    'persons.c', 'query.c', 'record.c', 'schema.c', 'service.c', 'shape.c', 'timers.c', 'wire.c',
  ),
  files('chunks.c', 'descriptor.c', 'reflection.c'),
  descriptor_tables[0],
  proto_headers,
  include_directories: [root_inc, include_directories('.')],
  link_with: [proto_messages_lib],
  dependencies: [base_dep, crypto_dep, protobuf_c_dep],
  c_args: hot_args,
)
proto_dep = declare_dependency(
  link_with: proto_lib,
  include_directories: root_inc,
  dependencies: [base_dep, crypto_dep],
)
