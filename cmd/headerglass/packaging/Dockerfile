# The program, which has its own root certificates, and its notices.
# It writes only to /data, which has the journal of actions, and to /tmp, so the root may be read-only:
#   docker run --read-only --tmpfs /tmp -v headerglass:/data -p 127.0.0.1:8080:8080 headerglass demo --listen 0.0.0.0:8080

# There is no mkdir here. WORKDIR names an empty directory, and some builders create it only for a COPY.
FROM scratch AS directories
WORKDIR /empty
COPY cmd/headerglass/packaging/build/THIRD-PARTY-NOTICES.txt /

FROM scratch
ARG TARGETPLATFORM
COPY ${TARGETPLATFORM}/headerglass /headerglass
COPY cmd/headerglass/packaging/build/THIRD-PARTY-NOTICES.txt /
COPY --from=directories --chown=65532:65532 /empty /data
COPY --from=directories --chown=65532:65532 /empty /tmp
ENV STATE_DIRECTORY=/data
VOLUME /data
USER 65532:65532
EXPOSE 8080
ENTRYPOINT ["/headerglass"]
