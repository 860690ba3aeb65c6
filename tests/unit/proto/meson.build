foreach name : ['wire', 'envelope', 'block', 'record', 'genesis', 'reason', 'service', 'chunks', 'margin']
  test(
    'proto_' + name,
    executable(
      'proto_' + name + '_test',
      name + '_test.c',
      dependencies: [proto_dep, protobuf_c_dep, cmocka_dep],
    ),
    suite: 'unit',
  )
endforeach
