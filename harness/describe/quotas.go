package describe

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafkasim/kafkasim/sim/format"
)

// fetchClientQuotas reads all client quotas from one broker that supports the request. It does
// nothing if there is no such broker.
func (f *clusterFetcher) fetchClientQuotas(ctx context.Context) error {
	const what = "the client quotas"
	if len(f.quotaBrokerIDs) == 0 {
		return nil
	}
	req := kmsg.NewPtrDescribeClientQuotasRequest() // An empty filter matches every entity.
	raw, err := f.client.Broker(int(f.quotaBrokerIDs[0])).RetriableRequest(ctx, req)
	if err != nil {
		return f.handleRequestError(ctx, what, err)
	}
	resp := raw.(*kmsg.DescribeClientQuotasResponse)
	switch err := kerr.ErrorForCode(resp.ErrorCode); {
	case errors.Is(err, kerr.UnsupportedVersion):
		return nil
	case errors.Is(err, kerr.ClusterAuthorizationFailed):
		// The general message would name the Describe ACL, which is not sufficient here.
		return f.handleRequestError(ctx, what, errors.New("this user has no DescribeConfigs ACL for the cluster"))
	case err != nil:
		return f.handleRequestError(ctx, what, err)
	}
	for _, entry := range resp.Entries {
		f.cluster.Quotas = append(f.cluster.Quotas, newClientQuota(entry))
	}
	slices.SortFunc(f.cluster.Quotas, func(a, b ClientQuota) int {
		return slices.CompareFunc(a.Entity, b.Entity, compareEntityParts)
	})
	return nil
}

// newClientQuota converts a response entry. It sorts the entity and the values, because brokers
// return them in no particular order.
func newClientQuota(entry kmsg.DescribeClientQuotasResponseEntry) ClientQuota {
	var q ClientQuota
	for _, e := range entry.Entity {
		part := QuotaEntityPart{Type: e.Type, IsDefault: e.Name == nil}
		if e.Name != nil {
			part.Name = *e.Name
		}
		q.Entity = append(q.Entity, part)
	}
	for _, v := range entry.Values {
		q.Values = append(q.Values, QuotaValue{Key: v.Key, Value: v.Value})
	}
	slices.SortFunc(q.Entity, compareEntityParts)
	slices.SortFunc(q.Values, func(a, b QuotaValue) int { return cmp.Compare(a.Key, b.Key) })
	return q
}

// compareEntityParts orders users first, then client IDs, then IP addresses. Within a type, the
// default entity comes first.
func compareEntityParts(a, b QuotaEntityPart) int {
	types := []string{"user", "client-id", "ip"}
	return cmp.Or(
		cmp.Compare(slices.Index(types, a.Type), slices.Index(types, b.Type)),
		cmp.Compare(a.Name, b.Name),
		cmp.Compare(formatEntityPart(b), formatEntityPart(a)), // Put the default entity before an empty name.
	)
}

// formatQuota formats a quota on one line, such as `user "shop" (producer_byte_rate=1048576)`.
func formatQuota(q ClientQuota) string {
	var parts, values []string
	for _, part := range q.Entity {
		parts = append(parts, formatEntityPart(part))
	}
	for _, v := range q.Values {
		values = append(values, sanitizeLine(v.Key)+"="+format.Decimal(v.Value))
	}
	return strings.Join(parts, " with ") + " (" + strings.Join(values, ", ") + ")"
}

// formatEntityPart quotes a name, so that it cannot be confused with the default entity.
func formatEntityPart(part QuotaEntityPart) string {
	if part.IsDefault {
		return sanitizeLine(part.Type) + " <default>"
	}
	return sanitizeLine(part.Type) + " " + strconv.Quote(part.Name)
}
