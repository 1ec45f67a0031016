package playground

import (
	"encoding/json"
	"net/http"
	"sync"

	"github.com/kafkasim/kafkasim/models/result/playback"
	"github.com/kafkasim/kafkasim/scenarios/formats/rewrite"
)

// A request is the body of POST /run. web/types.js declares the same types for the page.
type request struct {
	Text     string
	Edits    []edit
	Previous []string // IDs of the results that the page showed last, newest first
}

// An edit is one change to the scenario. Its parts apply in order, and only if the result is valid.
type edit struct {
	Set      []override     `json:"set,omitempty"`
	Remove   string         `json:"remove,omitempty"` // a --set path
	AddFault *rewrite.Fault `json:"addFault,omitempty"`
}

func setEdit(path, value string) edit { return edit{Set: []override{{path, value}}} }

// An event is one line of the response. A run sends Scenario, Progress, Result, Details and Done, in
// that order, and ends early with Error or with a Scenario that has problems.
type event struct {
	Scenario *scenarioView `json:"scenario,omitempty"`
	Progress *progress     `json:"progress,omitempty"`
	Result   *resultView   `json:"result,omitempty"`
	Details  string        `json:"details,omitempty"` // HTML
	Done     *doneView     `json:"done,omitempty"`
	Error    string        `json:"error,omitempty"`
}

type scenarioView struct {
	Text      string    `json:"text"`      // with the edits applied and secrets redacted
	Rejection string    `json:"rejection"` // why an edit was not applied
	Problems  []problem `json:"problems,omitempty"`
	Name      string    `json:"name"`
	Duration  float64   `json:"duration"` // seconds
	Panels    []panel   `json:"panels,omitempty"`
}

type problem struct {
	Line    int    `json:"line"` // 0 if the problem has no line in the scenario
	Message string `json:"message"`
}

type progress struct {
	Label string `json:"label"`
	Done  int    `json:"done"`
	Total int    `json:"total"` // 0 if unknown
}

type resultView struct {
	ID       string           `json:"id"`
	Previous string           `json:"previous"` // ID of the result that it is compared with, or ""
	Summary  string           `json:"summary"`  // HTML
	Replay   *playback.Replay `json:"replay"`
}

type doneView struct {
	Summary string   `json:"summary"` // HTML; the root cause can refine the verdict
	Fix     *fixView `json:"fix"`
}

type fixView struct {
	Description string     `json:"description"` // HTML
	Set         []override `json:"set"`
}

type override struct {
	Path  string `json:"path"`
	Value string `json:"value"`
}

// A stream writes events as lines of JSON. It is safe for concurrent use.
type stream struct {
	mutex  sync.Mutex
	writer http.ResponseWriter
}

// send ignores write errors, because a closed connection also cancels the request's context.
func (s *stream) send(e event) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	_ = json.NewEncoder(s.writer).Encode(e)
	_ = http.NewResponseController(s.writer).Flush()
}

// sendProgress sends at most about a hundred updates per task.
func (s *stream) sendProgress(label string, done, total int) {
	if done%(1+total/100) == 0 {
		s.send(event{Progress: &progress{label, done, total}})
	}
}
