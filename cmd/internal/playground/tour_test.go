package playground

import (
	"encoding/json"
	"fmt"
	"strings"
)

// keyEvents returns, for each step of a lesson, a JavaScript condition that holds in the replay at its key event.
// These are the claims of the explanations. count(SELECTOR) counts elements, and value(SERIES) reads the timeline.
func keyEvents(lessonName string) []string {
	const resumedWithoutLoss = `value("lost") === 0 && count(".replay-producer[data-state=up]") && latest.includes("stall")`
	const takenOver = `count(".replay-consumer[data-state=down]") && latest.includes("rebalancing") &&
		!player.innerText.includes("idle")`
	return map[string][]string{
		"one-record": {
			`value("buffered") === 1 && value("lag") === 0 && count(".replay-broker [data-role=leader]") === 1`,
			`value("buffered") === 0 && value("lag") === 1 && value("replicas") === 0`,
			`value("buffered") === 0 && value("lag") === 0 && time < 1.5`,
		},
		"acks": {
			`value("lost") > 0 && !count("[data-target='broker 1'] [data-role=leader]") && time < 19`,
			resumedWithoutLoss,
		},
		"unclean-election": {
			`value("lost") > 0 && count("[data-target='broker 2'] [data-role=leader]") && time < 45`,
			resumedWithoutLoss + " && time > 45",
		},
		"zone-outage": {
			`value("replicas") === 2 && player.innerText.includes("waits for min ISR")`,
			resumedWithoutLoss + " && time < 55",
		},
		// The last heartbeat is up to 3 s early.
		"consumer-crash": {takenOver + " && time > 48 && time < 58", takenOver + " && time > 13 && time < 23"},
		"idle-consumers": {
			`value("lag") > 100`,
			`value("lag") > 100 && player.innerText.match(/idle/g).length === 4`,
			`value("lag") === 0`,
		},
		"scaling-on-lag": {
			`value("consumers") < 4 && time < 600`,
			`time > 3000 && time < 3600`,
			`count(".replay-consumer[data-state=up]") === 6 && time === 3600`,
		},
	}[lessonName]
}

// expect evaluates a condition like those of keyEvents. isSeen(SELECTOR) reports whether the centre of an element
// is in the window and uncovered.
func (u user) expect(condition string) {
	u.t.Helper()
	var isTrue bool
	u.Eval(`{
		const count = (selector) => [...document.querySelectorAll(selector)].filter((e) => e.checkVisibility()).length;
		const value = (series) => Number(document.querySelector("[data-series=" + series + "] .replay-value").textContent.replaceAll(",", ""));
		const time = Number(document.querySelector(".replay").dataset.time), latest = document.querySelector(".replay-latest").textContent;
		const isSeen = (selector) => [...document.querySelectorAll(selector)].every((e) => {
			const {x, y, width, height} = e.getBoundingClientRect();
			return e.contains(document.elementFromPoint(x + width / 2, y + height / 2));
		});
		Boolean(`+condition+`)
	}`, &isTrue)
	if !isTrue {
		u.t.Fatalf("%s is false; the page shows:\n%.2500s", condition, u.Text("body"))
	}
}

// takeTour goes through every step, on a desktop and a phone in turn.
func (u user) takeTour(lessons []lesson) {
	u.Click("#show-tour")
	u.checkLayout("tour")
	u.Click("#lessons button")
	for n, l := range lessons {
		var steps []struct {
			Correct           int
			Show, Explanation string
		}
		if err := json.Unmarshal(l.Steps, &steps); err != nil || len(steps) != len(keyEvents(l.Name)) {
			u.t.Fatalf("%s needs a key event for each step (error: %v)", l.Name, err)
		}
		for i, step := range steps {
			u.Resize([]int{1280, 400}[n%2], 800)
			u.WaitFor(fmt.Sprintf("[data-lesson=%s][data-phase=ask] #result:not(.stale) .replay", l.Name))
			u.expect(
				`!count(".verdict, #fix, #time-bars, #report, #lesson-verdict, .replay-list, [data-future], [data-playing=true]")`,
			)
			if strings.Contains(u.Text("#lesson"), step.Explanation) {
				u.t.Fatalf("%s explains before it asks", l.Name)
			}
			u.Click(fmt.Sprint("#choice-", step.Correct))
			if n > 0 { // The first lesson plays until it pauses by itself.
				u.WaitFor("[data-playing=true]")
				u.expect(`!count(".verdict, #lesson-verdict")`)
				u.Click("#lesson-skip")
			}
			u.WaitFor("#lesson .correct")
			u.expectText("#lesson", step.Explanation)
			u.expect(keyEvents(l.Name)[i])
			u.expect(
				fmt.Sprintf(
					`count("[data-playing=false]") && count(%[1]q) && isSeen(%[1]q) && isSeen("#lesson-question, #lesson-next")`,
					step.Show,
				),
			)
			u.Screenshot(fmt.Sprintf("playground-%s-%d", l.Name, i+1))
			if i == len(steps)-1 {
				u.expect(`count(".verdict") && count("#lesson-verdict")`)
			}
			if n+i == 0 {
				u.readDefinitions()
			}
			u.Click("#lesson-next")
		}
	}
	u.WaitFor("#lesson[hidden]")
}

func (u user) readDefinitions() {
	u.Press("Tab") // The card has the focus, so this selects its first term.
	u.expectText("#definition", "Buffer: ")
	u.Press("Escape")
	u.WaitFor("#definition[hidden]")
	var box struct{ X, Y float64 }
	u.Eval(u.WaitFor(".replay-legend .term")+".getBoundingClientRect().toJSON()", &box)
	u.Call("Input.dispatchMouseEvent", map[string]any{"type": "mouseMoved", "x": box.X + 5, "y": box.Y + 5}, nil)
	u.WaitUntil(`!definition.hidden && definition.textContent.startsWith("Leader: ")`)
	u.Click(".replay-title .term:last-of-type")
	u.expectText("#definition", "Producer: ")
	u.Press("Escape")
}

func (u user) changeScenarioInLesson() {
	u.Click("#show-tour")
	u.Click("#lessons [value=acks]")
	u.WaitFor("[data-lesson=acks] #result:not(.stale) .replay")
	u.Click("#choice-1")
	u.Click("#lesson-skip")
	u.checkMessage("#lesson .answer")
	u.checkLayout("lesson")
	u.Click("#sidebar summary")
	u.Fill(`[name="topics.orders.partitions"]`, "2")
	u.Press("Enter")
	u.WaitFor("#lesson-restart")
	u.Click("#undo")
	u.WaitFor("#lesson .answer")
}
