package playground

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/kafkasim/kafkasim/internal/scanner/draft"
	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
	"github.com/kafkasim/kafkasim/scenarios/formats/textfile"
	"github.com/kafkasim/kafkasim/sim/bug"
)

// maxOpenedFiles bounds the memory of a server that runs for a long time.
const maxOpenedFiles = 16

// An openedFile is the body of POST /open: a file that the user chose in the page.
type openedFile struct{ Name, Text string }

// An openedView is the response to POST /open.
type openedView struct {
	Text  string   `json:"text"`            // the scenario
	Notes []string `json:"notes,omitempty"` // what was imported, guessed or left out
}

// openedFiles keeps the latest manifests in memory, because their scenarios refer to them by name.
// It is safe for concurrent use.
type openedFiles struct {
	mutex sync.Mutex
	files []openedFile // newest first
	// hashes holds the content hash for each name in use. It outlasts files, so that a name never gets another content.
	hashes map[string][sha256.Size]byte
}

// add keeps a file as the newest one. The caller holds the mutex.
func (o *openedFiles) add(f openedFile) {
	others := slices.DeleteFunc(o.files, func(other openedFile) bool { return other.Name == f.Name })
	o.files = slices.Insert(others[:min(len(others), maxOpenedFiles-1)], 0, f)
	o.hashes[f.Name] = sha256.Sum256([]byte(f.Text))
}

// uniqueName returns a file's name, with a hash of its content if another file has that name. The
// caller holds the mutex.
func (s *Server) uniqueName(f openedFile) string {
	hash := sha256.Sum256([]byte(f.Text))
	earlier, isOpened := s.opened.hashes[f.Name]
	if _, err := s.served(f.Name); err != nil && (!isOpened || earlier == hash) {
		return f.Name
	}
	extension := path.Ext(f.Name)
	return fmt.Sprintf("%s-%x%s", strings.TrimSuffix(f.Name, extension), hash[:4], extension)
}

// readFile reads a manifest that the page has opened, or a file that the served scenario names.
func (s *Server) readFile(name string) ([]byte, error) {
	s.opened.mutex.Lock()
	defer s.opened.mutex.Unlock()
	if i := slices.IndexFunc(s.opened.files, func(f openedFile) bool { return f.Name == name }); i >= 0 {
		return []byte(s.opened.files[i].Text), nil
	}
	return s.served(name)
}

// handleOpen returns the scenario for a file. It imports Kubernetes manifests, and returns any other text unchanged.
func (s *Server) handleOpen(w http.ResponseWriter, r *http.Request) {
	var file openedFile
	if !decodeRequest(w, r, &file) {
		return
	}
	view := openedView{Text: file.Text}
	if draft.IsManifest([]byte(file.Text)) {
		if err := bug.Catch(func() (err error) { view, err = s.importManifest(file); return err }); err != nil {
			http.Error(w, fmt.Sprintf("Cannot import %s: %v.", file.Name, err), http.StatusUnprocessableEntity)
			return
		}
	}
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(view) // A write fails only if the client has left.
}

// importManifest writes the scenario for a manifest, as `kafkasim init --from` does.
func (s *Server) importManifest(file openedFile) (openedView, error) {
	s.opened.mutex.Lock()
	defer s.opened.mutex.Unlock()
	file = openedFile{path.Base(file.Name), textfile.Decode([]byte(file.Text))}
	imported := file.Name
	file.Name = s.uniqueName(file)
	if file.Name != imported {
		imported += " as " + file.Name + ", because another file has its name"
	}
	found := inventory.Read([]inventory.File{{Path: file.Name, Text: file.Text, IsNamed: true}})
	if len(found.Clusters) > 1 {
		return openedView{},
			errors.New("it defines several clusters; choose one with kafkasim init --from FILE --cluster NAME")
	}
	read := func(name string) ([]byte, error) {
		if name == file.Name {
			return []byte(file.Text), nil
		}
		return s.served(name)
	}
	d, err := draft.Generate(found, draft.Options{Reference: func(name string) string { return name }, ReadFile: read})
	if err != nil {
		return openedView{}, err
	}
	s.opened.add(file)
	notes := []string{
		"Imported " + imported + ". The values that it does not give are guesses; check their comments in the YAML.",
	}
	for _, n := range d.Notes {
		notes = append(notes, n.String())
	}
	if len(d.Parts) > 0 {
		notes = append(notes, "The topics do not fit into one scenario, so only some of them are simulated.")
	}
	return openedView{string(d.Text), notes}, nil
}
