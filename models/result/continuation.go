package result

import (
	"github.com/kafkasim/kafkasim/sim/lists"
	"github.com/kafkasim/kafkasim/sim/work"
)

// A Continuation describes what happens when the load of a run goes on beyond the scenario's duration. It is empty
// if nothing was open at the end. Package internal/study/continuation computes it.
type Continuation struct {
	Run      int           `json:"run"`     // the run that was continued, from 1
	Seconds  float64       `json:"seconds"` // the longest duration that was simulated
	Problems []Problem     `json:"problems,omitempty"`
	Misses   []LaterMiss   `json:"misses,omitempty"`
	Work     *work.Account `json:"-"` // of the longer runs; may be nil
}

// A Problem is a stall, outage, backlog or loss that had not ended when the runs did.
type Problem struct {
	Metric string `json:"metric"` // the figure that shows it, for the first topic or client that has it
	Words  string `json:"words"`  // a clause such as "writes never resume in topic orders"
	// IsEndless is true if the problem outlasts every scheduled recovery and every timeout.
	IsEndless    bool `json:"endless"`
	IsInEveryRun bool `json:"in_every_run"`
	// Worsens lists the metrics that get worse for as long as the problem lasts, and Threatens those that may.
	Worsens   []string `json:"worsens"`
	Threatens []string `json:"threatens,omitempty"`
	OnlyFor   []string `json:"only_for,omitempty"` // as in Omission
}

// IsWorsening reports whether the problem keeps a metric getting worse. The metric may have labels.
func (p *Problem) IsWorsening(metric string) bool { return IsCovered(metric, p.Worsens, p.OnlyFor) }

// IsThreatening reports whether the problem may make a metric worse later.
func (p *Problem) IsThreatening(metric string) bool { return IsCovered(metric, p.Threatens, p.OnlyFor) }

// A LaterMiss is an objective whose figure gets worse after the scenario's end, and then misses the limit.
type LaterMiss struct {
	Expression string  `json:"objective"`
	Seconds    float64 `json:"seconds"` // the duration of the run that misses it
	Value      Figure  `json:"value"`
}

// MissOf returns the later miss of an objective, or nil. c may be nil.
func (c *Continuation) MissOf(expression string) *LaterMiss {
	if c == nil {
		return nil
	}
	return lists.FindRef(c.Misses, func(m LaterMiss) bool { return m.Expression == expression })
}

// EndlessProblemOf returns the endless problem that fails an objective, or nil. c may be nil.
func (c *Continuation) EndlessProblemOf(expression, metric string) *Problem {
	if c == nil {
		return nil
	}
	found := lists.FindRef(c.Problems, func(p Problem) bool { return p.IsEndless && p.IsWorsening(metric) })
	if found != nil || c.MissOf(expression) == nil {
		return found
	}
	return lists.FindRef(c.Problems, func(p Problem) bool { return p.IsEndless && p.IsThreatening(metric) })
}

// IsZero reports whether nothing was open at the end, or that is unknown. JSON then omits c, which may be nil.
func (c *Continuation) IsZero() bool { return c == nil || len(c.Problems)+len(c.Misses) == 0 }
