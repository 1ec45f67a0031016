// Package evidence reports what the stored measurements in reports/studies/accuracy show about each model: which
// faults, clients and features were compared with real Kafka, and by how much real Kafka exceeded the predictions.
//
// A test derives measured.json and margins.json from those measurements, and fails if they are out of date. After you
// store a series, run `make golden`. A new feature needs a line in uses.go.
package evidence

import (
	_ "embed"
	"encoding/json"
	"sync"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

//go:embed measured.json
var measuredJSON []byte

// storedCoverage is what the stored measurements cover. Every rerun of a search reads it.
var storedCoverage = sync.OnceValue(func() map[string]coverage { return decodeByModel[coverage](measuredJSON) })

func decodeByModel[T any](text []byte) (byModel map[string]T) {
	if err := json.Unmarshal(text, &byModel); err != nil {
		panic("evidence: " + err.Error())
	}
	return byModel
}

// A coverage holds the range of severities for each use.key.
type coverage map[string]severityRange

// A severityRange is in the base unit of its kind. It is 0 to 0 for a kind without a severity.
type severityRange struct {
	Low  float64 `json:"low,omitempty"`
	High float64 `json:"high,omitempty"`
}

func (c coverage) add(u use) {
	r, exists := c[u.key()]
	if !exists {
		r = severityRange{u.severity, u.severity}
	}
	c[u.key()] = severityRange{min(r.Low, u.severity), max(r.High, u.severity)}
}

// For returns the evidence for a scenario in one model: first its faults, then its clients and features.
func For(spec *scenario.Spec, model string) *result.Evidence {
	if model == modelname.Yearly { // It builds on the flow model.
		model = modelname.Flow
	}
	return storedCoverage()[model].judge(usesOf(spec))
}

func (c coverage) judge(uses []use) *result.Evidence {
	used := coverage{}
	var distinct []use
	for _, u := range uses {
		if _, exists := used[u.key()]; !exists {
			distinct = append(distinct, u)
		}
		used.add(u)
	}
	var e result.Evidence
	for _, u := range distinct {
		if gap := c.describeGap(u, used[u.key()]); gap != "" {
			e.Unmeasured = append(e.Unmeasured, result.EvidenceEntry{Kind: u.kind, Words: gap})
		} else {
			e.Measured = append(e.Measured, result.EvidenceEntry{Kind: u.kind, Words: u.words})
		}
	}
	return &e
}

// describeGap returns the words for the part of a range that was never measured, or "" if all of it was. A severity
// is covered up to the highest measured one, because a harsher fault can bring in a new mechanism. A much milder
// fault is not covered either, because the measured effect may have hidden a smaller one.
func (c coverage) describeGap(u use, used severityRange) string {
	const mildestShare = 0.25 // of the lowest measured severity
	switch measured, exists := c[u.key()]; {
	case !exists:
		return u.words
	case used.High > measured.High:
		return u.words + " above " + u.format(measured.High)
	case u.isFault && used.Low < mildestShare*measured.Low:
		return u.words + " below " + u.format(measured.Low)
	}
	return ""
}
