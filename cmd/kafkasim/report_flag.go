package main

import (
	"io"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/plot"
	"github.com/kafkasim/kafkasim/reports/render"
)

type reportFlag struct{ path string }

func (f *reportFlag) addFlags(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.path, "report", "", "write an HTML report with charts to `FILE`")
}

// write writes the report, if one was requested, and prints its path unless quiet is set.
func (f *reportFlag) write(s *session, quiet bool, writePage func(io.Writer) error) error {
	if f.path == "" {
		return nil
	}
	file, err := s.files.takeOutput(f.path)
	if err == nil {
		err = file.commitWith(writePage)
	}
	if err == nil && !quiet {
		s.logf("report: %s", file.displayName)
	}
	return err
}

// resultHTMLWriteFunc returns a function that renders set as an HTML report.
func resultHTMLWriteFunc(set *result.Set) func(io.Writer) error {
	return func(w io.Writer) error { return render.WriteHTML(w, set) }
}

// writeFigures creates dir, and writes each figure to it with each of the extensions.
func (s *session) writeFigures(dir string, figures []*plot.Figure, extensions ...string) error {
	if err := s.files.createDir(dir); err != nil {
		return err
	}
	for _, figure := range figures {
		for _, extension := range extensions {
			if err := s.writeFigure(filepath.Join(dir, sanitizeFileName(figure.Name)+extension), figure); err != nil {
				return err
			}
		}
	}
	return nil
}

// writeFigure writes a PNG file if path has that extension, and otherwise an SVG file.
func (s *session) writeFigure(path string, figure *plot.Figure) error {
	if filepath.Ext(path) == ".png" {
		return s.writeFile(path, figure.WritePNG)
	}
	return s.writeFile(path, figure.WriteSVG)
}
