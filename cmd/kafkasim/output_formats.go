package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim/reports/render"
)

// formatPaths holds the values of --json and --markdown. Each is a file, "-" for stdout, or "" if
// the format was not requested.
type formatPaths struct{ jsonPath, markdownPath string }

// addFlags registers --json and --markdown. The subject names their content, as in "the result".
func (o *formatPaths) addFlags(cmd *cobra.Command, subject string) {
	flags := cmd.Flags()
	flags.StringVar(&o.jsonPath, "json", "", "write "+subject+" as JSON to `FILE` (- for stdout)")
	flags.StringVar(&o.markdownPath, "markdown", "", "write "+subject+" as Markdown to `FILE` (- for stdout)")
}

func (o *formatPaths) usesStdout() bool { return o.jsonPath == "-" || o.markdownPath == "-" }

// reserveOutputs is fileManager.reserveOutputs for the formats, the report and further files.
func (s *session) reserveOutputs(o formatPaths, report reportFlag, others ...string) error {
	switch {
	case o.jsonPath == "-" && o.markdownPath == "-":
		return usageErrorf("--json and --markdown cannot both write to stdout; give one of them a file name")
	case report.path == "-":
		return usageErrorf("--report cannot write to stdout; use --report FILE")
	}
	return s.files.reserveOutputs(append([]string{o.jsonPath, o.markdownPath, report.path}, others...)...)
}

// formatWriters holds one function for each output format of a result.
type formatWriters struct {
	writeJSON, writeMarkdown func(io.Writer) error
	writeTable               func(io.Writer, render.TerminalOptions) error
}

// writeFormats writes the requested files and prints the table, unless another format was
// directed to stdout. If one output fails, the remaining outputs are still written.
func (s *session) writeFormats(o formatPaths, f formatWriters) error {
	err := errors.Join(s.writeAtOnce(o.jsonPath, f.writeJSON), s.writeAtOnce(o.markdownPath, f.writeMarkdown))
	if o.usesStdout() {
		return err
	}
	return errors.Join(err, s.writeAtOnce("-", func(w io.Writer) error { return f.writeTable(w, s.terminalOptions()) }))
}

// writeAtOnce is writeFile with a single write, in which stickyErrorWriter can recognize JSON and whole lines.
func (s *session) writeAtOnce(path string, content func(io.Writer) error) error {
	if path == "" {
		return nil
	}
	var text bytes.Buffer
	if err := content(&text); err != nil {
		return err
	}
	return s.writeBytes(path, text.Bytes())
}

func (s *session) writeJSON(path string, v any) error {
	return s.writeFile(path, func(w io.Writer) error { return writeIndentedJSON(w, v) })
}

func writeIndentedJSON(w io.Writer, v any) error {
	e := json.NewEncoder(w)
	e.SetIndent("", "  ")
	e.SetEscapeHTML(false)
	return e.Encode(v)
}
