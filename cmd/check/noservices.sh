#!/bin/sh
# Wraps the programs with which Debian's packages enable and start their services. It is first on
# dpkg's PATH. A new service is recorded as disabled, so that an upgrade does not enable it either.
# The links of an existing service stay as they are.
name=${0##*/}
PATH=${PATH#"${0%/*}:"}

for word; do
	shift
	case $name:$word in
	deb-systemd-helper:enable) word=update-state ;;
	update-rc.d:defaults) word=defaults-disabled ;;
	# The machine's own policy-rc.d may allow these.
	*invoke*:start | *invoke*:restart) exit 0 ;;
	esac
	set -- "$@" "$word"
done

program=$(command -v "$name") && [ "$program" != "$0" ] && exec "$program" "$@"
