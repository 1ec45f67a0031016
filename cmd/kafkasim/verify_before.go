package main

import (
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/verify"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// measuredBefore reads what was measured before, and the scenarios as they were measured:
// with what was overridden then, and after it with what --set changes now, in the
// predictions alone. Predictions need the profile of the machine of that time: the one
// that was named, or that of the calibration which was kept as well.
func (s *session) measuredBefore(names []string, o *verifyOptions) ([]*scenario.Spec, map[string]*result.Set, error) {
	if o.hardware == "" {
		o.hardware = filepath.Join(o.measured, "calibration", "profile.yaml")
		if _, err := s.files.look(o.hardware); errors.Is(err, fs.ErrNotExist) {
			return nil, nil, usage(fmt.Errorf("--measured %s: there is no %s; name the profile of the machine that it was measured on with --hardware", o.measured, o.hardware))
		}
	}
	texts, err := s.texts(names, o.set)
	if err != nil {
		return nil, nil, err
	}
	specs, err := s.parseAll(texts, text.parse)
	if err != nil {
		return nil, nil, err
	}
	if err := once(specs); err != nil {
		return nil, nil, err
	}
	sets := make([]*result.Set, len(texts))
	for i := range texts {
		set, changes, err := s.kept(filepath.Join(o.measured, fileName(specs[i].Name), "measured.json"), texts[i])
		if err != nil {
			return nil, nil, err
		}
		sets[i], texts[i].changes = set, append(changes, texts[i].changes...)
	}
	if specs, err = s.parseAll(texts, text.parse); err != nil {
		return nil, nil, err
	}
	before := map[string]*result.Set{}
	for i, spec := range specs {
		spec.SHA256 = sets[i].SpecSHA256 // it is the prediction of what was measured
		before[spec.Name] = sets[i]
	}
	return specs, before, planes(specs, "auto")
}

// kept reads what was measured of a scenario, and with which overrides it is the scenario
// of then.
func (s *session) kept(path string, t text) (*result.Set, []scenario.Override, error) {
	source, err := s.readPacked(path)
	if err != nil {
		return nil, nil, fmt.Errorf("cannot read what was measured: %w", err)
	}
	set, err := result.Read(bytes.NewReader(source))
	if err != nil {
		return nil, nil, fmt.Errorf("%s: %w", path, err)
	}
	if set.Origin != result.Measured {
		return nil, nil, fmt.Errorf("%s is a %s result, and not a measured one", path, set.Origin)
	}
	then, err := overrides(set.About.Overrides)
	if err != nil {
		return nil, nil, fmt.Errorf("%s: %w", path, err)
	}
	changes, found := verify.Recognize(set, then, func(changes []scenario.Override) *scenario.Spec {
		t.changes = changes
		spec, _ := t.parse()
		return spec
	})
	if !found {
		return nil, nil, fmt.Errorf("%s was measured with another version of %s (spec %.12s)", path, set.Scenario, set.SpecSHA256)
	}
	return set, changes, nil
}

// readPacked reads a file, or the one beside it that gzip made of it.
func (s *session) readPacked(path string) ([]byte, error) {
	text, err := s.files.read(path, anySize)
	if !errors.Is(err, fs.ErrNotExist) {
		return text, err
	}
	packed, none := s.files.read(path+".gz", anySize)
	if none != nil {
		return nil, err
	}
	r, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		return nil, fmt.Errorf("%s.gz: %w", path, err)
	}
	if text, err = io.ReadAll(r); err != nil {
		return nil, fmt.Errorf("%s.gz: %w", path, err)
	}
	return text, nil
}
