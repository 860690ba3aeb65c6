protoc_c = find_program('protoc-c')
proto_source_dir = meson.current_source_dir()
proto_build_dir = meson.current_build_dir()
proto_generated = []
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

proto_lib = static_library(
  'proto',
  files(
    'block.c', 'envelope.c', 'genesis.c', 'genesis_build.c', 'genesis_check.c', 'reason.c',
    'persons.c', 'record.c', 'schema.c', 'service.c', 'shape.c', 'timers.c', 'wire.c',
  ),
  proto_headers,
  include_directories: [root_inc, include_directories('.')],
  link_with: [proto_messages_lib],
  dependencies: [base_dep, crypto_dep, protobuf_c_dep],
)
proto_dep = declare_dependency(
  link_with: proto_lib,
  include_directories: root_inc,
  dependencies: [base_dep, crypto_dep],
)
