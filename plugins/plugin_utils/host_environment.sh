#!/bin/sh
# Prints the JSON documents that name the environment whose stack this host has, the most reliable one first.
# Prints nothing on a host without a stack, and `unreadable` where the name needs a password for sudo.
# $1 is the root of the file system, "" on a real host.
for prefix in "" /opt/homebrew /usr/local; do
    state=$1$prefix/var/lib/rabbitry
    seal=$state/ledger/seal
    if [ -x "$state/ledger" ] || { [ -d "$state/ledger" ] && [ -r "$state/environment.json" ]; }; then
        cat "$seal.json" "$seal.broken.json" "$state/environment.json" 2>/dev/null
        break
    elif [ -d "$state/ledger" ]; then
        # Up to version 1.0.0 only the seal has the name, and only root can read the seal.
        sudo -n cat "$seal.json" "$seal.broken.json" 2>/dev/null | grep env || echo unreadable
        break
    elif [ -n "$prefix" ] && [ -x "$1$prefix/bin/brew" ]; then
        break
    fi
done
exit 0
