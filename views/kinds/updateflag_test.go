package kinds_test

// This package has no golden files. The import defines -update, so that go test ./views/... accepts that flag.
import _ "github.com/headerglass/headerglass/views/viewtest"
