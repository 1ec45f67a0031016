package planpage

import (
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/render"
)

// An Answer states whether a cluster can carry a load.
type Answer struct {
	Verdict          result.Verdict
	Headline         string                // the answer in one sentence
	Details          string                // further sentences; may be empty
	Cause, Fix       string                // why the cluster is too small and what helps; each may be empty
	FailedSimulation *result.Set           // supplies the cause and the fixes instead; may be nil
	HardwareGuess    *result.HardwareGuess // nil unless the default hardware is too small for the load
}

// A Report is an answer with the document that presents it.
type Report struct {
	Answer
	*render.Document
}

// newReport returns a report that has only the answer so far. caveats are warnings that it may not apply.
func newReport(title string, a *Answer, caveats []string) *Report {
	d := render.NewDocument(title, a.Verdict, a.Headline, a.Details, caveats)
	if a.FailedSimulation != nil {
		d.AddRootCause(a.FailedSimulation)
	}
	d.AddLeadLine("Why", a.Cause)
	d.AddLeadLine("Fix", a.Fix)
	d.AddHardwareGuess(a.HardwareGuess)
	return &Report{*a, d}
}
