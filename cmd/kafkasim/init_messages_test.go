package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"

	"github.com/kafkasim/kafkasim/reports/render"
)

func checkInitLines(t *testing.T, stdout, stderr string) {
	t.Helper()
	output := strings.TrimSuffix(stdout+stderr, "\n")
	if lines := render.CountLines(output, 80); lines == 0 || lines > 25 {
		t.Errorf("init printed %d lines:\n%s", lines, output)
	}
}

func TestInitOfRepositoriesFitsOnAScreen(t *testing.T) {
	t.Parallel()
	archive, err := txtar.ParseFile("testdata/repositories/cases.txt")
	folder := t.TempDir()
	if err != nil || txtar.Write(archive, folder) != nil {
		t.Fatal("cannot unpack the repositories:", err)
	}
	entries, err := os.ReadDir(folder)
	if err != nil || len(entries) == 0 {
		t.Fatal("found no repository:", err)
	}

	for _, entry := range entries {
		got := executeCommand(nil, "init", "--from", filepath.Join(folder, entry.Name()),
			filepath.Join(t.TempDir(), "mine.yaml"))
		checkInitLines(t, got.stdout, got.stderr)
	}
}

func TestInitWritesEveryWarningIntoTheScenario(t *testing.T) {
	t.Parallel()
	const count = 40
	var archive txtar.Archive
	for i := range count {
		topic := fmt.Sprintf("apiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaTopic\nmetadata: {name: t%d}\n"+
			"spec: {partitions: 1, replicas: 3, config: {retention.ms: %dd}}\n", i, i)
		archive.Files = append(archive.Files,
			txtar.File{Name: fmt.Sprintf("topic-%d.yaml", i), Data: []byte(topic)},
			txtar.File{Name: fmt.Sprintf("broken/kafka-%d.yaml", i), Data: []byte("kafka: [acks: 1\n  x: {")})
	}
	folder := t.TempDir()
	if err := txtar.Write(&archive, folder); err != nil {
		t.Fatal(err)
	}

	path := filepath.Join(t.TempDir(), "mine.yaml")
	got := executeCommand(nil, "init", "--from", folder, path)
	checkInitLines(t, got.stdout, got.stderr)
	if got.exitCode != exitOK || !strings.Contains(got.stderr, "The traffic is") {
		t.Fatalf("the warnings hide the assumed traffic: %+v", got)
	}
	_, notes, _ := strings.Cut(mustReadFile(t, path), "\nobjectives:")
	for _, f := range archive.Files {
		if !strings.Contains(notes, f.Name+":") {
			t.Errorf("the scenario has no note on %s", f.Name)
		}
	}

	got = executeCommand(nil, "init", "--from", filepath.Join(folder, "broken"), path+".new")
	checkInitLines(t, got.stdout, got.stderr)
	if got.exitCode != exitUsage {
		t.Errorf("%+v", got)
	}
}
