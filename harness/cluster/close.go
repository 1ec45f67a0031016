package cluster

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/containerd/errdefs"
	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/client"
	"github.com/testcontainers/testcontainers-go"

	"github.com/kafkasim/kafkasim/harness/engine"
	"github.com/kafkasim/kafkasim/sim/bug"
)

// closeLimit is the time that Close has.
const closeLimit = time.Minute

// Close removes the cluster's containers, networks and volumes. It may be called
// again, and works when the context of Start has ended.
func (c *Cluster) Close() error {
	c.closing.Lock()
	defer c.closing.Unlock()
	if c.closed {
		return nil
	}
	c.closeLines()
	ctx, cancel := context.WithTimeout(context.Background(), closeLimit)
	defer cancel()
	c.terminate(ctx)
	if err := remove(ctx, c.engine, c.run, c.options.Log); err != nil {
		return fmt.Errorf("not all of the cluster could be removed (docker ps -a --filter label=%s=%s shows it): %w", runLabel, c.run, err)
	}
	c.closed = true
	return nil
}

// terminate ends what testcontainers has made. Of a start that broke off it may not know
// all, and volumes are none of its business: remove looks for those.
func (c *Cluster) terminate(ctx context.Context) {
	var wait bug.WaitGroup
	for _, n := range c.nodes {
		for _, made := range []testcontainers.Container{n.kafka, n.pod} {
			if made != nil {
				wait.Go(func() { _ = made.Terminate(ctx) })
			}
		}
	}
	wait.Wait()
	for _, made := range c.nets {
		if made != nil {
			_ = made.Remove(ctx)
		}
	}
}

// Sweep removes what clusters of processes that are gone left on the engine.
func Sweep(ctx context.Context, e *engine.Engine, log io.Writer) error {
	dead, err := leftovers(ctx, e)
	if err != nil {
		return err
	}
	for _, run := range dead {
		_, _ = fmt.Fprintf(log, "removing what is left of cluster %s, whose process is gone\n", run)
		asked, cancel := lasting(ctx)
		err := remove(asked, e, run, log)
		cancel()
		if err != nil {
			return fmt.Errorf("the remains of an earlier run cannot be removed: %w", err)
		}
	}
	return nil
}

// leftovers lists the runs of which something is there and whose owner is gone.
func leftovers(ctx context.Context, e *engine.Engine) ([]string, error) {
	found, err := list(ctx, e, ownerLabel)
	if err != nil {
		return nil, err
	}
	var dead []string
	seen := make(map[string]bool)
	for _, labels := range found.labels {
		run := labels[runLabel]
		process, ok := parseOwner(labels[ownerLabel])
		if run == "" || seen[run] || !ok || !process.gone() {
			continue
		}
		seen[run] = true
		dead = append(dead, run)
	}
	return dead, nil
}

// belongings is what the engine has under a label.
type belongings struct {
	containers []container.Summary
	networks   []string
	volumes    []string
	labels     []map[string]string // of all of them
}

// empty reports whether there is nothing.
func (b *belongings) empty() bool {
	return len(b.containers) == 0 && len(b.networks) == 0 && len(b.volumes) == 0
}

// list finds all with a label, written NAME or NAME=VALUE.
func list(ctx context.Context, e *engine.Engine, label string) (*belongings, error) {
	var found belongings
	labelled := make(client.Filters).Add("label", label)
	containers, err := e.Client().ContainerList(ctx, client.ContainerListOptions{All: true, Filters: labelled})
	if err != nil {
		return nil, engine.Explain(err)
	}
	found.containers = containers.Items
	for i := range containers.Items {
		found.labels = append(found.labels, containers.Items[i].Labels)
	}
	networks, err := e.Client().NetworkList(ctx, client.NetworkListOptions{Filters: labelled})
	if err != nil {
		return nil, engine.Explain(err)
	}
	for i := range networks.Items {
		found.networks = append(found.networks, networks.Items[i].ID)
		found.labels = append(found.labels, networks.Items[i].Labels)
	}
	volumes, err := e.Client().VolumeList(ctx, client.VolumeListOptions{Filters: labelled})
	if err != nil {
		return nil, engine.Explain(err)
	}
	for i := range volumes.Items {
		found.volumes = append(found.volumes, volumes.Items[i].Name)
		found.labels = append(found.labels, volumes.Items[i].Labels)
	}
	return &found, nil
}

// heldLimit is how long a network without containers of its run may refuse to go. An
// engine sometimes goes on counting endpoints of containers that it has removed, until it
// is started again itself.
const heldLimit = 3 * time.Second

// remove removes all that belongs to a run, and looks again until nothing is
// there: an engine may answer before it is done. A network that the engine does not let
// go of is in nobody's way; it stays, and that is said.
func remove(ctx context.Context, e *engine.Engine, run string, log io.Writer) error {
	var held time.Time // since when networks are all that is there
	for {
		found, err := list(ctx, e, runLabel+"="+run)
		if err != nil || found.empty() {
			return err
		}
		err = removeAll(ctx, e, found)
		if err == nil {
			continue
		}
		switch {
		case len(found.containers)+len(found.volumes) > 0:
			held = time.Time{}
		case held.IsZero():
			held = time.Now()
		case time.Since(held) > heldLimit:
			_, _ = fmt.Fprintf(log, "a network of cluster %s stays behind until the engine is started again: %v\n", run, err)
			return nil
		}
		select {
		case <-ctx.Done():
			return err
		case <-time.After(lookAgain):
		}
	}
}

// removeAll removes containers, and then what they used.
func removeAll(ctx context.Context, e *engine.Engine, found *belongings) error {
	removed := make([]error, len(found.containers))
	var wait bug.WaitGroup
	for i := range found.containers {
		wait.Go(func() {
			if found.containers[i].State == container.StatePaused { // one that is frozen cannot be killed by every engine
				_, _ = e.Client().ContainerUnpause(ctx, found.containers[i].ID, client.ContainerUnpauseOptions{})
			}
			made, err := e.ContainerFromType(ctx, found.containers[i])
			if err == nil {
				err = made.Terminate(ctx)
			}
			removed[i] = unlessGone(err)
		})
	}
	wait.Wait()
	if err := errors.Join(removed...); err != nil {
		return err
	}
	var failures []error
	for _, id := range found.networks {
		_, err := e.Client().NetworkRemove(ctx, id, client.NetworkRemoveOptions{})
		failures = append(failures, unlessGone(err))
	}
	for _, name := range found.volumes {
		_, err := e.Client().VolumeRemove(ctx, name, client.VolumeRemoveOptions{Force: true})
		failures = append(failures, unlessGone(err))
	}
	return errors.Join(failures...)
}

// unlessGone is the error of a removal, but for what was not there any more.
func unlessGone(err error) error {
	if errdefs.IsNotFound(err) {
		return nil
	}
	return engine.Explain(err)
}
