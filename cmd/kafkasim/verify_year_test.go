package main

import (
	"testing"

	"github.com/kafkasim/kafkasim/models"
)

func TestVerifyIgnoresYearThatCannotRun(t *testing.T) {
	t.Parallel()
	const saved = "../../reports/studies/accuracy/2026-12-29-cloud"
	got := executeCommand(models.Simulate, "verify", "cloud-compaction", "--measured", saved,
		"--hardware", saved+"/profile.yaml", "--runs", "40", "--json", "-",
		"--set", "year.faults=[{process: exponential, each: broker, mtbf: 1000 h, kind: broker_crash}]",
		"--set", "objectives=['durability.acked.nines{period=year} >= 4']")
	if got.exitCode == exitInvalidInput || len(parseVerification(t, got.stdout).Scenarios) != 1 {
		t.Errorf("want a verification, got %+v", got)
	}
}
