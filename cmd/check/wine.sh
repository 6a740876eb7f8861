# Usage: wine.sh TREE WORK TEST.exe [ARGUMENT...]
#
# Runs a test binary with the Wine of a Debian tree. It needs root, and namespaces of its own for mounts and processes.
# WORK has headerglass.exe, and keeps the Wine prefix from one test binary to the next.
set -eu
tree=$1
work=$2
cp "$3" "$work/test.exe"
shift 3

mount --bind -o ro "$tree" "$tree"
mount -t proc proc "$tree/proc"
mount -t tmpfs tmpfs "$tree/tmp"
mount -t tmpfs tmpfs "$tree/run"
mount --rbind /dev "$tree/dev"
mount --bind "$work" "$tree/mnt"

# Without the overrides, Wine would offer to download .NET and a browser.
in_tree() {
	chroot "$tree" env -i --chdir=/mnt PATH=/usr/bin:/bin HOME=/mnt/home HEADERGLASS_REQUIRE=1 \
		WINEDEBUG=-all WINEDLLOVERRIDES=mscoree,mshtml= WINEPATH='Z:\mnt' "$@"
}

if [ ! -d "$work/home" ]; then
	mkdir "$work/home"
	in_tree wineboot --init
	in_tree wineserver --wait # it writes the registry when it ends
fi
in_tree wine test.exe "$@"
