# The unit of a newly installed deb.
. "$(dirname "$0")/common.sh"
start_broker
fill orders.dlq
fill payments.dlq

step 'the package creates the account, and starts nothing'
dpkg --install headerglass.deb >/dev/null
expect headerglass id --group --name headerglass
expect inactive systemctl is-active headerglass

step 'a secret of mode 0640 in the group works'
install -m 0640 -g headerglass <(echo "$broker") /etc/headerglass/amqp
setting AMQP @/etc/headerglass/amqp
setting QUEUE orders.dlq
uncomment ALLOW_ACTIONS
systemctl enable --now --quiet headerglass
await 3 api /api/count .count
expect headerglass stat --format=%U "/proc/$(systemctl show --value -p MainPID headerglass)"
expect 'headerglass 700' stat --format='%U %a' $state/journal

step 'root gets the page, and other accounts only health'
expect 200 status_for root /
for account in nobody www-data; do
	expect 403 status_for $account /
	expect 403 status_for $account /api/actions --data do=delete
	expect 403 status_for $account / --interface lo # netlink misses this socket, so /proc must be readable
	expect 200 status_for $account /healthz
done

step 'the 403, the log and the settings file name the same lines'
lines_in() { grep --only-matching 'HEADERGLASS_[A-Z_]*=[^ "]*'; }
refusal=$(setpriv --reuid=nobody curl --silent $site/ | lines_in)
expect "$refusal" lines_in < <(service_log)
expect "$refusal" lines_in < <(grep -E '^#HEADERGLASS_(AUTH_FILE|TRUSTED_PROXY|ALLOW_HOST)=' $settings)

step "root's actions leave the journal to the service"
act '/api/actions?q=n=1' do=delete
sudo headerglass restore --journal $state/journal "$broker" last --yes >/dev/null
sudo headerglass delete --journal $state/journal "$broker" orders.dlq -q n=2 --yes >/dev/null
expect '' strangers
await 2 waiting orders.dlq
act /api/actions "do=restore&journal=$(last_action)"
await 3 waiting orders.dlq

step 'root follows no link that the service has planted'
sudo headerglass delete --journal $state/journal "$broker" orders.dlq -q n=3 --yes >/dev/null
action=$state/journal/$(last_action)
mkdir /root/outside
for name in "$action"/{states.log,action.json,originals.jsonl} "$action" $state/journal/.locks $state/journal; do
	cp -R "$name" /root/outside/copy
	before=$(tar -cP /root/outside | sha256sum)
	mv "$name" $state/aside
	runuser -u headerglass -- ln -s /root/outside/copy "$name"

	expect 'refused' sh -c 'sudo headerglass restore --journal "$0" "$1" "$2" --yes >/dev/null 2>&1 || echo refused' $state/journal "$broker" "${action##*/}"
	expect "$before" sh -c 'tar -cP /root/outside | sha256sum'

	rm -r "$name" /root/outside/copy
	mv $state/aside "$name"
done
expect 2 waiting orders.dlq
sudo headerglass restore --journal $state/journal "$broker" "${action##*/}" --yes >/dev/null
await 3 waiting orders.dlq

step 'the page says at its start that it cannot write its journal'
chown root $state/journal
restart
expect 1 grep -c 'actions will be refused' < <(service_log)
chown headerglass $state/journal

step "the manual's commands admit a person, who may act as the operator"
uncomment OPERATOR
commands=$(manual htpasswd)
(
	umask 077
	printf 'secret\nsecret\n' | setsid --wait sh -ec "$commands" 2>/dev/null # without a terminal, htpasswd asks stdin
)
expect "$(head -1 <<<"$refusal")" tail -1 $settings
await 200 status_for nobody / --user alice:secret
expect 401 status_for nobody /
await 3 api /api/count .count --user alice:secret
act '/api/actions?q=n=1' do=delete --user alice:secret
await 2 waiting orders.dlq

step "the other lines admit the manual's nginx"
sed -n '/^```nginx/,/^```$/{/^```/!p}' deployment.md >/etc/nginx/conf.d/headerglass.conf
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -subj /CN=explorer.example.com \
	-out /etc/ssl/explorer.pem -keyout /etc/ssl/private/explorer.key 2>/dev/null
systemctl start nginx
setting BASE_PATH /headerglass
through_proxy() {
	site=https://explorer.example.com/headerglass \
		status_for nobody / --cacert /etc/ssl/explorer.pem --resolve explorer.example.com:443:127.0.0.1 "$@"
}
site=$site/headerglass restart
expect 403 through_proxy --user alice:secret
uncomment TRUSTED_PROXY ALLOW_HOST
site=$site/headerglass restart
expect 200 through_proxy --user alice:secret
expect 401 through_proxy
systemctl stop nginx

step "the settings file's lines name two queues"
setting BASE_PATH ''
setting QUEUE ''
uncomment CONFIG
install -m 0640 -g headerglass <(sed -n 's/^#   \(queue = \)/\1/p' $settings) /etc/headerglass/queues.toml
restart
expect 'orders.dlq payments.dlq' api /api/sources '[.sources[].name] | sort | join(" ")' --user alice:secret
await 5 api /api/count .count --user alice:secret

forget dpkg --purge headerglass
