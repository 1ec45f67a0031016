package monitor

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strings"
)

// followPOSTRedirects follows only the redirects that preserve the POST method (307 and 308). Other
// redirects would turn the query into a GET without parameters.
func followPOSTRedirects(next *http.Request, earlier []*http.Request) error {
	const maxRedirects = 10
	if next.Method != http.MethodPost || len(earlier) >= maxRedirects {
		return http.ErrUseLastResponse
	}
	return nil
}

// statusError describes a response whose status is not 2xx.
func (p *Prometheus) statusError(response *http.Response, body []byte) error {
	code := response.StatusCode
	reason := p.sanitizeServerText(errorTextFromBody(body))
	status := strings.TrimSpace(fmt.Sprintf("Prometheus at %s returned HTTP %d %s",
		p.baseURL.Host, code, http.StatusText(code)))
	if target, err := response.Location(); err == nil && code/100 == 3 {
		// Omit the user info and query from the displayed URL, because they may contain credentials.
		shown := url.URL{Scheme: target.Scheme, Host: target.Host, Path: target.Path}
		if base, isAPI := strings.CutSuffix(shown.String(), "/"+queryPath); isAPI {
			return fmt.Errorf("%s, a redirect to %s; use --prometheus %s",
				status, p.sanitizeServerText(shown.String()), p.sanitizeServerText(base))
		}
		return fmt.Errorf("%s, a redirect to %s; check the URL, and use --prometheus-login if this is a login page",
			status, p.sanitizeServerText(shown.String()))
	}
	if reason != "" {
		status += ": " + reason
	}
	switch denied := code == http.StatusUnauthorized || code == http.StatusForbidden; {
	case p.tenant == "" && strings.Contains(strings.ToLower(reason), "no org id"):
		// Mimir and Cortex return "no org id" if the tenant header is missing.
		return fmt.Errorf("%s; it requires a tenant, so add --prometheus-tenant ID", status)
	case denied && p.tenant == "":
		return fmt.Errorf("Prometheus at %s denied access (HTTP %d); "+
			"pass a file with a bearer token or NAME:PASSWORD to "+
			"--prometheus-login. A multi-tenant server also needs --prometheus-tenant ID", p.baseURL.Host, code)
	case denied:
		return fmt.Errorf("%s; check --prometheus-login and --prometheus-tenant", status)
	case code == http.StatusNotFound:
		return fmt.Errorf("%s; there is no /%s below this URL, so check the path in --prometheus", status, queryPath)
	case code == http.StatusTooManyRequests || code/100 == 5:
		return fmt.Errorf("%s; try again later, or with a shorter --past", status)
	}
	return fmt.Errorf("%s", status)
}

// errorTextFromBody returns the error text in a response body, or "" for an HTML page.
func errorTextFromBody(body []byte) string {
	var api struct{ Error string }
	if json.Unmarshal(body, &api) == nil && api.Error != "" {
		return api.Error
	}
	if text := strings.TrimSpace(string(body)); !strings.HasPrefix(text, "<") {
		return text
	}
	return ""
}

// sanitizeServerText prepares text from the server for use in a message. It returns one line of bounded
// length and redacts the credentials, which a proxy may echo.
func (p *Prometheus) sanitizeServerText(text string) string {
	const maxLength = 300
	secrets := []string{p.credentials}
	if _, password, isBasicAuth := strings.Cut(p.credentials, ":"); isBasicAuth {
		secrets = append(secrets, base64.StdEncoding.EncodeToString([]byte(p.credentials)), password)
	}
	for _, secret := range secrets {
		if secret != "" {
			text = strings.ReplaceAll(text, secret, "[redacted]")
		}
	}
	text = strings.Join(strings.Fields(text), " ")
	if len(text) > maxLength {
		return strings.ToValidUTF8(text[:maxLength], "") + "..."
	}
	return text
}
