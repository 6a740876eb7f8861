# Builds what people install: archives for six platforms, deb and rpm, a list of what is
# inside, checksums. `go run ./cmd/check -release` builds all of it here and looks into it.
version: 2
project_name: headerglass

before:
  hooks:
    - mkdir -p cmd/headerglass/packaging/build
    - sh -c 'go run ./cmd/headerglass man > cmd/headerglass/packaging/build/headerglass.1'
    - sh -ec 'for s in bash zsh fish; do go run ./cmd/headerglass completion $s > cmd/headerglass/packaging/build/$s; done'
    - sh -c 'go run ./cmd/headerglass/packaging/notices > cmd/headerglass/packaging/build/THIRD-PARTY-NOTICES.txt'
    - sh -c 'GOBIN="$PWD/cmd/headerglass/packaging/build" go install github.com/CycloneDX/cyclonedx-gomod/cmd/cyclonedx-gomod@v1.10.0'

builds:
  - main: ./cmd/headerglass
    env: [CGO_ENABLED=0]
    goos: [linux, darwin, windows]
    goarch: [amd64, arm64]
    # The linker drops debug information (-w), so the compiler need not write it.
    # Only cmd/check sets the variable, to turn optimization off.
    flags: [-trimpath, '-gcflags=all={{ envOrDefault "RELEASE_GCFLAGS" "-dwarf=false" }}']
    ldflags: ["-s -w -X main.releaseVersion={{ .Version }}"]
    mod_timestamp: "{{ .CommitTimestamp }}"

archives:
  - formats: [tar.gz]
    format_overrides: [{goos: windows, formats: [zip]}]
    files:
      - README.md
      - {src: cmd/headerglass/packaging/build/THIRD-PARTY-NOTICES.txt, dst: THIRD-PARTY-NOTICES.txt}
      - {src: cmd/headerglass/packaging/build/headerglass.1, dst: headerglass.1}
      - {src: cmd/headerglass/packaging/headerglass.service, dst: headerglass.service}
      - {src: cmd/headerglass/packaging/headerglass.conf, dst: headerglass.conf}

nfpms:
  - formats: [deb, rpm]
    maintainer: headerglass <headerglass@localhost>
    homepage: https://github.com/headerglass/headerglass
    description: An explorer for AMQP 0-9-1 message headers, byte for byte as they were delivered.
    section: net
    scripts:
      postinstall: cmd/headerglass/packaging/postinstall.sh
    # That script needs useradd.
    overrides:
      deb: {dependencies: [passwd]}
      rpm: {dependencies: [/usr/sbin/useradd]}
    contents:
      - {src: cmd/headerglass/packaging/headerglass.service, dst: /usr/lib/systemd/system/headerglass.service}
      - src: cmd/headerglass/packaging/headerglass.conf
        dst: /etc/headerglass/headerglass.conf
        type: config|noreplace
        file_info: {mode: 0600}
      - {src: cmd/headerglass/packaging/build/headerglass.1, dst: /usr/share/man/man1/headerglass.1}
      - src: cmd/headerglass/packaging/build/THIRD-PARTY-NOTICES.txt
        dst: /usr/share/doc/headerglass/THIRD-PARTY-NOTICES.txt
      - {src: cmd/headerglass/packaging/build/bash, dst: /usr/share/bash-completion/completions/headerglass}
      - {src: cmd/headerglass/packaging/build/zsh, dst: /usr/share/zsh/vendor-completions/_headerglass}
      - {src: cmd/headerglass/packaging/build/fish, dst: /usr/share/fish/vendor_completions.d/headerglass.fish}

sboms:
  - artifacts: binary
    documents: ["{{ .ProjectName }}-{{ .Os }}-{{ .Arch }}.cdx.json"]
    # A hook above installs it. It runs in dist.
    cmd: ../cmd/headerglass/packaging/build/cyclonedx-gomod
    args: [bin, -json, -output, $document, $artifact]

release:
  github: {owner: headerglass, name: headerglass}

checksum:
  name_template: checksums.txt

snapshot:
  version_template: "{{ incpatch .Version }}-snapshot"
