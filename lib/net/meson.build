net_deps = [base_dep, crypto_dep, ev_dep, openssl_dep, nghttp2_dep, threads_dep]
net_lib = static_library(
  'net',
  files(
    'address.c', 'conn.c', 'conn_dial.c', 'grpc_call.c', 'grpc_client.c', 'grpc_client_wait.c',
    'grpc_facts.c', 'grpc_places.c', 'grpc_server.c',
    'grpc_wire.c', 'h2.c', 'h2_pump.c', 'h2_stream.c', 'http.c', 'http_fetch.c', 'listener.c',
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
