package scenario

import (
	"slices"
	"strconv"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// RunInputs returns a copy of the scenario without the fields that cannot affect a run of the batch or flow model. It
// is the key of a cached run, so an edit of those fields keeps the run. A new field counts as an input until it is
// removed here.
//
// A cache must call UpdateQuotedLines for a run's warnings, and must not store its alerts, which depend on the rules.
func (s *Spec) RunInputs() *Spec {
	in := *s
	in.removeFileDetails()
	in.removeQuestions()

	in.Clusters = editEach(s.Clusters, func(c *Cluster) {
		c.Settings = nil
		c.OtherSettings = nil
		c.Fleet.SourceLine = 0
	})
	in.Topics = editEach(s.Topics, func(t *Topic) {
		t.Settings = nil
		t.OtherSettings = nil
	})
	in.Producers = editEach(s.Producers, (*Producer).removeFileDetails)
	in.Groups = editEach(s.Groups, func(g *Group) {
		g.Settings = nil
		g.ClientOptions = nil
		g.Pods.IsKindStated = false
		g.OtherSettings = nil
		g.Writer = withoutFileDetails(g.Writer)
		if failing := g.Processing.Failing; failing != nil {
			g.Processing.Failing = new(*failing)
			g.Processing.Failing.Writer = withoutFileDetails(failing.Writer)
		}
	})
	in.Faults = withRenumberedLines(s.Faults)
	return &in
}

// withRenumberedLines keeps only which faults have a line, and which share one. The lines of two scenarios with equal
// RunInputs therefore correspond one to one.
func withRenumberedLines(faults []Fault) []Fault {
	numberByLine := map[int]int{}
	return editEach(faults, func(f *Fault) {
		if f.Line <= 0 {
			return
		}
		if numberByLine[f.Line] == 0 {
			numberByLine[f.Line] = len(numberByLine) + 1
		}
		f.Line = numberByLine[f.Line]
	})
}

// FaultLines returns the line of each fault in the scenario's file.
func (s *Spec) FaultLines() (lines []int) {
	for i := range s.Faults {
		lines = append(lines, s.Faults[i].Line)
	}
	return lines
}

// quotedLine matches the end of Fault.Reference and of Spec.FaultLabel.
var quotedLine = regex.Lazy(`( on line |\(line )(\d+)`)

// UpdateQuotedLines rewrites the warnings of a scenario with the same RunInputs, so that they refer to this file.
// formerLines are the FaultLines of that scenario.
func (s *Spec) UpdateQuotedLines(warnings []diag.Warning, formerLines []int) {
	update := func(quote string) string {
		parts := quotedLine().FindStringSubmatch(quote)
		i := slices.IndexFunc(formerLines, func(line int) bool { return strconv.Itoa(line) == parts[2] })
		if i < 0 {
			return quote
		}
		return parts[1] + strconv.Itoa(s.Faults[i].Line)
	}

	for i := range warnings {
		w := &warnings[i]
		w.Text = quotedLine().ReplaceAllStringFunc(w.Text, update)
		w.Detail = quotedLine().ReplaceAllStringFunc(w.Detail, update)
	}
}

// removeFileDetails removes what describes the file rather than the system.
func (s *Spec) removeFileDetails() {
	s.Name = ""
	s.Description = ""
	s.Source = ""
	s.Text = ""
	s.Overrides = nil
	s.Files = nil
	s.SHA256 = ""
	s.DiskAssumption = ""
	s.Warnings = nil
	s.ClientWarnings = nil
	s.Guesses = nil
	s.KeyValues = nil
	s.Unsupported = editEach(s.Unsupported, func(p *Problem) { *p = Problem{Planes: p.Planes} })
}

func (p *Producer) removeFileDetails() {
	p.Settings = nil
	p.Options = nil
	p.OtherSettings = nil
	p.Compression.RatioSourceLine = 0
}

// withoutFileDetails returns a copy of a group's writer, which may be nil.
func withoutFileDetails(writer *Producer) *Producer {
	if writer == nil {
		return nil
	}
	writer = new(*writer)
	writer.removeFileDetails()
	return writer
}

// removeQuestions removes the number of runs, the limits and the further analyses. The metrics of the other objectives
// remain, because they select the waits that a run measures. So do the limits of the worst case, which can lower a run's
// loss bound.
func (s *Spec) removeQuestions() {
	if !slices.ContainsFunc(s.Clusters, func(c Cluster) bool { return c.HasStratifiedStalls }) {
		s.Replications = 0 // A run depends only on its own number, unless the runs share out the stalls.
	}
	s.ReducedRuns = 0
	s.MayAddRuns = false
	s.Precision = nil
	s.YearFaults = nil
	s.Alerts = nil
	s.Objectives = measuredPartOf(s.Objectives)
	s.Expectations = measuredPartOf(s.Expectations)
}

func measuredPartOf(objectives []Objective) (measured []Objective) {
	for _, o := range objectives {
		if IsOfOwnRuns(o.Metric) {
			measured = append(measured, Objective{Aggregate: o.Aggregate, Quantile: o.Quantile, Metric: o.Metric})
		}
	}
	return measured
}

// editEach returns a copy of list in which edit has changed each element.
func editEach[T any](list []T, edit func(*T)) []T {
	list = slices.Clone(list)
	for i := range list {
		edit(&list[i])
	}
	return list
}
