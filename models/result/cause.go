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
	// name of the metric whose value this cause explains, such as records.lost.acked
	Metric string `json:"metric"`
	Run    int    `json:"run"` // number of the diagnosed run, from 1
	// when the problem began in the diagnosed run; 0 if it has no specific time
	At time.Duration `json:"at,omitempty"`
	// description of the separately simulated incident that was diagnosed; "" if a whole run was
	Where string `json:"where,omitempty"`
	Title string `json:"title"` // one-sentence summary of the loss or stall
	Why   string `json:"why"`   // the root cause in a few words, to be embedded in a line of output
	// Kind is the largest reason of a wait, or the way in which records were lost or duplicated.
	Kind    string `json:"kind,omitempty"`
	Subject string `json:"subject,omitempty"` // the explained metric with its labels, such as lag.time{group=billing}
	// Objective is the number of the explained objective, from 1. It is 0 if Subject is that of none.
	Objective int `json:"objective,omitempty"`
	// Wait is the metric of the wait that Subject is or follows from, with its labels. It is empty if there is none.
	Wait string `json:"wait,omitempty"`
	// Faults lists the scenario's faults that matter, numbered from 1. It is empty if the problem also
	// occurs without any fault, and nil if that was not tested.
	Faults []int `json:"faults,omitzero"`
	// the reruns from which Faults was determined; nil if there were none
	Without *FiguresWithoutFaults `json:"without,omitempty"`
	// how the records of Subject were lost or duplicated, largest first
	Ways  []StoredWay `json:"ways,omitempty"`
	Facts CauseFacts  `json:"facts"`
	// topics that lost records because of this cause; empty if unknown
	Topics   []string        `json:"topics,omitempty"`
	Machines []Machine       `json:"machines"`
	Steps    []TimelineEvent `json:"steps"` // events that led to the problem, in chronological order
	Rules    []KafkaBehavior `json:"rules"`
	Cures    []Fix           `json:"cures"`            // suggested fixes, the most direct one first
	NoFix    *NoFix          `json:"no_fix,omitempty"` // set if the search for a fix found none
	// Others holds the causes of the other failed objectives, and of the result's other losses, stalls,
	// duplicates and lag. It leaves out those that repeat an earlier cause.
	Others []OtherCause `json:"others,omitempty"`
}

// An OtherCause is the root cause of a problem other than the one that a Cause explains in detail.
type OtherCause struct {
	Metric string     `json:"metric"`
	Why    string     `json:"why"`
	Facts  CauseFacts `json:"facts"`
	// These are as in Cause, and optional.
	Kind      string `json:"kind,omitempty"`
	Subject   string `json:"subject,omitempty"`
	Wait      string `json:"wait,omitempty"`
	Objective int    `json:"objective,omitempty"`

	// These are as in Cause, and are set only for an objective. Run is the run that was repeated without faults. Cures
	// and NoFix are both nil if an earlier fix covers the objective.
	Run     int                   `json:"run,omitempty"`
	Faults  []int                 `json:"faults,omitzero"`
	Without *FiguresWithoutFaults `json:"without,omitempty"`
	Cures   []Fix                 `json:"cures,omitempty"`
	NoFix   *NoFix                `json:"no_fix,omitempty"`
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

// CauseFacts records what the words of a root cause state, so that reports need not search them.
type CauseFacts struct {
	Form CauseForm `json:"form,omitempty"`
}

// A CauseForm names the problem that the words of a root cause state in addition to the cause.
type CauseForm string

// The values of CauseForm. Results store them.
const (
	CauseOnly  CauseForm = ""      // the words do not state the problem
	NamesStall CauseForm = "stall" // they state that writes stalled
	NamesLag   CauseForm = "lag"   // they state that a group fell behind
)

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
	At    time.Duration `json:"at"`
	Words string        `json:"words"`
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
	// Class is the highest class of this fix and the earlier steps. It is optional.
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

// FiguresWithoutFaults holds the figure that a Cause explains, and its values when the explained run is
// repeated without some of its faults.
type FiguresWithoutFaults struct {
	Statistic  string `json:"statistic"` // as in FixEffect
	WithAll    Figure `json:"with_all"`
	WithoutAny Figure `json:"without_any"`
	// Faults lists the faults that were left out one at a time, in file order. It is empty if the scenario has
	// only one.
	Faults []LeftOutFault `json:"faults,omitempty"`
	// Untested is the number of faults that Faults lacks, of a scenario with several.
	Untested int `json:"untested,omitempty"`
	// Scheduled holds the indexes in About.Faults of the scheduled faults among Cause.Faults.
	Scheduled []int `json:"scheduled,omitempty"`
}

// A LeftOutFault is a fault without which a run was repeated.
type LeftOutFault struct {
	Number  int    `json:"fault"` // from 1, in file order
	Name    string `json:"name"`  // such as "the deploy"
	Without Figure `json:"without"`
	Alone   Figure `json:"alone"` // the figure without all other faults; NaN if that was not simulated
	// StrandsSubject is true if Without is NaN because the group whose lag is explained then stays in a lost cluster.
	StrandsSubject bool `json:"stranded,omitempty"`
}
