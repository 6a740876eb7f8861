# An upgrade from the last unit with DynamicUser=, while its service runs. The earlier package has that unit, today's
# program and no script. Whether the files of earlier programs open is for the tests of cmd/headerglass.
. "$(dirname "$0")/common.sh"
start_broker
fill drained
fill upgraded.dlq

step 'the earlier unit stores a history and a journal'
dpkg-deb --raw-extract headerglass.deb earlier
cp dynamicuser.service earlier/usr/lib/systemd/system/headerglass.service
rm earlier/DEBIAN/{postinst,md5sums}
sed -i 's/^Version:.*/Version: 0~earlier/' earlier/DEBIAN/control
dpkg-deb -Znone --build earlier earlier.deb >/dev/null
dpkg --install earlier.deb >/dev/null

uncomment HISTORY ALLOW_ACTIONS
setting CONFIG /etc/headerglass/sources.toml
printf '[[source]]\nqueue = "drained"\nmode = "drain"\n[[source]]\nqueue = "upgraded.dlq"\n' >/etc/headerglass/sources.toml
chmod 0644 /etc/headerglass/sources.toml
systemctl enable --now --quiet headerglass
await 6 api /api/count .count
act '/s/upgraded.dlq/api/actions?q=n=1' do=delete
await 0 waiting drained
expect private/headerglass readlink $state
expect 200 status_for nobody /
expect headerglass id --user --name headerglass # the dynamic user, which the package must not take for its account

# A restore of an earlier release left this to root.
chown root: $state/journal/2*/action.json

step 'after the upgrade and a restart, the page is private and has both'
dpkg --install --force-confold headerglass.deb >/dev/null
restart
expect no systemctl show --value -p DynamicUser headerglass
expect 403 status_for nobody /
expect '' strangers
expect '' runuser -u nobody -- find $state -maxdepth 0 -readable
await 3 api /s/drained/api/count .count
act /s/upgraded.dlq/api/actions "do=restore&journal=$(last_action)"
await 3 waiting upgraded.dlq

step 'installing again keeps the account'
account=$(getent passwd headerglass)
dpkg --install --force-confold headerglass.deb >/dev/null
expect "$account" getent passwd headerglass

forget dpkg --purge headerglass
