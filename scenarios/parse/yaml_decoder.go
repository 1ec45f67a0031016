package parse

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenariotree"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/lists"
	"github.com/kafkasim/kafkasim/sim/regex"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A yamlValue holds the decoded value of a key. It is valid once it has been decoded without
// errors.
type yamlValue[T any] struct {
	val   T
	node  *node // YAML node that the value was decoded from; nil if the key is absent
	valid bool
}

func (v *yamlValue[T]) set(n *node, val T) {
	v.val = val
	v.node = n
	v.valid = true
}

// orDefault returns the value, or fallback if the key is absent or invalid.
func (v *yamlValue[T]) orDefault(fallback T) T {
	if v.valid {
		return v.val
	}
	return fallback
}

// isSet reports whether the key is present, whether or not its value is valid.
func (v *yamlValue[T]) isSet() bool { return v.node != nil }

// A decoder decodes one type of value from a node and describes it in JSON Schema. Defining both
// together keeps the parser and the schema consistent. The label argument names the value in error
// messages.
type decoder struct {
	decode     func(r *parser, label string, n *node)
	schema     func() *jsonSchema
	isRequired bool // whether a map must have the key with this value
}

// required marks the key of a mapField as required.
func (d decoder) required() decoder { return d.requiredIf(true) }

func (d decoder) requiredIf(condition bool) decoder {
	d.isRequired = condition
	return d
}

type mapField struct {
	key         string
	description string // help text for the key, shown in the JSON Schema and the reference documentation
	decoder     decoder
}

// A mapSchema describes the keys of one kind of map.
type mapSchema struct {
	displayName string // name of the map in error messages, such as "a topic"
	fields      []mapField
}

// scalarDecoder returns a decoder for a scalar that parse converts to T.
func scalarDecoder[T any](dst *yamlValue[T], parse func(text string) (T, error), schema func() *jsonSchema) decoder {
	return decoder{schema: schema, decode: func(r *parser, label string, n *node) {
		dst.node = n
		if n.Kind != scalarNode {
			r.errorf(n.Position, "%s is %s; it must be a single value", label, scenariotree.Describe(n))
			return
		}
		v, err := parse(n.Text)
		if err != nil {
			if separatorErr := quantity.CheckSeparators(n.Text); separatorErr != nil {
				err = separatorErr
			}
			r.errorf(n.Position, "%s: %s %v", label, quantity.Quote(n.Text), err)
			return
		}
		if _, text := any(v).(string); !text {
			r.warnAboutThousandsSeparator(n)
		}
		dst.set(n, v)
	}}
}

// unquotedScalarDecoder is like scalarDecoder, but rejects quoted text. It is used for numbers and
// booleans.
func unquotedScalarDecoder[T any](
	dst *yamlValue[T],
	parse func(text string) (T, error),
	schema func() *jsonSchema,
) decoder {
	f := scalarDecoder(dst, parse, schema)
	decode := f.decode
	f.decode = func(r *parser, label string, n *node) {
		if n.Kind == scalarNode && n.Quoted {
			dst.node = n
			r.errorf(n.Position, "%s: %s is quoted, so YAML treats it as text; remove the quotes",
				label, strconv.Quote(n.Text))
			return
		}
		decode(r, label, n)
	}
	return f
}

func intDecoder(dst *yamlValue[int], low, high int) decoder {
	bounds := format.Int(low) + " to " + format.Int(high)
	return unquotedScalarDecoder(dst, func(text string) (int, error) {
		v, err := strconv.ParseInt(text, 10, 64)
		problem := "is not a number"
		switch {
		case err == nil && v >= int64(low) && v <= int64(high):
			return int(v), nil
		case err == nil, errors.Is(err, strconv.ErrRange):
			problem = "is out of range"
		case quantity.IsNumber(text):
			problem = "is not a whole number"
		}
		return 0, fmt.Errorf("%s; write a whole number from %s", problem, bounds)
	}, func() *jsonSchema {
		return &jsonSchema{Type: "integer", Minimum: floatPtr(low), Maximum: floatPtr(high)}
	})
}

// seedDecoder decodes an unsigned 64-bit integer.
func seedDecoder(dst *yamlValue[uint64]) decoder {
	return unquotedScalarDecoder(dst, func(text string) (uint64, error) {
		v, err := strconv.ParseUint(text, 10, 64)
		if err != nil {
			return 0, fmt.Errorf("is not a valid seed; write a whole number from 0 to %d", uint64(math.MaxUint64))
		}
		return v, nil
	}, func() *jsonSchema { return &jsonSchema{Type: "integer", Minimum: floatPtr(0)} })
}

// floatDecoder decodes a number without a unit in the range [low, high].
func floatDecoder(dst *yamlValue[float64], low, high float64) decoder {
	return unquotedScalarDecoder(dst, func(text string) (float64, error) {
		v, err := quantity.DecodeNumber(text)
		if err == nil && (v < low || v > high) {
			err = fmt.Errorf("is out of range; write a number from %s to %s",
				format.ExactNumber(low), format.ExactNumber(high))
		}
		return v, err
	}, func() *jsonSchema {
		return &jsonSchema{Type: "number", Minimum: floatPtr(low), Maximum: floatPtr(high)}
	})
}

// ratioDecoder decodes a ratio in the range [low, high], written as 5 % or 0.05.
func ratioDecoder(dst *yamlValue[float64], low, high float64) decoder {
	return scalarDecoder(dst, func(text string) (float64, error) {
		v, err := quantity.DecodeRatio(text)
		if err == nil && (v < low || v > high) {
			err = fmt.Errorf("is out of range; write a ratio from %s to %s (%s %% to %s %%)",
				format.ExactNumber(low), format.ExactNumber(high), format.ExactNumber(low*100),
				format.ExactNumber(high*100))
		}
		return v, err
	}, func() *jsonSchema {
		return &jsonSchema{example: "5 %", OneOf: []*jsonSchema{
			{Type: "number", Minimum: floatPtr(low), Maximum: floatPtr(high)},
			{Type: "string", Pattern: `^ *[-+]?(\d+(\.\d*)?|\.\d+)([eE][-+]?\d+)? *%? *$`},
		}}
	})
}

// durationDecoder decodes a duration with a unit that is at least low.
func durationDecoder(dst *yamlValue[time.Duration], low time.Duration) decoder {
	return scalarDecoder(dst, func(text string) (time.Duration, error) {
		v, err := quantity.DecodeDuration(text)
		if err == nil && v < low {
			if low == 1 {
				return 0, errors.New("must be longer than 0, such as 2 min")
			}
			err = fmt.Errorf("is too short; the minimum is %s", format.ExactDuration(low))
		}
		return v, err
	}, quantityJSONSchema(quantity.DurationDimension))
}

// phaseDecoder decodes the phase of a diurnal rate. It may be negative, so that the caller can reject it
// with a correction.
func phaseDecoder(dst *yamlValue[time.Duration]) decoder {
	return scalarDecoder(dst, func(text string) (time.Duration, error) {
		if clock, err := time.Parse("15:04", text); err == nil {
			peak := time.Duration(clock.Hour())*time.Hour + time.Duration(clock.Minute())*time.Minute
			return 0, fmt.Errorf("is a time of day, but the phase shifts the peak from the middle of the period; "+
				"for a peak at %s in a day "+
				"that starts at midnight, write %s", text, format.ExactDuration((peak+scenario.Day/2)%scenario.Day))
		}
		text, isNegative := strings.CutPrefix(text, "-")
		v, err := quantity.DecodeDuration(text)
		if isNegative {
			v = -v
		}
		return v, err
	}, quantityJSONSchema(quantity.DurationDimension))
}

// sizeDecoder decodes a data size with a unit, from 1 byte to high.
func sizeDecoder(dst *yamlValue[unit.Bytes], high unit.Bytes) decoder {
	return scalarDecoder(dst, func(text string) (unit.Bytes, error) {
		v, err := quantity.DecodeBytes(text)
		if err == nil && (v < 1 || v > int64(high)) {
			err = fmt.Errorf("is out of range; write a size from 1 B to %s", format.ExactBytes(high))
		}
		return unit.Bytes(v), err
	}, quantityJSONSchema(quantity.SizeDimension))
}

// throughputDecoder decodes a rate in bytes per second, such as 200 MB/s.
func throughputDecoder(dst *yamlValue[unit.ByteRate]) decoder {
	return scalarDecoder(dst, func(text string) (unit.ByteRate, error) {
		v, err := quantity.ParseThroughput(text)
		if err == nil && !scenario.IsValidThroughput(v) {
			err = errors.New("is out of range; it must be " + scenario.ValidThroughputRangeText)
		}
		return v, err
	}, quantityJSONSchema(quantity.ByteRateDimension))
}

func boolDecoder(dst *yamlValue[bool]) decoder {
	return unquotedScalarDecoder(dst, func(text string) (bool, error) {
		switch text {
		case "true":
			return true, nil
		case "false":
			return false, nil
		}
		return false, errors.New("is not a boolean; write true or false")
	}, func() *jsonSchema { return &jsonSchema{Type: "boolean"} })
}

// An enumChoice pairs an enum value with its spelling in a scenario file.
type enumChoice[T any] struct {
	text string
	val  T
}

func choice[T any](text string, val T) enumChoice[T] { return enumChoice[T]{text, val} }

func wordDecoder(dst *yamlValue[string], words ...string) decoder {
	return enumDecoder(dst, namedChoices(words, func(word string) string { return word })...)
}

// switchDecoder returns a decoder that accepts one word for false and another for true.
func switchDecoder(dst *yamlValue[bool], off, on string) decoder {
	return enumDecoder(dst, choice(off, false), choice(on, true))
}

func brokerIDDecoder(dst *yamlValue[int]) decoder { return intDecoder(dst, 1, maxBrokers) }

// enumChoices pairs each value with the text that its String method returns.
func enumChoices[T fmt.Stringer](values ...T) []enumChoice[T] { return namedChoices(values, T.String) }

func namedChoices[T any](values []T, nameOf func(T) string) []enumChoice[T] {
	return lists.Map(values, func(v T) enumChoice[T] { return choice(nameOf(v), v) })
}

func enumDecoder[T any](dst *yamlValue[T], choices ...enumChoice[T]) decoder {
	texts := lists.Map(choices, func(w enumChoice[T]) string { return w.text })
	return scalarDecoder(dst, func(text string) (T, error) {
		for _, w := range choices {
			if w.text == text {
				return w.val, nil
			}
		}
		var none T
		if len(texts) == 1 {
			return none, fmt.Errorf("is not a valid value; the only valid value is %s", texts[0])
		}
		if near := cmp.Or(closeMatchHint(text, texts), firstWordHint(text, texts)); near != "" {
			const maxListed = 20 // A longer list would bury the suggestion.
			if len(texts) > maxListed {
				return none, fmt.Errorf("is not a valid value; %s", near)
			}
			return none, fmt.Errorf("is not a valid value; %s Valid values: %s", near, strings.Join(texts, ", "))
		}
		return none, fmt.Errorf("is not a valid value; use one of %s", strings.Join(texts, ", "))
	}, func() *jsonSchema { return &jsonSchema{Type: "string", Enum: texts} })
}

// closeMatchHint returns "did you mean X?" for the known name closest to text, or "" if none is
// close.
func closeMatchHint(text string, known []string) string {
	if closest := closestName(text, known); closest != "" {
		return "did you mean " + closest + "?"
	}
	return ""
}

// firstWordHint suggests the known names that begin with the same word as text, such as zone_loss for
// zone_outage. It returns "" if there is none.
func firstWordHint(text string, known []string) string {
	word, _, _ := strings.Cut(text, "_")
	matches := slices.DeleteFunc(slices.Clone(known), func(k string) bool { return !strings.HasPrefix(k, word+"_") })
	if len(matches) == 0 {
		return ""
	}
	return "did you mean " + strings.Join(matches, " or ") + "?"
}

var scalarTypes = []string{"string", "number", "boolean"}

func stringDecoder(dst *yamlValue[string]) decoder {
	return scalarDecoder(dst, func(text string) (string, error) {
		if strings.TrimSpace(text) == "" {
			return "", errors.New("is empty; add a value")
		}
		return strings.TrimSpace(text), nil
	}, func() *jsonSchema { return &jsonSchema{Types: scalarTypes, MinLength: 1} })
}

// nameDecoder decodes a name that is valid in labels, targets and override paths.
func nameDecoder(dst *yamlValue[string]) decoder {
	return scalarDecoder(dst, quantity.DecodeName, func() *jsonSchema {
		return &jsonSchema{Types: scalarTypes, Pattern: `^[A-Za-z0-9._-]{1,249}$`}
	})
}

// referenceDecoder decodes a reference to a name defined elsewhere in the file. It accepts any
// text, so that an invalid name is reported only where it is defined.
func referenceDecoder(dst *yamlValue[string]) decoder {
	return scalarDecoder(dst, func(text string) (string, error) { return text, nil }, namePatternDecoder(dst).schema)
}

var thousandsSeparatorRegex = regex.Lazy(`^([1-9]\d{0,2})\.(\d\d0)(\D.*)?$`)

// warnAboutThousandsSeparator warns about a number such as 1.000, which is parsed as 1 but may be
// meant as one thousand.
func (r *parser) warnAboutThousandsSeparator(n *node) {
	if !strings.Contains(n.Text, ".") {
		return // Skip the costly regular expression for text without a period.
	}
	parts := thousandsSeparatorRegex().FindStringSubmatch(n.Text)
	if parts != nil {
		number := strings.TrimSuffix(strings.TrimRight(parts[1]+"."+parts[2], "0"), ".")
		r.imports.AddNote(n.Position,
			quantity.Quote(n.Text)+" is read as "+number+strings.TrimSpace(parts[3])+
				", because the period is a decimal point; if you mean thousands, write "+
				parts[1]+parts[2]+parts[3])
	}
}
