package render

import (
	"fmt"
	"io"
	"reflect"
	"slices"
	"strings"
	"testing"
)

// newLargeOverlay returns a job whose base has many topics, and a Deployment that refers to a ConfigMap.
func newLargeOverlay(overlay string) Job {
	files := []File{
		{
			Path: "base/app.yaml",
			Text: "apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: app\nspec:\n  replicas: 1\n" +
				"  template:\n    spec:\n" +
				"      containers:\n      - name: c\n        envFrom:\n        - configMapRef:\n" +
				"            name: settings\n",
		},
		{
			Path: "base/settings.yaml",
			Text: "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: settings\ndata:\n  KAFKA_ACKS: one\n",
		},
	}
	for i := range 2 * minSkippedFiles {
		text := fmt.Sprintf(
			"apiVersion: kafka.strimzi.io/v1\nkind: KafkaTopic\nmetadata:\n  name: t%d\nspec:\n  replicas: 1\n", i,
		)
		files = append(files, File{Path: fmt.Sprintf("base/t%d.yaml", i), Text: text})
	}
	var names []string
	for _, f := range files {
		names = append(names, strings.TrimPrefix(f.Path, "base/"))
	}
	return Job{Kustomize: &KustomizeJob{Folder: "prod"}, Files: append(files,
		File{Path: "base/kustomization.yaml", Text: "resources: [" + strings.Join(names, ", ") + "]\n"},
		File{Path: "prod/kustomization.yaml", Text: "resources: [../base]\nnamePrefix: p-\n" + overlay})}
}

func TestRebuildEqualsCompleteBuild(t *testing.T) {
	const (
		patch = "patches:\n- patch: |\n    apiVersion: kafka.strimzi.io/v1\n    kind: KafkaTopic\n    metadata:\n" +
			"      name: t1\n    spec:\n      replicas: 1\n"
		copied = "replacements:\n- source: {name: t0, fieldPath: spec.replicas}\n  targets:\n" +
			"  - {select: {kind: KafkaTopic}, fieldPaths: [spec.replicas]}\n"
	)
	for _, c := range []struct {
		name, overlay, file, from, to string
		isPartial                     bool
	}{
		{"value", patch, "base/t0.yaml", "replicas: 1", "replicas: 3", true},
		{"overridden value", patch, "base/t1.yaml", "replicas: 1", "replicas: 3", true},
		{"patch", patch, "prod/kustomization.yaml", "replicas: 1", "replicas: 3", false},
		{"copied value", copied, "base/t0.yaml", "replicas: 1", "replicas: 3", false},
		{"resource with a reference", "", "base/app.yaml", "replicas: 1", "replicas: 3", false},
		{"name that is referred to", "", "base/settings.yaml", "name: settings", "name: other", false},
	} {
		t.Run(c.name, func(t *testing.T) {
			var cache buildCache
			var fileCount int
			render := func(job Job) response {
				fileCount = len(job.Files)
				return serve(job, nil, io.Discard)
			}
			job := newLargeOverlay(c.overlay)
			cache.run(job, render)
			job.Files = slices.Clone(job.Files)
			edited := &job.Files[slices.IndexFunc(job.Files, func(f File) bool { return f.Path == c.file })]
			edited.Text = strings.Replace(edited.Text, c.from, c.to, 1)
			got := cache.run(job, render)
			if isPartial := fileCount < len(job.Files); isPartial != c.isPartial {
				t.Errorf("partial build: %v, want %v", isPartial, c.isPartial)
			}
			if want := render(job); want.IsFailed || !reflect.DeepEqual(got, want) {
				t.Errorf("got %+v\nwant %+v", got, want)
			}
		})
	}
}
