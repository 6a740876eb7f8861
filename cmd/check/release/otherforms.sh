# The unit of the rpm and of an archive.
. "$(dirname "$0")/common.sh"
start_broker
fill others.dlq

check_service() {
	setting QUEUE others.dlq
	uncomment ALLOW_ACTIONS
	systemctl enable --now --quiet headerglass
	await 3 api /api/count .count
	expect 403 status_for nobody /
	expect headerglass:headerglass stat --format=%U:%G $state/journal
}

step 'the rpm creates the account'
rpm --install --nodeps headerglass.rpm # on Debian, rpm knows of no other package
check_service
forget rpm --erase headerglass

step "the commands in an archive's unit install it"
mkdir archive
tar -xf headerglass.tar.gz -C archive
sed -n 's/^#   //p' archive/headerglass.service | (cd archive && sh -e)
usermod --home /home/headerglass headerglass # as an account that was there before may have
check_service
forget rm /usr/bin/headerglass /etc/systemd/system/headerglass.service
