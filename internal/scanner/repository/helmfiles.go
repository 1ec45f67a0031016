package repository

import (
	"context"
	"errors"
	"slices"

	"github.com/kafkasim/kafkasim/internal/scanner/release"
	"github.com/kafkasim/kafkasim/internal/scanner/repository/render"
	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
)

// maxReadRounds limits how often a template runs again with the files that it has tried to read.
const maxReadRounds = 4

// newExecutor returns the function that executes Helmfile's templates in a child process.
func (s *resolution) newExecutor(ctx context.Context) release.Executor {
	runaways := map[string]error{} // A template that has exceeded a limit is not tried with further environments.
	return func(t release.Template, values *yamltree.Node) (*release.TemplateOutput, error) {
		job := render.Job{Helmfile: &render.HelmfileJob{Template: t, Values: render.GenerateFile("", values).Text}}
		for round := 1; runaways[t.File] == nil; round++ {
			outputs, err := s.renderer.Render(ctx, []render.Job{job})
			if err != nil {
				return nil, err
			}
			if out := outputs[0]; out.IsFailed {
				err = errors.New(out.Failures[0].Reason)
				if out.IsOverLimit {
					runaways[t.File] = err
				}
				return nil, err
			} else if !s.addFiles(&job, out.Template.Files) || round == maxReadRounds {
				return &out.Template, nil
			}
		}
		return nil, runaways[t.File]
	}
}

// addFiles adds the named files that can be read to a job, and reports whether any of them is new.
func (s *resolution) addFiles(job *render.Job, names []string) (hasNew bool) {
	for _, name := range names {
		if text, err := s.Read(name); err == nil &&
			!slices.ContainsFunc(job.Files, func(f render.File) bool { return f.Path == name }) {
			job.Files = append(job.Files, render.File{Path: name, Text: text})
			hasNew = true
		}
	}
	return hasNew
}
