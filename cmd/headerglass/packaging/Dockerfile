# The program, which has its own root certificates, and its notices.
# It writes no file unless it is told to, so that the root may be read-only:
#   docker run --read-only -p 127.0.0.1:8080:8080 headerglass demo --listen 0.0.0.0:8080
FROM scratch
ARG TARGETPLATFORM
COPY ${TARGETPLATFORM}/headerglass /headerglass
COPY cmd/headerglass/packaging/build/THIRD-PARTY-NOTICES.txt /
USER 65532:65532
EXPOSE 8080
ENTRYPOINT ["/headerglass"]
