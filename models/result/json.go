package result

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
)

// WriteJSON writes the set as its JSON contract: equal sets give equal bytes.
func (s *Set) WriteJSON(w io.Writer) error {
	var text bytes.Buffer
	err := encodeTo(&text).Encode(s.file())
	if err == nil {
		_, err = w.Write(inLines(text.Bytes()))
	}
	if err != nil {
		return fmt.Errorf("writing the result: %w", err)
	}
	return nil
}

func encodeTo(w io.Writer) *json.Encoder {
	encoder := json.NewEncoder(w)
	encoder.SetEscapeHTML(false) // "<" is an operator here
	return encoder
}

// inLines lays JSON out for people and for diff: an object has one member a line, a list of numbers is one
// line, and so are quantiles.
func inLines(text []byte) []byte {
	out := make([]byte, 0, len(text)*3/2)
	depth := 0
	for i := 0; i < len(text); i++ {
		end := i + 1 // of what stands together
		switch text[i] {
		case '"':
			for ; text[end] != '"'; end++ {
				if text[end] == '\\' {
					end++
				}
			}
			end++
		case '{', '[':
			if isLine(text[i:]) {
				end += bytes.IndexAny(text[i:], "]}")
				out = append(out, bytes.ReplaceAll(bytes.ReplaceAll(text[i:end], []byte(","), []byte(", ")), []byte(":"), []byte(": "))...)
				i = end - 1
				continue
			}
			depth++
		case '}', ']':
			depth--
			out = newLine(out, depth)
		}
		out = append(out, text[i:end]...)
		switch text[i] {
		case '{', '[', ',':
			out = newLine(out, depth)
		case ':':
			out = append(out, ' ')
		}
		i = end - 1
	}
	return out
}

func newLine(out []byte, depth int) []byte {
	return append(append(out, '\n'), strings.Repeat("  ", depth)...)
}

// isLine reports whether a list or an object is nothing, or numbers alone: quantiles have numbers for names too.
func isLine(text []byte) bool {
	switch text[1] {
	case ']', '}':
		return true
	case '"':
		return text[0] == '{' && text[2] >= '0' && text[2] <= '9'
	}
	return text[1] != '{'
}

// numbers are a list of Figures.
type numbers []float64

// MarshalJSON implements json.Marshaler.
func (all numbers) MarshalJSON() ([]byte, error) {
	out := append(make([]byte, 0, 2+20*len(all)), '[')
	for i, v := range all {
		if i > 0 {
			out = append(out, ',')
		}
		out = appendFigure(out, v)
	}
	return append(out, ']'), nil
}

// UnmarshalJSON implements json.Unmarshaler.
func (all *numbers) UnmarshalJSON(text []byte) error {
	var in []Figure
	err := json.Unmarshal(text, &in)
	*all = make(numbers, len(in))
	for i, v := range in {
		(*all)[i] = float64(v)
	}
	return err
}

// appendFigure writes the shortest decimal that reads back as v, without an exponent from 1e-6 up to 1e21 as
// JavaScript does; null when v is not finite.
func appendFigure(out []byte, v float64) []byte {
	switch a := math.Abs(v); {
	case math.IsNaN(v) || math.IsInf(v, 0):
		return append(out, "null"...)
	case a == 0: // also -0
		return append(out, '0')
	case a < 1e-6 || a >= 1e21:
		return strconv.AppendFloat(out, v, 'e', -1, 64)
	}
	return strconv.AppendFloat(out, v, 'f', -1, 64)
}

// members are an object's, in their order.
type members[V any] []member[V]

type member[V any] struct {
	name  string
	value V
}

// MarshalJSON implements json.Marshaler.
func (all members[V]) MarshalJSON() ([]byte, error) {
	var out bytes.Buffer
	var problems []error
	encoder := encodeTo(&out)
	out.WriteByte('{')
	for i := range all {
		if i > 0 {
			out.WriteByte(',')
		}
		problems = append(problems, encoder.Encode(all[i].name))
		out.WriteByte(':')
		problems = append(problems, encoder.Encode(all[i].value))
	}
	out.WriteByte('}')
	return out.Bytes(), errors.Join(problems...)
}

// UnmarshalJSON implements json.Unmarshaler: they then stand in the order of their names.
func (all *members[V]) UnmarshalJSON(text []byte) error {
	var in map[string]V
	err := json.Unmarshal(text, &in)
	for _, name := range slices.Sorted(maps.Keys(in)) {
		*all = append(*all, member[V]{name, in[name]})
	}
	return err
}

// named finds a member.
func (all members[V]) named(name string) (value V, found bool) {
	if i := slices.IndexFunc(all, func(m member[V]) bool { return m.name == name }); i >= 0 {
		return all[i].value, true
	}
	return value, false
}
