# Debian 12 has no llhttp library, but packages its C source (node-llhttp).
llhttp_dep = cc.find_library('llhttp', has_headers: 'llhttp.h', required: false)
if not llhttp_dep.found()
  llhttp_source = '/usr/share/llhttp'
  if not import('fs').is_dir(llhttp_source)
    error('Concordat needs llhttp (libllhttp-dev or node-llhttp). Run deploy/setup.')
  endif
  llhttp_include = '-isystem/usr/share/include/llhttp'
  llhttp_dep = declare_dependency(
    compile_args: llhttp_include,
    link_with: static_library(
      'llhttp',
      llhttp_source / 'api.c', llhttp_source / 'http.c', llhttp_source / 'llhttp.c',
      c_args: [llhttp_include, '-w', '-DLLHTTP_STRICT_MODE=1'],
    ),
  )
endif

net_deps = [base_dep, crypto_dep, ev_dep, openssl_dep, nghttp2_dep, llhttp_dep, threads_dep]
net_lib = static_library(
  'net',
  files(
    'address.c', 'conn.c', 'conn_dial.c', 'grpc_call.c', 'grpc_client.c', 'grpc_client_wait.c',
    'grpc_facts.c', 'grpc_places.c', 'grpc_server.c',
    'grpc_wire.c', 'h2.c', 'h2_pump.c', 'h2_stream.c', 'http.c', 'http_fetch.c', 'http_head.c',
    'listener.c',
    'loop.c', 'pool.c', 'tls.c', 'tls_ctx.c', 'url.c',
    'frame.c', 'peer.c', 'peer_link.c', 'peer_probe.c', 'peer_send.c', 'peer_table.c',
  ),
  include_directories: root_inc,
  dependencies: net_deps,
  c_args: hot_args,
)
net_dep = declare_dependency(
  link_with: net_lib,
  include_directories: root_inc,
  dependencies: net_deps,
)
