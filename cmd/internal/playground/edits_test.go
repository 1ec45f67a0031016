package playground

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/browser"
)

const (
	partitionsControl = `[name="topics.orders.partitions"]`
	rateControl       = `[name="producers.app.rate"]`
)

// An unreliableServer serves the page, but can break off its runs or leave them unanswered.
type unreliableServer struct {
	*Server
	isBroken, isSilent atomic.Bool
}

func (s *unreliableServer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	switch isRun := strings.HasSuffix(r.URL.Path, "/run"); {
	case isRun && s.isBroken.Load():
		panic(http.ErrAbortHandler)
	case isRun && s.isSilent.Load():
		_, _ = io.Copy(io.Discard, r.Body) // The server notices a closed connection only after the body.
		<-r.Context().Done()
	default:
		s.Server.ServeHTTP(w, r)
	}
}

// The steps share one browser, because starting it takes longer than they do.
func TestNoEditIsLost(t *testing.T) {
	page := browser.New(t)
	page.ExpectedError = "net::ERR_"
	config := testConfig()
	config.Source = []byte(strings.Replace(healthyScenario, "objectives:", "#", 1)) // No fix is searched.
	s := &unreliableServer{Server: New(config)}
	server := httptest.NewServer(s)
	t.Cleanup(func() {
		server.CloseClientConnections()
		server.Close()
	})

	u := user{Page: page, t: t}
	for _, step := range []func(*unreliableServer){
		u.downloadWithoutServer, u.reloadWithoutServer, u.undoBeforeTheAnswer, u.undoAfterRejection,
		u.correctFaultTime, u.typeWhileControlsChange,
	} {
		u.Open(s.URL(server.Listener.Addr()))
		u.waitForRun()
		step(s)
	}
}

func (u user) change(control, value string) {
	u.Fill(control, value)
	u.Press("Enter")
}

func (u user) waitForValue(control, value string) {
	u.t.Helper()
	u.WaitUntil(fmt.Sprintf("%s.value === %q", u.WaitFor(control), value))
}

func (u user) waitForYAML(text string) {
	u.t.Helper()
	u.waitForRun()
	u.WaitUntil(fmt.Sprintf("yaml.value.includes(%q)", text))
}

func (u user) downloadWithoutServer(s *unreliableServer) {
	s.isBroken.Store(true)
	u.change(partitionsControl, "7")
	u.expectText("#error:not([hidden])", "Cannot reach")
	u.Click("#show-downloads")
	const change = "topics.orders.partitions=7"
	u.expectText("#download-waiting:not([hidden])", change)
	if text, err := os.ReadFile(
		u.Download("#download-yaml", "shop-edited.yaml"),
	); !strings.Contains(
		string(text),
		change,
	) {
		u.t.Errorf("the download lacks the change (error: %v):\n%s", err, text)
	}
	u.Press("Escape")

	s.isBroken.Store(false)
	u.Click("#retry")
	u.waitForYAML("partitions: 7")
	u.WaitFor("#download-waiting[hidden]")
}

func (u user) reloadWithoutServer(s *unreliableServer) {
	s.isBroken.Store(true)
	u.change(partitionsControl, "7")
	u.Click("#show-yaml")
	u.Fill("#yaml", string(s.config.Source)+"description: typed offline\n")
	u.Reload()
	u.WaitUntil(`yaml.value.includes("typed offline") && !location.hash.includes("offline")`) // It may be a password.

	u.WaitFor("[data-status=stopped]")
	s.isBroken.Store(false)
	u.Click("#retry")
	u.waitForYAML("partitions: 7")
	u.waitForYAML("typed offline")
}

func (u user) undoBeforeTheAnswer(s *unreliableServer) {
	u.change(partitionsControl, "7")
	u.waitForYAML("partitions: 7")

	s.isSilent.Store(true)
	u.change(rateControl, "10/s")
	u.change(partitionsControl, "8")
	u.Click("#undo")
	u.waitForValue(partitionsControl, "7")
	u.waitForValue(rateControl, "10/s")

	s.isSilent.Store(false)
	u.Click("#undo")
	u.waitForValue(rateControl, "20/s")
	u.waitForYAML("partitions: 7")
}

func (u user) undoAfterRejection(*unreliableServer) {
	u.change(partitionsControl, "7")
	u.waitForYAML("partitions: 7")
	u.change(rateControl, "fast")
	u.expectText("#controls [role=alert]", "Not applied")
	u.Click("#undo")
	u.waitForYAML("partitions: 3")
	u.WaitFor("#undo:disabled")
}

func (u user) correctFaultTime(*unreliableServer) {
	u.Click(`[data-target="broker 2"]`)
	u.Click("[value=broker_stop]")
	u.Fill("#fault-duration", "4 s")
	u.change("#fault-at", "5")
	u.expectText("#fault-dialog[open] #fault-problem:not([hidden])", "unit")
	u.Screenshot("playground-rejected-fault")

	u.change("#fault-at", "5 s")
	u.WaitFor("#fault-dialog:not([open])")
	u.expectText(".fault", "stop: broker 2")
	u.waitForValue(`[name="faults.0.duration"]`, "4 s")
}

// An autoscaler adds controls, while the user has moved on to another field.
func (u user) typeWhileControlsChange(s *unreliableServer) {
	s.isSilent.Store(true)
	u.Eval(u.WaitFor(`[name="consumers.billing.autoscaler"]`)+".focus()", nil)
	u.Press("ArrowDown")
	u.Fill(rateControl, "1")
	s.isSilent.Store(false)
	u.Eval("retry.click()", nil)
	u.waitForYAML("keda")

	u.Press("5")
	u.waitForValue(rateControl, "15")
	u.Call("Input.insertText", map[string]any{"text": "/s"}, nil)
	u.Press("Enter")
	u.waitForYAML("rate: 15/s")
	u.WaitFor(`[name="consumers.billing.autoscaler.max"]`)
}

func TestMissingPreviousResultIsNotReplacedByAnOlderOne(t *testing.T) {
	s := New(testConfig())
	older := post(t, s, request{Text: healthyScenario}).Result.ID
	r := request{Text: healthyScenario, Edits: []edit{setEdit("topics.orders.partitions", "2")}}

	r.Previous = []string{"evicted", older}
	if got := post(t, s, r); got.Result.Previous != "" || !strings.Contains(got.Details, "no longer available") {
		t.Errorf("the result is compared with %q, and the page does not report the missing one", got.Result.Previous)
	}
	r.Previous = []string{older}
	if got := post(t, s, r).Result.Previous; got != older {
		t.Errorf("the result is compared with %q, want %q", got, older)
	}
}
