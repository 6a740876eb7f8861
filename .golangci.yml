# `go run ./cmd/check -only lint` applies this to every Go file that is not listed in
# cmd/check/lint/older.txt. go vet and staticcheck run on all files as steps of their own.
version: "2"

run:
  allow-parallel-runners: true
  relative-path-mode: gomod

linters:
  default: none
  enable: [errcheck, gocritic, gosec, ineffassign]
  exclusions:
    generated: strict
    rules:
      # gosec does not see that min bounds the value.
      - linters: [gosec]
        text: G115
        source: 'int64\(min\([\w.]+, math\.MaxInt64\)\)'
  settings:
    errcheck:
      # A failed print to a terminal or a log has nowhere to be reported.
      exclude-functions: [fmt.Fprint, fmt.Fprintf, fmt.Fprintln]
    gocritic:
      disable-all: true
      enabled-checks: [initClause]
    gosec:
      # G104 repeats errcheck.
      excludes: [G104]

issues:
  max-issues-per-linter: 0
  max-same-issues: 0
  uniq-by-line: false
