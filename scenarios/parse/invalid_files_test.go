package parse

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
)

// Each file in testdata/broken is invalid, and the .golden file next to it holds the expected
// messages. GOLDEN=update rewrites those files; review the changes as a user would read them.
func TestInvalidFilesMatchGoldenErrors(t *testing.T) {
	t.Parallel()
	files, err := filepath.Glob("testdata/broken/*.yaml")
	if err != nil {
		t.Fatal(err)
	}
	if len(files) < 25 {
		t.Fatalf("%d broken files, fewer than the 25 that there should be", len(files))
	}
	for _, file := range files {
		name := filepath.Base(file)
		t.Run(strings.TrimSuffix(name, ".yaml"), func(t *testing.T) {
			t.Parallel()
			source, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			spec, problems := Scenario(name, source, Options{})
			if spec != nil || len(problems) == 0 {
				t.Fatal("Parse accepts it")
			}
			golden.File(t, strings.TrimSuffix(file, ".yaml")+".golden", RenderProblems(source, problems))
		})
	}
}
