// Package service is the services of a measured run: HTTP servers with so many threads, which take their
// time and call each other, and the clients that call them. It knows nothing of Kafka.
//
// Each instance listens on a Unix socket in the run's own folder. Nobody else can reach it there, and
// while it is down no other program gets its address, as it might get a port.
package service

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"path/filepath"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// An Origin is the request from outside that a call comes from.
type Origin struct {
	Caller int   // in Spec.Requests; -1: a consumer's record
	Since  int64 // Unix ns at which it was first made
}

// originHeader carries an Origin from call to call.
const originHeader = "Kafkasim-Origin"

// idleConnections is how many a process keeps to an instance: more than it has calls under way as a rule, so that a
// call does not pay for a connection.
const idleConnections = 256

// host is the name of an instance, from 0, and of its socket.
func host(service, instance int) string { return strconv.Itoa(service) + "-" + strconv.Itoa(instance) }

// A Client calls the services of a run, the instances of each in turn. It is for several goroutines at a time.
type Client struct {
	services []scenario.Service
	http     *http.Client
	turns    []atomic.Uint64 // by service
}

// NewClient returns one for the sockets in a folder. Clients with different numbers begin at different instances.
func NewClient(services []scenario.Service, folder string, number int) *Client {
	dial := func(ctx context.Context, _, address string) (net.Conn, error) {
		name, _, _ := net.SplitHostPort(address) // a host, and HTTP's port
		return new(net.Dialer).DialContext(ctx, "unix", filepath.Join(folder, name))
	}
	c := &Client{
		services: services, turns: make([]atomic.Uint64, len(services)),
		http: &http.Client{Transport: &http.Transport{DialContext: dial, MaxIdleConnsPerHost: idleConnections}},
	}
	for i := range c.turns {
		c.turns[i].Store(uint64(number))
	}
	return c
}

// Close closes the connections that it has kept.
func (c *Client) Close() { c.http.CloseIdleConnections() }

// A Patience is how somebody calls.
type Patience struct {
	Timeout time.Duration // of each try; may be scenario.Forever
	Retries int
	// Pause waits before another try, and says whether there is to be one.
	Pause func() bool
}

// Backoff is a Pause of so long.
func Backoff(ctx context.Context, d time.Duration) func() bool {
	return func() bool { return Sleep(ctx, d) }
}

// Call calls a service until it answers or patience ends, and says whether it has answered.
func (c *Client) Call(ctx context.Context, service int, from Origin, p Patience) bool {
	for tries := 0; !c.try(ctx, service, from, p.Timeout); tries++ {
		if tries >= p.Retries || !p.Pause() {
			return false
		}
	}
	return true
}

// try is one call. It is a POST, as Go's client repeats a GET by itself when an instance dies under it.
func (c *Client) try(ctx context.Context, service int, from Origin, timeout time.Duration) bool {
	if timeout != scenario.Forever {
		limited, cancel := context.WithTimeout(ctx, timeout)
		defer cancel()
		ctx = limited
	}
	instance := (c.turns[service].Add(1) - 1) % uint64(c.services[service].Instances)
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+host(service, int(instance)), http.NoBody)
	if err != nil {
		panic(fmt.Sprintf("service: %v", err))
	}
	request.Header.Set(originHeader, fmt.Sprint(from.Caller, from.Since))
	answer, err := c.http.Do(request)
	if err != nil {
		return false
	}
	_ = answer.Body.Close() // it has none
	return answer.StatusCode == http.StatusNoContent
}

// Sleep waits for so long, and says whether that was before ctx ended.
func Sleep(ctx context.Context, d time.Duration) bool {
	if d <= 0 {
		return ctx.Err() == nil
	}
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
		return true
	case <-ctx.Done():
		return false
	}
}
