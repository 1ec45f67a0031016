// Package browser drives headless Chromium from tests. It speaks the Chrome DevTools Protocol over
// a pipe, so it needs no open port and no dependency.
package browser

import (
	"bufio"
	"encoding/json"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"
)

// timeout bounds every wait. It is generous because tests share the machine.
const timeout = 3 * time.Minute

// Require returns the path of Chromium. If it is not installed, the test is skipped.
func Require(t *testing.T) string {
	t.Helper()
	path, err := exec.LookPath("chromium")
	if err != nil {
		t.Skip("chromium is not installed")
	}
	return path
}

// A Page is a browser tab. Its methods end the test on failure, so they must be called from the
// test's goroutine. An uncaught exception or an error in the console also fails the test.
type Page struct {
	ExpectedError string // if not empty, an error in the console that contains it is ignored

	t        *testing.T
	commands *os.File
	replies  *os.File
	reader   *bufio.Reader
	session  string
	lastID   int
	isLoaded bool
}

type params = map[string]any

// New starts Chromium with an empty tab of 1280 by 900 pixels, and stops it when the test ends.
func New(t *testing.T) *Page {
	t.Helper()
	path := Require(t)
	p := &Page{t: t}
	//nolint:usetesting // t.TempDir fails the test if a child process still writes there
	profile, err := os.MkdirTemp("", "chromium")
	p.check(err)
	cmd := exec.Command(path, "--headless", "--disable-gpu", "--disable-quic", "--no-first-run",
		"--disable-background-networking",
		"--disable-component-update", "--disable-sync", "--hide-scrollbars", "--no-startup-window",
		"--remote-debugging-pipe", "--user-data-dir="+profile)
	if os.Geteuid() == 0 { // Chromium's sandbox does not start as root.
		cmd.Args = append(cmd.Args, "--no-sandbox")
	}
	cmd.ExtraFiles = make([]*os.File, 2) // Chromium reads descriptor 3 and writes descriptor 4.
	cmd.ExtraFiles[0], p.commands, err = os.Pipe()
	p.check(err)
	p.replies, cmd.ExtraFiles[1], err = os.Pipe()
	p.check(err)
	p.check(cmd.Start())
	t.Cleanup(func() {
		// Chromium exits when the pipe closes.
		_ = p.commands.Close()
		_ = p.replies.Close()
		defer time.AfterFunc(10*time.Second, func() { _ = cmd.Process.Kill() }).Stop()
		_ = cmd.Wait()
		_ = os.RemoveAll(profile)
	})
	for _, f := range cmd.ExtraFiles {
		p.check(f.Close())
	}
	p.reader = bufio.NewReader(p.replies)
	var tab struct{ TargetID, SessionID string }
	p.Call("Target.createTarget", params{"url": "about:blank"}, &tab)
	p.Call("Target.attachToTarget", params{"targetId": tab.TargetID, "flatten": true}, &tab)
	p.session = tab.SessionID
	for _, domain := range []string{"Page", "Runtime", "Log"} {
		p.Call(domain+".enable", params{}, nil)
	}
	p.Resize(1280, 900)
	return p
}

// A message is a reply, or an event if it has a method.
type message struct {
	ID                    int
	Method                string
	Params, Result, Error json.RawMessage
}

// Call sends a DevTools command and decodes its reply into result, which may be nil.
func (p *Page) Call(method string, arguments map[string]any, result any) {
	p.t.Helper()
	p.lastID++
	command := params{"id": p.lastID, "method": method, "params": arguments}
	if p.session != "" {
		command["sessionId"] = p.session
	}
	text, err := json.Marshal(command)
	p.check(err)
	_, err = p.commands.Write(append(text, 0))
	p.check(err)
	reply := p.receive()
	for reply.ID != p.lastID {
		reply = p.receive()
	}
	if reply.Error != nil {
		p.t.Fatalf("%s: %s", method, reply.Error)
	}
	if result != nil {
		p.check(json.Unmarshal(reply.Result, result))
	}
}

func (p *Page) receive() (m message) {
	p.t.Helper()
	p.check(p.replies.SetReadDeadline(time.Now().Add(timeout)))
	text, err := p.reader.ReadBytes(0)
	p.check(err)
	p.check(json.Unmarshal(text[:len(text)-1], &m))
	switch details := string(m.Params); {
	case m.Method == "Page.loadEventFired":
		p.isLoaded = true
	case p.ExpectedError != "" && strings.Contains(details, p.ExpectedError):
	case m.Method == "Runtime.exceptionThrown",
		m.Method == "Runtime.consoleAPICalled" && strings.Contains(details, `"type":"error"`),
		m.Method == "Log.entryAdded" && strings.Contains(details, `"level":"error"`):
		p.t.Errorf("error in the browser's console: %.800s", details)
	}
	return m
}

func (p *Page) check(err error) {
	p.t.Helper()
	if err != nil {
		p.t.Fatalf("chromium: %v", err)
	}
}
