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

// An IntRange is the inclusive range of valid values of an integer setting.
type IntRange struct{ Min, Max int64 }

// intRangeAtLeast returns the range of Kafka's type INT with a lower bound. longRangeAtLeast is the
// equivalent for type LONG.
func intRangeAtLeast(low int64) IntRange { return IntRange{low, math.MaxInt32} }

func longRangeAtLeast(low int64) IntRange { return IntRange{low, math.MaxInt64} }

// parseInteger parses an integer as Kafka does (ConfigDef.parseType): decimal digits without a unit
// or separators. The value must be within r.
func parseInteger(text string, r IntRange) (int64, error) {
	v, err := strconv.ParseInt(text, 10, 64)
	if err := quantity.CheckSeparators(text); err != nil {
		return 0, fmt.Errorf("%q %w", text, err)
	}
	if errors.Is(err, strconv.ErrSyntax) {
		return 0, fmt.Errorf("%q is not a whole number; Kafka requires a plain number without a unit", text)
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

// ScaleDuration returns v times unit, or Forever if the product overflows.
func ScaleDuration(v int64, unit time.Duration) time.Duration {
	if v > int64(quantity.Forever/unit) {
		return quantity.Forever
	}
	return time.Duration(v) * unit
}

// bindIntFunc returns a Binding that parses an integer within r and passes it to store.
func bindIntFunc(r IntRange, store func(v int64)) Binding {
	return Binding{Set: func(text string) error {
		v, err := parseInteger(text, r)
		if err != nil {
			return err
		}
		store(v)
		return nil
	}}
}

// BindInt binds an integer setting to field without conversion.
func BindInt[T ~int | ~int64](r IntRange, field *T) Binding {
	rule := bindIntFunc(r, func(v int64) { *field = T(v) })
	rule.Get = func() string { return strconv.FormatInt(int64(*field), 10) }
	return rule
}

// bindDuration binds an integer setting that counts the given time unit to a duration field.
func bindDuration(r IntRange, unit time.Duration, field *time.Duration) Binding {
	rule := bindIntFunc(r, func(v int64) { *field = ScaleDuration(v, unit) })
	rule.Get = func() string {
		if *field == quantity.Forever {
			return JavaLongMaxText
		}
		return strconv.FormatInt(int64(*field/unit), 10)
	}
	return rule
}

// bindMillis binds a setting in milliseconds to a duration field.
func bindMillis(r IntRange, field *time.Duration) Binding {
	return bindDuration(r, time.Millisecond, field)
}

// BindBool binds a boolean setting to field. Like Kafka, it accepts true and false in any letter
// case.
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

// bindEnum returns a Binding that accepts exactly one of words and passes its index to store.
func bindEnum(words []string, store func(i int)) Binding {
	return Binding{Set: func(text string) error {
		if i := slices.Index(words, text); i >= 0 {
			store(i)
			return nil
		}
		return fmt.Errorf("%q is not a valid value; use one of %s", text, strings.Join(words, ", "))
	}}
}

// bindOptionalLimit wraps the Binding of a limit so that -1 means unlimited.
func bindOptionalLimit[T ~int64](field *T, limit Binding) Binding {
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

// bindNonEmptyStringToBool binds a string setting, such as transactional.id, to a bool that becomes
// true for any non-empty value. An empty value is an error, and whenOmitted tells the user what
// leaving the setting out means.
func bindNonEmptyStringToBool(field *bool, whenOmitted string) Binding {
	return Binding{Set: func(text string) error {
		if text == "" {
			return errors.New("it must not be empty; omit it for " + whenOmitted)
		}
		*field = true
		return nil
	}}
}

// narrowRange restricts the Binding of an integer setting to the range that a client library accepts.
func narrowRange(b Binding, r IntRange, library string) Binding {
	return Binding{Get: b.Get, Set: func(text string) error {
		if _, err := parseInteger(text, r); err != nil {
			return fmt.Errorf("%w in %s", err, library)
		}
		return b.Set(text)
	}}
}
