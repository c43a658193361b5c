# `make generate`: proto/waterwheel/**.proto to Go under proto/gen (committed).
# Opaque API throughout. Agents speak grpc-go alone, people Connect alone, so each service gets exactly one kind of stub.
version: v2
clean: true
managed:
  enabled: true
  override:
    - file_option: go_package_prefix
      value: github.com/waterwheel-io/waterwheel/proto/gen
inputs:
  - directory: proto
plugins:
  - local: [go, run, ./internal/tools/openapi]
    out: proto/gen
    strategy: all
  - local: [go, tool, -modfile=.ci/tools/gen.mod, protoc-gen-go]
    out: proto/gen
    opt: [paths=source_relative, default_api_level=API_OPAQUE]
  - local: [go, tool, -modfile=.ci/tools/gen.mod, protoc-gen-go-grpc]
    out: proto/gen
    opt: paths=source_relative
    types:
      - waterwheel.agent.v1.SyncService
      - waterwheel.agent.v1.TunnelService
      - waterwheel.agent.v1.JarService
      - waterwheel.agent.v1.ClaimService
      - waterwheel.agent.v1.EnrolService
      - waterwheel.agent.v1.WorkloadService
  - local: [go, tool, -modfile=.ci/tools/gen.mod, protoc-gen-connect-go]
    out: proto/gen
    opt: paths=source_relative
    types:
      - waterwheel.admin.v1.JobService
      - waterwheel.admin.v1.JobActionService
      - waterwheel.admin.v1.StateChangeService
      - waterwheel.admin.v1.SeekService
      - waterwheel.admin.v1.FindingService
      - waterwheel.admin.v1.RequestService
      - waterwheel.admin.v1.HistoryService
      - waterwheel.admin.v1.GraphService
      - waterwheel.admin.v1.ManifestService
      - waterwheel.admin.v1.PreviewService
      - waterwheel.admin.v1.FleetService
      - waterwheel.admin.v1.ClusterService
      - waterwheel.admin.v1.RootService
      - waterwheel.admin.v1.TenantService
      - waterwheel.admin.v1.TenancyService
      - waterwheel.admin.v1.AuditService
      - waterwheel.admin.v1.InspectService
      - waterwheel.admin.v1.AdminService
      - waterwheel.admin.v1.RecoveryService
      - waterwheel.admin.v1.AccessService
      - waterwheel.admin.v1.WebhookService
      - waterwheel.admin.v1.DeletedJobService
      - waterwheel.admin.v1.RoleService
      - waterwheel.admin.v1.TenantRemovalService
      - waterwheel.admin.v1.SecretService
      - waterwheel.admin.v1.RolloutService
      - waterwheel.admin.v1.RehearsalService
      - waterwheel.admin.v1.UploadService
      - waterwheel.admin.v1.TryService
      - waterwheel.admin.v1.DiscoverService
