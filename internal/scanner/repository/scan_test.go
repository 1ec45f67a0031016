package repository

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/kafkasim/kafkasim/internal/scanner/folder"
	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
)

const weakProducer = "bootstrap.servers=kafka:9092\nacks=0\n"

func writeScannedFiles(t *testing.T, files map[string]string) (root string) {
	t.Helper()
	root = t.TempDir()
	for name, text := range files {
		name = filepath.Join(root, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(name), 0o755),
			os.WriteFile(name, []byte(text), 0o644)); err != nil {
			t.Fatal(err)
		}
	}
	return root
}

func readUpToLimit(name string, maxBytes int64) ([]byte, error) {
	text, err := os.ReadFile(name)
	if int64(len(text)) > maxBytes {
		return nil, errors.New("too large")
	}
	return text, err
}

// scanRoot returns the texts of the files that a scan keeps, by their path below root.
func scanRoot(t *testing.T, root string) (map[string]string, []inventory.Note) {
	t.Helper()
	repo, err := Scan(t.Context(), []string{root}, folder.Tree{}, readUpToLimit, func(string) bool { return false })
	if err != nil {
		t.Fatal(err)
	}
	kept := map[string]string{}
	for _, f := range repo.files {
		kept[strings.TrimPrefix(f.Path, root+"/")] = f.Text
	}
	return kept, repo.notes
}

func TestScanSkipsOnlyFoldersThatAToolWrote(t *testing.T) {
	t.Parallel()
	wantKept := map[string]bool{
		"apps/vendor":         true,
		"apps/target":         true,
		"apps/obj":            true,
		"apps/testdata":       true,
		"apps/dist":           true,
		"chart/charts/kafka":  true,
		"go/vendor":           false,
		"go/testdata":         false,
		"java/target/classes": false,
		"net/obj":             false,
		"net/bin/Debug":       false,
		"python/env":          false,
		"web/node_modules/a":  false,
	}
	files := map[string]string{
		"go/go.mod":             "",
		"go/vendor/modules.txt": "",
		"java/pom.xml":          "",
		"net/a.csproj":          "",
		"python/env/pyvenv.cfg": "",
	}
	for folder := range wantKept {
		files[folder+"/producer.properties"] = weakProducer
	}
	root := writeScannedFiles(t, files)
	kept, _ := scanRoot(t, root)
	for folder, want := range wantKept {
		if _, got := kept[folder+"/producer.properties"]; got != want {
			t.Errorf("%s: kept %v, want %v", folder, got, want)
		}
	}
	if kept, _ := scanRoot(t, root+"/go/vendor"); kept["producer.properties"] == "" {
		t.Error("a folder that the user gave was skipped")
	}
}

func TestScanReportsUnreadFileOnlyIfItMayHideAFinding(t *testing.T) {
	t.Parallel()
	padding := strings.Repeat(" ", configfile.MaxBytes)
	for _, c := range []struct {
		name, text string
		isReported bool
	}{
		{"topics.json", padding + `{"min.insync.replicas": "1"}`, true},
		{"across-chunks.yaml", padding[3:] + "acks: 0\n", true},
		{"variable.yaml", padding + "- name: KAFKA_ACKS\n  value: '0'\n", true},
		{"cluster.yaml", "apiVersion: kafka.strimzi.io/v1beta2\n" + padding, true},
		{"kafka-values.yaml", "replicationFactor: 1\n" + padding + "kafka:\n", true},
		{"loki.yaml", "replication_factor: 1\n" + padding, false},
		{
			"dashboard.json",
			padding + `{"expr": "kafka_topic_partitions + UncleanLeaderElectionsPerSec", "stacks": 1}`,
			false,
		},
		{"schema.yaml", "group: kafka.strimzi.io\nreplicationFactor:\n  type: integer\n" + padding, false},
		{"client.erb", padding + "\nacks=0\n", true},
		{"sound.erb", padding + "\nbootstrap.servers=kafka:9092\nacks=all\n", false},
		{"utf16.properties", "a\x00c\x00k\x00s\x00=\x000\x00", true},
		{"binary.cfg", "\x00\x01kafka\xff", false},
		{"line\nbreak.properties", weakProducer, true},
		{"line\nbreak.yaml", "kafka: mentioned", false},
	} {
		kept, notes := scanRoot(t, writeScannedFiles(t, map[string]string{c.name: c.text}))
		isReported := len(notes) == 1 && notes[0].IsUnread && notes[0].AffectsDurability &&
			!strings.Contains(notes[0].String(), "\n")
		if len(kept) > 0 || isReported != c.isReported || (!isReported && len(notes) > 0) {
			t.Errorf("%q: kept %d files with the notes %v, want reported %v", c.name, len(kept), notes, c.isReported)
		}
	}
}

func TestScanKeepsLittleOfFilesThatOnlyMentionKafka(t *testing.T) {
	t.Parallel()
	entries := strings.Repeat(`"node_modules/a": {"version": "1.0.0"},`, 1000)
	kept, _ := scanRoot(t, writeScannedFiles(t, map[string]string{
		"package-lock.json": "{" + entries + `"node_modules/kafkajs": {"version": "2.2.4"},` + entries + "}",
		"dashboard.json":    "{" + entries + `"title": "Kafka brokers"}`,
		"connector.json":    "{" + entries + `"connector.class": "FileStreamSource"}`,
		"data/weather.csv":  "time,degrees\n0,12\n",
		"data/traffic.csv":  "time,value\n0,12\n",
		"day.csv":           "time,value\n0,12\n",
	}))
	got := slices.Sorted(maps.Keys(kept))
	want := []string{"connector.json", "data/traffic.csv", "day.csv", "package-lock.json"}
	if !slices.Equal(got, want) {
		t.Errorf("kept %v, want %v", got, want)
	}
	if lock := kept["package-lock.json"]; len(lock) > 500 || !strings.Contains(lock, "2.2.4") {
		t.Errorf("kept %d bytes of the lock file: %.500s", len(lock), lock)
	}
}

func TestScanDoesNotOpenNamedPipes(t *testing.T) {
	t.Parallel()
	root := writeScannedFiles(t, map[string]string{
		".git/HEAD": "", ".gitignore": "*.log", "a.log": "", "app/producer.properties": weakProducer,
	})
	for _, name := range []string{"values.yaml", "app/.gitignore", ".git/index"} {
		if err := syscall.Mkfifo(filepath.Join(root, name), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if kept, notes := scanRoot(t, root); len(kept) != 1 || len(notes) > 0 {
		t.Errorf("kept %v with the notes %v", kept, notes)
	}
}

func TestGitignoreDoesNotHideTrackedFiles(t *testing.T) {
	t.Parallel()
	long := "deploy/" + strings.Repeat("x", 200) + ".properties"
	for _, version := range []string{"2", "4"} {
		root := writeScannedFiles(t, map[string]string{
			".gitignore":              "deploy/\n*.env\n",
			long:                      weakProducer,
			"deploy/local.properties": weakProducer,
			"prod.env":                weakProducer,
			"mine.env":                weakProducer,
		})
		for _, args := range [][]string{
			{"init"},
			{"add", "--force", long},
			{"add", "--force", "--intent-to-add", "prod.env"},
			{"update-index", "--index-version", version},
		} {
			git := exec.CommandContext(t.Context(), "git", args...)
			git.Dir = root
			git.Env = []string{"GIT_CONFIG_NOSYSTEM=1"}
			if output, err := git.CombinedOutput(); err != nil {
				t.Fatalf("git %v: %v: %s", args, err, output)
			}
		}
		kept, _ := scanRoot(t, root)
		if got := slices.Sorted(maps.Keys(kept)); !slices.Equal(got, []string{long, "prod.env"}) {
			t.Errorf("index version %s: kept %v", version, got)
		}
	}
}

func TestCanceledScanReadsNoFurtherFile(t *testing.T) {
	t.Parallel()
	files := map[string]string{}
	workers := runtime.GOMAXPROCS(0)
	for i := range workers + 5 {
		files[fmt.Sprint(i, ".properties")] = weakProducer
	}
	ctx, cancel := context.WithCancel(t.Context())
	var reads atomic.Int64
	_, err := Scan(ctx, []string{writeScannedFiles(t, files)}, folder.Tree{}, func(string, int64) ([]byte, error) {
		reads.Add(1)
		cancel()
		return nil, nil
	}, func(string) bool { return false })
	if !errors.Is(err, context.Canceled) || reads.Load() > int64(workers) {
		t.Errorf("got %v after %d reads, want it canceled after at most one for each worker", err, reads.Load())
	}
}

func TestScanKeepsTheOrderOfPaths(t *testing.T) {
	t.Parallel()
	const count = 600 // more than are read at a time
	files := map[string]string{}
	for i := range count {
		files[fmt.Sprint(i%7, "/", i, ".properties")] = weakProducer
	}
	repo, err := Scan(
		t.Context(),
		[]string{writeScannedFiles(t, files)},
		folder.Tree{},
		readUpToLimit,
		func(string) bool {
			return false
		},
	)
	if err != nil {
		t.Fatal(err)
	}
	if len(repo.files) != count ||
		!slices.IsSortedFunc(repo.files, func(a, b inventory.File) int { return strings.Compare(a.Path, b.Path) }) {
		t.Errorf("got %d files, want all %d in the order of their paths", len(repo.files), count)
	}
}

// FuzzGitIndex checks that the paths of any index can be searched.
func FuzzGitIndex(f *testing.F) {
	entry := strings.Repeat("\x00", 62)
	f.Add([]byte("DIRC\x00\x00\x00\x02\x00\x00\x00\x02" + entry + "a\x00" + entry + "b/c\x00\x00\x00"))
	f.Add([]byte("DIRC\x00\x00\x00\x04\x00\x00\x00\x02" + entry + "\x00a/b\x00" + entry + "\x01c\x00\x00\x00"))
	f.Fuzz(func(t *testing.T, index []byte) {
		paths := parseGitIndex(index)
		for _, name := range paths {
			if !paths.has(name, false) {
				t.Errorf("%q is not found in %q", name, paths)
			}
		}
	})
}

func TestScanKeepsFilesOfOtherTypesOnlyForTheirSettings(t *testing.T) {
	t.Parallel()
	kept, notes := scanRoot(t, writeScannedFiles(t, map[string]string{
		"Dockerfile": "ENV KAFKA_ACKS=0",
		"beans.xml":  `<entry key="acks" value="0"/>`,
		"Makefile":   "run:\n\tstart kafka",
		"README.md":  weakProducer,
		"tool.bin":   "\x00" + weakProducer,
		"audit.json": "{\n  \"verdict\": \"fail\", \"kafka\": \"acks=0\"}",
	}))
	got := slices.Sorted(maps.Keys(kept))
	want := []string{"Dockerfile", "beans.xml"}
	if !slices.Equal(got, want) || len(notes) > 0 {
		t.Errorf("kept %v with the notes %v, want %v", got, notes, want)
	}
}

func TestSymlinkOutOfThePathsBlocksOnlyIfItMayLeadToSettings(t *testing.T) {
	t.Parallel()
	outside := writeScannedFiles(t, map[string]string{"file": weakProducer})
	for _, c := range []struct {
		name, target string
		blocks       bool
	}{
		{"orders.yaml", "file", true},
		{"deploy", ".", true},
		{"kafka", "missing", true},
		{"LICENSE", "file", false},
		{"private", "missing", false},
	} {
		root := t.TempDir()
		if err := os.Symlink(filepath.Join(outside, c.target), filepath.Join(root, c.name)); err != nil {
			t.Fatal(err)
		}
		if _, notes := scanRoot(t, root); (len(notes) > 0) != c.blocks || (c.blocks && !notes[0].AffectsDurability) {
			t.Errorf("%s: got the notes %v, want blocking %t", c.name, notes, c.blocks)
		}
	}
}
