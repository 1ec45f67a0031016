package render

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"errors"
	"strings"
	"testing"
	"testing/fstest"
)

// brokerArchive returns a chart whose template changes its own values, and which has a subchart that is off by default.
func brokerArchive(t *testing.T, replicas string) string {
	t.Helper()
	files := fstest.MapFS{}
	for name, text := range map[string]string{
		"Chart.yaml": "{apiVersion: v2, name: kafka, version: 1.0.0, dependencies: [{name: ui, " +
			"version: 1.0.0, condition: ui.enabled}]}",
		"values.yaml": "{broker: {replicas: " + replicas + "}, ui: {enabled: false}}",
		"templates/kafka.yaml": "kafka: {{ .Values.broker.replicas }}{{ $_ := set .Values.broker " +
			"`replicas` 0 }}",
		"charts/ui/Chart.yaml":          "{apiVersion: v2, name: ui, version: 1.0.0}",
		"charts/ui/values.yaml":         "port: 80",
		"charts/ui/templates/page.yaml": "kafka-ui: {{ .Values.port }}",
	} {
		files["kafka/"+name] = &fstest.MapFile{Data: []byte(text)}
	}
	var out bytes.Buffer
	compressed := gzip.NewWriter(&out)
	archive := tar.NewWriter(compressed)
	if err := errors.Join(archive.AddFS(files), archive.Close(), compressed.Close()); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

func TestEarlierJobsDoNotChangeAVendoredChart(t *testing.T) {
	t.Parallel()
	three := brokerArchive(t, "3")
	five := brokerArchive(t, "5")
	archives := archiveCache{}
	for _, c := range []struct{ archive, values, want string }{
		{three, "{}", "kafka: 3\n"},
		{three, "ui: {enabled: true}", "kafka: 3\nkafka-ui: 80\n"},
		{three, "ui: {enabled: null}", "kafka: 3\nkafka-ui: 80\n"},
		{three, "ui: {port: 81}", "kafka: 3\n"},
		{five, "{}", "kafka: 5\n"},
	} {
		job := Job{
			Helm:  &HelmJob{Chart: "kafka.tgz", Name: "main", Values: []string{"own.yaml"}},
			Files: []File{{Path: "kafka.tgz", Text: c.archive}, {Path: "own.yaml", Text: c.values}},
		}
		var got strings.Builder
		for _, d := range serve(job, archives, nil).Documents {
			got.WriteString(d.Text)
		}
		if got.String() != c.want {
			t.Errorf("with %s: got %q, want %q", c.values, got.String(), c.want)
		}
	}
}
