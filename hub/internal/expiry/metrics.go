package expiry

import (
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/waterwheel-io/waterwheel/internal/access"
)

var secondsToExpiry = prometheus.NewDesc("waterwheel_hub_credential_seconds_to_expiry",
	"Seconds until the next token of a tenant or the hub, admin's certificate or root expires. Short-lived and replaced tokens are left out.",
	[]string{"kind", "tenant", "name"}, nil)

// Describe implements prometheus.Collector.
func (t *Tracker) Describe(to chan<- *prometheus.Desc) { to <- secondsToExpiry }

// Collect implements prometheus.Collector. It gives at most one series for each tenant, and three for the hub.
func (t *Tracker) Collect(to chan<- prometheus.Metric) {
	now, scopes := time.Now(), []string{access.Hub}
	for _, tenant := range t.store.View().Tenants() {
		scopes = append(scopes, tenant.Name)
	}
	for _, scope := range scopes {
		all, exported := t.credentials(scope, now), map[Kind]bool{}
		slices.SortFunc(all, byUrgency)
		for _, c := range all {
			if !c.Expected && !exported[c.Kind] {
				exported[c.Kind] = true
				to <- prometheus.MustNewConstMetric(secondsToExpiry, prometheus.GaugeValue, c.ExpiresAt.Sub(now).Seconds(), string(c.Kind), c.Tenant, c.Name)
			}
		}
	}
}
