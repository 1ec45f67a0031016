package render

import (
	"fmt"
	"io"
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/reports/alerts/quality"
	"github.com/kafkasim/kafkasim/models/result"
)

// Quality writes how good alert rules are: in words, by failure, and as a table of rules and failures. The only errors are w's.
func Quality(w io.Writer, q *quality.Quality, options TerminalOptions) error {
	p := page{width: min(max(options.Width, leastWidth), mostWidth), colour: options.Colour}
	p.paragraph("", bold, clean(q.Scenario+": "+QualityInWords(q)))
	p.failures(q)
	p.rulesByFailures(q)
	p.line("")
	note := func(lead string, s style, words string) {
		if words != "" {
			p.paragraph(lead+pad(len("Not simulated")+columnGap-columns(lead)), s, clean(words))
		}
	}
	var unnoticed, idle []string
	for i := range q.Failures {
		if f := &q.Failures[i]; f.Matters && !f.Noticed {
			unnoticed = append(unnoticed, f.Name)
		}
	}
	note("Unnoticed", bad, strings.Join(unnoticed, "; "))
	for _, words := range q.Limits {
		note("Why", unsure, words)
	}
	for _, names := range q.Same {
		note("Say the same", normal, someOf(names, math.MaxInt))
	}
	var rules []result.Alert
	for i, r := range q.Rules {
		if rules = append(rules, result.Alert{Rule: r.Name, Unknown: r.Unknown, Nearest: r.Nearest, Blind: r.Blind, Error: r.Error}); !r.Blind && r.Error == "" && !q.Tells(i) && r.False == 0 && r.Trouble == "" {
			idle = append(idle, r.Name)
		}
		if r.Trouble != "" {
			note("Real trouble", unsure, r.Name+" "+r.Trouble)
		}
	}
	note("Never fire", normal, someOf(idle, math.MaxInt))
	sentences := unjudged(rules)
	if options.Full {
		sentences = eachUnjudged(rules)
	}
	for _, words := range sentences {
		note("Warning", unsure, words)
	}
	for _, words := range q.Skipped {
		note("Not simulated", unsure, words)
	}
	note("Healthy days", faint, q.Healthy)
	if _, err := io.WriteString(w, p.out.String()); err != nil {
		return fmt.Errorf("writing the table: %w", err)
	}
	return nil
}

// QualityInWords is the sentence that it comes to.
func QualityInWords(q *quality.Quality) string {
	matter, noticed := 0, 0
	for i := range q.Failures {
		if f := &q.Failures[i]; f.Matters {
			if matter++; f.Noticed {
				noticed++
			}
		}
	}
	noise := "no false alarm in " + result.Counted(q.Days, "healthy day")
	if n := q.False(); n > 0 {
		noise = fmt.Sprintf("%s a month, by %s", result.Counted(int(math.Ceil(n)), "false alarm"), result.Counted(q.Days, "healthy day"))
	}
	return fmt.Sprintf("the rules detect %d of %s that last or do harm within %s, with %s.", noticed, result.Counted(matter, "failure"), clockTime(q.Within), noise)
}

// letter is what the table calls a failure.
func letter(failure int) string { return string(rune('A' + failure)) }

// failures lists each with its first alert and its harm.
func (p *page) failures(q *quality.Quality) {
	p.line("")
	for i := range q.Failures {
		f := &q.Failures[i]
		words, s := "no alert", normal
		if f.First.Fired > 0 {
			words = f.First.Rule + " after " + clockTime(float64(f.First.After.P50))
		}
		if f.First.Fired > 0 && f.First.Fired < f.Runs {
			words += fmt.Sprintf(", in %d of %d runs", f.First.Fired, f.Runs)
		}
		switch {
		case !f.Matters:
			words, s = "no harm; "+words, faint
		case !f.Noticed:
			s = bad
		}
		p.paragraph(letter(i)+pad(columnGap), s, clean(f.Name+": "+strings.TrimPrefix(f.Harm+"; "+words, "; ")))
	}
}

// rulesByFailures has a row for each rule that ever fires, and a column for each failure that sets one off, in as many
// tables as the width asks for.
func (p *page) rulesByFailures(q *quality.Quality) {
	whole := &table{title: "fires after min:s", heads: []head{{"false a\u00a0month", 0}}}
	var told []*quality.Failure
	for i := range q.Failures {
		if f := &q.Failures[i]; f.First.Fired > 0 {
			told, whole.heads = append(told, f), append(whole.heads, head{letter(i), 0})
		}
	}
	partly := false
	for i, r := range q.Rules {
		x := row{name: clean(r.Name), figures: []string{result.Number(math.Ceil(r.False))}}
		if r.Always {
			x.figures[0] = "always"
		}
		for _, f := range told {
			x.figures = append(x.figures, toldCell(&f.Alerts[i], f.Runs))
			partly = partly || f.Alerts[i].Fired%f.Runs > 0
		}
		if !r.Blind && (r.False > 0 || q.Tells(i)) {
			whole.rows = append(whole.rows, x)
		}
	}
	p.addInParts(whole)
	if partly {
		p.paragraph("", faint, "~ in some runs only")
	}
}

// addInParts adds a table as several, each with the columns that fit and the rows that have something in them.
func (p *page) addInParts(whole *table) {
	for from := 0; from < len(whole.heads); {
		t := &table{title: whole.title, tall: from == 0}
		whole.tall = t.tall
		to, width := from, min(whole.nameWidth(), p.width*9/20)
		for ; to < len(whole.heads); to++ {
			if width += columnGap + whole.widths([]int{to})[0]; width > p.width && to > from {
				break
			}
		}
		t.heads = whole.heads[from:to]
		for _, r := range whole.rows {
			if r.figures = r.figures[from:to]; slices.ContainsFunc(r.figures, func(text string) bool { return text != noValue }) {
				t.rows = append(t.rows, r)
			}
		}
		p.add(t)
		from = to
	}
}

func toldCell(t *quality.Told, runs int) string {
	if t.Fired == 0 {
		return noValue
	}
	s := int(math.Round(float64(t.After.P50)))
	text := fmt.Sprintf("%d:%02d", s/60, s%60)
	if t.Fired < runs {
		return "~" + text
	}
	return text
}
