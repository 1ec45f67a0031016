package playground

import (
	"bytes"
	"context"
	"fmt"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim"
	"github.com/kafkasim/kafkasim/internal/testsupport/browser"
	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A user operates the playground in Chromium.
type user struct {
	*browser.Page
	t        *testing.T
	messages *golden.Messages
}

// The steps share one browser, because starting it takes longer than most of them.
func TestPlaygroundInBrowser(t *testing.T) {
	browser.Require(t)
	config := testConfig()
	config.Simulate = func(ctx context.Context, spec *scenario.Spec, o models.Options) (*result.Set, error) {
		if spec.Replications == 99 { // This run lasts until it is cancelled.
			o.Progress(33, 99)
			<-ctx.Done()
		}
		return models.Simulate(ctx, spec, o)
	}
	s := New(config)
	server := httptest.NewServer(s)
	t.Cleanup(server.Close)
	u := user{browser.New(t), t, golden.NewMessages(t)}
	u.Open(s.URL(server.Listener.Addr()))
	u.breakBroker()
	u.reproduceDownload()
	u.stepAndRestoreAddress()
	u.fixLoss()
	u.makeMistakes()
	u.cancelRun()
	u.openFileWithMarkup()
	u.openManifest()
	u.breakBrokerInLongRun()
	u.takeTour(newCatalog(&config).Lessons)
	u.changeScenarioInLesson()
}

func (u user) waitForRun() {
	u.t.Helper()
	u.WaitFor(`[data-status=done]`)
}

func (u user) expectText(selector, want string) {
	u.t.Helper()
	if got := u.Text(selector); !strings.Contains(got, want) {
		u.t.Fatalf("%s shows %q, want %q", selector, got, want)
	}
}

// checkMessage compares the text of an element with the golden file.
func (u user) checkMessage(selector string) {
	u.t.Helper()
	u.messages.Check(u.t, selector, u.Text(selector))
}

// checkLayout checks that a view fits a phone and a desktop. With PAGES=DIR it saves screenshots.
func (u user) checkLayout(view string) {
	u.t.Helper()
	for _, width := range []int{400, 1280} {
		u.Resize(width, 900)
		u.WaitUntil(fmt.Sprintf("sidebar.open === (lesson.hidden && %t)", width == 1280))
		if view == "controls" || view == "yaml" {
			u.Eval("sidebar.open = true", nil)
		}
		var layout browser.Layout
		u.Eval("scrollTo(0, 0), "+browser.InspectLayout, &layout)
		for _, problem := range layout.Found {
			u.t.Errorf("%s at %d px: %s", view, width, problem)
		}
		for _, scheme := range []string{"dark", "light"} {
			if os.Getenv("PAGES") != "" {
				u.SetColorScheme(scheme)
				u.Screenshot(fmt.Sprintf("playground-%s-%d-%s", view, width, scheme))
			}
		}
	}
}

func (u user) breakBroker() {
	u.waitForRun()
	u.WaitFor(".verdict.good")
	u.Click(`[data-target="broker 1"]`)
	u.Press("ArrowDown") // Freeze
	u.checkLayout("fault")
	u.Click("#add-fault")
	u.waitForRun()
	u.checkMessage(".verdict.bad h1")
	u.expectText(".fault", "pause: broker 1")
	u.Eval("scrollTo(0, 0)", nil)
	u.expect(`isSeen(".verdict, #fix, .replay-broker")`)
	u.WaitUntil(u.WaitFor(".replay") + ".dataset.time > 6.5") // It plays from a second before the fault.
	u.Click("[data-action=previous]")
}

func (u user) reproduceDownload() {
	u.Click("#show-downloads")
	u.checkLayout("download")
	spec, err := kafkasim.Load(u.Download("#download-yaml", "shop-edited.yaml"))
	if err != nil {
		u.t.Fatal(err)
	}
	var want bytes.Buffer
	if set, err := kafkasim.Run(u.t.Context(), spec, kafkasim.Options{}); err != nil || set.WriteJSON(&want) != nil {
		u.t.Fatal(err)
	}
	if got, err := os.ReadFile(u.Download("#download-json", "shop-edited.json")); !bytes.Equal(got, want.Bytes()) {
		u.t.Fatalf("the downloaded scenario does not reproduce the page's result (error: %v)", err)
	}
	u.Press("Escape")
}

func (u user) stepAndRestoreAddress() {
	const lost = `document.querySelector(".replay-lost").dataset.count`
	u.WaitUntil(`(document.querySelector("[data-action=next]").click(), ` + lost + " > 0)")
	u.WaitUntil(`location.hash.includes("time=" + document.querySelector(".replay").dataset.time + "&")`)
	var address string
	u.Eval("location.href", &address)
	u.Open(address)
	u.waitForRun()
	u.WaitUntil(lost + " > 0")
	u.expectText(".overview", "0 → ")
	u.checkLayout("result")
}

func (u user) fixLoss() {
	acks := u.WaitFor(`[name="producers.app.config.acks"]`)
	u.Eval(acks+".focus()", nil)
	u.Press("ArrowDown")
	u.waitForRun()
	u.checkMessage(".verdict.good h1")
	u.WaitFor(`.replay-lost[data-count="0"]`)
	u.expectText(".overview", " → 0")
	u.expectText("#comparison", "acks: 1 → all")

	u.Click("#undo")
	u.WaitUntil(acks + `.value === "1"`)
	u.waitForRun()
	u.Click("#apply-fix")
	u.WaitFor(".verdict.good")
	u.WaitUntil(acks + `.value === "all"`)
}

func (u user) makeMistakes() {
	u.Fill(`[name="topics.orders.replication_factor"]`, "9")
	u.Press("Enter")
	u.checkMessage("#controls [role=alert]")
	u.waitForRun()
	u.checkLayout("controls")

	u.Click("#show-yaml")
	u.Fill("#yaml", strings.Replace(healthyScenario, "partitions", "partitons", 1))
	u.checkMessage("#problems button")
	u.expectText("#lines .invalid", "partitons")
	u.checkLayout("yaml")
}

func (u user) cancelRun() {
	u.Fill("#yaml", strings.Replace(healthyScenario, "runs: 2", "runs: 99", 1))
	u.WaitFor("#progress[value]")
	u.checkMessage("[data-status=running] #status")
	u.checkLayout("progress")
	u.Click("#cancel")
	u.checkMessage("[data-status=stopped] #status")
	u.Click("#show-controls")
}

func (u user) openFile(name, text string) {
	path := filepath.Join(u.t.TempDir(), name)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		u.t.Fatal(err)
	}
	var input struct{ Result struct{ ObjectID string } }
	u.Call("Runtime.evaluate", map[string]any{"expression": u.WaitFor("#file")}, &input)
	u.Call("DOM.setFileInputFiles", map[string]any{"objectId": input.Result.ObjectID, "files": []string{path}}, nil)
	u.WaitUntil(`!file.value`) // The page clears the input once it has the scenario.
}

func (u user) openFileWithMarkup() {
	const markup = "<s id=markup>"
	u.openFile("markup.yaml", strings.Replace(healthyScenario, "billing", markup, 1)+"description: "+markup)
	u.waitForRun()
	u.Click(".replay-consumer")
	u.Press("Enter")
	u.waitForRun()
	for _, selector := range []string{"#summary", ".fault", "#player", "#report"} {
		u.expectText(selector, markup)
	}
	u.Click(".fault .close")
	u.WaitUntil(`!document.querySelector("#markup, .fault")`)
}

func (u user) openManifest() {
	u.openFile("kafka.yaml", manifest)
	u.expectText("#notes", "Imported kafka.yaml")
	u.WaitFor(`#result:not(.stale) [data-target="broker 4"]`)
}

// A fault in a day is played in its close-up.
func (u user) breakBrokerInLongRun() {
	u.openFile("day.yaml", strings.Replace(healthyScenario, "30 s", "24 h", 1)+"description: A day\n")
	u.WaitUntil(`summary.textContent.includes("A day")`)
	u.Click(`[data-target="broker 2"]`)
	u.Click("#add-fault")
	u.WaitFor("[data-action=scene]:last-child[aria-pressed=true]")
	u.WaitFor("[data-playing=true]")
	u.WaitFor(`[data-target="broker 2"]:not([data-state=up])`)
}
