package part

import (
	"bytes"
	"compress/gzip"
	"encoding/gob"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
)

// A file is the JSON of a part. Its first members say to people and scripts what it is; Data has
// everything: the Run, the names of what is observed, each replication, and the incidents, packed.
type file struct {
	Format       int    `json:"part"`
	Version      string `json:"version"`
	Plane        string `json:"plane"`
	Scenario     string `json:"scenario"`
	SpecSHA256   string `json:"spec_sha256"`
	Seed         uint64 `json:"seed"`
	First        int    `json:"first"`
	Last         int    `json:"last"`
	Replications int    `json:"replications"` // that it has: fewer than from first to last if it is partial
	Partial      bool   `json:"partial,omitempty"`
	Command      string `json:"command"` // that makes a part of this run, but for --part and --json
	Checksum     uint32 `json:"crc32"`   // of Data
	Data         []byte `json:"data"`
}

// A Recorder packs the replications of a part.
type Recorder struct {
	Incidents []result.Incident // that a day has bought, once all replications are there

	run    Run
	span   Span
	done   int
	names  []string // of what the first replication observed
	packed bytes.Buffer
	zip    *gzip.Writer
	values *gob.Encoder
}

// NewRecorder begins a part.
func NewRecorder(run Run, span Span) (*Recorder, error) {
	r := &Recorder{run: run, span: span}
	r.zip = gzip.NewWriter(&r.packed)
	r.values = gob.NewEncoder(r.zip)
	return r, r.pack(&r.run)
}

func (r *Recorder) pack(value any) error {
	if err := r.values.Encode(value); err != nil {
		return fmt.Errorf("packing a part: %w", err)
	}
	return nil
}

// Done is how many replications it has.
func (r *Recorder) Done() int { return r.done }

// Add takes the next replication. It refuses what no result would take for its own sake: records
// that are not conserved, and other observations than the first one's.
func (r *Recorder) Add(next result.Replication) error {
	if err := result.Conserved(next); err != nil {
		return err
	}
	names := namesOf(&next)
	if r.done == 0 {
		r.names = names
		if err := r.pack(names); err != nil {
			return err
		}
	}
	if !slices.Equal(names, r.names) {
		return fmt.Errorf("run %d observed something else than the first", next.Index+1)
	}
	if next.Index > 0 {
		next.Decisions, next.Operator = nil, nil // a result has those of its first replication
	}
	rename(&next, make([]string, len(names)))
	r.done++
	return r.pack(&next)
}

// Write ends the part and writes it. command is what makes a part of the same run, without
// --part and --json.
func (r *Recorder) Write(to io.Writer, command string) error {
	if err := r.pack(r.Incidents); err != nil {
		return err
	}
	if err := r.zip.Close(); err != nil {
		return fmt.Errorf("packing a part: %w", err)
	}
	h := &r.run.Header
	encoder := json.NewEncoder(to)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", "  ")
	if err := encoder.Encode(&file{
		Format: Format, Version: h.Version, Plane: h.Plane, Scenario: h.Scenario, SpecSHA256: h.SpecSHA256, Seed: h.Seed,
		First: r.span.First, Last: r.span.Last, Replications: r.done, Partial: r.done < r.span.Count(), Command: command,
		Checksum: crc32.ChecksumIEEE(r.packed.Bytes()), Data: r.packed.Bytes(),
	}); err != nil {
		return fmt.Errorf("writing a part: %w", err)
	}
	return nil
}

// namesOf are the names of a replication's observations, then those of its series.
func namesOf(r *result.Replication) []string {
	names := make([]string, 0, len(r.Observations)+len(r.Series))
	for i := range r.Observations {
		names = append(names, r.Observations[i].Name)
	}
	for i := range r.Series {
		names = append(names, r.Series[i].Name)
	}
	return names
}

// rename gives them other ones, as many as there are. Whoever shares them keeps theirs.
func rename(r *result.Replication, names []string) {
	r.Observations, r.Series = slices.Clone(r.Observations), slices.Clone(r.Series)
	for i := range r.Observations {
		r.Observations[i].Name = names[i]
	}
	for i := range r.Series {
		r.Series[i].Name = names[len(r.Observations)+i]
	}
}

// A Part is one that was read.
type Part struct {
	Name    string // of its file
	Run     Run
	Span    Span
	Command string
	done    int
	data    []byte
}

// errDamaged is what becomes of a part whose packed data is not what was written.
var errDamaged = errors.New("the part is damaged; copy it again, or run it again")

// Read reads a part. Name is that of its file, for messages.
func Read(name string, text []byte) (*Part, error) {
	var f file
	err := json.Unmarshal(text, &f)
	syntax, wrong := errors.AsType[*json.SyntaxError](err)
	switch {
	case wrong && syntax.Offset >= int64(len(text)):
		return nil, errors.New("the end of the file is missing; copy it again, or run the part again")
	case f.Format > Format:
		return nil, fmt.Errorf("the part has format %d, and this version reads up to %d; use a newer kafkasim", f.Format, Format)
	case f.Format < 1:
		return nil, errors.New("this is no part of a run; `kafkasim run FILE --part FIRST..LAST --json PART.json` writes one")
	case err != nil, f.First < 1, f.Last < f.First, f.Replications < 1, f.Replications > f.Last-f.First+1, f.Checksum != crc32.ChecksumIEEE(f.Data):
		return nil, errDamaged
	}
	p := &Part{Name: name, Span: Span{f.First, f.Last}, Command: f.Command, done: f.Replications, data: f.Data}
	_, err = p.open()
	return p, err
}

// open unpacks the Run; the values behind it follow.
func (p *Part) open() (*gob.Decoder, error) {
	zip, err := gzip.NewReader(bytes.NewReader(p.data))
	if err != nil {
		return nil, errDamaged
	}
	values := gob.NewDecoder(zip)
	p.Run = Run{}
	if err := values.Decode(&p.Run); err != nil {
		return nil, errDamaged
	}
	return values, nil
}

// replay shows each replication to take, in order, and returns the incidents.
func (p *Part) replay(take func(result.Replication) error) ([]result.Incident, error) {
	values, err := p.open()
	if err != nil {
		return nil, err
	}
	var names []string
	if values.Decode(&names) != nil {
		return nil, errDamaged
	}
	for range p.done {
		var r result.Replication
		if values.Decode(&r) != nil || len(r.Observations)+len(r.Series) != len(names) {
			return nil, errDamaged
		}
		rename(&r, names)
		if err := take(r); err != nil {
			return nil, err
		}
	}
	var incidents []result.Incident
	if values.Decode(&incidents) != nil {
		return nil, errDamaged
	}
	return incidents, nil
}
