# headerglass beside a new RabbitMQ, for development. In the root of a clone:
#   docker compose -f cmd/headerglass/packaging/compose.yaml up
# The page is http://127.0.0.1:8080/. Like the broker's user guest, it admits every account of this machine, so each
# port is published on loopback only.
name: headerglass

services:
  rabbitmq:
    image: rabbitmq:4-management
    ports:
      - 127.0.0.1:5672:5672
      - 127.0.0.1:15672:15672

  headerglass:
    build:
      context: ../../..
      dockerfile: cmd/headerglass/packaging/Dockerfile
    # It waits for the broker by itself.
    depends_on: [rabbitmq]
    environment:
      HEADERGLASS_AMQP: amqp://guest:guest@rabbitmq/
    command: [serve, "--listen=:8080", --allow-anonymous, --pick]
    ports:
      - 127.0.0.1:8080:8080
    read_only: true
    tmpfs: [/tmp]
