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

// partFile is the JSON form of a part. The leading members describe the part for people and
// scripts. Data holds the content as gzipped gob values: the Run, the metric names, each
// replication, and the incidents.
type partFile struct {
	Format       int    `json:"part"`
	Version      string `json:"version"`
	Model        string `json:"plane"`
	Scenario     string `json:"scenario"`
	SpecSHA256   string `json:"spec_sha256"`
	Seed         uint64 `json:"seed"`
	First        int    `json:"first"`
	Last         int    `json:"last"`
	Replications int    `json:"replications"` // number of stored replications; less than the span's length if Partial is set
	Partial      bool   `json:"partial,omitempty"`
	Command      string `json:"command"` // command that produces a part of this run, without --part and --json
	Checksum     uint32 `json:"crc32"`   // CRC-32 of Data
	Data         []byte `json:"data"`
}

// A Recorder encodes the replications of a part and writes the part file.
type Recorder struct {
	Incidents []result.Incident // incidents that the flow model sampled; set after all replications are added

	run        Run
	span       Span
	count      int
	names      []string // observation and series names of the first replication
	compressed bytes.Buffer
	gzipWriter *gzip.Writer
	encoder    *gob.Encoder
}

// NewRecorder returns a Recorder for the given span of a run's replications.
func NewRecorder(run Run, span Span) (*Recorder, error) {
	r := &Recorder{run: run, span: span}
	r.gzipWriter = gzip.NewWriter(&r.compressed)
	r.encoder = gob.NewEncoder(r.gzipWriter)
	return r, r.encode(&r.run)
}

func (r *Recorder) encode(value any) error {
	if err := r.encoder.Encode(value); err != nil {
		return fmt.Errorf("packing a part: %w", err)
	}
	return nil
}

// Count returns the number of replications added so far.
func (r *Recorder) Count() int { return r.count }

// Add encodes the next replication. Like result.Builder, it returns an error if records are not
// conserved or if the observations differ from those of the first replication.
func (r *Recorder) Add(next result.Replication) error {
	if err := result.CheckConservation(next); err != nil {
		return err
	}
	names := metricNames(&next)
	if r.count == 0 {
		r.names = names
		if err := r.encode(names); err != nil {
			return err
		}
	}
	if !slices.Equal(names, r.names) {
		return fmt.Errorf("run %d observed something else than the first", next.Index+1)
	}
	if next.Index > 0 {
		next.Decisions, next.Operator = nil, nil // a result keeps these only for its first replication
	}
	setNames(&next, make([]string, len(names)))
	r.count++
	return r.encode(&next)
}

// Write finishes the part and writes it to w. command is the command line that produces a part of
// the same run, without --part and --json.
func (r *Recorder) Write(w io.Writer, command string) error {
	if err := r.encode(r.Incidents); err != nil {
		return err
	}
	if err := r.gzipWriter.Close(); err != nil {
		return fmt.Errorf("packing a part: %w", err)
	}
	h := &r.run.Header
	encoder := json.NewEncoder(w)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", "  ")
	if err := encoder.Encode(&partFile{
		Format: FormatVersion, Version: h.Version, Model: h.Plane, Scenario: h.Scenario, SpecSHA256: h.SpecSHA256, Seed: h.Seed,
		First: r.span.First, Last: r.span.Last, Replications: r.count, Partial: r.count < r.span.Count(), Command: command,
		Checksum: crc32.ChecksumIEEE(r.compressed.Bytes()), Data: r.compressed.Bytes(),
	}); err != nil {
		return fmt.Errorf("writing a part: %w", err)
	}
	return nil
}

// metricNames returns the names of a replication's observations, followed by the names of its
// series.
func metricNames(r *result.Replication) []string {
	names := make([]string, 0, len(r.Observations)+len(r.Series))
	for i := range r.Observations {
		names = append(names, r.Observations[i].Name)
	}
	for i := range r.Series {
		names = append(names, r.Series[i].Name)
	}
	return names
}

// setNames replaces the names of a replication's observations and series, in the order of
// metricNames. It copies both slices first, so other holders of them are unaffected.
func setNames(r *result.Replication, names []string) {
	r.Observations, r.Series = slices.Clone(r.Observations), slices.Clone(r.Series)
	for i := range r.Observations {
		r.Observations[i].Name = names[i]
	}
	for i := range r.Series {
		r.Series[i].Name = names[len(r.Observations)+i]
	}
}

// A Part is a part file that has been read.
type Part struct {
	Name          string // file name
	Run           Run
	Span          Span
	Command       string
	completedRuns int
	data          []byte
}

// errDamaged is returned for a part file whose content is corrupt.
var errDamaged = errors.New("the part is damaged; copy it again, or run it again")

// Read parses the content of a part file. name is the file name, which is used in error messages.
func Read(name string, text []byte) (*Part, error) {
	var f partFile
	err := json.Unmarshal(text, &f)
	syntaxErr, isSyntaxError := errors.AsType[*json.SyntaxError](err)
	switch {
	case isSyntaxError && syntaxErr.Offset >= int64(len(text)):
		return nil, errors.New("the end of the file is missing; copy it again, or run the part again")
	case f.Format > FormatVersion:
		return nil, fmt.Errorf("the part has format %d, and this version reads up to %d; use a newer kafkasim", f.Format, FormatVersion)
	case f.Format < 1:
		return nil, errors.New("this is no part of a run; `kafkasim run FILE --part FIRST..LAST --json PART.json` writes one")
	case err != nil, f.First < 1, f.Last < f.First, f.Replications < 1, f.Replications > f.Last-f.First+1, f.Checksum != crc32.ChecksumIEEE(f.Data):
		return nil, errDamaged
	}
	p := &Part{Name: name, Span: Span{f.First, f.Last}, Command: f.Command, completedRuns: f.Replications, data: f.Data}
	_, err = p.openDecoder()
	return p, err
}

// openDecoder decodes p.Run and returns a decoder that is positioned at the values after it.
func (p *Part) openDecoder() (*gob.Decoder, error) {
	gzipReader, err := gzip.NewReader(bytes.NewReader(p.data))
	if err != nil {
		return nil, errDamaged
	}
	decoder := gob.NewDecoder(gzipReader)
	p.Run = Run{}
	if err := decoder.Decode(&p.Run); err != nil {
		return nil, errDamaged
	}
	return decoder, nil
}

// replay decodes each replication in order and passes it to add. It returns the part's incidents.
func (p *Part) replay(add func(result.Replication) error) ([]result.Incident, error) {
	decoder, err := p.openDecoder()
	if err != nil {
		return nil, err
	}
	var names []string
	if decoder.Decode(&names) != nil {
		return nil, errDamaged
	}
	for range p.completedRuns {
		var r result.Replication
		if decoder.Decode(&r) != nil || len(r.Observations)+len(r.Series) != len(names) {
			return nil, errDamaged
		}
		setNames(&r, names)
		if err := add(r); err != nil {
			return nil, err
		}
	}
	var incidents []result.Incident
	if decoder.Decode(&incidents) != nil {
		return nil, errDamaged
	}
	return incidents, nil
}
