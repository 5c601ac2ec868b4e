# Values of the chart quorate-operator for production. They need the Prometheus Operator's CRDs.
metrics:
  monitors:
    enabled: true
    labels: {release: prometheus}  # the label by which your Prometheus selects ServiceMonitors
  rules:
    enabled: true
    labels: {release: prometheus}  # and PrometheusRules
  dashboard:
    enabled: true
