package result

import (
	"strconv"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/models/result/way"
)

// A Subject is a figure that a Cause explains.
type Subject struct {
	Metric    string         // with the labels of its group, topic or producer
	Statistic wait.Statistic // for a distribution
	Objective int            // index of the failed objective in Set.Objectives, or -1
	Run       int            // the explained run, from 1
	// IsWithinLimit is true if the objective fails only because the figure never stops growing, or only in a window.
	IsWithinLimit bool
	// Window is the run from which Wait and Ways come, if that is not one of the result's own.
	Window *WindowRun
	// Wait is the wait behind the figure, or nil. For records that were dropped, expired or deleted because of a
	// stall or lag, it is that stall or lag.
	Wait *wait.Wait
	Ways way.Counts // how the records were lost or duplicated, the largest first; empty for other metrics
}

// A Cause explains the first failed objective of a result, or else its worst loss, stall or lag, in one run.
// Reports show it next to the metrics.
type Cause struct {
	Metric string        // name of the metric whose value this cause explains, such as records.lost.acked
	Run    int           // number of the diagnosed run, from 1
	At     time.Duration // when the problem began in the diagnosed run; 0 if it has no specific time
	Where  string        // description of the separately simulated incident that was diagnosed; "" if a whole run was
	Title  string        // one-sentence summary of the loss or stall
	Why    string        // the root cause in a few words, to be embedded in a line of output
	// Kind is the largest reason of a wait, or the way in which records were lost or duplicated.
	Kind    string
	Subject string // the explained metric with its labels, such as lag.time{group=billing}
	// Objective is the number of the explained objective, from 1. It is 0 if Subject is that of none.
	Objective int
	// Wait is the metric of the wait that Subject is or follows from, with its labels. It is empty if there is none.
	Wait string
	// Faults lists the scenario's faults that matter, numbered from 1. It is empty if the problem also
	// occurs without any fault, and nil if that was not tested.
	Faults   []int
	Without  *FiguresWithoutFaults // the reruns from which Faults was determined; nil if there were none
	Ways     []StoredWay           // how the records of Subject were lost or duplicated, largest first
	Facts    CauseFacts
	Topics   []string // topics that lost records because of this cause; empty if unknown
	Machines []Machine
	Steps    []TimelineEvent // events that led to the problem, in chronological order
	Rules    []KafkaBehavior
	Cures    []Fix  // suggested fixes, the most direct one first
	NoFix    *NoFix // set if the search for a fix found none
	// Others holds the causes of the other failed objectives, and of the result's other losses, stalls,
	// duplicates and lag. It leaves out those that repeat an earlier cause.
	Others []OtherCause
}

// An OtherCause is the root cause of a problem other than the one that a Cause explains in detail.
type OtherCause struct {
	Metric string
	Why    string
	Facts  CauseFacts
	// These are as in Cause. They are empty in the results of earlier releases.
	Kind, Subject, Wait string
	Objective           int

	// These are as in Cause, and are set only for an objective. Run is the run that was repeated without faults. Cures
	// and NoFix are both nil if an earlier fix covers the objective.
	Run     int
	Faults  []int
	Without *FiguresWithoutFaults
	Cures   []Fix
	NoFix   *NoFix
}

// AsCause returns a Cause that has the same fields.
func (o *OtherCause) AsCause() *Cause {
	return &Cause{
		Metric:    o.Metric,
		Why:       o.Why,
		Facts:     o.Facts,
		Kind:      o.Kind,
		Subject:   o.Subject,
		Wait:      o.Wait,
		Objective: o.Objective,
		Run:       o.Run,
		Faults:    o.Faults,
		Without:   o.Without,
		Cures:     o.Cures,
		NoFix:     o.NoFix,
	}
}

// WithOthers returns the cause, followed by its other causes.
func (c *Cause) WithOthers() []*Cause {
	all := []*Cause{c}
	for i := range c.Others {
		all = append(all, c.Others[i].AsCause())
	}
	return all
}

// MetObjectives returns the missed objectives that the first fix of a cause or of its other causes meets. c may be nil.
func (c *Cause) MetObjectives() (expressions []string) {
	if c == nil {
		return nil
	}
	for _, cause := range c.WithOthers() {
		for i := 0; i < len(cause.Cures) && cause.Cures[i].StepNumber == i+1; i++ {
			if e := cause.Cures[i].Effect; e != nil {
				expressions = append(expressions, e.MetObjectives...)
			}
		}
	}
	return expressions
}

// CauseFacts records what the words of a root cause state, so that reports need not search them. This
// release sets only the form NamesStall. The other facts are those of results from earlier releases.
type CauseFacts struct {
	Form CauseForm `json:"form,omitempty"`
	// Groups is set if Form.IsAboutLag. It lists the group that fell behind, and any other group whose
	// fault is named as the reason.
	Groups []string `json:"groups,omitempty"`
	// Topic is set if the cause itself names no topic, so that the most affected one follows it.
	// WhyWithoutTopic then holds the cause alone.
	Topic           string `json:"topic,omitempty"`
	WhyWithoutTopic string `json:"without_topic,omitempty"`
	NamesOnlyFault  bool   `json:"names_fault,omitempty"` // whether the cause names the scenario's only fault
}

// A CauseForm indicates whether the words of a root cause also state the problem that it caused.
type CauseForm string

// The values of CauseForm. Results store them.
const (
	CauseOnly       CauseForm = ""          // the words do not state the problem
	GroupFellBehind CauseForm = "group_lag" // they start with the name of a group and state that it fell behind
	NamesLag        CauseForm = "lag"       // they state in another way that a group fell behind
	NamesStall      CauseForm = "stall"     // they state that writes stalled
)

// IsAboutLag reports whether the words state that a group fell behind.
func (f CauseForm) IsAboutLag() bool { return f == GroupFellBehind || f == NamesLag }

// A Machine is a broker or a dedicated controller, together with what happened to it in the
// diagnosed run.
type Machine struct {
	Name    string `json:"name"` // display name of the broker or controller, such as "broker 2"
	Rack    string `json:"rack"`
	Outcome string `json:"what"` // what happened to the machine, such as "died at 20 s"; "" if nothing did
}

// A TimelineEvent is one step in the explanation of a Cause. Its time is relative to the start of
// the run.
type TimelineEvent struct {
	At    time.Duration
	Words string
}

// A KafkaBehavior describes a behavior of Kafka that contributed to a data loss or stall. Source
// cites where Kafka defines that behavior.
type KafkaBehavior struct {
	Description string `json:"words"`
	Source      string `json:"source"`
}

// A Fix is a change that would have prevented or reduced a loss or stall, together with its cost.
type Fix struct {
	Setting  string `json:"setting"`
	TradeOff string `json:"price"`
	// PATH=VALUE arguments for --set that apply the fix; empty if it is not a scenario setting
	Overrides []string `json:"set"`
	// description of how much the fix improved the result in a simulation
	Improvement   string `json:"gain,omitempty"`
	NeedsHardware bool   `json:"machines,omitempty"` // whether the fix needs more machines or more copies of the data
	// StepNumber is the position of the fix, from 1, in a series of fixes that were simulated
	// cumulatively. For such a fix, Overrides includes the overrides of the earlier fixes, and
	// Improvement is relative to the previous fix. StepNumber is 0 if the fix is not part of a
	// series.
	StepNumber int        `json:"step,omitempty"`
	Effect     *FixEffect `json:"effect,omitempty"` // the simulated metric values before and after the fix
	// Class is the highest class of this fix and the earlier steps. It is empty in results of earlier releases.
	Class FixClass `json:"class,omitempty"`
	// USDPerMonth is the list price that this fix and the earlier steps add. It is 0 if the price is unknown.
	USDPerMonth float64 `json:"added_usd_per_month,omitempty"`
}

// Headline returns the suggested change without its explanation. This is the part of f.Setting
// before the first colon.
func (f *Fix) Headline() string {
	headline, _, _ := strings.Cut(f.Setting, ": ")
	return headline
}

// OverrideFlags returns the flags that apply the fix and give it enough runs to pass, quoted for a shell.
func (f *Fix) OverrideFlags() []string {
	var flags []string
	for _, override := range f.Overrides {
		flags = append(flags, "--set "+ShellQuote(override))
	}
	if f.Effect != nil && f.Effect.RunsNeeded > 0 {
		flags = append(flags, "--runs "+strconv.Itoa(f.Effect.RunsNeeded))
	}
	return flags
}

// ShellQuote returns word, in single quotes if it contains characters that are special to a shell.
func ShellQuote(word string) string {
	isSafe := func(r rune) bool {
		return (r >= 'a' && r <= 'z') || (r >= 'A' && r <= 'Z') || (r >= '0' && r <= '9') ||
			strings.ContainsRune("-_./=:,+@%", r)
	}
	if strings.IndexFunc(word, func(r rune) bool { return !isSafe(r) }) < 0 {
		return word
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}

type (
	causeJSON struct {
		ExplainedMetric     string                `json:"metric"`
		RunNumber           int                   `json:"run"`
		AtSeconds           Figure                `json:"at,omitempty"`
		IncidentDescription string                `json:"where,omitempty"`
		Title               string                `json:"title"`
		ShortReason         string                `json:"why"`
		Kind                string                `json:"kind,omitempty"`
		Subject             string                `json:"subject,omitempty"`
		Objective           int                   `json:"objective,omitempty"`
		Wait                string                `json:"wait,omitempty"`
		Faults              []int                 `json:"faults,omitzero"`
		Ways                []StoredWay           `json:"ways,omitempty"`
		Without             *FiguresWithoutFaults `json:"without,omitempty"`
		NoFix               *NoFix                `json:"no_fix,omitempty"`
		Topics              []string              `json:"topics,omitempty"`
		Machines            []Machine             `json:"machines"`
		Timeline            []timelineEventJSON   `json:"steps"`
		KafkaBehaviors      []KafkaBehavior       `json:"rules"`
		Fixes               []Fix                 `json:"cures"`
		Others              []otherCauseJSON      `json:"others,omitempty"`
		Facts               *CauseFacts           `json:"facts,omitempty"`
	}
	otherCauseJSON struct {
		Metric string      `json:"metric"`
		Why    string      `json:"why"`
		Facts  *CauseFacts `json:"facts,omitempty"`

		Kind    string `json:"kind,omitempty"`
		Subject string `json:"subject,omitempty"`
		Wait    string `json:"wait,omitempty"`

		Objective int                   `json:"objective,omitempty"`
		Run       int                   `json:"run,omitempty"`
		Faults    []int                 `json:"faults,omitzero"`
		Without   *FiguresWithoutFaults `json:"without,omitempty"`
		Cures     []Fix                 `json:"cures,omitempty"`
		NoFix     *NoFix                `json:"no_fix,omitempty"`
	}
	timelineEventJSON struct {
		AtSeconds   Figure `json:"at"`
		Description string `json:"words"`
	}
)

func (c *Cause) toJSON() *causeJSON {
	if c == nil {
		return nil
	}
	f := &causeJSON{
		ExplainedMetric:     c.Metric,
		RunNumber:           c.Run,
		AtSeconds:           Figure(c.At.Seconds()),
		IncidentDescription: c.Where,
		Title:               c.Title,
		ShortReason:         c.Why,
		Topics:              c.Topics,
		Machines:            nonNilCopy(c.Machines),
		Timeline:            []timelineEventJSON{},
		KafkaBehaviors:      nonNilCopy(c.Rules),
		Fixes:               nonNilCopy(c.Cures),
		Facts:               &c.Facts,
		Kind:                c.Kind,
		Subject:             c.Subject,
		Faults:              c.Faults,
		Ways:                c.Ways,
		Wait:                c.Wait,
		Without:             c.Without,
		NoFix:               c.NoFix,
		Objective:           c.Objective,
	}
	for i := range c.Others {
		o := &c.Others[i]
		f.Others = append(f.Others, otherCauseJSON{
			o.Metric, o.Why, &o.Facts, o.Kind, o.Subject, o.Wait, o.Objective, o.Run, o.Faults, o.Without, o.Cures,
			o.NoFix,
		})
	}
	for _, s := range c.Steps {
		f.Timeline = append(f.Timeline, timelineEventJSON{Figure(s.At.Seconds()), s.Words})
	}
	for i := range f.Fixes {
		f.Fixes[i].Overrides = nonNilCopy(f.Fixes[i].Overrides)
	}
	return f
}

// decodeCause converts the cause in a result file to a Cause. It returns nil if the file has none. s must
// already have its metrics and faults.
func (f *resultJSON) decodeCause(s *Set, errs *decodeErrors) *Cause {
	in := f.RootCause
	if in == nil {
		return nil
	}
	if in.RunNumber < 1 || in.RunNumber > f.Replications {
		errs.addf("cause: run %d does not exist; the result has %d runs", in.RunNumber, f.Replications)
	}
	c := &Cause{
		Metric:    in.ExplainedMetric,
		Run:       in.RunNumber,
		At:        secondsToDuration(in.AtSeconds),
		Where:     in.IncidentDescription,
		Title:     in.Title,
		Why:       in.ShortReason,
		Topics:    in.Topics,
		Machines:  in.Machines,
		Rules:     in.KafkaBehaviors,
		Cures:     in.Fixes,
		Kind:      in.Kind,
		Subject:   in.Subject,
		Faults:    in.Faults,
		Wait:      in.Wait,
		Ways:      in.Ways,
		Without:   in.Without,
		NoFix:     in.NoFix,
		Objective: in.Objective,
	}
	for _, e := range in.Timeline {
		c.Steps = append(c.Steps, TimelineEvent{secondsToDuration(e.AtSeconds), e.Description})
	}
	c.Facts = s.storedCauseFacts(in.Facts, c.Why, c.Steps)
	for i := range in.Others {
		o := &in.Others[i]
		c.Others = append(c.Others, OtherCause{
			o.Metric, o.Why, s.storedCauseFacts(o.Facts, o.Why, nil), o.Kind, o.Subject, o.Wait, o.Objective,
			o.Run, o.Faults, o.Without, o.Cures, o.NoFix,
		})
	}
	return c
}
