# The API's types for the pages. They are generated before each check and build, and not committed.
version: v2
clean: true
inputs:
  - directory: proto
    paths: [proto/waterwheel/admin, proto/waterwheel/flink]
plugins:
  - local: hub/console/web/node_modules/.bin/protoc-gen-es
    out: hub/console/web/src/gen
    opt: target=ts
