package render

import (
	"fmt"
	"io"

	"github.com/kafkasim/kafkasim/models/result"
)

// TerminalOptions configure the width, colours and level of detail of terminal output.
type TerminalOptions struct {
	Width         int    // terminal width in columns; clamped to 40..200, and 0 means 80
	UseColour     bool   // whether to colour the output with ANSI escape codes
	ShowAllTables bool   // show all tables, not only the summary and the verdicts
	Footer        string // text of the last output line, such as a hint on how to get more detail
}

// The default terminal width and the range of supported widths, in columns.
const (
	defaultWidth = 80
	minWidth     = 40
	maxWidth     = 200
)

// WriteTerminal writes a result as text: the run's metadata, a short summary, the objective
// verdicts and the warnings. With options.ShowAllTables it also writes record counts, latency and
// lag, durability, other metrics and guarantees. No line exceeds options.Width. Table columns that
// do not fit are omitted, least important first, and row names are shortened only as a last resort.
// It fails only if writing to w fails.
func WriteTerminal(w io.Writer, set *result.Set, options TerminalOptions) error {
	width := options.Width
	if width == 0 {
		width = defaultWidth
	}
	p := printer{results: set, terminalWidth: min(max(width, minWidth), maxWidth), useColour: options.UseColour, showFullOutput: options.ShowAllTables}
	p.writeHeader()
	p.writeSummary()
	p.writeYearlyModelTables()
	p.writeObjectives()
	if !options.ShowAllTables {
		p.writeApproximationFootnote()
	}
	p.writeWarnings(set.WarningsWithoutCaveats())
	if options.ShowAllTables {
		p.writeAlerts()
		p.writeRecordCounts()
		p.writePercentileTables()
		p.writeDurabilityTable()
		p.writeOtherMetrics()
		p.writeGuarantees()
		p.writeSampledIncidents()
		p.writeApproximations()
		p.writeOperatorLog()
		options.Footer = ""
	}
	if set.About.Compression != "" || set.About.Settings != "" || options.Footer != "" {
		p.writeLine("")
	}
	if set.About.Compression != "" {
		p.writeParagraph("", styleFaint, set.About.Compression)
	}
	if set.About.Settings != "" {
		p.writeParagraph("", styleFaint, "Settings: "+set.About.Settings+".")
	}
	if options.Footer != "" {
		p.writeParagraph("", styleFaint, options.Footer)
	}
	if _, err := io.WriteString(w, p.out.String()); err != nil {
		return fmt.Errorf("writing the table: %w", err)
	}
	return nil
}
