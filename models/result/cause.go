package result

import (
	"strings"
	"time"
)

// A Cause is how the worst loss came about, or the longest stall where nothing was lost, as
// told of one run: what a page says beside its figures.
type Cause struct {
	Metric   string        // records.lost.acked, produce.stall
	Run      int           // from 1
	At       time.Duration // when it began there; 0: no moment shows it
	Where    string        // in that run, where it is told of an incident alone; "": of the whole run
	Title    string        // what happened, a sentence
	Why      string        // in a few words, to stand in a line
	Topics   []string      // for a loss, the topics that Why applies to; empty if they are not known
	Machines []Machine
	Steps    []Moment // in the order of time
	Rules    []Rule
	Cures    []Cure // the first one is the nearest
}

// A Machine is a broker or a dedicated controller, and what happened to it in that run.
type Machine struct {
	Name string `json:"name"` // broker 2
	Rack string `json:"rack"`
	What string `json:"what"` // "died at 20 s"; "" where nothing happened to it
}

// A Moment is one thing that happened at a time, counted from the start of the run.
type Moment struct {
	At    time.Duration
	Words string
}

// A Rule of Kafka's made it so; Source is where Kafka says it.
type Rule struct {
	Words  string `json:"words"`
	Source string `json:"source"`
}

// A Cure is a change that would have prevented it or made it smaller, and what it costs.
type Cure struct {
	Setting  string   `json:"setting"`
	Price    string   `json:"price"`
	Set      []string `json:"set"`                // PATH=VALUE, for --set; none where a scenario cannot say it
	Gain     string   `json:"gain,omitempty"`     // what came of it when it was simulated, in words
	Machines bool     `json:"machines,omitempty"` // it takes further machines, or copies of the data
	// Step numbers the changes that were tested together, from 1. Set includes the flags of the earlier
	// steps, and Gain is relative to the previous step. It is 0 if the change was not tested this way.
	Step   int     `json:"step,omitempty"`
	Effect *Effect `json:"effect,omitempty"` // the figures behind Gain
}

// Headline is the change without the explanation that follows it in Setting.
func (c *Cure) Headline() string {
	headline, _, _ := strings.Cut(c.Setting, ": ")
	return headline
}

// Flags are its --set flags, as a shell takes them.
func (c *Cure) Flags() []string {
	flags := make([]string, len(c.Set))
	for i, set := range c.Set {
		flags[i] = "--set " + Quoted(set)
	}
	return flags
}

// Quoted is a word of a command line, in quotes where a shell would take it apart.
func Quoted(word string) string {
	plain := func(r rune) bool {
		return r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' || strings.ContainsRune("-_./=:,+@%", r)
	}
	if strings.IndexFunc(word, func(r rune) bool { return !plain(r) }) < 0 {
		return word
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}

type (
	fileCause struct {
		Metric   string       `json:"metric"`
		Run      int          `json:"run"`
		At       Figure       `json:"at,omitempty"`
		Where    string       `json:"where,omitempty"`
		Title    string       `json:"title"`
		Why      string       `json:"why"`
		Topics   []string     `json:"topics,omitempty"`
		Machines []Machine    `json:"machines"`
		Steps    []fileMoment `json:"steps"`
		Rules    []Rule       `json:"rules"`
		Cures    []Cure       `json:"cures"`
	}
	fileMoment struct {
		At    Figure `json:"at"`
		Words string `json:"words"`
	}
)

func (c *Cause) file() *fileCause {
	if c == nil {
		return nil
	}
	f := &fileCause{
		Metric: c.Metric, Run: c.Run, At: Figure(c.At.Seconds()), Where: c.Where, Title: c.Title, Why: c.Why, Topics: c.Topics,
		Machines: listed(c.Machines), Steps: []fileMoment{}, Rules: listed(c.Rules), Cures: listed(c.Cures),
	}
	for _, s := range c.Steps {
		f.Steps = append(f.Steps, fileMoment{Figure(s.At.Seconds()), s.Words})
	}
	for i := range f.Cures {
		f.Cures[i].Set = listed(f.Cures[i].Set)
	}
	return f
}

// cause turns what a file says of the cause into one; nil where it says nothing.
func (f *fileSet) cause(p *problems) *Cause {
	in := f.Cause
	if in == nil {
		return nil
	}
	if in.Run < 1 || in.Run > f.Replications {
		p.addf("cause: it is told of run %d of %d", in.Run, f.Replications)
	}
	c := &Cause{
		Metric: in.Metric, Run: in.Run, At: duration(in.At), Where: in.Where, Title: in.Title, Why: in.Why, Topics: in.Topics,
		Machines: in.Machines, Rules: in.Rules, Cures: in.Cures,
	}
	for _, s := range in.Steps {
		c.Steps = append(c.Steps, Moment{duration(s.At), s.Words})
	}
	return c
}
