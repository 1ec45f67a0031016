package image

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/moby/moby/client"
	"github.com/testcontainers/testcontainers-go"

	"github.com/kafkasim/kafkasim/harness/clients"
	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// newFakeEngine returns a client for a fake container engine. images maps the names of its local
// images to their labels, and pullable lists the images that it can pull.
func newFakeEngine(t *testing.T, images map[string]map[string]string, pullable ...string) client.APIClient {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Api-Version", "1.41")
		w.Header().Set("Ostype", "linux")
		w.Header().Set("Content-Type", "application/json")
		path := r.URL.Path
		switch {
		case strings.HasSuffix(path, "/images/create"):
			name := strings.TrimPrefix(r.URL.Query().Get("fromImage"), "docker.io/") + ":" + r.URL.Query().Get("tag")
			name = strings.TrimPrefix(name, "library/")
			if slices.Contains(pullable, name) {
				images[name] = nil
				return
			}
			w.WriteHeader(http.StatusNotFound)
			_, _ = io.WriteString(w, `{"message": "no registry answers"}`)
		case strings.Contains(path, "/images/"):
			_, name, _ := strings.Cut(strings.TrimSuffix(path, "/json"), "/images/")
			labels, ok := images[name]
			if !ok {
				w.WriteHeader(http.StatusNotFound)
				_, _ = io.WriteString(w, `{"message": "no such image"}`)
				return
			}
			_ = json.NewEncoder(w).Encode(map[string]any{
				"Id": "sha256:" + name, "Config": map[string]any{"Labels": labels},
			})
		}
	}))
	t.Cleanup(server.Close)
	docker, err := client.New(client.WithHost("tcp://" + server.Listener.Addr().String()))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = docker.Close() })
	return docker
}

// A fakeBuilder adds the images that it builds to those of a fake engine.
type fakeBuilder struct {
	docker client.APIClient
	images map[string]map[string]string
	err    error
	log    io.Writer
}

func (b *fakeBuilder) Client() client.APIClient { return b.docker }

func (b *fakeBuilder) BuildImage(_ context.Context, info testcontainers.ImageBuildInfo) (string, error) {
	name := info.GetRepo() + ":" + info.GetTag()
	_, _ = fmt.Fprintln(b.log, "build", name, "from", *info.GetBuildArgs()["BASE_IMAGE"])
	_, _ = fmt.Fprintln(info.BuildLogWriter(), "Step 1\n\x1b[91mthe last line\x1b[0m")
	if b.err == nil {
		b.images[name] = nil
	}
	return name, b.err
}

var checksumPattern = regex.Lazy(`[0-9a-f]{12}`)

func TestResolveSelectsImage(t *testing.T) {
	messages := golden.NewMessages(t)
	const official = "apache/kafka:4.3.1"
	registry := []string{debianImage, golangImage, official}
	for _, c := range []struct {
		name             string
		local, requested string // The local image has the Java clients.
		pullable         []string
		library          scenario.Client
		buildError       error
	}{
		{name: "Java", pullable: registry, library: scenario.Java},
		{name: "Sarama", pullable: registry, library: scenario.Sarama},
		{name: "local base image", local: "kafkasim/" + debianImage, library: scenario.KafkaJS},
		{name: "requested brokers", pullable: registry, requested: official, library: scenario.Java},
		{name: "requested image with clients", local: "own:1", requested: "own:1", library: scenario.Java},
		{name: "requested image is missing", pullable: registry, requested: "own:1", library: scenario.Java},
		{name: "no registry", library: scenario.FranzGo},
		{name: "no registry, earlier image", local: "kafkasim/kafka:4.3.1", library: scenario.Java},
		{name: "failed build", pullable: registry, buildError: errors.New("CAUSE"), library: scenario.Java},
		{
			name:       "failed build, franz-go",
			pullable:   registry,
			buildError: errors.New("CAUSE"),
			library:    scenario.FranzGo,
		},
	} {
		var log strings.Builder
		images := map[string]map[string]string{c.local: {recipes[JavaProgram].label: "x", kafkaVersionLabel: "4.3.0"}}
		builder := &fakeBuilder{newFakeEngine(t, images, c.pullable...), images, c.buildError, &log}
		r := Resolver{Engine: builder, KafkaVersion: "4.3.1", BrokerImage: c.requested, Log: &log}
		r.OnStep = func(string) {}
		var libraries []scenario.Client
		if c.library != scenario.FranzGo {
			libraries = append(libraries, c.library)
		}
		got, err := r.Resolve(t.Context(), libraries)
		outcome := cmp.Or[any](err, got)
		messages.Check(t, c.name, checksumPattern().ReplaceAllString(fmt.Sprintf("%s%+v", &log, outcome), "SUM"))
	}
}

func TestImagesAreBuiltOnlyOnce(t *testing.T) {
	images := map[string]map[string]string{}
	builder := &fakeBuilder{newFakeEngine(t, images, debianImage, golangImage), images, nil, io.Discard}
	r := Resolver{Engine: builder, KafkaVersion: "4.3.1", OnStep: func(string) {}}
	if err := r.BuildAll(t.Context()); err != nil {
		t.Fatal(err)
	}
	builder.err = errors.New("built again")
	if _, err := r.Resolve(t.Context(), kafkaconfig.ClientLibraries); err != nil {
		t.Error(err)
	}
}

func TestVersionFromImageTag(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]string{
		"apache/kafka:4.3.1":                   "4.3.1",
		"registry:5000/apache/kafka:4.0.2-rc1": "4.0.2",
		"apache/kafka":                         "",
		"apache/kafka:latest":                  "",
		"registry:5000/apache/kafka":           "",
		"kafka:4.3":                            "",
		"kafka:4.x.1":                          "",
		"kafka:4.3.1@sha256:00":                "4.3.1",
	} {
		if got := versionFromTag(name); got != want {
			t.Errorf("%s: %q, want %q", name, got, want)
		}
	}
}

func TestBuildRunsNoLoginHelper(t *testing.T) {
	t.Setenv("DOCKER_AUTH_CONFIG", `{"credHelpers": {"registry.example": "missing"}, "auths": "unreadable"}`)
	request, err := newBuildRequest(clients.Sources, JavaProgram, "4.3.1")
	if err != nil {
		t.Fatal(err)
	}
	build := newLocalBuild(request)

	if _, err := build.ContainerRequest.BuildOptions(); err == nil {
		t.Fatal("testcontainers accepts these credentials, so they test nothing")
	}
	options, err := build.BuildOptions()
	if err != nil || options.Tags[0] != request.Repo+":"+request.Tag || len(options.Labels) != 1 {
		t.Errorf("got %+v and %v", options, err)
	}
}
