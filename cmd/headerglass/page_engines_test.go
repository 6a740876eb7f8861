package main

import (
	"fmt"
	"maps"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/crypto/bcrypt"

	"github.com/headerglass/headerglass/cmd/headerglass/internal/webdriver"
	"github.com/headerglass/headerglass/fieldtable/routereport"
	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/broker"
	"github.com/headerglass/headerglass/web/eventually"
)

// TestNodeEveryEngine is one journey by pointer, in each engine of browsers. It is not declared a journey, so that the
// default tier needs only Chromium. -pictures keeps its screenshots.
func TestNodeEveryEngine(t *testing.T) {
	testtier.Exhaustive(t)

	for _, engine := range []webdriver.Engine{webdriver.Chromium, webdriver.Firefox, webdriver.WebKit} {
		t.Run(string(engine), func(t *testing.T) {
			j := startEngineJourney(t, engine, "127.0.0.1")
			j.travel()
			j.step("copy the commands of actions", j.copyCommands)
		})
	}

	t.Run("plain HTTP", func(t *testing.T) {
		hash, err := bcrypt.GenerateFromPassword([]byte("correct-horse"), bcrypt.MinCost)
		noError(t, err)
		users := writeFile(t, filepath.Join(t.TempDir(), "users"), "ann:"+string(hash)+"\n")
		j := startEngineJourney(t, webdriver.Chromium, webdriver.HostName,
			"--auth-file", users, "--operator", "ann", "--allow-actions", "--journal", t.TempDir())

		j.Open(strings.Replace(j.site, "//", "//ann:correct-horse@", 1) + "/help")
		j.Await("the browser does not trust the page", `isSecureContext`, false)
		j.travel()
		j.step("delete a message", j.deleteChosenRow)
	})
}

// engineJourney is a browser, an explorer, and the queue "orders" that it shows.
type engineJourney struct {
	*webdriver.Browser

	t      *testing.T
	engine webdriver.Engine
	site   string
	broker *actingOn
	data   *ordinaryData
	sent   []ordinaryMessage
}

func startEngineJourney(t *testing.T, engine webdriver.Engine, host string, flags ...string) *engineJourney {
	const backlog = 400

	j := &engineJourney{t: t, engine: engine, data: newOrdinaryData(1)}
	j.data.now = ordinaryStart()
	j.Browser = webdriver.Start(t, engine)
	j.broker = startActing(t, sharedNode.Node(t))
	j.broker.boundQueue("orders", "topic", "shop", "order.*", nil)
	j.publishOrders(backlog, nil)
	j.broker.untilWaiting(t, "orders", backlog)
	j.site = j.explore(host, append([]string{"orders"}, flags...)...)

	t.Cleanup(func() {
		if t.Failed() {
			j.picture("failed")
		}
	})
	return j
}

// explore runs headerglass URL with further arguments behind the proxy that records errors, and returns the page's URL under a host.
func (j *engineJourney) explore(host string, args ...string) string {
	proxy := httptest.NewUnstartedServer(nil)
	_, port, _ := strings.Cut(proxy.Listener.Addr().String(), ":")
	if host == webdriver.HostName {
		args = append(args, "--allow-host", host+":"+port)
	}

	site, end := startPicking(j.t, slices.Concat([]string{j.broker.url}, args, []string{"--management", j.broker.management})...)
	explorer, err := url.Parse(site)
	noError(j.t, err)
	proxy.Config.Handler = webdriver.RecordErrors(explorer)
	proxy.Start()

	j.t.Cleanup(func() {
		end()
		proxy.Close()
	})
	return "http://" + host + ":" + port
}

func (j *engineJourney) travel() {
	j.step("type a filter", j.typeFilter) // first, while the script of the completions is not cached
	j.step("watch rows arrive", j.watchLiveRows)
	j.step("tick values", j.tickValues)
	j.step("go back", j.goBack)
	j.step("see a new value", j.seeNewValue)
	j.step("open the menus of the list", j.openListMenus)
	j.step("use a header's tools", j.useHeaderTools)
	j.step("open the menus of a message", j.openMessageMenus)
	j.step("enter a section by keyboard", j.enterSection)
	j.step("copy", j.copyEverything)
	j.step("copy without a clipboard", j.copyWithoutClipboard)
	j.step("fail to copy", j.failToCopy)
	j.step("select bytes", j.selectManyBytes)
	j.step("download", j.download)
	j.step("choose the dark theme", j.chooseDarkTheme)
}

func (j *engineJourney) step(name string, take func()) {
	j.t.Log(name)
	take()
	j.CheckErrors()
}

// publish does not use amqp091-go, which would put the headers into another order in each run.
func (j *engineJourney) publish(messages ...ordinaryMessage) {
	var all []broker.Publication
	for _, m := range messages {
		all = append(all, broker.Publication{RoutingKey: []byte(m.key), Header: m.contentHeader(), Body: []byte(m.body)})
	}

	publisher, err := broker.NewPublisher(broker.Config{URL: j.broker.url, Exchange: "shop"}, 0)
	noError(j.t, err)
	noError(j.t, publisher.Publish(j.t.Context(), slices.Values(all), func(outcome routereport.Outcome) {
		if outcome.Fate != routereport.Confirmed {
			j.t.Errorf("got %+v, want a confirm", outcome)
		}
	}))
	j.sent = append(j.sent, messages...)
}

// publishOrders publishes ordinary orders that have these headers too.
func (j *engineJourney) publishOrders(n int, headers map[string]any) {
	orders := make([]ordinaryMessage, n)
	for i := range orders {
		j.data.now = j.data.now.Add(time.Second)
		orders[i] = j.data.order(len(j.sent) + i)
		maps.Copy(orders[i].headers, headers)
	}
	j.publish(orders...)
}

// openList loads the list, once it has all messages. The page is marked, so that awaitList can tell it from a later one.
func (j *engineJourney) openList() {
	j.t.Helper()
	j.Open(j.site + "/")
	j.PointAt(".brand", "")
	j.Await("the list has all messages", shownTotal, len(j.sent))
	j.Await("the page has its scripts", `!("reload" in $("html").dataset) && (window.isFirstPage = document.readyState === "complete")`, true)
}

const shownTotal = `parseInt($("#total").innerText)`

// awaitList waits until the list of the last click is shown, and checks that no page was loaded for it.
func (j *engineJourney) awaitList(total int) {
	j.t.Helper()
	j.Await("the list is shown", `!$("html[data-updating]") && `+shownTotal, total)
	if !webdriver.Eval[bool](j.Browser, `window.isFirstPage === true`) {
		j.t.Fatal("a page was loaded")
	}
}

func (j *engineJourney) picture(name string) {
	if *pictures == "" {
		return
	}
	png, err := j.Screenshot()
	noError(j.t, err)
	noError(j.t, os.WriteFile(filepath.Join(*pictures, filepath.Base(j.t.Name())+"-"+name+".png"), png, 0o600))
}

func (j *engineJourney) typeFilter() {
	j.openList()
	j.Await("a click opens no list of the browser's own", `$("#q").hasAttribute("list")`, false)
	j.Click("#q", "")
	j.Type("region = eu-west-1" + webdriver.Enter)
	j.awaitList(j.countWith("region", "eu-west-1"))
}

func (j *engineJourney) enterSection() {
	j.openList()
	j.Click("#rows [data-seq] .time a", "")
	j.Await("the tab has the focus", `($("[data-pane=body]").focus(), document.activeElement.dataset.pane)`, "body")
	j.Type(webdriver.Enter)
	j.Await("the focus is in the body", `!!document.activeElement.closest("#body")`, true)
}

func (j *engineJourney) watchLiveRows() {
	j.openList()
	j.Await("arrivals are copied", `$("#status").innerText.includes("Live")`, true)

	for range 3 {
		j.publishOrders(2, nil)
		j.Await("the newest message is the first row", `$("#rows tr[data-seq]").dataset.seq`, len(j.sent))
	}
	j.awaitList(len(j.sent))
	j.picture("list")
}

// openNewest opens the last message that was published, beside the list.
func (j *engineJourney) openNewest() {
	j.t.Helper()
	j.openList()
	j.Click(fmt.Sprintf(`#rows tr[data-seq="%d"] .time a`, len(j.sent)), "")
	j.Await("the message is open", `$("#inspector article").dataset.seq`, len(j.sent))
}

func headerRow(name string) string { return fmt.Sprintf("#tree tr[data-path='%s'] ", name) }

// clickTool clicks a tool that appears when the pointer is on its row.
func (j *engineJourney) clickTool(row, tool string) {
	j.t.Helper()
	j.PointAt(row+"> :first-child", "")
	j.Click(row+".rowtools "+tool, "")
}

func (j *engineJourney) useHeaderTools() {
	const rowsWithTools = `$$("#tree .rowtools").filter((tools) => tools.offsetWidth).map((tools) => tools.closest("tr").dataset.path)`

	j.openNewest()
	for _, name := range []string{"amount", "traceparent", "region"} {
		j.PointAt(headerRow(name)+".name", "")
		j.Await("only the row under the pointer has tools", rowsWithTools, name)
	}
	j.picture("tools")

	j.clickTool(headerRow("region"), ".is")
	region := fmt.Sprint(j.sent[len(j.sent)-1].headers["region"])
	j.Await("Filter leaves the messages with this value", shownTotal, j.countWith("region", region))

	j.clickTool(headerRow("traceparent"), ".col")
	j.Await("Column adds a column", `new URL(location).searchParams.getAll("cols").join().includes("traceparent") &&
		$(".rows thead").textContent.includes("traceparent")`, true)
}

const openMenu = `$("details.range[open] > .sheet, .sheet:popover-open, #q-names:not([hidden])")`

// menuFaults says what is wrong with the open menu: it must be in the window, and no higher than its content.
const menuFaults = `((sheet) => {
	const box = sheet.getBoundingClientRect();
	const parts = [...sheet.children].filter((part) => part.offsetHeight);
	const inside = [...parts, ...sheet.querySelectorAll("li, label")].map((part) => part.getBoundingClientRect());
	const room = (part) => {
		const content = new Range();
		content.selectNodeContents(part);
		return part.offsetHeight - content.getBoundingClientRect().height;
	};
	return [
		(box.left < 0 || box.top < 0 || box.right > innerWidth || box.bottom > innerHeight) && "it is not in the window",
		box.bottom - Math.max(...inside.map((part) => part.bottom)) > 24 && "it has room at its end",
		parts.some((part) => room(part) > 24) && "its lines are stretched",
	].filter(Boolean);
})(` + openMenu + `)`

// checkMenu looks at the menu that is open, and closes it.
func (j *engineJourney) checkMenu(name string) {
	j.t.Helper()
	j.Await("the menu "+name+" fits", menuFaults, "")
	j.picture("menu-" + name)

	j.Type(webdriver.Escape)
	j.Await("the menu "+name+" is closed", openMenu, "null")
}

func (j *engineJourney) openListMenus() {
	j.openList()
	for _, menu := range [][2]string{
		{"more", "#more summary"},
		{"status", "#status"},
		{"time", ".bar > .range:has(.presets) summary"},
		{"export", ".files summary"},
		{"list", "#list-menu summary"},
	} {
		j.Click(menu[1], "")
		j.checkMenu(menu[0])
	}

	for _, sheet := range []string{"help", "display"} {
		j.Click("#more summary", "")
		j.Click("#more [popovertarget="+sheet+"]", "")
		j.checkMenu(sheet)
	}

	j.Click("#q", "")
	j.Type("x-")
	j.checkMenu("completion")
}

func (j *engineJourney) openMessageMenus() {
	j.openNewest()
	j.Click("#message-menu summary", "")
	j.checkMenu("message")
	j.Click(".downloads summary", "")
	j.checkMenu("downloads")

	j.clickTool(headerRow("amount"), "summary")
	j.PointAt(".brand", "") // the menu stays without the pointer
	j.PointAt(headerRow("amount")+".copypath", "")
	j.checkMenu("header")
}

func (j *engineJourney) download() {
	j.openNewest()
	j.Click(".downloads summary", "")
	j.Click(".downloads .sheet a", "body")

	saved := func() string {
		files, _ := filepath.Glob(filepath.Join(j.Downloads, "*body*"))
		if len(files) != 1 {
			return fmt.Sprint("the files ", files)
		}
		content, _ := os.ReadFile(files[0]) // it may be renamed meanwhile
		return string(content)
	}
	eventually.Equal(j.t, hangTimeout, "the body is saved", saved, j.sent[len(j.sent)-1].body)
}

func (j *engineJourney) chooseDarkTheme() {
	j.openList()
	j.Click("#more summary", "")
	j.Click("#more [popovertarget=display]", "")
	j.Click("#display label", "Dark")
	j.Type(webdriver.Escape)
	j.Await("the page is dark", `getComputedStyle($("html")).backgroundColor`, "rgb(13, 17, 23)")
	j.picture("dark-list")

	j.openNewest()
	j.picture("dark-message")
}

func (j *engineJourney) deleteChosenRow() {
	j.Open(j.site + "/?before=11") // these were in the queue at the start
	j.Click(`#rows tr[data-seq="10"] .pick input`, "")
	j.Click("#choice summary", "Move")
	j.checkMenu("move")

	j.Click("#choice [value=delete]", "")
	j.Click("#step [name=count]", "")
	j.Type("1")
	j.Click("#step [value=confirm]", "Delete 1")
	j.Await("the action has ended", `$("main").innerText.includes("1 message deleted")`, true)
	j.broker.untilWaiting(j.t, "orders", len(j.sent)-1)
}
