// Package playground is the web server of `kafkasim serve`.
//
// The state of the page is the text of a scenario file. The page posts that text with the user's edits,
// and the server streams back the new text, its controls and its result. The browser code in web/
// neither parses YAML nor simulates anything.
//
// A control is one line in controls.go. A lesson is a scenario in tour/ and an entry in tour/lessons.json, whose
// key events tour_test.go checks. Terms are defined in web/glossary.js.
package playground

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"embed"
	"encoding/json"
	"errors"
	"io"
	"net"
	"net/http"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/reports/render/player"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

//go:embed web tour
var files embed.FS

//go:embed index.html
var indexHTML string

const (
	maxRequestBytes   = 2 << 20
	maxConcurrentRuns = 2
)

// Config holds the served scenario and the dependencies of a Server.
type Config struct {
	Name     string         // path or name of the served scenario; "" if there is none
	Source   []byte         // text of the served scenario
	ReadFile parse.ReadFile // is called only for the files that Source names; may be nil

	Parse     func(name string, source []byte, read parse.ReadFile) (*scenario.Spec, []scenario.Problem)
	Simulate  models.Simulator
	TimeLimit time.Duration // for one request, including the search for a fix
	// Watch, if not nil, calls the work of each request. It may cancel the work and return the reason.
	Watch func(ctx context.Context, work func(context.Context) error) error
}

// A Server serves the playground to clients that have its token.
type Server struct {
	config Config
	token  string
	served parse.ReadFile // reads the files that the served scenario names
	opened openedFiles
	slots  chan struct{} // holds one element per run in progress
	cache  cache
	routes http.ServeMux
}

// New returns a server with a new random token.
func New(config Config) *Server {
	s := &Server{
		config: config,
		token:  rand.Text(),
		served: restrictFiles(&config),
		slots:  make(chan struct{}, maxConcurrentRuns),
	}
	s.opened.hashes = map[string][sha256.Size]byte{}
	s.routes.HandleFunc("GET /{$}", serveText("text/html", strings.ReplaceAll(indexHTML, "TOKEN", s.token)))
	s.routes.HandleFunc("GET /{token}/report.css", serveText("text/css", render.Stylesheet()))
	s.routes.HandleFunc("GET /{token}/{file}", func(w http.ResponseWriter, r *http.Request) {
		http.ServeFileFS(w, r, files, "web/"+r.PathValue("file"))
	})
	s.routes.HandleFunc("GET /{token}/player/{file}", func(w http.ResponseWriter, r *http.Request) {
		http.ServeFileFS(w, r, player.Files(), r.PathValue("file"))
	})
	s.routes.HandleFunc("GET /{token}/catalog", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(newCatalog(&config)) // A write fails only if the client has left.
	})
	s.routes.HandleFunc("POST /{token}/open", s.handleOpen)
	s.routes.HandleFunc("POST /{token}/run", s.handleRun)
	s.routes.HandleFunc("GET /{token}/results/{id}/{format}", s.handleDownload)
	return s
}

// URL returns the address of the page, including the token.
func (s *Server) URL(address net.Addr) string {
	return "http://" + address.String() + "/?token=" + s.token
}

// Serve handles requests until ctx is done, and then returns nil.
func (s *Server) Serve(ctx context.Context, listener net.Listener) error {
	server := &http.Server{
		Handler:           s,
		ReadHeaderTimeout: 10 * time.Second,
		WriteTimeout:      s.config.TimeLimit + time.Minute,
		IdleTimeout:       time.Minute,
		BaseContext:       func(net.Listener) context.Context { return context.WithoutCancel(ctx) }, // for its cache
	}
	defer context.AfterFunc(ctx, func() { _ = server.Close() })()
	if err := server.Serve(listener); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}

func serveText(mediaType, text string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", mediaType+"; charset=utf-8")
		_, _ = io.WriteString(w, text)
	}
}

// handleDownload sends the file that `kafkasim run` writes with --json or --report.
func (s *Server) handleDownload(w http.ResponseWriter, r *http.Request) {
	stored := s.cache.find(r.PathValue("id"))
	if !stored.isComplete {
		http.Error(w, "This result is no longer available. Reload the page to run the scenario again.",
			http.StatusNotFound)
		return
	}
	w.Header().Set("Content-Disposition", "attachment")
	switch r.PathValue("format") {
	case "json":
		w.Header().Set("Content-Type", "application/json")
		_ = stored.set.WriteJSON(w)
	case "html":
		_ = render.WriteHTML(w, stored.set)
	default:
		http.NotFound(w, r)
	}
}
