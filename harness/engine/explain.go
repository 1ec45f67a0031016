package engine

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/moby/moby/client"
)

// ExplainError wraps a container engine error that has a known cause with a description of the problem
// and how to fix it. All other errors, and nil, are returned unchanged.
func ExplainError(err error) error {
	if err == nil {
		return nil
	}
	text := err.Error()
	switch {
	case errors.Is(err, context.Canceled), errors.Is(err, context.DeadlineExceeded):
		return err
	case strings.Contains(text, "permission denied") && strings.Contains(text, "docker.sock"):
		return fmt.Errorf("this user has no access to the container engine; join the docker group or run as root: %w",
			err)
	case client.IsErrConnectionFailed(err):
		return fmt.Errorf("cannot connect to a container engine; start Docker, "+
			"or select its current context with export DOCKER_HOST=$(docker context inspect -f "+
			"'{{.Endpoints.docker.Host}}'): %w", err)
	case strings.Contains(text, "no space left on device"):
		return fmt.Errorf("the container engine's disk is full; free some space (see docker system df): %w", err)
	case strings.Contains(text, "reaper: "):
		return fmt.Errorf(
			"the testcontainers reaper did not start; disable it with export TESTCONTAINERS_RYUK_DISABLED=true: %w",
			err,
		)
	case strings.Contains(text, "cannot allocate memory"):
		return fmt.Errorf("the machine is out of memory: %w", err)
	}
	return err
}

// IsSubnetConflict reports whether err means that a new network's subnet overlaps that of an
// existing network.
func IsSubnetConflict(err error) bool {
	if err == nil {
		return false
	}
	text := strings.ToLower(err.Error())
	return strings.Contains(text, "pool overlaps") || strings.Contains(text, "overlaps with")
}
