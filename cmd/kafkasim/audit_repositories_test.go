package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"

	"github.com/kafkasim/kafkasim/internal/audit"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// The rules decide the exit code and the findings, so the simulations return no metrics.
func TestAuditOfRepositories(t *testing.T) {
	t.Parallel()
	archive, err := txtar.ParseFile("testdata/repositories/cases.txt")
	folder := t.TempDir()
	if err != nil || txtar.Write(archive, folder) != nil {
		t.Fatal("cannot unpack the repositories:", err)
	}
	places := expectedPlaces()
	for path, want := range map[string]struct {
		exitCode     int
		environments string // those that are not production are in parentheses
		rules        string // of the critical findings and warnings
	}{
		"several-clusters":      {99, "prod (staging)", "single-replica"},
		"dev-compose":           {0, "default (development)", ""},
		"source-code":           {99, "default", "acks idempotence socket-timeout"},
		"own-helm-chart":        {0, "default", "ephemeral-storage"},
		"kustomize-overlay":     {99, "prod", "no-spare-replica"},
		"umbrella-chart":        {99, "default", "quorum single-broker"},
		"managed-topics":        {0, "prod", "min-isr"},
		"openshift-template":    {99, "default", "acks"},
		"combined-nodes":        {0, "default", "ephemeral-storage rack-awareness"},
		"laptop-script":         {0, "default (development)", ""},
		"confluent-helm-values": {98, "default", "min-isr unclean-election"},
		"ephemeral-storage":     {0, "prod", "ephemeral-storage"},
		"cluster-only":          {0, "default", "unclean-election"},
		"lock-file":             {0, "default", ""},
		"ignored-settings/apache-image.compose.yaml": {99, "default", "ineffective-setting single-replica"},
		"ignored-settings/bitnami-image.compose.yaml": {
			0, "default", "ineffective-setting min-isr offsets-topic single-replica",
		},
		"ignored-settings/kafka-values-chart32.yaml":  {98, "default", "ineffective-setting min-isr"},
		"ignored-settings/kafka-values-old-keys.yaml": {99, "default", "ineffective-setting single-replica"},
		"false-alarms/confluent-operator.yaml":        {0, "default", ""},
		"false-alarms/express-two-replicas.tf":        {0, "default", "ineffective-setting"},
		"false-alarms/javascript":                     {0, "default", ""},
	} {
		t.Run(path, func(t *testing.T) {
			t.Parallel()
			got := executeWithoutSearch(simulateNoMetrics, "audit", filepath.Join(folder, path), "--quiet", "--json",
				"-")
			var r audit.Report
			if err := json.Unmarshal([]byte(got.stdout), &r); err != nil {
				t.Fatalf("%v: %+v", err, got)
			}
			for _, place := range places[path] {
				found := listPlaces(&r)
				if !slices.ContainsFunc(found, func(text string) bool {
					return strings.HasPrefix(text, place+" ") || text == place
				}) {
					t.Errorf("no %q among %q", place, found)
				}
			}
			environments, rules := summarizeAudit(&r)
			if got.exitCode != want.exitCode || environments != want.environments || rules != want.rules {
				t.Errorf("got {%d, %q, %q}, want %+v; undecided: %q",
					got.exitCode, environments, rules, want, r.Undecided)
			}
		})
	}
}

func simulateNoMetrics(_ context.Context, spec *scenario.Spec, _ models.Options) (*result.Set, error) {
	set := emptyPartialResult(spec, spec.Replications)
	set.Partial = false
	return set, nil
}

// Each line of the archive's comment has a folder, its exit code, and words that describeAudit must return, or with
// an exclamation mark must not. The folder * has the files that its siblings share.
func TestAuditReportsOnlyWhatItKnows(t *testing.T) {
	t.Parallel()
	archive, err := txtar.ParseFile("testdata/repositories/ledger.txt")
	if err != nil {
		t.Fatal(err)
	}
	archive.Files = append(archive.Files, txtar.File{
		Name: "large-traffic-file/traffic.csv", Data: bytes.Repeat([]byte("1000,7000\n"), 1_700_000),
	})
	for line := range strings.Lines(string(archive.Comment)) {
		want := strings.Fields(line)
		t.Run(want[0], func(t *testing.T) {
			t.Parallel()
			folder := unpackRepository(t, archive, want[0])
			got := executeWithoutSearch(simulateNoMetrics, "audit", folder, "--quiet", "--json", "-", "--patch",
				filepath.Join(folder, "fixes.patch"))
			var r audit.Report
			if err := json.Unmarshal([]byte(got.stdout), &r); err != nil {
				t.Fatalf("%v: %+v", err, got)
			}
			text := describeAudit(&r)
			if strconv.Itoa(got.exitCode) != want[1] || slices.ContainsFunc(want[2:], func(word string) bool {
				word, isUnwanted := strings.CutPrefix(word, "!")
				return strings.Contains(text, word) == isUnwanted
			}) {
				t.Errorf("got %d, want %v:\n%s\n%q", got.exitCode, want[1:], text, r.Undecided)
			}
		})
	}
}

func unpackRepository(t *testing.T, archive *txtar.Archive, name string) (folder string) {
	t.Helper()
	folder = t.TempDir()
	for _, f := range archive.Files {
		relative, isOwn := strings.CutPrefix(strings.Replace(f.Name, "*", filepath.Base(name), 1), name+"/")
		if !isOwn {
			continue
		}
		file := filepath.Join(folder, relative)
		if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o700), os.WriteFile(file, f.Data, 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	return folder
}

func describeAudit(r *audit.Report) string {
	var lines []string
	for _, f := range r.Findings {
		lines = append(lines, fmt.Sprintf("%s:%s %s line:%d", f.Severity, f.Rule, f.Title, f.Line))
		if f.InPatch {
			lines = append(lines, "patched")
		}
	}
	for _, u := range r.Unread {
		lines = append(lines, "unread:"+filepath.Base(u.File))
	}
	lines = append(lines, fmt.Sprintf("unread-count:%d", len(r.Unread)))
	for _, note := range r.Notes {
		for word := range strings.FieldsSeq(note) {
			if strings.Contains(word, "=") {
				lines = append(lines, "noted:"+word)
			}
		}
	}
	if len(r.Failures) > 0 {
		lines = append(lines, "simulated")
	}
	return strings.Join(lines, "\n")
}

func summarizeAudit(r *audit.Report) (environments, rules string) {
	var names, found []string
	for _, e := range r.Environments {
		if !e.IsProduction {
			e.Name = "(" + e.Name + ")"
		}
		names = append(names, e.Name)
	}
	for i := range r.Findings {
		if f := &r.Findings[i]; f.Severity != audit.Info {
			found = append(found, f.Rule)
		}
	}
	slices.Sort(found)
	return strings.Join(names, " "), strings.Join(slices.Compact(found), " ")
}

// listPlaces returns the rule, the line and the subjects of each finding.
func listPlaces(r *audit.Report) (places []string) {
	for i := range r.Findings {
		f := &r.Findings[i]
		places = append(places, fmt.Sprintf("%s %s:%d %v", f.Rule, filepath.Base(f.File), f.Line, f.Subjects))
	}
	return places
}

// expectedPlaces returns the findings that each repository is about, in the form of listPlaces. The subjects
// are left out if the files do not name them.
func expectedPlaces() map[string][]string {
	return map[string][]string{
		"several-clusters":                     {"single-replica topic.yaml:9 [berths]"},
		"kustomize-overlay":                    {"no-spare-replica kustomization.yaml:7 [berths]"},
		"umbrella-chart":                       {"single-broker values.yaml:4 [kafka]"},
		"managed-topics":                       {"min-isr topic-prod.yaml:10 [berths]"},
		"openshift-template":                   {"acks template.yml:21 [docking]"},
		"combined-nodes":                       {"rack-awareness all.yaml:6 []"},
		"cluster-only":                         {"unclean-election msk.tf:6 [harbour]"},
		"confluent-helm-values":                {"unclean-election values.yaml:3"},
		"source-code":                          {"acks Sender.java:8"},
		"ephemeral-storage":                    {"ephemeral-storage kafka.yaml:15 [harbour]"},
		"false-alarms/express-two-replicas.tf": {"ineffective-setting express-two-replicas.tf:14 [replication_factor]"},
	}
}
