# What the scenarios share. They run as root in the machine that machine.sh boots.
set -Eeuo pipefail
if [ "$PWD" != /check ]; then
	echo 'A scenario installs and removes packages and accounts. Run it with: go run ./cmd/check -only release' >&2
	exit 2
fi
trap 'fail "line $LINENO of ${BASH_SOURCE[0]}: $BASH_COMMAND"' ERR

site=http://127.0.0.1:8080
broker=amqp://guest:guest@127.0.0.1/
settings=/etc/headerglass/headerglass.conf
state=/var/lib/headerglass

fail() {
	echo "FAIL: $*" >&2
	journalctl --no-pager --lines=20 >&2
	[ ! -e /check/containers.log ] || tail --lines=30 /check/containers.log >&2
	exit 1
}

step() { echo "  ${SECONDS}s: $*"; }

# expect WANT COMMAND... requires that the command prints exactly this.
expect() {
	local got
	got=$("${@:2}") || true
	[ "$got" = "$1" ] || fail "${*:2}: got '$got', want '$1'"
}

# await WANT COMMAND... is expect for what takes a while.
await() {
	local deadline=$((SECONDS + 90))
	until [ "$("${@:2}" 2>/dev/null || true)" = "$1" ] || ((SECONDS > deadline)); do
		sleep 0.3
	done
	expect "$@"
}

# manual TEXT prints the first block of commands on the page about deployment that has this text.
manual() {
	awk -v text="$1" '
		/^```sh/ { block = ""; inside = 1; next }
		/^```/ && inside && index(block, text) { printf "%s", block; found = 1; exit }
		/^```/ { inside = 0 }
		{ block = block $0 "\n" }
		END { exit !found }' /check/deployment.md
}

# status_for ACCOUNT PATH [CURL FLAG...] prints the status that a local account gets.
status_for() { setpriv --reuid="$1" curl --silent --max-time 60 --output /dev/null --write-out '%{http_code}' "${@:3}" "$site$2"; }

# api PATH JQ [CURL FLAG...] prints a part of a response.
api() { curl --silent --max-time 60 --fail-with-body "${@:3}" "$site$1" | jq --raw-output "$2"; }

# As in RabbitMQ's image, guest may connect from anywhere.
configure_broker() {
	echo 'loopback_users = none' >/etc/rabbitmq/rabbitmq.conf
	echo '[rabbitmq_management].' >/etc/rabbitmq/enabled_plugins
}

await_broker() { site=http://127.0.0.1:15672 await 200 status_for root /api/overview --user guest:guest --max-time 2; }

start_broker() {
	configure_broker
	systemctl start rabbitmq-server
	await_broker
}

management() {
	curl --silent --show-error --fail --user guest:guest --header 'Content-Type: application/json' \
		--request "$1" --data "${3-}" "http://127.0.0.1:15672/api/$2"
}

# fill QUEUE leaves three messages in a queue, whose header n is 1, 2 and 3.
fill() {
	management PUT "queues/%2F/$1" '{"durable": true}'
	management DELETE "queues/%2F/$1/contents"
	for n in 1 2 3; do
		management POST exchanges/%2F/amq.default/publish \
			'{"routing_key": "'"$1"'", "properties": {"headers": {"n": '$n'}}, "payload": "x", "payload_encoding": "string"}' >/dev/null
	done
}

# waiting QUEUE prints how many messages the broker has ready.
waiting() { headerglass query "$broker" "$1" --count; }

# setting NAME VALUE adds a line to the service's settings. The last line of a name counts.
setting() { echo "HEADERGLASS_$1=$2" >>$settings; }

# uncomment NAME... enables the lines that the settings file suggests.
uncomment() {
	for name; do
		grep -q "^#HEADERGLASS_$name=" $settings
		sed -i "s/^#\(HEADERGLASS_$name=\)/\1/" $settings
	done
}

restart() {
	systemctl reset-failed # so many starts would reach systemd's limit
	systemctl restart headerglass
	await 200 status_for root /readyz
}

service_log() { journalctl --sync && journalctl --output=cat "_SYSTEMD_INVOCATION_ID=$(systemctl show --value -p InvocationID headerglass)"; }

# act PATH FORM [CURL FLAG...] plans an action on one message through the page, and runs it.
act() {
	local token id
	token=$(api /api/actions .token "${@:3}")
	id=$(api "$1" '.actions[0].id' --data "token=$token&$2" "${@:3}")
	await planned api "/api/actions?id=$id" '.actions[0].stage' "${@:3}"
	api "/api/actions?id=$id" empty --data "token=$token&do=confirm&count=1" "${@:3}"
	await ended api "/api/actions?id=$id" '.actions[0].stage' "${@:3}"
}

last_action() { headerglass journal --journal $state/journal | awk 'END { print $1 }'; }

# strangers prints the files of the service that are not its own.
strangers() { find $state/ ! -user headerglass -o ! -group headerglass; }

# forget removes what an installation has left, so that the next scenario finds a new machine.
forget() {
	systemctl disable --now --quiet headerglass
	find /etc/headerglass -type f ! -path $settings -delete # or dpkg warns of them
	"$@" >/dev/null
	rm -rf /etc/headerglass $state
	userdel headerglass
	systemctl daemon-reload
	expect '' getent group headerglass
}
