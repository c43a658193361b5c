import type { ManifestFault } from "../gen/waterwheel/admin/v1/manifest_pb";
import { Notice, Sentence } from "./basics";

export function FaultNotice({ of: f }: { of: ManifestFault }) {
  return (
    <Notice tone="bad">
      <strong>{[f.line > 0 && `${f.source === "sql" ? "SQL" : "Manifest"}, line ${f.line}`, f.field].filter(Boolean).join(" · ")}</strong>
      <div>
        <Sentence text={f.message} />
      </div>
    </Notice>
  );
}
