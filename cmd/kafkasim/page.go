package main

import (
	"errors"
	"io"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim/reports/plot"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/models/result"
)

// A pageFlag is --report of a subcommand and the file that it names.
type pageFlag struct {
	path string
	file *file // claimed before anything runs; nil without the flag
}

func (p *pageFlag) add(cmd *cobra.Command) {
	cmd.Flags().StringVar(&p.path, "report", "", "write a report with figures as one HTML page to `FILE`")
}

// check refuses one page for several scenarios.
func (p *pageFlag) check(scenarioCount int) error {
	if p.path != "" && scenarioCount > 1 {
		return usage(errors.New("--report shows one scenario; run them one at a time"))
	}
	return nil
}

// claim begins the file, because nobody wants to hear after a long run that it
// cannot be written.
func (p *pageFlag) claim(s *session) (err error) {
	if p.path == "-" {
		return usage(errors.New("--report -: a page goes to a file; name it"))
	}
	p.file, err = s.files.create(p.path)
	return err
}

// write writes the page and says where it is.
func (p *pageFlag) write(s *session, quiet bool, page func(io.Writer) error) error {
	if p.file == nil {
		return nil
	}
	if err := p.file.commitBy(page); err != nil {
		return err
	}
	if !quiet {
		s.say("report: %s", p.file.name)
	}
	return nil
}

// htmlOf draws a result's page.
func htmlOf(set *result.Set) func(io.Writer) error {
	return func(w io.Writer) error { return render.HTML(w, set) }
}

// Forms of a figure.
type figureForms uint8

const (
	svg figureForms = 1 << iota
	png
)

// writeFigures writes each figure into a directory that exists.
func (s *session) writeFigures(dir string, figures []*plot.Figure, forms figureForms) error {
	for _, figure := range figures {
		path := filepath.Join(dir, fileName(figure.Name))
		if forms&svg != 0 {
			if err := s.write(path+".svg", figure.WriteSVG); err != nil {
				return err
			}
		}
		if forms&png != 0 {
			if err := s.write(path+".png", figure.WritePNG); err != nil {
				return err
			}
		}
	}
	return nil
}
