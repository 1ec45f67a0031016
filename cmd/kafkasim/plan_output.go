package main

import (
	"errors"
	"io"

	"github.com/kafkasim/kafkasim"
	"github.com/kafkasim/kafkasim/internal/plan/planpage"
)

// createPlanOutputs creates the files for --json, --markdown and --report. It returns the first two
// keyed by path.
func (s *session) createPlanOutputs(o *planOptions) (map[string]*outputFile, error) {
	out, err := s.createFormatOutputs(o.formatPaths)
	if err != nil {
		return nil, err
	}
	return out, o.report.createFile(s)
}

// writeCapacityReport writes a report in every format that the flags request.
func (s *session) writeCapacityReport(
	o *planOptions,
	out map[string]*outputFile,
	r *planpage.Report,
	jsonValue any,
) error {
	page := r.WithMetadata("kafkasim " + kafkasim.Version)
	return errors.Join(s.writeFormats(o.formatPaths, out, formatWriters{
		writeJSON:     func(w io.Writer) error { return writeIndentedJSON(w, jsonValue) },
		writeMarkdown: page.WriteMarkdown,
		writeTable:    r.WriteTerminal,
	}), o.report.write(s, o.quiet, page.WriteHTML))
}
