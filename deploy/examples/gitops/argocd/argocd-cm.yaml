# Argo CD's health check for all of Quorate's kinds. Merge it into the ConfigMap argocd-cm. Only this key accepts a
# wildcard, so if you already use it, add the entry to its text.
apiVersion: v1
kind: ConfigMap
metadata:
  name: argocd-cm
  namespace: argocd
  labels:
    app.kubernetes.io/part-of: argocd
data:
  resource.customizations: |
    "quorate.dev/*":
      health.lua: |
        local spec, status = obj.spec or {}, obj.status or {}
        local conditions = {}
        for _, condition in ipairs(status.conditions or {}) do
          conditions[condition.type] = condition
        end
        local function is(name, value)
          return conditions[name] ~= nil and conditions[name].status == value
        end
        local function health(result, name)
          return {status = result, message = conditions[name] and conditions[name].message or status.message}
        end

        if obj.metadata.deletionTimestamp ~= nil then
          return {status = "Progressing", message = status.message or "being deleted"}
        end
        if status.observedGeneration ~= obj.metadata.generation then
          return {status = "Progressing", message = "waiting for the operator"}
        end
        if spec.paused or spec.suspend then
          return {status = "Suspended", message = "suspended in the spec"}
        end
        for _, name in ipairs({"Stalled", "QuorumLost", "Degraded"}) do
          if is(name, "True") then
            return health("Degraded", name)
          end
        end
        if status.phase == "AwaitingApproval" then
          return health("Suspended", "Complete")
        end
        if status.update ~= nil and status.update.awaitedApproval ~= nil then
          return health("Suspended", "UpdateWaits")
        end
        if is("Reconciling", "True") then
          return health("Progressing", "Reconciling")
        end
        if is("Healthy", "False") then
          return health("Degraded", "Healthy")
        end
        if conditions.Ready ~= nil and not is("Ready", "True") then
          local storeFails = obj.kind == "EtcdBackupStore" and conditions.Ready.reason ~= "CredentialsMissing"
          return health((storeFails or status.phase == "Unhealthy") and "Degraded" or "Progressing", "Ready")
        end
        if spec.replicas == 0 then
          return {status = "Suspended", message = "hibernating"}
        end
        return health("Healthy", "Ready")
