package kafkaconfig

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/quantity"
)

// An IntRange is what a setting may be: whole numbers from low to high.
type IntRange struct{ Min, Max int64 }

// fromInt is Kafka's type INT with a lower bound, fromLong its type LONG.
func fromInt(low int64) IntRange { return IntRange{low, math.MaxInt32} }

func fromLong(low int64) IntRange { return IntRange{low, math.MaxInt64} }

// parseWhole reads a whole number as Kafka does (ConfigDef.parseType): decimal
// digits, no unit, no separators.
func parseWhole(text string, r IntRange) (int64, error) {
	v, err := strconv.ParseInt(text, 10, 64)
	if plain := quantity.StripSeparators(text); plain != text {
		return 0, fmt.Errorf("%q has its digits in groups; write %s", text, plain)
	}
	if errors.Is(err, strconv.ErrSyntax) {
		return 0, fmt.Errorf("%q is not a whole number; Kafka takes plain numbers without units here", text)
	}
	if err == nil && v >= r.Min && v <= r.Max {
		return v, nil
	}
	switch r.Max {
	case math.MaxInt64:
		return 0, fmt.Errorf("%s is out of range; it must be at least %d", text, r.Min)
	default:
		return 0, fmt.Errorf("%s is out of range; it must be from %d to %d", text, r.Min, r.Max)
	}
}

// ScaleDuration is v periods of length unit; Forever where that is longer than time.
func ScaleDuration(v int64, unit time.Duration) time.Duration {
	if v > int64(quantity.Forever/unit) {
		return quantity.Forever
	}
	return time.Duration(v) * unit
}

// wholly stores a whole number through store.
func wholly(r IntRange, store func(v int64)) Binding {
	return Binding{Set: func(text string) error {
		v, err := parseWhole(text, r)
		if err != nil {
			return err
		}
		store(v)
		return nil
	}}
}

// BindInt is a whole number that is used as it stands there.
func BindInt[T ~int | ~int64](r IntRange, field *T) Binding {
	rule := wholly(r, func(v int64) { *field = T(v) })
	rule.Get = func() string { return strconv.FormatInt(int64(*field), 10) }
	return rule
}

// lasting is a time in units of its own.
func lasting(r IntRange, unit time.Duration, field *time.Duration) Binding {
	rule := wholly(r, func(v int64) { *field = ScaleDuration(v, unit) })
	rule.Get = func() string {
		if *field == quantity.Forever {
			return MaxLong
		}
		return strconv.FormatInt(int64(*field/unit), 10)
	}
	return rule
}

// millis is a time in milliseconds.
func millis(r IntRange, field *time.Duration) Binding { return lasting(r, time.Millisecond, field) }

// BindBool is a boolean, true or false in any case, as Kafka reads it.
func BindBool(field *bool) Binding {
	return Binding{Get: func() string { return strconv.FormatBool(*field) }, Set: func(text string) error {
		switch strings.ToLower(text) {
		case "true":
			*field = true
		case "false":
			*field = false
		default:
			return fmt.Errorf("%q is not a boolean; write true or false", text)
		}
		return nil
	}}
}

// oneOf is one of a few words, exactly as Kafka spells them; store gets
// the word's index.
func oneOf(words []string, store func(i int)) Binding {
	return Binding{Set: func(text string) error {
		if i := slices.Index(words, text); i >= 0 {
			store(i)
			return nil
		}
		return fmt.Errorf("%q is not a value of it; it must be one of %s", text, strings.Join(words, ", "))
	}}
}

// unlimited is a limit of which -1 says that there is none.
func unlimited[T ~int64](field *T, limit Binding) Binding {
	return Binding{
		Set: func(text string) error {
			err := limit.Set(text)
			if *field < 0 {
				*field = math.MaxInt64
			}
			return err
		},
		Get: func() string {
			if *field == math.MaxInt64 {
				return "-1"
			}
			return limit.Get()
		},
	}
}

// anyName is a setting that switches something on by giving it a name; without says what there is else.
func anyName(field *bool, without string) Binding {
	return Binding{Set: func(text string) error {
		if text == "" {
			return errors.New("it must not be empty; leave it out for " + without)
		}
		*field = true
		return nil
	}}
}
