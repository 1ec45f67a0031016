package render

import (
	"fmt"
	"io"

	"github.com/kafkasim/kafkasim/models/result"
)

// TerminalOptions say what the terminal can show.
type TerminalOptions struct {
	Width  int    // columns; taken as the nearest of 40..200, and 80 when 0
	Colour bool   // ANSI colours
	Full   bool   // all tables, and not only what happened and the verdicts
	More   string // a last line: what shows more
}

// Width that is used when none is known, and the limits of what is.
const (
	defaultWidth = 80
	leastWidth   = 40
	mostWidth    = 200
)

// Terminal writes what an engineer reads: what was run, what happened in a few lines, verdicts
// and warnings; with Full also the ledger, times and lags, durability, counts and guarantees. No
// line is longer than the width: columns that do not fit are left out, the least important first, and
// names are shortened only when nothing else is left. The only errors are w's.
func Terminal(w io.Writer, set *result.Set, options TerminalOptions) error {
	width := options.Width
	if width == 0 {
		width = defaultWidth
	}
	p := page{set: set, width: min(max(width, leastWidth), mostWidth), colour: options.Colour, full: options.Full}
	p.header()
	p.happened()
	p.years()
	p.objectives()
	if !options.Full {
		p.approximateObjectives()
	}
	p.warnings(set.FurtherWarnings())
	if options.Full {
		p.alerts()
		p.ledger()
		p.distributions()
		p.durability()
		p.values()
		p.guarantees()
		p.incidents()
		p.approximations()
		p.operator()
		options.More = ""
	}
	if set.About.Compression != "" || set.About.Settings != "" || options.More != "" {
		p.line("")
	}
	if set.About.Compression != "" {
		p.paragraph("", faint, set.About.Compression)
	}
	if set.About.Settings != "" {
		p.paragraph("", faint, "Settings: "+set.About.Settings+".")
	}
	if options.More != "" {
		p.paragraph("", faint, options.More)
	}
	if _, err := io.WriteString(w, p.out.String()); err != nil {
		return fmt.Errorf("writing the table: %w", err)
	}
	return nil
}
