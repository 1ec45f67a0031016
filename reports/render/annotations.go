package render

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"github.com/kafkasim/kafkasim/reports/compare/gate"
)

// Annotations writes what needs a reader as commands of GitHub Actions, which shows them at the
// line that has changed
// (https://docs.github.com/actions/reference/workflows-and-actions/workflow-commands).
// It shows ten errors and ten warnings of a step, those that are written first: the worst of each scenario, then
// the next of each. The only errors are w's.
func Annotations(w io.Writer, r *gate.Report) error {
	var errors, warnings string
	cases := r.WorstFirst()
	for rank, more := 0, true; more; rank++ {
		more = false
		for i := range cases {
			if c := &cases[i]; rank < len(c.Findings) {
				more = true
				failed, unsure := annotation(c, &c.Findings[rank])
				errors, warnings = errors+failed, warnings+unsure
			}
		}
	}
	if _, err := io.WriteString(w, errors+warnings); err != nil {
		return fmt.Errorf("writing annotations: %w", err)
	}
	return nil
}

// annotation is the command for a finding, as an error or as a warning; none where no reader is needed.
func annotation(c *gate.Case, f *gate.Finding) (failed, unsure string) {
	words := strings.TrimPrefix(f.Words, "warning: ")
	if f.Detail != "" {
		words += " (" + f.Detail + ")"
	}
	at := fmt.Sprintf(" file=%s,line=%d,title=%s::%s\n", property(cmp.Or(f.File, c.Source)), max(f.Line, 1), property("kafkasim: "+c.Name), message(words))
	switch f.Weight {
	case gate.Fails:
		return "::error" + at, ""
	case gate.Unclear, gate.Doubtful:
		return "", "::warning" + at
	case gate.Told, gate.Noted, gate.Known:
	}
	return "", ""
}

// message is text that stays in one command (actions/toolkit, packages/core/src/command.ts).
func message(text string) string {
	return strings.NewReplacer("%", "%25", "\n", "%0A").Replace(Printable(text))
}

// property is text that stays in one property of a command.
func property(text string) string {
	return strings.NewReplacer(":", "%3A", ",", "%2C").Replace(message(text))
}
