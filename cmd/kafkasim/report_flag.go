package main

import (
	"io"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/plot"
	"github.com/kafkasim/kafkasim/reports/render"
)

// A reportFlag holds the --report flag of a subcommand and the HTML file that it names.
type reportFlag struct {
	path string
	file *outputFile // HTML output file, created before the simulation starts; nil if --report is not set
}

func (f *reportFlag) addFlags(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.path, "report", "", "write an HTML report with charts to `FILE`")
}

// validate returns a usage error if --report is used with more than one scenario.
func (f *reportFlag) validate(scenarioCount int) error {
	if f.path != "" && scenarioCount > 1 {
		return usageErrorf("--report supports only one scenario; run them one at a time")
	}
	return nil
}

// createFile creates the report file up front, so that an unwritable path is reported before a long
// simulation.
func (f *reportFlag) createFile(s *session) (err error) {
	if f.path == "-" {
		return usageErrorf("--report cannot write to stdout; use --report FILE")
	}
	f.file, err = s.files.createOutput(f.path)
	return err
}

// write writes the report, if one was requested, and prints its path unless quiet is set.
func (f *reportFlag) write(s *session, quiet bool, writePage func(io.Writer) error) error {
	if f.file == nil {
		return nil
	}
	if err := f.file.commitWith(writePage); err != nil {
		return err
	}
	if !quiet {
		s.logf("report: %s", f.file.displayName)
	}
	return nil
}

// resultHTMLWriteFunc returns a function that renders set as an HTML report.
func resultHTMLWriteFunc(set *result.Set) func(io.Writer) error {
	return func(w io.Writer) error { return render.WriteHTML(w, set) }
}

// figureFormats is a bit set of the image formats in which figures are written.
type figureFormats uint8

const (
	formatSVG figureFormats = 1 << iota
	formatPNG
)

// writeFigures writes each figure in the given formats to dir, which must exist.
func (s *session) writeFigures(dir string, figures []*plot.Figure, formats figureFormats) error {
	for _, figure := range figures {
		path := filepath.Join(dir, sanitizeFileName(figure.Name))
		if formats&formatSVG != 0 {
			if err := s.writeFile(path+".svg", figure.WriteSVG); err != nil {
				return err
			}
		}
		if formats&formatPNG != 0 {
			if err := s.writeFile(path+".png", figure.WritePNG); err != nil {
				return err
			}
		}
	}
	return nil
}
