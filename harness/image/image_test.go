package image

import (
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/moby/moby/client"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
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

func TestResolveSelectsImage(t *testing.T) {
	messages := golden.NewMessages(t)
	kafkasimLabels := func(version string) map[string]string {
		return map[string]string{buildRecipeLabel: "abc", kafkaVersionLabel: version, javaClientsLabel: "java"}
	}
	for _, c := range []struct {
		name               string
		labelsByLocalImage map[string]map[string]string
		pullableImages     []string
		requestedImage     string
		want               Image
		wantsError         bool
	}{
		{
			name: "ours is taken where it is there",
			labelsByLocalImage: map[string]map[string]string{
				"kafkasim/kafka:4.3.1": kafkasimLabels("4.3.1"), "apache/kafka:4.3.1": nil,
			},
			want: Image{
				Name:            "kafkasim/kafka:4.3.1",
				KafkaVersion:    "4.3.1",
				HasNetworkTools: true,
				SidecarImage:    "kafkasim/kafka:4.3.1",
				JavaClientImage: "kafkasim/kafka:4.3.1",
			},
		},
		{
			name:               "else the official one is pulled",
			labelsByLocalImage: map[string]map[string]string{},
			pullableImages:     []string{"apache/kafka:4.3.1"},
			want: Image{
				Name: "apache/kafka:4.3.1", KafkaVersion: "4.3.1", SidecarImage: "apache/kafka:4.3.1",
			},
		},
		{
			name: "the official one by name borrows our tools and clients",
			labelsByLocalImage: map[string]map[string]string{
				"kafkasim/kafka:4.3.1": kafkasimLabels("4.3.1"), "apache/kafka:4.3.1": nil,
			},
			requestedImage: "apache/kafka:4.3.1",
			want: Image{
				Name:            "apache/kafka:4.3.1",
				KafkaVersion:    "4.3.1",
				HasNetworkTools: true,
				SidecarImage:    "kafkasim/kafka:4.3.1",
				JavaClientImage: "kafkasim/kafka:4.3.1",
			},
		},
		{
			name:               "the label says what a tag does not",
			labelsByLocalImage: map[string]map[string]string{"own:latest": kafkasimLabels("4.2.1")},
			requestedImage:     "own:latest",
			want: Image{
				Name:            "own:latest",
				KafkaVersion:    "4.2.1",
				HasNetworkTools: true,
				SidecarImage:    "own:latest",
				JavaClientImage: "own:latest",
			},
		},
		{
			name:               "neither can be had",
			labelsByLocalImage: map[string]map[string]string{},
			wantsError:         true,
		},
		{
			name:               "the one asked for cannot be had",
			labelsByLocalImage: map[string]map[string]string{"kafkasim/kafka:4.3.1": kafkasimLabels("4.3.1")},
			requestedImage:     "own:latest",
			wantsError:         true,
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			got, err := Resolve(t.Context(), newFakeEngine(t, c.labelsByLocalImage, c.pullableImages...),
				c.requestedImage, "4.3.1")
			if c.wantsError {
				cause := errors.Unwrap(err)
				if cause == nil {
					t.Fatalf("got %v, want an error that wraps that of the engine", err)
				}
				messages.Check(t, c.name, strings.ReplaceAll(err.Error(), cause.Error(), "CAUSE"))
				return
			}
			c.want.ID = "sha256:" + c.want.Name
			if err != nil || got != c.want {
				t.Errorf("got %+v, %v; want %+v", got, err, c.want)
			}
		})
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
