# The program, which has its own root certificates, and its notices. Build it in the root of a clone:
#   docker build -f cmd/headerglass/packaging/Dockerfile -t headerglass .
# For nodes of another architecture, such as from an Arm laptop, add --platform linux/amd64.
# It writes only to /data, which has the journal of actions, and to /tmp, so the root may be read-only.
# static/manual/deployment.md has the commands that run it, and compose.yaml puts it beside RabbitMQ.

# Any image with Go and a shell will do. With git, "headerglass version" names the commit.
ARG GO_IMAGE=golang:1.26

FROM ${GO_IMAGE} AS build
WORKDIR /src
COPY . .
ENV CGO_ENABLED=0
RUN go build -trimpath -ldflags="-s -w" -o /out/headerglass ./cmd/headerglass && \
    go run ./cmd/headerglass/packaging/notices > /out/THIRD-PARTY-NOTICES.txt && \
    mkdir /empty

FROM scratch
COPY --from=build /out/ /
COPY --from=build --chown=65532:65532 /empty /data
COPY --from=build --chown=65532:65532 /empty /tmp
ENV STATE_DIRECTORY=/data
VOLUME /data
USER 65532:65532
EXPOSE 8080
ENTRYPOINT ["/headerglass"]
