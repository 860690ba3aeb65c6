# Debian's own python3: cryptography comes from there.
test(
  'verify_clients',
  find_program('/usr/bin/python3', 'python3'),
  args: [files('verify_test.py'), concordat_verify],
  suite: 'vectors',
  timeout: 0,
)

test(
  'proto_grows',
  find_program('/usr/bin/python3', 'python3'),
  args: files('proto_test.py'),
  suite: 'vectors',
  timeout: 0,
)
