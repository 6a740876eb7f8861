#!/bin/sh
# Usage: unshare --mount sh machine.sh TREE FILES SCENARIO...
#
# Boots the Debian in TREE with its own systemd, and runs each FILES/SCENARIO.sh in it. The machine has only a loopback
# network and writes only to memory, and its mounts and processes end with this script.
set -eu

# systemd manages the control group that it starts in, so it gets a new one below ours.
in_control_group() {
	mount -t tmpfs tmpfs /sys/fs/cgroup
	mkdir /sys/fs/cgroup/all
	mount -t cgroup2 cgroup2 /sys/fs/cgroup/all
	group=$(mktemp -d "/sys/fs/cgroup/all$(sed -n 's/^0:://p' /proc/self/cgroup)/headerglass-XXXXXX")
	trap 'find "$group" -depth -type d -delete' EXIT
	trap 'exit 1' INT TERM

	sh -c 'echo $$ >"$0/cgroup.procs" && exec "$@"' "$group" "$@"
}

overlay() {
	mkdir -p "$1" "$1.upper" "$1.work"
	mount -t overlay -o "lowerdir=$tree,upperdir=$1.upper,workdir=$1.work" overlay "$1"
}

# The host may have no systemd-nspawn, so one copy of the tree becomes the root, and boots a second.
enter_tree() {
	mount -t tmpfs tmpfs /run
	overlay /run/host
	overlay /run/machine
	cp -R "$files" /run/machine/check
	chmod -R a+rX /run/machine/check
	echo localhost >/run/machine/etc/hostname

	cd /run/host
	mkdir machine old
	mount --bind /run/machine machine
	mount --rbind /dev dev
	mount -t proc proc proc
	mount -t sysfs sysfs sys
	mount -t cgroup2 cgroup2 sys/fs/cgroup
	mount -t tmpfs tmpfs run
	pivot_root . old
	cd /
	hash -r
	umount --lazy /old
}

# The scenarios start the services that they need. Podman's seccomp filter and keyring need the extra system calls.
boot() {
	systemd-nspawn --directory /machine --boot --register=no --keep-unit --private-network --console=read-only \
		--link-journal=no --resolv-conf=off --timezone=off --system-call-filter='@keyring bpf' \
		systemd.unit=basic.target >/boot.log 2>&1 &
	nspawn=$!

	for _ in $(seq 600); do
		init=$(tr -d ' ' <"/proc/$nspawn/task/$nspawn/children") || break
		if inside systemctl is-active --quiet basic.target 2>/dev/null; then
			return
		fi
		sleep 0.2
	done
	cat /boot.log
	return 1
}

inside() { nsenter --all --target "$init" "$@"; }

if [ $$ != 1 ]; then
	in_control_group setpriv --pdeathsig KILL unshare --mount --cgroup --net --pid --kill-child --mount-proc sh "$0" "$@"
	exit
fi

tree=$1
files=$2
shift 2
export PATH=/usr/sbin:/usr/bin:/sbin:/bin

enter_tree
boot
for scenario; do
	echo "scenario $scenario"
	inside systemd-run --quiet --pipe --wait --uid=root --working-directory=/check --property=Delegate=yes \
		--property=RuntimeMaxSec=15min bash "$scenario.sh" </dev/null
done
