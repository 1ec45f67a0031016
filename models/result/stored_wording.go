package result

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/operator"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// This file derives kinds and fields from the sentences in results, parts and verifications that were
// stored without them. The wordings are those of released versions, so never edit them to follow a
// reworded message.

// ParseStoredWarnings returns the warnings for sentences that were stored without their fields. kinds is
// nil if the file has none either. Only the kinds that code inspects are then derived, and the others
// are diag.Unclassified.
func ParseStoredWarnings(texts []string, kinds []diag.Kind) []diag.Warning {
	var warnings []diag.Warning
	for i, text := range texts {
		w := parseStoredWarning(text)
		if i < len(kinds) {
			w.Kind = kinds[i]
		}
		warnings = append(warnings, w)
	}
	return warnings
}

func parseStoredWarning(text string) diag.Warning {
	w := diag.Unclassified.Warning(text)
	hasRunCount := strings.HasSuffix(text, " runs)") || strings.HasSuffix(text, " replications)")
	if i := strings.LastIndex(text, " (in "); i >= 0 && hasRunCount {
		text, w.RunCountSuffix = text[:i], text[i:]
	}
	if _, err := fmt.Sscanf(text, "repetition %d was disturbed:", &w.Number); err == nil && w.Number > 0 {
		w.Kind = diag.MeasurementDisturbed
		_, w.Detail, _ = strings.Cut(text, ": ")
		return w
	}
	w.Number = 0
	if resource, onset, found := cutStoredOverload(text); found {
		w.Kind = diag.BrokersOverloaded
		w.Subject = resource
		w.Detail = onset
	}
	for _, form := range []struct {
		phrase string
		kind   diag.Kind
	}{
		{
			": the cause is catch-up traffic or reads from disk, and its effect on producers is not simulated",
			diag.UnsimulatedOverload,
		},
		{"is below the traffic", diag.ThrottleTooLow},
		{"reassign.time has no value", diag.ReassignmentUnfinished},
		{"restart.time has no value", diag.RestartUnfinished},
	} {
		if strings.Contains(text, form.phrase) {
			w.Kind = form.kind
		}
	}
	return w
}

// cutStoredOverload returns the resource that an overload warning names, and the text after it.
func cutStoredOverload(text string) (resource, onset string, found bool) {
	for _, form := range []struct{ before, after string }{
		{" overloaded (bottleneck: ", ")"},
		{" get more than their ", " can do"},
		{"1 broker gets more than its ", " can do"},
	} {
		if _, rest, found := strings.Cut(text, form.before); found {
			return strings.Cut(rest, form.after)
		}
	}
	return "", "", false
}

// StoredWarningKind returns the kind of a warning that a verification stores after the origin of its
// result, as in "measured: repetition 2 was disturbed: …".
func StoredWarningKind(text string) diag.Kind {
	text = strings.TrimPrefix(strings.TrimPrefix(text, "measured: "), "simulated: ")
	return parseStoredWarning(text).Kind
}

// RestoreFaultKinds derives the kinds and fields of the faults that were stored only as words.
func (a *About) RestoreFaultKinds() {
	for i := range a.Faults {
		if f := &a.Faults[i]; f.Kind == 0 {
			f.parseWords()
		}
	}
	for _, words := range a.Random[min(len(a.RandomKinds), len(a.Random)):] {
		f := Fault{Words: words}
		f.parseWords()
		a.RandomKinds = append(a.RandomKinds, f.Kind)
	}
}

// parseWords sets the fields of f from words such as "network delay: broker 1 from clients (20 ms)".
// Kinds and targets have the names that scenario files use.
func (f *Fault) parseWords() {
	kind, target, _ := strings.Cut(f.Words, ": ")
	f.Kind = faultKindByName(strings.ReplaceAll(kind, " ", "_"))
	target, severity, _ := strings.Cut(target, " (")
	f.Target = target
	f.Severity = strings.TrimSuffix(severity, ")")
	if f.Kind == scenario.NetworkPartition || f.Kind == scenario.NetworkDelay || f.Kind == scenario.NetworkLoss {
		f.Target, f.Peers, _ = strings.Cut(target, " from ")
	}
	first, _, _ := strings.Cut(strings.TrimSpace(f.Target), " ")
	f.TargetForm = map[string]TargetForm{
		"leader":   RoleHolder,
		"follower": RoleHolder,
		"active":   RoleHolder,
		"node":     RoleHolder,
		"members":  GroupMembers,
		"random":   RandomBroker,
		"each":     AllBrokers,
		"clients":  AllClients,
		"rack":     FailureDomain,
		"cluster":  FailureDomain,
	}[first]
	f.IsTargetPlural = strings.Contains(f.Target, ", ") || f.Target == "clients" || f.TargetForm == GroupMembers
	f.SetsUncleanElection = strings.Contains(f.Target, uncleanElectionSetting)
}

// storedCauseFacts returns the facts that were stored with a root cause. If there are none, it derives
// them from the cause's words and timeline.
func (s *Set) storedCauseFacts(stored *CauseFacts, why string, steps []TimelineEvent) CauseFacts {
	if stored != nil {
		return *stored
	}
	facts := CauseFacts{Form: parseStoredCauseForm(why)}
	for _, m := range s.LabelledMetrics(metricname.LagTime) {
		group, found := LabelValue(m.Name, "group")
		if found && facts.Form.IsAboutLag() && strings.Contains(why, group+" ") {
			facts.Groups = append(facts.Groups, group)
		}
	}
	if cause, topic, found := strings.Cut(why, " (topic "); found {
		facts.Topic = strings.TrimSuffix(topic, ")")
		facts.WhyWithoutTopic = cause
	}
	if fault, _ := s.About.OnlyFault(); fault != nil {
		clause := fault.Describe()
		facts.NamesOnlyFault = strings.Contains(why, clause) ||
			slices.ContainsFunc(steps, func(e TimelineEvent) bool { return e.Words == clause })
	}
	return facts
}

func parseStoredCauseForm(why string) CauseForm {
	switch subject, _, namesLag := strings.Cut(why, " fell behind"); {
	case namesLag && !strings.Contains(subject, " "):
		return GroupFellBehind
	case namesLag:
		return NamesLag
	case strings.HasPrefix(why, "writes stalled"):
		return NamesStall
	}
	return CauseOnly
}

// parseStoredBasis returns what decided an objective, from the explanation of its verdict.
func parseStoredBasis(words string) VerdictBasis {
	first, rest, _ := strings.Cut(words, " ")
	if first != "proven:" && !strings.HasPrefix(rest, "in") {
		return ByEstimate
	}
	bases := map[string]VerdictBasis{"held": ByRuns, "missed": ByRuns, "exceeded": ByExceedingRuns, "proven:": ByProof}
	return bases[first]
}

// RestoreOperatorFacts derives the facts of the log entries that were stored only as words.
func RestoreOperatorFacts(log []operator.Entry) {
	for i := range log {
		e := &log[i]
		if e.Facts.Step != "" {
			continue
		}
		e.Facts = operator.EntryFacts{Step: operator.OtherStep, IsHealthy: e.State == "all is well"}
		if _, err := fmt.Sscanf(e.Step, "replace broker %d", &e.Facts.ReplacedBroker); err == nil {
			e.Facts.Step = operator.Replacement
		} else if e.Step == "nothing" {
			e.Facts.Step = operator.Idle
		}
	}
}
