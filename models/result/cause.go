package result

import (
	"strings"
	"time"
)

// A Cause is the root cause of the worst data loss, or of the longest stall if nothing was lost, as
// diagnosed in one run. Reports show it next to the metrics.
type Cause struct {
	Metric   string        // the metric being explained, such as records.lost.acked or produce.stall
	Run      int           // number of the diagnosed run, from 1
	At       time.Duration // when the problem began in that run; 0 if it has no specific time
	Where    string        // set if a single incident was simulated separately and diagnosed; "" for a whole run
	Title    string        // one sentence on what happened
	Why      string        // the cause in a few words, for use within a line
	Topics   []string      // for a loss, the topics that Why applies to; empty if they are not known
	Machines []Machine
	Steps    []TimelineEvent // events that led to the problem, in chronological order
	Rules    []KafkaRule
	Cures    []Fix // suggested fixes, the most direct one first
}

// A Machine is a broker or a dedicated controller, together with what happened to it in the
// diagnosed run.
type Machine struct {
	Name    string `json:"name"` // for example "broker 2"
	Rack    string `json:"rack"`
	Outcome string `json:"what"` // for example "died at 20 s"; "" if nothing happened to the machine
}

// A TimelineEvent is one step in the explanation of a Cause. Its time is relative to the start of
// the run.
type TimelineEvent struct {
	At    time.Duration
	Words string
}

// A KafkaRule describes a behavior of Kafka that contributed to a Cause. Source cites where Kafka
// defines that behavior.
type KafkaRule struct {
	Description string `json:"words"`
	Source      string `json:"source"`
}

// A Fix is a change that would have prevented or reduced a loss or stall, together with its cost.
type Fix struct {
	Setting       string   `json:"setting"`
	Cost          string   `json:"price"`
	Overrides     []string `json:"set"`                // PATH=VALUE arguments for --set; empty if a scenario cannot express the change
	Gain          string   `json:"gain,omitempty"`     // description of the improvement when the fix was simulated
	NeedsHardware bool     `json:"machines,omitempty"` // whether the fix needs more machines or more copies of the data
	// Step numbers the fixes that were simulated cumulatively, from 1. Overrides includes those of
	// the earlier steps, and Gain is relative to the previous step. Step is 0 if the fix was not
	// tested this way.
	Step   int     `json:"step,omitempty"`
	Effect *Effect `json:"effect,omitempty"` // the numbers that Gain describes
}

// Headline returns Setting without the explanation that follows its colon.
func (f *Fix) Headline() string {
	headline, _, _ := strings.Cut(f.Setting, ": ")
	return headline
}

// Flags returns the --set flags that apply the fix, quoted for a shell.
func (f *Fix) Flags() []string {
	flags := make([]string, len(f.Overrides))
	for i, override := range f.Overrides {
		flags[i] = "--set " + ShellQuote(override)
	}
	return flags
}

// ShellQuote returns word, in single quotes if it contains characters that are special to a shell.
func ShellQuote(word string) string {
	isSafe := func(r rune) bool {
		return r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' || strings.ContainsRune("-_./=:,+@%", r)
	}
	if strings.IndexFunc(word, func(r rune) bool { return !isSafe(r) }) < 0 {
		return word
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}

type (
	fileCause struct {
		Metric   string       `json:"metric"`
		Run      int          `json:"run"`
		At       Figure       `json:"at,omitempty"`
		Context  string       `json:"where,omitempty"`
		Title    string       `json:"title"`
		Why      string       `json:"why"`
		Topics   []string     `json:"topics,omitempty"`
		Machines []Machine    `json:"machines"`
		Steps    []fileMoment `json:"steps"`
		Rules    []KafkaRule  `json:"rules"`
		Fixes    []Fix        `json:"cures"`
	}
	fileMoment struct {
		At          Figure `json:"at"`
		Description string `json:"words"`
	}
)

func (c *Cause) toFile() *fileCause {
	if c == nil {
		return nil
	}
	f := &fileCause{
		Metric: c.Metric, Run: c.Run, At: Figure(c.At.Seconds()), Context: c.Where, Title: c.Title, Why: c.Why, Topics: c.Topics,
		Machines: nonNilCopy(c.Machines), Steps: []fileMoment{}, Rules: nonNilCopy(c.Rules), Fixes: nonNilCopy(c.Cures),
	}
	for _, s := range c.Steps {
		f.Steps = append(f.Steps, fileMoment{Figure(s.At.Seconds()), s.Words})
	}
	for i := range f.Fixes {
		f.Fixes[i].Overrides = nonNilCopy(f.Fixes[i].Overrides)
	}
	return f
}

// decodeCause converts the cause in a result file to a Cause. It returns nil if the file has none.
func (f *fileSet) decodeCause(errs *decodeErrors) *Cause {
	in := f.Cause
	if in == nil {
		return nil
	}
	if in.Run < 1 || in.Run > f.Replications {
		errs.addf("cause: it is told of run %d of %d", in.Run, f.Replications)
	}
	c := &Cause{
		Metric: in.Metric, Run: in.Run, At: secondsToDuration(in.At), Where: in.Context, Title: in.Title, Why: in.Why, Topics: in.Topics,
		Machines: in.Machines, Rules: in.Rules, Cures: in.Fixes,
	}
	for _, s := range in.Steps {
		c.Steps = append(c.Steps, TimelineEvent{secondsToDuration(s.At), s.Description})
	}
	return c
}
