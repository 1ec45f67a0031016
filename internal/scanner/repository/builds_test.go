package repository

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/scanner/folder"
	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
)

func TestProgramThatNothingBuildsIsATool(t *testing.T) {
	t.Parallel()
	const goCode = "package main\nimport \"github.com/IBM/sarama\"\nfunc main() { sarama.NewSyncProducer(nil, " +
		"sarama.NewConfig()) }\n"
	command := map[string]string{
		"go.mod": "module shop\n", "cmd/replay/main.go": goCode, "Dockerfile": "RUN go build ./cmd/shop\n",
	}
	project := map[string]string{
		"replay/go.mod": "module replay\n", "replay/main.go": goCode, "shop/Dockerfile": "FROM scratch\n",
	}
	for _, c := range []struct {
		base       map[string]string
		name, text string
		want       inventory.Use
	}{
		{command, "README.md", "", inventory.NotBuilt},
		{command, "Makefile", "send: # runs replay\n\tgo run ./cmd/replay\n", inventory.RunByHand},
		{command, "Makefile", "all:\n\tgo build ./...\n", inventory.Built},
		{command, "Dockerfile", "RUN go build ./cmd/$APP\n", inventory.Built},
		{command, "Dockerfile", "COPY bin /\n", inventory.Built},
		{command, "job.yaml", "kind: Deployment\nimage: replay\n", inventory.Built},
		{project, "README.md", "", inventory.NotBuilt},
		{project, "Dockerfile", "COPY . .\n", inventory.Built},
		{project, "shop/go.mod", "module shop\nreplace replay => ../replay\n", inventory.Built},
	} {
		files := maps.Clone(c.base)
		files[c.name] = c.text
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
		found, _, err := repo.Resolve(t.Context(), nil)
		i := slices.IndexFunc(found, func(f inventory.File) bool { return strings.HasSuffix(f.Path, "replay/main.go") })
		if err != nil || i < 0 || found[i].Use != c.want {
			t.Errorf("with %s %q: got %v and the error %v, want the use %d", c.name, c.text, found, err, c.want)
		}
	}
}
