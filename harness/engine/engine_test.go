package engine

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"

	"github.com/moby/moby/api/pkg/authconfig"
	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/client"
	"github.com/testcontainers/testcontainers-go"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
)

// startFakeEngine starts a fake container engine that has no images and responds with the given
// headers and /info body. It points DOCKER_HOST at the fake.
func startFakeEngine(t *testing.T, headers map[string]string, info string) {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		for name, value := range headers {
			w.Header().Set(name, value)
		}
		w.Header().Set("Content-Type", "application/json")
		switch {
		case strings.HasSuffix(r.URL.Path, "/info"):
			_, _ = io.WriteString(w, info)
		case strings.Contains(r.URL.Path, "/images/"):
			w.WriteHeader(http.StatusNotFound)
			_, _ = io.WriteString(w, `{"message": "no such image"}`)
		}
	}))
	t.Cleanup(server.Close)
	t.Setenv("DOCKER_HOST", "tcp://"+server.Listener.Addr().String())
}

func TestConnectExplainsUnusableEngine(t *testing.T) {
	messages := golden.NewMessages(t)
	for _, c := range []struct {
		name    string
		headers map[string]string
	}{
		{"too old", map[string]string{"Api-Version": "1.24", "Ostype": "linux"}},
		{"Windows", map[string]string{"Api-Version": "1.41", "Ostype": "windows"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			startFakeEngine(t, c.headers, "{}")
			_, err := Connect(t.Context(), io.Discard)
			if err == nil {
				t.Fatal("got no error")
			}
			messages.Check(t, c.name, err.Error())
		})
	}
	t.Run("none", func(t *testing.T) {
		t.Setenv("DOCKER_HOST", "unix://"+filepath.Join(t.TempDir(), "no.sock"))
		_, err := Connect(t.Context(), io.Discard)
		messages.Check(t, "none", withoutCause(t, err))
	})
	t.Run("no address", func(t *testing.T) {
		t.Setenv("DOCKER_HOST", "here")
		_, err := Connect(t.Context(), io.Discard)
		messages.Check(t, "no address", withoutCause(t, err))
	})
}

// withoutCause returns the text of an error without that of the error that it wraps, which comes from
// another program.
func withoutCause(t *testing.T, err error) string {
	t.Helper()
	cause := errors.Unwrap(err)
	if cause == nil {
		t.Fatalf("got %v, want an error with a cause", err)
	}
	return strings.ReplaceAll(err.Error(), cause.Error(), "CAUSE")
}

// TestConnectDisablesReaperWithoutImage connects to an engine that has no images and cannot pull
// any.
func TestConnectDisablesReaperWithoutImage(t *testing.T) {
	t.Setenv("TESTCONTAINERS_RYUK_DISABLED", "")
	startFakeEngine(t, map[string]string{"Api-Version": "1.41", "Ostype": "linux"},
		`{"ServerVersion": "20.10.24", "NCPU": 2}`)
	var output strings.Builder
	e, err := Connect(t.Context(), &output)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = e.Close() }()
	if e.CPUCount != 2 || !e.Config().RyukDisabled {
		t.Errorf("%d processors, want 2; the reaper is off: %v", e.CPUCount, e.Config().RyukDisabled)
	}
	e.Logger.Printf("Container created: %s", "1234")
	logged := output.String()
	if !strings.Contains(logged, "testcontainers/ryuk:") || strings.Count(logged, "\n") != 1 {
		t.Errorf("want only the note on the missing reaper, got:\n%s", logged)
	}
}

// TestPrivateImageIsPulledWithCredentials checks that a pull sends the credentials that docker
// login stored for the registry.
func TestPrivateImageIsPulledWithCredentials(t *testing.T) {
	t.Setenv("DOCKER_AUTH_CONFIG",
		`{"auths": {"registry.example": {"username": "me", "password": "mine", "auth": "bWU6bWluZQ=="}}}`)
	var login string
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasSuffix(r.URL.Path, "/images/create") {
			login = r.Header.Get("X-Registry-Auth")
		}
		w.WriteHeader(http.StatusNotFound)
	}))
	t.Cleanup(server.Close)
	docker, err := client.New(client.WithHost("tcp://" + server.Listener.Addr().String()))
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = docker.Close() }()
	if _, err := EnsureImage(t.Context(), docker, "registry.example/kafka:1"); err == nil {
		t.Error("there is no such image, and yet it was found")
	}
	if sent, err := authconfig.Decode(login); err != nil || sent.Username != "me" || sent.Password != "mine" {
		t.Errorf("the registry is asked with %+v, %v", sent, err)
	}
}

func TestReaperPortIsBoundToEngineHost(t *testing.T) {
	t.Parallel()
	plain := testcontainers.ContainerRequest{
		ExposedPorts:       []string{"8080/tcp"},
		HostConfigModifier: func(host *container.HostConfig) { host.AutoRemove = true },
	}
	for engine, want := range map[string]string{
		"localhost": "127.0.0.1", "172.17.0.1": "172.17.0.1", "far.example": "invalid IP",
	} {
		var host container.HostConfig
		withPortsBoundTo(engine, plain).HostConfigModifier(&host)
		if got := fmt.Sprint(host.AutoRemove, host.PortBindings); got != "true map[8080/tcp:[{"+want+" }]]" {
			t.Errorf("the reaper of an engine at %s runs with %s", engine, got)
		}
	}
}

func TestExplainErrorWrapsOriginalError(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	if err := ExplainError(nil); err != nil {
		t.Errorf("nothing is wrong, and yet %v", err)
	}
	for _, text := range []string{
		"write /var/lib/docker/x: no space left on device",
		"dial unix /var/run/docker.sock: connect: permission denied",
		"reaper: new reaper: run container: it failed",
		"fork/exec: cannot allocate memory",
		"something new",
	} {
		cause := errors.New(text)
		err := ExplainError(fmt.Errorf("it failed: %w", cause))
		if !errors.Is(err, cause) {
			t.Fatalf("%q becomes %q, which does not wrap it", text, err)
		}
		messages.Check(t, text, err.Error())
	}
}
