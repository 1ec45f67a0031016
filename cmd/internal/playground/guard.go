package playground

import (
	"crypto/subtle"
	"errors"
	"io/fs"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/dependency"
	"github.com/kafkasim/kafkasim/scenarios/formats/textfile"
	"github.com/kafkasim/kafkasim/scenarios/parse"
)

// contentSecurityPolicy allows only the server's own scripts. Charts need style attributes.
const contentSecurityPolicy = "default-src 'self'; style-src 'self' 'unsafe-inline'; base-uri 'none'; " +
	"form-action 'none'; frame-ancestors 'none'"

// ServeHTTP checks the host, origin and token of every request before it routes it.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Content-Security-Policy", contentSecurityPolicy)
	w.Header().Set("X-Content-Type-Options", "nosniff")
	w.Header().Set("Referrer-Policy", "same-origin")
	w.Header().Set("Cache-Control", "no-store")
	switch origin := r.Header.Get("Origin"); {
	case !isLoopbackHost(r.Host):
		http.Error(w, "The playground is available only at 127.0.0.1 or localhost.", http.StatusForbidden)
	case origin != "" && origin != "http://"+r.Host:
		http.Error(w, "The playground does not accept requests from other sites.", http.StatusForbidden)
	case subtle.ConstantTimeCompare([]byte(requestToken(r)), []byte(s.token)) != 1:
		http.Error(w, "The token is missing or out of date. Open the full address that kafkasim serve printed. "+
			"To keep your work, append the part of this address from # on.", http.StatusForbidden)
	default:
		s.routes.ServeHTTP(w, r)
	}
}

// isLoopbackHost protects against DNS rebinding. It accepts any port, so that SSH forwarding works.
func isLoopbackHost(host string) bool {
	return slices.Contains([]string{"127.0.0.1", "localhost", "::1"}, (&url.URL{Host: host}).Hostname())
}

// requestToken returns the token from the page's query, or from the first segment of any other path,
// where relative imports inherit it. A cookie would also be sent to every other local server.
func requestToken(r *http.Request) string {
	if r.URL.Path == "/" {
		return r.URL.Query().Get("token")
	}
	token, _, _ := strings.Cut(strings.TrimPrefix(r.URL.Path, "/"), "/")
	return token
}

// restrictFiles returns a reader that accepts only the exact file names in the served scenario.
// The parser also looks for the client library in dependency files. The scenario does not name those,
// so the reader returns only the Kafka clients and their versions.
func restrictFiles(config *Config) parse.ReadFile {
	isNamed := map[string]bool{}
	if config.ReadFile != nil {
		config.Parse(config.Name, config.Source, func(name string) ([]byte, error) {
			isNamed[name] = true
			return config.ReadFile(name)
		})
	}
	return func(name string) ([]byte, error) {
		if !isNamed[name] {
			return nil, &fs.PathError{
				Op:   "open",
				Path: name,
				Err: errors.New("the playground reads only opened manifests and the files that the served " +
					"scenario names; " +
					"open the manifest again, or save this scenario and run kafkasim serve FILE"),
			}
		}
		text, err := config.ReadFile(name)
		if dependency.IsFile(name) {
			text = []byte(dependency.Redact(name, textfile.Decode(text)))
		}
		return text, err
	}
}
