#!/bin/sh
# The deb and the rpm run this after each installation and upgrade. It starts and restarts nothing.
set -eu

# Earlier releases ran as a dynamic user of the same name, which seems to exist for as long as their service runs.
export SYSTEMD_NSS_DYNAMIC_BYPASS=1

getent group headerglass >/dev/null || groupadd --system headerglass
getent passwd headerglass >/dev/null ||
	useradd --system --gid headerglass --home-dir / --no-create-home --shell /usr/sbin/nologin headerglass

# Otherwise the next restart would still use the earlier unit.
if [ -d /run/systemd/system ]; then
	systemctl daemon-reload || true
fi
