package parse

import (
	"errors"
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A value is what a file gives for a key: known once it has been read without a
// problem.
type value[T any] struct {
	is    T
	node  *node // nil when the file does not give the key
	known bool
}

func (v *value[T]) set(n *node, is T) { v.is, v.node, v.known = is, n, true }

// or is the value, or what it is when the file does not give it.
func (v *value[T]) or(otherwise T) T {
	if v.known {
		return v.is
	}
	return otherwise
}

// given reports whether the file has the key, with a good value or not.
func (v *value[T]) given() bool { return v.node != nil }

// A form is how a value is written: how it is read from a node, and what a JSON
// Schema says of it. One table of forms serves both, so that they cannot
// disagree. What names the value in messages.
type form struct {
	read   func(r *reader, what string, n *node)
	schema func() *schema
}

// A field is one key of a map.
type field struct {
	key      string
	doc      string // a sentence for the JSON Schema
	required bool
	form     form
}

// A shape is a kind of map: its name for messages, and its keys.
type shape struct {
	name   string // a topic
	fields []field
}

// scalar makes the form of values that are one word, number or text.
func scalar[T any](dst *value[T], parse func(text string) (T, error), schema func() *schema) form {
	return form{schema: schema, read: func(r *reader, what string, n *node) {
		dst.node = n
		if n.kind == emptyNode {
			r.problem(n.at, "%s is empty; it must be a single value", what)
			return
		}
		if n.kind != scalarNode {
			r.problem(n.at, "%s is %s; it must be a single value", what, n.noun())
			return
		}
		v, err := parse(n.text)
		if err != nil {
			r.problem(n.at, "%s: %s %v", what, quantity.Quote(n.text), err)
			return
		}
		if _, text := any(v).(string); !text {
			r.pointInThousands(n)
		}
		dst.set(n, v)
	}}
}

// unquoted is scalar for what is a number or a flag, which quotes turn into text.
func unquoted[T any](dst *value[T], parse func(text string) (T, error), schema func() *schema) form {
	f := scalar(dst, parse, schema)
	read := f.read
	f.read = func(r *reader, what string, n *node) {
		if n.kind == scalarNode && n.quoted {
			dst.node = n
			r.problem(n.at, "%s: %s is text, as it is in quotes; write it without them", what, strconv.Quote(n.text))
			return
		}
		read(r, what, n)
	}
	return f
}

// wholeForm is a whole number from low to high.
func wholeForm(dst *value[int], low, high int) form {
	bounds := quantity.FormatInt(int64(low)) + " to " + quantity.FormatInt(int64(high))
	return unquoted(dst, func(text string) (int, error) {
		v, err := strconv.ParseInt(text, 10, 64)
		if plain := quantity.StripSeparators(text); plain != text {
			return 0, fmt.Errorf("has its digits in groups; write %s", plain)
		}
		if errors.Is(err, strconv.ErrRange) {
			return 0, fmt.Errorf("is out of range; write a whole number from %s", bounds)
		}
		if err != nil && quantity.IsNumber(text) {
			return 0, fmt.Errorf("is not a whole number; write one from %s", bounds)
		}
		if err != nil {
			return 0, fmt.Errorf("is not a number; write a whole one from %s", bounds)
		}
		if v < int64(low) || v > int64(high) {
			return 0, fmt.Errorf("is out of range; write a whole number from %s", bounds)
		}
		return int(v), nil
	}, func() *schema { return &schema{Type: "integer", Minimum: float(low), Maximum: float(high)} })
}

// seedForm is any unsigned number of 64 bits.
func seedForm(dst *value[uint64]) form {
	return unquoted(dst, func(text string) (uint64, error) {
		v, err := strconv.ParseUint(text, 10, 64)
		if err != nil {
			return 0, fmt.Errorf("is not a seed; write a whole number from 0 to %d", uint64(math.MaxUint64))
		}
		return v, nil
	}, func() *schema { return &schema{Type: "integer", Minimum: float(0)} })
}

// numberForm is a number without a unit, from low to high.
func numberForm(dst *value[float64], low, high float64) form {
	return unquoted(dst, func(text string) (float64, error) {
		v, err := quantity.DecodeNumber(text)
		if err == nil && (v < low || v > high) {
			err = fmt.Errorf("is out of range; write a number from %s to %s", quantity.FormatNumber(low), quantity.FormatNumber(high))
		}
		return v, err
	}, func() *schema { return &schema{Type: "number", Minimum: float(low), Maximum: float(high)} })
}

// ratioForm is a share from low to high, as 5 % or 0.05.
func ratioForm(dst *value[float64], low, high float64) form {
	return scalar(dst, func(text string) (float64, error) {
		v, err := quantity.DecodeRatio(text)
		if err == nil && (v < low || v > high) {
			err = fmt.Errorf("is out of range; write a ratio from %s to %s (%s %% to %s %%)",
				quantity.FormatNumber(low), quantity.FormatNumber(high), quantity.FormatNumber(low*100), quantity.FormatNumber(high*100))
		}
		return v, err
	}, func() *schema {
		return &schema{OneOf: []*schema{
			{Type: "number", Minimum: float(low), Maximum: float(high)},
			{Type: "string", Pattern: `^ *[-+]?(\d+(\.\d*)?|\.\d+)([eE][-+]?\d+)? *%? *$`},
		}}
	})
}

// durationForm is a time with a unit, from low on.
func durationForm(dst *value[time.Duration], low time.Duration) form {
	return scalar(dst, func(text string) (time.Duration, error) {
		v, err := quantity.DecodeDuration(text)
		if err == nil && v < low {
			if low == 1 {
				return 0, errors.New("must be longer than 0, such as 2 min")
			}
			err = fmt.Errorf("is too short; the least is %s", quantity.FormatDuration(low))
		}
		return v, err
	}, quantitySchema(quantity.DurationKind()))
}

// sizeForm is an amount of data with a unit, from 1 byte to high.
func sizeForm(dst *value[unit.Bytes], high unit.Bytes) form {
	return scalar(dst, func(text string) (unit.Bytes, error) {
		v, err := quantity.DecodeBytes(text)
		if err == nil && (v < 1 || v > int64(high)) {
			err = fmt.Errorf("is out of range; write a size from 1 B to %s", quantity.FormatBytes(high))
		}
		return unit.Bytes(v), err
	}, quantitySchema(quantity.SizeKind()))
}

// throughputForm is bytes a second, as in 200 MB/s.
func throughputForm(dst *value[unit.ByteRate]) form {
	return scalar(dst, func(text string) (unit.ByteRate, error) {
		v, err := quantity.ParseThroughput(text)
		if err == nil && !scenario.IsValidThroughput(v) {
			err = errors.New("is out of range; it must be " + scenario.ThroughputRange)
		}
		return v, err
	}, quantitySchema(quantity.ByteRateKind()))
}

// flagForm is true or false.
func flagForm(dst *value[bool]) form {
	return unquoted(dst, func(text string) (bool, error) {
		switch text {
		case "true":
			return true, nil
		case "false":
			return false, nil
		}
		return false, errors.New("is not a flag; write true or false")
	}, func() *schema { return &schema{Type: "boolean"} })
}

// A word is one of the values of an enumeration as it is written.
type word[T any] struct {
	text string
	is   T
}

// enumWords pairs each value with the text that its String method returns.
func enumWords[T fmt.Stringer](values ...T) []word[T] {
	words := make([]word[T], len(values))
	for i, v := range values {
		words[i] = word[T]{v.String(), v}
	}
	return words
}

// wordForm is one of a few words.
func wordForm[T any](dst *value[T], words ...word[T]) form {
	texts := make([]string, len(words))
	for i, w := range words {
		texts[i] = w.text
	}
	return scalar(dst, func(text string) (T, error) {
		for _, w := range words {
			if w.text == text {
				return w.is, nil
			}
		}
		var none T
		if len(texts) == 1 {
			return none, fmt.Errorf("is not known; the only possible value is %s", texts[0])
		}
		if near := nearTo(text, texts); near != "" {
			return none, fmt.Errorf("is not known; %s Known are %s", near, strings.Join(texts, ", "))
		}
		return none, fmt.Errorf("is not known; write one of %s", strings.Join(texts, ", "))
	}, func() *schema { return &schema{Type: "string", Enum: texts} })
}

// nearTo asks for the nearest of known; "" if none is near.
func nearTo(text string, known []string) string {
	if hint := didYouMean(text, known, ""); strings.HasPrefix(hint, "did you mean ") {
		return hint
	}
	return ""
}

// textForm is any text that is not empty.
func textForm(dst *value[string]) form {
	return scalar(dst, func(text string) (string, error) {
		if strings.TrimSpace(text) == "" {
			return "", errors.New("is empty; write some text")
		}
		return strings.TrimSpace(text), nil
	}, func() *schema { return &schema{Types: []string{"string", "number", "boolean"}, MinLength: 1} })
}

// nameForm is a name that labels, targets and overrides can hold.
func nameForm(dst *value[string]) form {
	return scalar(dst, quantity.DecodeName, func() *schema {
		return &schema{Types: []string{"string", "number", "boolean"}, Pattern: `^[A-Za-z0-9._-]{1,249}$`}
	})
}

// referenceForm is the name of something that stands elsewhere in the file. It is
// looked up, so that what is no name is not said again where it is used.
func referenceForm(dst *value[string]) form {
	return scalar(dst, func(text string) (string, error) { return text, nil }, seriesForm(dst).schema)
}

// pointInThousands warns of a number such as 1.000, which is 1: somebody may mean a thousand.
func (r *reader) pointInThousands(n *node) {
	if !strings.Contains(n.text, ".") {
		return // as nearly all numbers, which need no expression
	}
	parts := regexp.MustCompile(`^([1-9]\d{0,2})\.(\d\d0)(\D.*)?$`).FindStringSubmatch(n.text)
	if parts != nil && n.kind == scalarNode {
		number := strings.TrimSuffix(strings.TrimRight(parts[1]+"."+parts[2], "0"), ".")
		r.notes = append(r.notes, note{n.at, quantity.Quote(n.text) + " is " + number + strings.TrimSpace(parts[3]) + ", for a point stands before decimals; if thousands are meant, write " +
			parts[1] + parts[2] + parts[3]})
	}
}
