package result

import (
	"cmp"
	"encoding/json/v2"
	"fmt"
	"strings"

	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/operator"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/lists"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// This file upgrades results of format 1, which have no "format" key. They may have sentences without the kinds and
// facts that belong to them, so those are derived from the words. The wordings are those of released versions: never
// edit them to follow a reworded message. The exported functions serve the upgrades of parts and verifications.

// firstFormatWithWindowsMerged is the first whose metrics include the figures of the windows. Earlier ones are merged on
// loading.
const firstFormatWithWindowsMerged = 3

// upgrade converts a file to the current format. text is the JSON from which it was decoded.
func (f *resultFile) upgrade(text []byte) error {
	if f.Format > 1 {
		return nil
	}
	var keys format1Keys
	if err := json.Unmarshal(text, &keys, jsonOptions); err != nil {
		return err
	}
	f.upgradeFormat1(&keys)
	return nil
}

// format1Keys has the keys that format 1 may lack, and whose zero value has another meaning than their absence.
type format1Keys struct {
	Objectives []struct {
		Limit *float64 `json:"limit"`
		Basis string   `json:"basis"`
	} `json:"objectives"`
	Cause struct {
		Facts  *CauseFacts `json:"facts"`
		Others []struct {
			Facts *CauseFacts `json:"facts"`
		} `json:"others"`
	} `json:"cause"`
	Yearly *format1Keys `json:"yearly"`
}

func (f *resultFile) upgradeFormat1(keys *format1Keys) {
	if f.WarningFacts == nil {
		f.WarningFacts = UpgradeWarnings(f.WarningTexts)
	}
	if f.WarningKinds == nil {
		for _, w := range f.WarningFacts {
			f.WarningKinds = append(f.WarningKinds, cmp.Or(w.Kind, diag.Unclassified))
		}
	}
	f.About.UpgradeFaults()
	UpgradeOperatorLog(f.Operator)
	for i, stored := range keys.Objectives {
		o := &f.Objectives[i]
		if stored.Limit == nil {
			o.Limit = float64(UnknownFigure())
		}
		if stored.Basis == "" {
			o.Basis = parseStoredBasis(o.Words)
		}
	}
	for i := range f.Waits {
		f.Waits[i].Statistic = cmp.Or(f.Waits[i].Statistic, wait.Max)
	}
	if c := f.Cause; c != nil {
		c.Facts = upgradeCauseFacts(keys.Cause.Facts, c.Why)
		for i, stored := range keys.Cause.Others {
			c.Others[i].Facts = upgradeCauseFacts(stored.Facts, c.Others[i].Why)
		}
	}
	if f.YearlyFile != nil {
		f.YearlyFile.upgradeFormat1(keys.Yearly)
	}
}

var fractionOfNineRegex = regex.Lazy(`(\.nines *(?:\{[^}]*\})?[ )]*[<>=!]=? *)(?:0?\.\d+|0)\b`)

// UpgradeScenario corrects what a stored scenario could contain, but is now an error. A limit on nines below 1 becomes
// 1, the nearest valid limit, and files lose their NUL characters. It returns the text, and edits the slices in place.
func UpgradeScenario(text string, overrides []string, files []scenario.File) string {
	for i := range files {
		files[i].Text = strings.ReplaceAll(files[i].Text, "\x00", "")
	}
	for i := range overrides {
		overrides[i] = fractionOfNineRegex().ReplaceAllString(overrides[i], "${1}1")
	}
	return fractionOfNineRegex().ReplaceAllString(text, "${1}1")
}

// UpgradeWarnings returns the warnings for sentences that were stored without their fields. It derives only the kinds
// that code inspects. The others are diag.Unclassified.
func UpgradeWarnings(texts []string) []diag.Warning {
	return lists.Map(texts, parseStoredWarning)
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

// UpgradeFaults derives the kinds and fields of the faults that were stored only as words.
func (a *About) UpgradeFaults() {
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

// upgradeCauseFacts returns the facts that were stored with a root cause. If there are none, it derives them from the
// cause's words. Only format 1 has causes whose words state that a group fell behind.
func upgradeCauseFacts(stored *CauseFacts, why string) CauseFacts {
	switch {
	case stored != nil && (stored.Form == CauseOnly || stored.Form == NamesStall):
		return *stored
	case stored != nil, strings.Contains(why, " fell behind"): // Format 1 has two forms for lag.
		return CauseFacts{Form: NamesLag}
	case strings.HasPrefix(why, "writes stalled"):
		return CauseFacts{Form: NamesStall}
	}
	return CauseFacts{}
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

// UpgradeOperatorLog derives the facts of the log entries that were stored only as words.
func UpgradeOperatorLog(log []operator.Entry) {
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
