package quantity

import (
	"errors"
	"math"
	"strings"

	"github.com/kafkasim/kafkasim/sim/regex"
)

// DecodeKubernetes parses a Kubernetes quantity such as 100k, 500m or 1Gi
// (k8s.io/apimachinery/pkg/api/resource/quantity.go).
func DecodeKubernetes(text string) (float64, error) {
	factor := 1.0
	for _, suffix := range []Unit{
		{Name: "Ki", BaseUnitMultiplier: 1 << 10},
		{Name: "Mi", BaseUnitMultiplier: 1 << 20},
		{Name: "Gi", BaseUnitMultiplier: 1 << 30},
		{Name: "Ti", BaseUnitMultiplier: 1 << 40},
		{Name: "Pi", BaseUnitMultiplier: 1 << 50},
		{Name: "Ei", BaseUnitMultiplier: 1 << 60},
		{Name: "n", BaseUnitMultiplier: 1e-9},
		{Name: "u", BaseUnitMultiplier: 1e-6},
		{Name: "m", BaseUnitMultiplier: 1e-3},
		{Name: "k", BaseUnitMultiplier: 1e3},
		{Name: "M", BaseUnitMultiplier: 1e6},
		{Name: "G", BaseUnitMultiplier: 1e9},
		{Name: "T", BaseUnitMultiplier: 1e12},
		{Name: "P", BaseUnitMultiplier: 1e15},
		{Name: "E", BaseUnitMultiplier: 1e18},
	} {
		if number, has := strings.CutSuffix(text, suffix.Name); has {
			text = number
			factor = suffix.BaseUnitMultiplier
			break
		}
	}
	v, err := DecodeNumber(text)
	if err != nil {
		return 0, errors.New("is not a number; write a value such as 1000, 100k or 500m")
	}
	return v * factor, nil
}

var kubernetesSizeRegex = regex.Lazy(`^\d{1,7}(\.\d+)?[MGT]i?$`)

// KubernetesMebibytes converts the size of a volume, such as 2Ti or 500G, to whole mebibytes. It accepts
// only sizes in M, G or T and their binary forms, from 1Mi and with at most seven whole digits.
func KubernetesMebibytes(text string) (n int, ok bool) {
	bytes, err := DecodeKubernetes(text)
	if err != nil || !kubernetesSizeRegex().MatchString(text) {
		return 0, false
	}
	return int(math.Round(bytes / (1 << 20))), bytes >= 1<<20
}
