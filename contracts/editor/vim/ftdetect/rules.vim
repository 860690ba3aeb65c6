" Only a text that begins as a contract does: udev and others use the ending too.
autocmd BufRead,BufNewFile *.rules
    \ if getline(1) =~# '^\s*\(rules\s\+\d\|module\s\+\h\w*\s*(\|//\)' || getline(1) ==# '' | set filetype=rules | endif
autocmd BufRead,BufNewFile *.tests/*.test set filetype=rules
autocmd BufRead,BufNewFile *.access,*.exact
    \ if getline(1) =~# '^\s*\(access\s\+\d\|\(only\|without\)\s\+"\|//\)' | set filetype=rules | endif
