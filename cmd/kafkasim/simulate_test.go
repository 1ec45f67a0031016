package main

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/reports/alerts"
)

func TestRunCommandAndLibraryGiveTheSameJSON(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name, file  string
		set         []string
		options     kafkasim.Options
		wantJSONKey string // key that must appear in the JSON result
	}{
		{"zero options", "orders.yaml", nil, kafkasim.Options{}, `"cures"`},
		{
			"precision",
			"orders.yaml",
			[]string{"replications=2", "precision={metric: produce.stall, relative_error: 1 %, max_time: 5 min}"},
			kafkasim.Options{},
			`"verdict"`,
		},
		{"alerts", "alerts.yaml", nil, kafkasim.Options{Alerts: alerts.Load}, `"fired"`},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			path := filepath.Join(repoRoot, "testdata", c.file)
			spec, err := kafkasim.Load(path, c.set...)
			if err != nil {
				t.Fatal(err)
			}
			set, err := kafkasim.Run(t.Context(), spec, c.options)
			if err != nil {
				t.Fatal(err)
			}
			var library strings.Builder
			if err := set.WriteJSON(&library); err != nil {
				t.Fatal(err)
			}
			args := []string{"run", path, "--quiet", "--json", "-"}
			for _, override := range c.set {
				args = append(args, "--set", override)
			}
			command := executeCommand(models.Simulate, args...)
			if command.stdout != library.String() || !strings.Contains(command.stdout, c.wantJSONKey) {
				t.Errorf("the results differ or lack %s\ncommand: %s%s\nlibrary: %s",
					c.wantJSONKey, command.stderr, command.stdout, &library)
			}
		})
	}
}
