package render

import (
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
)

func TestMain(m *testing.M) {
	ServeIfChild()
	m.Run()
}

func topicJob(patch string) Job {
	const head = "apiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaTopic\nmetadata:\n  name: berths\nspec:\n  "
	return Job{Kustomize: &KustomizeJob{Folder: "."}, Files: []File{
		{Path: "topic.yaml", Text: head + "partitions: 3\n  replicas: 3\n"},
		{Path: "patch.yaml", Text: head + patch + "\n"},
		{Path: "kustomization.yaml", Text: "resources: [topic.yaml]\npatches: [{path: patch.yaml}]\n"},
	}}
}

func TestNewJobsFailWhenTheTimeIsUsedUp(t *testing.T) {
	t.Parallel()
	var r Renderer
	defer r.Close()
	if _, err := r.Render(t.Context(), []Job{topicJob("replicas: 2")}); err != nil {
		t.Fatal(err)
	}
	r.spent.Store(int64(maxTotalTime))
	outputs, err := r.Render(t.Context(), []Job{topicJob("replicas: 1"), topicJob("replicas: 2")})
	if err != nil || !outputs[0].IsFailed || outputs[1].IsFailed {
		t.Errorf("got %+v, %v", outputs, err)
	}
}

func TestProductionKeepsHalfOfTheTime(t *testing.T) {
	t.Parallel()
	var r Renderer
	defer r.Close()
	r.spent.Store(int64(maxTotalTime / 2))
	staging := topicJob("replicas: 1")
	staging.IsDeferred = true
	outputs, err := r.Render(t.Context(), []Job{staging, topicJob("replicas: 2")})
	if err != nil || !outputs[0].IsFailed || outputs[1].IsFailed {
		t.Errorf("got %+v, %v", outputs, err)
	}
}

func TestPlainPatchIsTracedWithoutAnotherBuild(t *testing.T) {
	t.Parallel()
	job := topicJob("replicas: 3")
	tracer := newTracer(job, serve(job, archiveCache{}, nil).Documents)
	tracer.confirm(func(changed Job) response {
		t.Error("it was built again")
		return serve(changed, archiveCache{}, nil)
	})
	text, origins := tracer.output()
	for key, want := range map[string]configfile.Location{
		"partitions": {File: "topic.yaml", Line: 6}, "replicas": {File: "patch.yaml", Line: 6},
	} {
		if before, _, _ := strings.Cut(text, key); origins[strings.Count(before, "\n")] != want {
			t.Errorf("%s is not from %s: %v", key, want, origins)
		}
	}
}

// FuzzReaders checks this package's own readers, some of which run in the parent process.
func FuzzReaders(f *testing.F) {
	f.Add(topicJob("replicas: 1").Files[0].Text)
	f.Add("<<: {resources: &all [a, 'https://b']}\nComponents: *all\nconfigMapGenerator: [{env: c, files: [k=d]}]\n" +
		"openapi: {path: e}\n")
	f.Add("a: &a [*a]\n")
	f.Add("{{- define \"a\" }}{{ required (keys .) (values .) | now }}{{ end }}\nlabels:\n  " + stubOutput +
		"\n- name: v\n  emptyDir: {}\nacks: ${A:=1}\n")
	f.Fuzz(func(t *testing.T, text string) {
		if got := rewriteFunctions(text); strings.Count(got, "\n") != strings.Count(text, "\n") {
			t.Errorf("the line numbers differ in %q", got)
		}
		definitionsIn([]byte(text))
		removePlaceholderLines(text)
		parseImageOverride(text)
		newSubstitution("A: 2")(text)

		run := &kustomizeRun{
			fs: &memoryFS{files: map[string]string{"kustomization.yaml": text}}, leniency: withoutReplacements,
		}
		if _, err := ReadKustomization(text); err == nil {
			if k, err := ReadKustomization(run.restrict("kustomization.yaml")); err == nil && len(k.References) > 0 &&
				!strings.Contains(text, ".") {
				t.Errorf("references to missing files remain: %v", k.References)
			}
		}

		documents := []document{{"in", withoutEmptyLines(text)}}
		tracer := newTracer(Job{Files: []File{{Path: "in", Text: text}}, Helm: &HelmJob{}}, documents)
		echo := func(changed Job) response { return response{Documents: []document{{"in", changed.Files[0].Text}}} }
		tracer.confirm(echo)
		if out, origins := tracer.output(); len(origins) != strings.Count(out, "\n") {
			t.Errorf("%d origins for %q", len(origins), out)
		}
	})
}
