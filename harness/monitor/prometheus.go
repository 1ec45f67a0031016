package monitor

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/timeseries"
)

// maxAnswer bounds what is read of one answer, in bytes.
const maxAnswer = 256 << 20

// queryPath is the endpoint for range queries, below the server's URL.
const queryPath = "api/v1/query_range"

// A Prometheus is one that can be asked, or what speaks as it does.
type Prometheus struct {
	at     *url.URL
	login  string // a token, or NAME:PASSWORD; "" for none
	tenant string // sent as X-Scope-OrgID; "" for none

	warnings []string // from the responses so far, without duplicates
}

// At is the Prometheus at a URL. A login is a bearer token, or a name and a password with a colon between them.
// The tenant is for multi-tenant servers such as Mimir and Cortex, and may be empty.
func At(address, login, tenant string) (*Prometheus, error) {
	at, err := url.Parse(address)
	switch {
	case err != nil || at.Host == "" || at.Scheme != "http" && at.Scheme != "https":
		return nil, errors.New("--prometheus takes a URL such as http://prometheus:9090")
	case at.User != nil || at.RawQuery != "":
		return nil, errors.New("--prometheus takes a URL without a login in it; --prometheus-login names a file that has it")
	case strings.ContainsFunc(tenant, func(r rune) bool { return r <= ' ' || r > '~' }):
		return nil, errors.New("--prometheus-tenant takes an ID of printable ASCII characters without spaces, such as team-a")
	}
	return &Prometheus{at: at, login: strings.TrimSpace(login), tenant: tenant}, nil
}

// ask asks for the values of a query at the times of a span.
func (p *Prometheus) ask(ctx context.Context, s span, query string) ([]timeseries.Series, error) {
	form := url.Values{
		"query": {query}, "step": {strconv.FormatFloat(s.every.Seconds(), 'f', -1, 64)},
		"start": {strconv.FormatInt(s.from.Unix(), 10)}, "end": {strconv.FormatInt(s.to.Unix(), 10)},
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, p.at.JoinPath(queryPath).String(), strings.NewReader(form.Encode()))
	if err != nil {
		return nil, err
	}
	request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	if name, password, both := strings.Cut(p.login, ":"); both {
		request.SetBasicAuth(name, password)
	} else if p.login != "" {
		request.Header.Set("Authorization", "Bearer "+p.login)
	}
	if p.tenant != "" {
		request.Header.Set("X-Scope-OrgID", p.tenant)
	}
	answer, err := (&http.Client{CheckRedirect: followPOSTRedirects}).Do(request)
	if err != nil {
		if whole, is := errors.AsType[*url.Error](err); is {
			err = whole.Err
		}
		return nil, fmt.Errorf("no Prometheus answers at %s: %w", p.at.Host, err)
	}
	defer func() { _ = answer.Body.Close() }() // it was only read
	text, err := io.ReadAll(io.LimitReader(answer.Body, maxAnswer))
	switch {
	case answer.StatusCode/100 != 2:
		return nil, p.statusError(answer, text)
	case err != nil:
		return nil, fmt.Errorf("the answer of Prometheus at %s broke off: %w", p.at.Host, err)
	case len(text) == maxAnswer:
		return nil, fmt.Errorf("the response of Prometheus at %s exceeds %d MiB; select fewer series with --prometheus-labels", p.at.Host, maxAnswer>>20)
	case !json.Valid(text):
		return nil, fmt.Errorf("the server at %s returned HTTP %d, but not JSON; check that --prometheus is the URL of the API and not of a login page", p.at.Host, answer.StatusCode)
	}
	all, warnings, err := timeseries.ReadSeries(string(text))
	if err != nil {
		return nil, fmt.Errorf("Prometheus at %s: %s", p.at.Host, p.excerpt(err.Error()))
	}
	for _, w := range warnings {
		if w = p.excerpt(w); !slices.Contains(p.warnings, w) {
			p.warnings = append(p.warnings, w)
		}
	}
	return all, nil
}
