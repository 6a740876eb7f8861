package main

// compilerEnv trades memory for the time that the compiler, the linker and the linters spend on garbage collection.
// It does not change their output. Tests do not get it, because some measure their memory.
func compilerEnv() []string { return []string{"GOGC=400", "GOMEMLIMIT=3GiB"} }

// browserLibraryFlag leaves unoptimized a large library that only the browser tests use. It is for builds
// that share nothing with a plain go test anyway: those for the race detector.
const browserLibraryFlag = "-gcflags=github.com/chromedp/...=" + unoptimized
