python = import('python').find_installation('python3')

test('runner_selftest', python, args: files('runner/selftest.py'), suite: 'tidy', timeout: 300)

subdir('tidy')
subdir('unit')
subdir('vectors')
subdir('reference')
subdir('history')
subdir('clients')
subdir('sim')
subdir('faulty')
subdir('integration')
subdir('pages')
if get_option('fuzz')
  fuzz_smoke = find_program('fuzz/smoke.sh')
  subdir('fuzz')
endif
