package render

import (
	"fmt"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
)

// operationsInWords say how long work on the cluster took, what its operator did, and how full disks got.
func operationsInWords(set *result.Set) (all []statement) {
	if words, is := taskInWords(set, "reassign.time"); is {
		all = append(all, statement{lead: "Move", words: words})
	}
	if words, is := taskInWords(set, "restart.time"); is {
		all = append(all, statement{lead: "Restart", words: words})
	}
	if words := operatorInWords(set); words != "" {
		all = append(all, statement{lead: "Operator", words: words})
	}
	if m, found := set.Metric("disk.full.after"); found && m.Mean == m.Mean {
		all = append(all, statement{"Disk", "the first one was full after " + rough(m.Mean, "s") + whereSeen(set, m) + ", and its broker stopped", bad})
	} else if found {
		all = append(all, statement{lead: "Disk", words: "the fullest was " + rough(worstOf(set, "disk.used"), "ratio") + " full"})
	}
	return all
}

// taskInWords says how long something took, or that it did not end; false where nothing of the kind happened.
func taskInWords(set *result.Set, metric string) (string, bool) {
	m, found := set.Metric(metric)
	if found && m.Mean == m.Mean {
		return "took " + rough(m.Mean, "s") + whereSeen(set, m), true
	}
	for _, warning := range set.Warnings {
		if strings.Contains(warning, metric+" has no value") {
			return "had not finished when the load ended", true
		}
	}
	return "", false
}

// whereSeen says in how many runs a metric had a value, unless it had one in all.
func whereSeen(set *result.Set, m *result.Metric) string {
	if n := set.Greatest(m).Replications; n < set.Replications {
		return fmt.Sprintf(", in %d of %d runs", n, set.Replications)
	}
	return ""
}

// operatorInWords says what the operator replaced, and where it was when the first run ended.
func operatorInWords(set *result.Set) string {
	var done []string
	for _, e := range set.Operator {
		if broker, is := strings.CutPrefix(e.Step, "replace "); is && len(done) < mostScalers {
			done = append(done, "replaced "+broker+" at "+rough(e.At.Seconds(), "s"))
		}
	}
	if n := len(set.Operator); n > 0 && set.Operator[n-1].State != "all is well" && set.Operator[n-1].Step != "nothing" {
		last := set.Operator[n-1]
		done = append(done, fmt.Sprintf("saw %s at %s, and its last step was to %s", last.State, rough(last.At.Seconds(), "s"), last.Step))
	}
	return strings.Join(done, "; ")
}

// operatorTable is the log of the operator; nil: there is none.
func operatorTable(set *result.Set) *table {
	if len(set.Operator) == 0 {
		return nil
	}
	t := &table{title: "operator, first run", heads: []head{{"goal", 1}, {"state", 0}, {"next step", 0}}}
	for _, e := range set.Operator {
		t.rows = append(t.rows, row{name: instant(e.At, set.About.Duration), figures: []string{e.Goal, e.State, e.Step}})
	}
	return t
}

func operatorSection(set *result.Set) section {
	s := section{id: "operator", title: "What the operator did"}
	const mostRows = 30
	switch t := operatorTable(set); {
	case t == nil:
	case len(t.rows) > mostRows:
		s.blocks = []block{{folded: []section{{title: fmt.Sprintf("Its %d steps", len(t.rows)), blocks: []block{{table: t}}}}}}
	default:
		s.blocks = []block{{table: t}}
	}
	return s
}

// operator writes its log, a paragraph an entry: three columns of sentences fit no terminal.
func (p *page) operator() {
	goal := ""
	for _, e := range p.set.Operator {
		if e.Goal != goal {
			goal = e.Goal
			p.line("")
			p.paragraph("", bold, "The operator's goal in the first run: "+goal)
		}
		p.paragraph(fmt.Sprintf("%9s  ", instant(e.At, p.set.About.Duration)), normal, e.State+" → "+e.Step)
	}
}
