package browser

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"time"
)

// Open loads a URL from scratch, even if only its fragment differs from the current one.
func (p *Page) Open(url string) {
	p.t.Helper()
	for _, target := range []string{"about:blank", url} {
		p.load("Page.navigate", params{"url": target})
	}
}

// Reload loads the current page again, as the user does.
func (p *Page) Reload() {
	p.t.Helper()
	p.load("Page.reload", params{})
}

func (p *Page) load(method string, arguments params) {
	p.t.Helper()
	p.isLoaded = false
	p.Call(method, arguments, nil)
	for !p.isLoaded {
		p.receive()
	}
}

// Eval evaluates a JavaScript expression, awaits it, and decodes its value into result, which may
// be nil.
func (p *Page) Eval(expression string, result any) {
	p.t.Helper()
	var reply struct {
		Result           struct{ Value json.RawMessage }
		ExceptionDetails json.RawMessage
	}
	p.Call("Runtime.evaluate", params{"expression": expression, "awaitPromise": true, "returnByValue": true}, &reply)
	if reply.ExceptionDetails != nil {
		p.t.Fatalf("%s: %s", expression, reply.ExceptionDetails)
	}
	if result != nil {
		p.check(json.Unmarshal(reply.Result.Value, result))
	}
}

// WaitUntil waits until a JavaScript expression is truthy.
func (p *Page) WaitUntil(expression string) {
	p.t.Helper()
	p.poll(expression, func() (isTrue bool) {
		p.Eval("Boolean("+expression+")", &isTrue)
		return isTrue
	})
}

func (p *Page) poll(description string, isDone func() bool) {
	p.t.Helper()
	for start := time.Now(); !isDone(); time.Sleep(50 * time.Millisecond) {
		if time.Since(start) > timeout || p.t.Failed() {
			var text string
			p.Eval("document.body.innerText", &text)
			p.t.Fatalf("gave up waiting for %s; the page shows:\n%.3000s", description, text)
		}
	}
}

// WaitFor waits until an element matches a CSS selector, and returns a JavaScript expression for it.
func (p *Page) WaitFor(selector string) string {
	p.t.Helper()
	element := fmt.Sprintf("document.querySelector(%q)", selector)
	p.WaitUntil(element)
	return element
}

// Text returns the visible text of an element, with ordinary spaces.
func (p *Page) Text(selector string) (text string) {
	p.t.Helper()
	p.Eval(p.WaitFor(selector)+`.innerText.replaceAll("\u00a0", " ")`, &text)
	return text
}

// Click scrolls an element into view and clicks its centre with the mouse. It clicks again if the click missed because
// the page moved the element meanwhile.
func (p *Page) Click(selector string) {
	p.t.Helper()
	p.poll("a click on "+selector, func() (isDone bool) {
		var box struct{ X, Y, Width, Height float64 }
		p.Eval(`(e => {
			e.scrollIntoView({block: "center", behavior: "instant"});
			const box = e.getBoundingClientRect().toJSON();
			window.hasMissedClick = () => JSON.stringify(e.getBoundingClientRect()) !== JSON.stringify(box);
			e.addEventListener("click", () => delete window.hasMissedClick, {once: true, capture: true});
			return box;
		})(`+p.WaitFor(selector)+")", &box)
		if box.Width == 0 {
			p.t.Fatalf("cannot click %s, because it is hidden", selector)
		}
		for _, kind := range []string{"mousePressed", "mouseReleased"} {
			p.Call("Input.dispatchMouseEvent", params{
				"type": kind, "x": box.X + box.Width/2, "y": box.Y + box.Height/2, "button": "left", "clickCount": 1,
			}, nil)
		}
		p.Eval("!window.hasMissedClick?.()", &isDone)
		return isDone
	})
}

// Fill replaces the text of an input field, and leaves the focus there.
func (p *Page) Fill(selector, text string) {
	p.t.Helper()
	p.Eval("(e => (e.focus(), e.select()))("+p.WaitFor(selector)+")", nil)
	p.Call("Input.insertText", params{"text": text}, nil)
}

// Press presses a key, named as in KeyboardEvent.key.
func (p *Page) Press(key string) {
	p.t.Helper()
	code := map[string]int{
		"Tab":        9,
		"Enter":      13,
		"Escape":     27,
		" ":          32,
		"End":        35,
		"Home":       36,
		"ArrowLeft":  37,
		"ArrowUp":    38,
		"ArrowRight": 39,
		"ArrowDown":  40,
	}[key]
	text := map[string]string{"Enter": "\r"}[key]
	if len(key) == 1 {
		text = key
	}
	p.Call("Input.dispatchKeyEvent", params{"type": "keyDown", "key": key, "windowsVirtualKeyCode": code, "text": text},
		nil)
	p.Call("Input.dispatchKeyEvent", params{"type": "keyUp", "key": key, "windowsVirtualKeyCode": code}, nil)
}

// Download clicks an element and returns the path of the file that it downloads under the given name.
func (p *Page) Download(selector, name string) string {
	p.t.Helper()
	path := filepath.Join(p.t.TempDir(), name)
	p.Call("Page.setDownloadBehavior", params{"behavior": "allow", "downloadPath": filepath.Dir(path)}, nil)
	p.Click(selector)
	p.poll("the download of "+name, func() bool {
		info, err := os.Stat(path)
		return err == nil && info.Size() > 0
	})
	return path
}

// Resize sets the size of the viewport in CSS pixels.
func (p *Page) Resize(width, height int) {
	p.t.Helper()
	p.Call("Emulation.setDeviceMetricsOverride",
		params{"width": width, "height": height, "deviceScaleFactor": 1, "mobile": false}, nil)
}

// SetColorScheme selects "light" or "dark" mode.
func (p *Page) SetColorScheme(scheme string) {
	p.t.Helper()
	p.Call("Emulation.setEmulatedMedia",
		params{"features": []params{{"name": "prefers-color-scheme", "value": scheme}}}, nil)
}

// Screenshot saves the viewport as NAME.png in the directory $PAGES. It does nothing if PAGES is unset.
func (p *Page) Screenshot(name string) {
	p.t.Helper()
	if dir := os.Getenv("PAGES"); dir != "" {
		p.SaveScreenshot(filepath.Join(dir, name+".png"))
	}
}

// SaveScreenshot writes the viewport to a PNG file.
func (p *Page) SaveScreenshot(path string) {
	p.t.Helper()
	var image struct{ Data []byte }
	p.Call("Page.captureScreenshot", params{}, &image)
	p.check(os.WriteFile(path, image.Data, 0o644))
}
