package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/harness/calibrate"
	"github.com/kafkasim/kafkasim/internal/check/gate"
	"github.com/kafkasim/kafkasim/models"
)

// copyKeptFormats returns a copy of each folder of samples. Commit 93c981f wrote those of format 1. All have the same
// measured figures, which come from the fake Kafka of these tests.
func copyKeptFormats(t *testing.T) (dirs []string) {
	t.Helper()
	for _, name := range []string{"kept-1", "kept-2"} {
		dir := filepath.Join(t.TempDir(), name)
		if err := os.CopyFS(dir, os.DirFS(filepath.Join("testdata", name))); err != nil {
			t.Fatal(err)
		}
		dirs = append(dirs, dir)
	}
	return dirs
}

func TestStoredMeasurementOfSmallCopyIsScored(t *testing.T) {
	for _, dir := range copyKeptFormats(t) {
		p := fakeProgram()
		p.measureOnRealKafka = nil
		got, _ := executeVerify(t, p, "--measured", dir, "--hardware", "any", "--runs", "40", "--json", "-")
		scored := parseVerification(t, got.stdout).Scenarios[0]
		if scored.SmallCopy == nil || scored.SmallCopy.Of != "small" || scored.MeasuredRuns != 2 ||
			!strings.Contains(got.stdout, "8.108834022247363") || !strings.Contains(got.stdout, "9.587867352822654") {
			t.Errorf("the stalls or the origin have changed: %+v", got)
		}
	}
}

func TestStoredSeriesGetsAnotherRepetition(t *testing.T) {
	for _, dir := range copyKeptFormats(t) {
		kafka := &fakeSeriesKafka{before: func(string) error { return nil }}
		got := executeSeries(t.Context(), 9, kafka, "--count", "1", "--keep", dir, "--json", "-")
		if !slices.Equal(kafka.attempts, []string{"generated-5-01/2"}) ||
			parseVerification(t, got.stdout).Scenarios[0].MeasuredRuns != 2 ||
			!strings.Contains(got.stdout, "8.88279732329902") {
			t.Errorf("measured %v: %+v", kafka.attempts, got)
		}
	}
}

func TestStoredCalibrationIsFittedAgain(t *testing.T) {
	for _, dir := range copyKeptFormats(t) {
		p, err := calibrate.Read("profile.yaml", []byte(mustReadFile(t, filepath.Join(dir, "profile.yaml"))))
		if err != nil {
			t.Fatal(err)
		}
		if p.Hardware.CPUPerRequest != 357195 || p.Provenance.Measurements[0].Revision != 2 {
			t.Errorf("cpu_per_request is %v, from %+v", p.Hardware.CPUPerRequest, p.Provenance.Measurements)
		}
		for _, name := range []string{"profile.yaml", "calibration.json"} {
			got := executeCalibrate(nil, "--from", filepath.Join(dir, name), "--out", "-", "--quiet")
			if got.exitCode != exitOK || !strings.Contains(got.stdout, "\ncpu_per_request: 0.3") {
				t.Errorf("%s: %+v", name, got)
			}
		}
	}
}

func TestStoredBaselineKeepsItsFiguresAndFiles(t *testing.T) {
	for _, dir := range copyKeptFormats(t) {
		path := filepath.Join(dir, "baseline.yaml")
		b, err := gate.Read([]byte(mustReadFile(t, path)))
		if err != nil {
			t.Fatal(err)
		}
		if e := b.FindEntry("checked"); e.KeyMetricsByName["produce.stall"] != "10.23 ms" || len(e.Files) != 1 {
			t.Errorf("got %+v", e)
		}
		got := executeCommand(models.Simulate, "check", filepath.Join(dir, "checked.yaml"), "--baseline", path)
		if got.exitCode != exitOK || !strings.Contains(got.stdout, "unchanged") {
			t.Errorf("%+v", got)
		}
	}
}
