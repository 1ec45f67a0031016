package main

import (
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"time"
)

// The settings that every client has, under Kafka's names. All others are paths of struct fields.
const (
	brokersKey  = "bootstrap.servers"
	clientIDKey = "client.id"
	groupIDKey  = "group.id"
)

// settings holds the values that the scenario sets for one client.
type settings map[string]string

func (s settings) brokers() []string { return strings.Split(s[brokersKey], ",") }

// applyTo stores the settings in the struct that config points to. constants holds the values that
// the library has names for.
func (s settings) applyTo(config any, constants map[string]any) error {
	for name, text := range s {
		if name == brokersKey || name == clientIDKey || name == groupIDKey {
			continue
		}
		field := reflect.ValueOf(config)
		for part := range strings.SplitSeq(name, ".") {
			for field.Kind() == reflect.Pointer || field.Kind() == reflect.Interface {
				field = field.Elem()
			}
			field = field.FieldByName(part)
			if !field.IsValid() {
				return fmt.Errorf("%T has no field %s", config, name)
			}
		}
		value, err := parseValue(field.Type(), text, constants)
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		field.Set(reflect.ValueOf(value).Convert(field.Type()))
	}
	return nil
}

func parseValue(t reflect.Type, text string, constants map[string]any) (any, error) {
	switch constant, isConstant := constants[text]; {
	case t.Kind() == reflect.String:
		return text, nil
	case isConstant:
		return constant, nil
	case t == reflect.TypeFor[time.Duration]():
		return time.ParseDuration(text)
	case t.Kind() == reflect.Bool:
		return strconv.ParseBool(text)
	}
	return strconv.ParseInt(text, 10, 64)
}
