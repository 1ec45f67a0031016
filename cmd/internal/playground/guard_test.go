package playground

import (
	"context"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/formats/dependency"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func TestTokenHostAndOriginAreChecked(t *testing.T) {
	s := New(testConfig())
	for _, c := range []struct {
		token, host, origin string
		want                int
	}{
		{s.token, "127.0.0.1:8080", "", http.StatusOK},
		{s.token, "localhost:9", "http://localhost:9", http.StatusOK},
		{"", "127.0.0.1:8080", "", http.StatusForbidden},
		{New(testConfig()).token, "127.0.0.1:8080", "", http.StatusForbidden},
		{s.token, "localhost.example:8080", "", http.StatusForbidden},
		{s.token, "127.0.0.1:8080", "http://127.0.0.1:8081", http.StatusForbidden},
		{s.token, "127.0.0.1:8080", "null", http.StatusForbidden},
	} {
		for _, route := range []string{
			"GET /?token=*", "GET /*/main.js", "GET /*/player/player.js", "GET /*/catalog", "POST /*/run",
		} {
			method, path, _ := strings.Cut(strings.Replace(route, "*", c.token, 1), " ")
			w := httptest.NewRecorder()
			r := httptest.NewRequest(method, "http://"+c.host+path, strings.NewReader("{}"))
			r.Header.Set("Origin", c.origin)
			s.ServeHTTP(w, r)
			if w.Code != c.want {
				t.Errorf("%s with %+v: status %d", route, c, w.Code)
			}
		}
	}
}

func TestOnlyTheServedScenariosFilesAreRead(t *testing.T) {
	messages := golden.NewMessages(t)
	config := testConfig()
	text := strings.Replace(healthyScenario, "acks: 1", "file: app.properties", 1)
	config.Source = []byte(text)
	config.ReadFile = func(name string) ([]byte, error) {
		if dependency.IsFile(name) {
			return []byte("private-package==1\nconfluent-kafka==2.6\n"), nil
		}
		if name != "app.properties" {
			t.Errorf("read %s", name)
		}
		return []byte("acks=0\n"), nil
	}
	s := New(config)
	if got, _ := s.readFile("requirements.txt"); string(got) != "\nconfluent-kafka==2.6\n" {
		t.Errorf("the page can read %q from a dependency file, want only the client", got)
	}
	for _, name := range []string{"other.properties", "../app.properties", "/app.properties"} {
		typed := post(t, s, request{Text: strings.Replace(text, "app.properties", name, 1)})
		if p := typed.Scenario.Problems; len(p) == 0 || p[0].Line != 7 {
			t.Errorf("%s: problems %v", name, p)
		} else {
			messages.Check(t, name, p[0].Message)
		}
		_, view := s.prepare(t.Context(), &request{
			Text: text, Edits: []edit{setEdit("producers.app.config.file", name)},
		})
		if view.Rejection == "" || view.Panels[0].Controls[0].Value != "0" {
			t.Errorf("%s: want a rejected edit and acks=0 from the named file, got %+v", name, view)
		}
	}
}

func TestSecretsAreNotSent(t *testing.T) {
	config := testConfig()
	config.Source = []byte(strings.Replace(healthyScenario, "acks: 1", "ssl.key.password: hunter2", 1))
	s := New(config)
	for path, method := range map[string]string{"/catalog": http.MethodGet, "/run": http.MethodPost} {
		body := call(t.Context(), s, method, path, request{Text: string(config.Source)}).Body.String()
		if !strings.Contains(body, "ssl.key.password") || strings.Contains(body, "hunter2") {
			t.Errorf("%s does not contain the redacted setting", path)
		}
	}
	e := post(t, s, request{Text: newCatalog(&config).Served.Text, Edits: []edit{setEdit("producers.app.rate", "1/s")}})
	if e.Done == nil || e.Scenario.Rejection != "" {
		t.Errorf("the redacted scenario cannot be edited and run: %+v", e.Scenario)
	}
}

func TestBadRequestsAreRejected(t *testing.T) {
	for want, body := range map[int]any{
		http.StatusBadRequest:            "text",
		http.StatusRequestEntityTooLarge: request{Text: strings.Repeat("#", maxRequestBytes)},
	} {
		if got := call(t.Context(), New(testConfig()), http.MethodPost, "/run", body).Code; got != want {
			t.Errorf("status %d, want %d", got, want)
		}
	}
}

func TestRunsAreLimitedInNumberAndTime(t *testing.T) {
	messages := golden.NewMessages(t)
	synctest.Test(t, func(t *testing.T) {
		var running atomic.Int32
		config := testConfig()
		config.Simulate = func(ctx context.Context, _ *scenario.Spec, _ models.Options) (*result.Set, error) {
			running.Add(1)
			defer running.Add(-1)
			<-ctx.Done()
			return nil, ctx.Err()
		}
		s := New(config)
		ctx, cancel := context.WithCancel(t.Context())
		for range maxConcurrentRuns + 2 {
			go call(ctx, s, http.MethodPost, "/run", request{Text: healthyScenario})
		}
		synctest.Wait()
		if running.Load() != maxConcurrentRuns {
			t.Errorf("%d runs at once", running.Load())
		}
		cancel()
		synctest.Wait()
		if running.Load() != 0 {
			t.Errorf("%d runs continue after their clients left", running.Load())
		}
		e := post(t, s, request{Text: healthyScenario})
		if e.Scenario == nil || e.Error == "" {
			t.Errorf("an endless run ended with %+v", e)
		}
		messages.Check(t, "an endless run", e.Error)
	})
}
