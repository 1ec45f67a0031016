package main

import (
	"errors"
	"io"

	"github.com/kafkasim/kafkasim"
	"github.com/kafkasim/kafkasim/internal/plan/planpage"
)

// writeCapacityReport writes a report in every format that the flags request.
func (s *session) writeCapacityReport(
	o *planOptions,
	r *planpage.Report,
	jsonValue any,
) error {
	page := r.WithMetadata("kafkasim " + kafkasim.Version)
	return errors.Join(s.writeFormats(o.formatPaths, formatWriters{
		writeJSON:     func(w io.Writer) error { return writeIndentedJSON(w, jsonValue) },
		writeMarkdown: page.WriteMarkdown,
		writeTable:    r.WriteTerminal,
	}), o.report.write(s, o.quiet, page.WriteHTML))
}
