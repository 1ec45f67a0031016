package engine

import (
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/moby/moby/client"
)

func TestMirrorServesOnlyPullsFromDockerHub(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ mirror, name, pulled, run string }{
		{"", "debian:bookworm", "debian:bookworm", "debian:bookworm"},
		{"mirror.example/hub/", "debian:bookworm", "mirror.example/hub/debian:bookworm", "index.docker.io/debian:bookworm"},
		{"mirror.example", "apache/kafka:4", "mirror.example/apache/kafka:4", "index.docker.io/apache/kafka:4"},
		{"mirror.example", "docker.io/apache/kafka", "mirror.example/apache/kafka", "index.docker.io/apache/kafka"},
		{"mirror.example", "kafka@sha256:1", "kafka@sha256:1", "index.docker.io/kafka@sha256:1"},
		{"mirror.example", "registry.example/kafka", "registry.example/kafka", "registry.example/kafka"},
	} {
		pulled := mirroredName(c.mirror, c.name)
		run := localName(c.mirror, c.name)
		if pulled != c.pulled || run != c.run {
			t.Errorf("%+v: pulled as %s, and run as %s", c, pulled, run)
		}
	}
}

func TestMirroredImageGetsItsOwnName(t *testing.T) {
	t.Parallel()
	var changes []string
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		query := r.URL.Query()
		switch {
		case strings.HasSuffix(r.URL.Path, "/images/create"):
			changes = append(changes, "pull "+query.Get("fromImage"))
		case strings.HasSuffix(r.URL.Path, "/tag"):
			changes = append(changes, "tag "+query.Get("repo"))
		case len(changes) == 0:
			w.WriteHeader(http.StatusNotFound)
		}
		_, _ = w.Write([]byte("{}"))
	}))
	t.Cleanup(server.Close)
	docker, err := client.New(client.WithHost("tcp://"+server.Listener.Addr().String()), client.WithAPIVersion("1.44"))
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = docker.Close() }()

	noLogin := func() string { return "" }
	_, err = ensureImageFrom(t.Context(), docker, "debian:bookworm", "mirror.example/debian:bookworm", noLogin)
	if want := []string{"pull mirror.example/debian", "tag docker.io/library/debian"}; err != nil ||
		!slices.Equal(changes, want) {
		t.Errorf("got %q and %v, want %q", changes, err, want)
	}
}
