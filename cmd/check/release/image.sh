# The manual's commands for the image. Podman answers as docker, and Docker's own Compose talks to its API.
. "$(dirname "$0")/common.sh"

# Podman runs inside a container itself, where it can have neither control groups nor an overlay.
cat >/etc/containers/containers.conf <<'END'
[containers]
cgroups = "disabled"
END
cat >/etc/containers/storage.conf <<'END'
[storage]
driver = "vfs"
graphroot = "/var/lib/containers/storage"
runroot = "/run/containers/storage"
END
touch /etc/containers/nodocker
docker load --quiet --input image.tar >/dev/null

# The machine's address on a network. Containers find the broker there, and the page must not answer there.
host=192.0.2.1
ip address add $host/32 dev lo

# start TEXT runs the manual's command that has this text, and waits for its page.
start() {
	local command
	command=$(manual "$1")
	step "$command"
	sh -c "$command" >/check/containers.log 2>&1 &
	await 200 status_for root /healthz --max-time 2 # Podman holds the port before it forwards it, and answers nothing
	site=http://$host:8080 expect 000 status_for root /healthz --max-time 5
}

stop() {
	docker stop --all >/dev/null
	wait $!
}

start 'headerglass demo'
expect 200 status_for nobody /
await true api /api/count '.count > 0'
stop

step 'the compose file is valid, and publishes on loopback only'
compose() { docker-compose -f cmd/headerglass/packaging/compose.yaml config --format json | jq --raw-output "$1"; }
expect '["127.0.0.1"]' compose '[.services[].ports[].host_ip] | unique | tojson'
expect 'rabbitmq:4-management' compose .services.rabbitmq.image
test -f "$(compose '.services.headerglass.build | .context + "/" + .dockerfile')"

# There is no registry here. So the image is built already, and the machine's RabbitMQ becomes one with the other name.
docker tag headerglass "$(compose .name)-headerglass"
configure_broker
(cd / && tar -c --exclude='docker*' --exclude='podman*' bin etc lib* tmp usr/{bin,lib*} {usr/share,var/lib,var/log}/rabbitmq) |
	docker import --quiet --change 'USER rabbitmq' --change 'CMD ["/usr/lib/rabbitmq/bin/rabbitmq-server"]' \
		- docker.io/library/rabbitmq:4-management >/dev/null
systemctl start podman.socket
start 'docker compose'
await_broker
fill orders.dlq
lists() { curl --silent --fail $site/queues | grep -F "$1" >/dev/null && echo yes; }
await yes lists orders.dlq
stop

start_broker
fill orders.dlq
mkdir /root/user
cd /root/user
(umask 077 && echo "HEADERGLASS_AMQP=amqp://guest:guest@$host/" >broker.env)
htpasswd -B -b -c users alice secret 2>/dev/null
start --env-file
expect 401 status_for root /
await 3 api /api/count .count --user alice:secret
stop
