package render

import (
	"slices"
	"sync"

	"github.com/kafkasim/kafkasim/internal/formats/clue"
	"github.com/kafkasim/kafkasim/internal/formats/configfile"
)

// A patch edits a few resources of a base, and every overlay must then be built again. This file builds only the
// edited resources, and takes the others from the earlier output. It first builds them without the edits, which
// shows whether their output depends on the resources that are left out.

// minSkippedFiles is the number of files that a partial build must leave out, because it runs Kustomize twice.
const minSkippedFiles = 20

// A buildCache holds the last complete build of each kustomization. It is safe for concurrent use.
type buildCache struct {
	mutex  sync.Mutex
	builds map[KustomizeJob]*completeBuild
}

type completeBuild struct {
	files  []File
	result response
}

// run returns the response that render gives for a job.
func (c *buildCache) run(job Job, render func(Job) response) response {
	if job.Kustomize == nil || len(job.Files) <= minSkippedFiles {
		return render(job)
	}
	c.mutex.Lock()
	earlier := c.builds[*job.Kustomize]
	c.mutex.Unlock()
	if earlier != nil {
		if result, ok := earlier.update(job, render); ok {
			return result
		}
	}
	result := render(job)
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if c.builds == nil {
		c.builds = map[KustomizeJob]*completeBuild{}
	}
	c.builds[*job.Kustomize] = &completeBuild{job.Files, result}
	return result
}

// update returns the response for a job with edited files. ok is false if that needs a complete build.
func (b *completeBuild) update(job Job, render func(Job) response) (result response, ok bool) {
	oldFiles, newFiles := b.selectFiles(job.Files)
	if len(newFiles) == 0 || len(job.Files)-len(newFiles) < minSkippedFiles || len(b.result.Failures) > 0 {
		return result, false
	}
	strict := *job.Kustomize
	strict.IsStrict = true
	before := render(Job{Files: oldFiles, Kustomize: &strict})
	if len(before.Failures) > 0 {
		return result, false
	}
	after := render(Job{Files: newFiles, Kustomize: &strict})
	if len(after.Failures) > 0 || after.OtherDigest != before.OtherDigest ||
		!slices.EqualFunc(before.Documents, after.Documents, isSameResource) {
		return result, false
	}
	result = response{Documents: slices.Clone(b.result.Documents), Output: b.result.Output}
	for k, d := range before.Documents {
		i := slices.Index(b.result.Documents, d)
		if i < 0 {
			return result, false
		}
		result.Documents[i] = after.Documents[k]
	}
	return result, sizeOf(result.Documents) <= configfile.MaxBytes
}

// selectFiles returns both versions of the files, without the unchanged resources that no patch names. It returns
// none if an edit may reach other resources.
func (b *completeBuild) selectFiles(files []File) (before, after []File) {
	if !slices.EqualFunc(b.files, files, func(x, y File) bool { return x.Path == y.Path }) {
		return nil, nil
	}
	isResource := map[string]bool{}
	isNamed := map[string]bool{}
	for _, d := range b.result.Documents {
		isResource[d.Source] = !IsKustomization(d.Source)
	}
	for i, f := range files {
		if clue.ContainsAny(f.Text, "builtin", "replacements", "objref") { // It may configure a plugin or copy values.
			return nil, nil
		}
		if isResource[f.Path] {
			continue
		}
		if f.Text != b.files[i].Text {
			return nil, nil
		}
		for _, l := range readLines(i, f.Text) {
			isNamed[l.value] = isNamed[l.value] || l.key == "name"
		}
	}
	for i, f := range files {
		if !isResource[f.Path] || f.Text != b.files[i].Text ||
			slices.ContainsFunc(resourcesIn(f.Text), func(r resource) bool { return isNamed[r.name] }) {
			before, after = append(before, b.files[i]), append(after, f)
		}
	}
	return before, after
}

// isSameResource reports whether an edit has kept the kind and the name, by which other resources refer to a document.
func isSameResource(a, b document) bool {
	return a.Source == b.Source && slices.Equal(resourcesIn(a.Text), resourcesIn(b.Text))
}

func resourcesIn(text string) (all []resource) {
	for _, l := range readLines(0, text) {
		if len(all) == 0 || all[len(all)-1] != *l.resource {
			all = append(all, *l.resource)
		}
	}
	return all
}
