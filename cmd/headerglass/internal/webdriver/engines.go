package webdriver

import (
	"bufio"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/eventually"
	"github.com/headerglass/headerglass/web/programs"
)

// Engine is a kind of browser.
type Engine string

// The engines. WebKit is that of Safari, in GTK's MiniBrowser.
const (
	Chromium Engine = "Chromium"
	Firefox  Engine = "Firefox"
	WebKit   Engine = "WebKit"
)

// HostName is 127.0.0.1 for Chromium and Firefox. Unlike localhost, it is not trusted without TLS.
const HostName = "hg.test"

// UntrustedHost returns a host that is 127.0.0.1 for this engine, and is not trusted without TLS.
func (e Engine) UntrustedHost() string {
	if e == WebKit { // it cannot be told how to resolve a name
		return "[::ffff:7f00:1]"
	}
	return HostName
}

const (
	screenWidth  = 1440
	screenHeight = 1000
)

// driver returns the program that drives an engine, and the capabilities to ask of it. No browser resolves the names
// that it would look up by itself, as for updates.
func (e Engine) driver(t *testing.T, downloads string) (program string, capabilities object) {
	t.Helper()

	switch e {
	case Chromium:
		return programs.Need(t, "chromedriver"), object{"goog:chromeOptions": object{
			"binary": programs.Need(t, "chromium"),
			"prefs":  object{"download.default_directory": downloads},
			"args": []string{
				"--no-sandbox", "--disable-gpu", "--disable-dev-shm-usage", "--disable-component-update",
				"--disable-features=WebUIOmniboxPopup,WebUIOmniboxAimPopup",
				"--host-resolver-rules=MAP " + HostName + " 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
				"--blink-settings=primaryHoverType=2,availableHoverTypes=2,primaryPointerType=4,availablePointerTypes=4",
			},
		}}
	case Firefox:
		const finePointerThatHovers = 6 // the virtual screen has no mouse
		return programs.Need(t, "geckodriver"), object{"moz:firefoxOptions": object{
			"binary": programs.Need(t, "firefox-esr"),
			"prefs": object{
				"ui.primaryPointerCapabilities":    finePointerThatHovers,
				"ui.allPointerCapabilities":        finePointerThatHovers,
				"network.dns.forceResolve":         "127.0.0.1",
				"browser.download.folderList":      2, // the directory below
				"browser.download.dir":             downloads,
				"browser.download.alwaysOpenPanel": false,
			},
		}}
	}
	return programs.Need(t, "WebKitWebDriver"), object{}
}

// Start opens a browser on a virtual screen of its own, and so with a clipboard of its own. Both end with the test.
// A missing program is handled as by programs.Need. env has further environment variables, such as TZ.
func Start(t *testing.T, engine Engine, env ...string) *Browser {
	t.Helper()
	testtier.Needs(t, "browser")
	if testing.Short() {
		t.Skip("drives a browser, which -short leaves out")
	}

	b := &Browser{t: t, Downloads: t.TempDir()}
	program, capabilities := engine.driver(t, b.Downloads)
	driver := startDriver(t, program, append(environment(t, b.Downloads), env...))

	var session struct{ SessionID string }
	if err := send(http.MethodPost, driver+"/session", object{"capabilities": object{"alwaysMatch": capabilities}}, &session); err != nil {
		t.Fatalf("start %s: %v", engine, err)
	}
	b.session = driver + "/session/" + session.SessionID
	t.Cleanup(func() { _ = send(http.MethodDelete, b.session, nil, nil) })

	b.Resize(screenWidth, screenHeight)
	return b
}

// environment keeps a browser away from the user's desktop, settings and proxy.
func environment(t *testing.T, downloads string) []string {
	t.Helper()

	// Not t.TempDir: the browser may still write there while it goes away.
	home, err := os.MkdirTemp("", "headerglass-browser-")
	must(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(home) })

	// WebKit has no capability for this.
	must(t, os.WriteFile(filepath.Join(home, "user-dirs.dirs"), fmt.Appendf(nil, "XDG_DOWNLOAD_DIR=%q\n", downloads), 0o600))

	return []string{
		"PATH=" + os.Getenv("PATH"), "LANG=C.UTF-8", "HOME=" + home, "XDG_CONFIG_HOME=" + home, "TMPDIR=" + home,
		"DISPLAY=" + startScreen(t),
		"WEBKIT_DISABLE_COMPOSITING_MODE=1", // without a GPU, painting would lag by seconds
	}
}

// startScreen returns the name of a new X display.
func startScreen(t *testing.T) string {
	t.Helper()

	size := fmt.Sprintf("%dx%dx24", screenWidth, screenHeight)
	server := exec.Command(programs.Need(t, "Xvfb"), "-displayfd", "1", "-screen", "0", size, "-nolisten", "tcp", "-noreset") // #nosec G204 -- a test's tool
	out, err := server.StdoutPipe()
	must(t, err)
	runDuringTest(t, server)

	number, err := bufio.NewReader(out).ReadString('\n')
	if err != nil {
		t.Fatalf("Xvfb names no display: %v", err)
	}
	return ":" + strings.TrimSpace(number)
}

// startDriver returns the URL of a new driver. Each of them listens on loopback by default.
func startDriver(t *testing.T, program string, env []string) string {
	t.Helper()

	free, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	_, port, err := net.SplitHostPort(free.Addr().String())
	must(t, err)
	must(t, free.Close())

	driver := exec.Command(program, "--port="+port) // #nosec G204 -- a test's tool
	if filepath.Base(program) == "geckodriver" {
		driver.Args = append(driver.Args, "--websocket-port=0") // the default is the same for every Firefox
	}
	driver.Env = env
	runDuringTest(t, driver)

	url := "http://127.0.0.1:" + port
	eventually.Equal(t, hangTimeout, program+" listens", func() error { return send(http.MethodGet, url+"/status", nil, nil) }, nil)
	return url
}

func runDuringTest(t *testing.T, cmd *exec.Cmd) {
	t.Helper()
	must(t, cmd.Start())
	t.Cleanup(func() {
		// Xvfb removes its socket only if it is asked to end.
		if cmd.Process.Signal(syscall.SIGTERM) != nil {
			_ = cmd.Process.Kill()
		}
		_ = cmd.Wait()
	})
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
