package main

import (
	"context"
	"io"
	"slices"
	"strings"
)

// raceEnv removes the second that a program under the race detector sleeps before it exits. It also has the detector
// clear up to 64 MiB of shadow memory in place: mapping it anew costs a page fault for each page of a large buffer.
const raceEnv = "GORACE=atexit_sleep_ms=0 clear_shadow_mmap_threshold=67108864"

// crashTests matches the names of crash matrices, which are too slow under the race detector.
const crashTests = `(WhenKilled|Kills)$`

// bulkTests are the beginnings of the names of tests that check results or wording over much data or many command
// lines. The race detector slows them five- to tenfold, and smaller tests take it through the same goroutines.
func bulkTests() []string {
	return []string{
		// cmd/headerglass
		"TestAHistoryThatLostMessagesGivesAnIncompleteAnswer", "TestCorrect_", "TestEnvironment_WarnsOfMisspeltVariables",
		"TestHelpSpellsFlags", "TestManagementURLGetsTheCommand", "TestNodeExplanationsAreTheSame", "TestNodeQuery$",
		"TestNodeDocumented", "TestUsageErrors", "TestWholeWordsComeBefore", "TestWrongConfig", "TestWrongViews",
		"TestEveryFrontEndGivesTheSameAnswer", "TestRelease_StoredFilesOpenWhole",
		"TestNodeALargeBodyGoesBack", "TestNodeTheLargestBodyComesBack", "TestEverydayQuestionsReadNoMessage",
		"TestALimitStopsReadingASingleFile", "TestParquetAnswersAsJSONLinesDoes",
		// fieldtable
		"TestColumnsAnswerAsReadingDoes", "TestIndexAnswersAsReadingDoes", "TestTruncatedAtEveryOctet", "TestValidAgreesWithAll",
		"TestEndlessTables", "TestFrequentKeysAreListed", "TestMatchAgreesWithNaive", "TestStoredValuesEqualWhatTheyShow",
		// views
		"TestCodeReadsBack", "TestPagesHoldNoInlineCode", "TestShellsReadAWordAlike",
		// web
		"TestAnyShownTextFindsItsMessage", "TestSortedAPI_NextGivesEveryMatch",
		"TestExplain_ASampleGives", "TestExplain_OneCauseInMany", "TestExplain_WithoutAPast", "TestIndexChangesNoAnswer",
		"TestIndexHasNothingRedacted", "TestLongFiltersStandOnce", "TestMemory_IdleConnections", "TestPagesDecompressNoFurther",
		"TestRightFiltersGetNoHint", "TestTypedMistakesGetAnOffer", "TestZipHasItsOwnLimit",
		"TestAnEndlessBodyIsRefused", "TestClickingThroughTheSidebar",
		// the seeds of fuzz targets
		"Fuzz",
	}
}

// notRaced matches the tests that run only without the race detector.
func notRaced() string {
	return crashTests + "|" + pageTests + "|^(" + strings.Join(bulkTests(), "|") + ")"
}

// raceFlags are the flags of go test for the race detector. The steps race and newest both use
// them, and so share their compilation.
func raceFlags() []string { return append(raceBuildFlags(), "-timeout", "45m") }

func raceBuildFlags() []string {
	// The detector's reports need no debug information, and the module's one unsafe pointer is outside Go's memory.
	const lean = "-dwarf=false -d=checkptr=0"
	// With -trimpath, a fresh clone finds its unchanged packages in the build cache.
	flags := []string{"-race", "-trimpath", "-gcflags=all=" + lean, browserLibraryFlag}
	// These libraries only compute, and instrumenting them would take much of the step's time.
	for _, library := range []string{
		"regexp/...", "compress/...", "github.com/klauspost/compress/...", "github.com/alecthomas/kong", "github.com/yuin/goldmark/...",
		"github.com/tdewolff/...", "golang.org/x/net/html/...",
	} {
		flags = append(flags, "-gcflags="+library+"=-race=false "+lean)
	}
	// This one has a sync.Map. The linker keeps one copy of that generic code for all packages, and without the detector's
	// calls in it, values that pass through any sync.Map would be reported.
	return append(flags, "-gcflags=github.com/klauspost/compress/zip="+lean)
}

// checkRaces leaves out the browser tests, whose time goes into Chromium, what notRaced matches, and
// the tests of other RabbitMQ versions and of PowerShell. The step newest runs the TestNode tests under the detector.
//
// Generated tests get their few cases. The step test of -all runs all of them, and further seeds mostly repeat the same goroutines.
func checkRaces(ctx context.Context, out io.Writer) error {
	packages, err := concurrentPackages()
	if err != nil {
		return err
	}

	env := append(fastEnv(), raceEnv, requireEnv, withoutEnv+"=browser,versions,pwsh")
	selection := []string{"-p", "3", "-skip", notRaced() + "|^" + nodeTest}
	return goTest(ctx, out, env, slices.Concat(raceFlags(), selection, packages)...)
}
