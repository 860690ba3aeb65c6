# rules.proto is for clients only: it recurses, and generated decoders have no limit on depth.
foreach name : ['archive', 'ledger', 'query', 'contracts', 'operator', 'persons', 'proposals']
  proto_sources += files(name + '.proto')
  proto_generated += custom_target(
    'concordat_' + name + '_pb',
    input: name + '.proto',
    output: [name + '.pb-c.c', name + '.pb-c.h'],
    command: [protoc_c, '-I' + proto_source_dir, '--c_out=' + proto_build_dir, 'concordat/v1/' + name + '.proto'],
  )
endforeach
