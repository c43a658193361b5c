import { useState } from "preact/hooks";
import { api } from "../api";
import type { Secret, SetSecretResponse } from "../gen/waterwheel/admin/v1/secret_pb";
import { useLoad } from "../live";
import { Input, Notice, Sentence, Show } from "./basics";
import { Ask } from "./dialog";

const maxBytes = 32 << 10;

function Edits({ of: { secret, edits } }: { of: SetSecretResponse }) {
  return (
    <>
      <p>
        Version {secret?.version} is sealed for {secret?.clusters.join(", ")}.
      </p>
      {edits.map(({ job, waits, notes }) => (
        <Notice key={job} tone={waits || notes.length > 0 ? "warn" : "good"}>
          <Sentence
            text={waits ? `${job} does not have it yet, and the hub tries again: ${waits}` : [`${job} is edited.`, ...notes].join(" ")}
          />
        </Notice>
      ))}
    </>
  );
}

interface SetSecretProps {
  tenant: string;
  secret?: Secret;
  /** The name to begin with, and what to do afterwards. */
  named?: string;
  advice?: string;
}

export function SetSecret({ tenant, secret, named, advice }: SetSecretProps) {
  const [name, setName] = useState(secret?.name ?? named ?? "");
  const [text, setText] = useState("");
  const [file, setFile] = useState<File>();
  const keys = useLoad([tenant], (call) => api.secrets.getSealingKeys({ tenant }, call));
  const usable = keys.data?.items.filter((key) => key.id) ?? [];
  const run = async () => {
    const value = file ?? new Blob([text]);
    if (value.size === 0 || value.size > maxBytes) throw new Error(`The value has ${value.size} bytes, and must have 1 to ${maxBytes}.`);
    const { seal } = await import("../seal");
    const sealed = await seal(tenant, name.trim(), await value.arrayBuffer(), usable);
    const answer = await api.secrets.setSecret({ tenant, name: name.trim(), ...sealed });
    return answer.edits.length > 0 ? <Edits of={answer} /> : `${name} is sealed for ${answer.secret?.clusters.join(", ")}.`;
  };
  const users = Object.keys(secret?.jobs ?? {}).sort();
  return (
    <Ask
      title={secret ? `New value of ${secret.name}` : named ? `Set secret ${named}` : `New secret of ${tenant}`}
      verb="Seal and save"
      disabled={usable.length === 0}
      run={run}
    >
      {!secret && <Input label="Name" hint="kafka-password" value={name} set={setName} />}
      <label class="field">
        Value
        <input type="password" autocomplete="off" value={text} disabled={!!file} onInput={(e) => setText(e.currentTarget.value)} />
      </label>
      <label class="field">
        Or a file, also for several lines
        <input type="file" onChange={(e) => setFile(e.currentTarget.files?.[0])} />
      </label>
      <Show of={keys}>
        {({ items }) => (
          <>
            {usable.length > 0 ? (
              <p class="sub">
                This page seals the value for {usable.map((key) => key.cluster).join(", ")}. The hub stores only ciphertext. Whoever can
                apply a job in this tenant can still get the value.
              </p>
            ) : (
              <Notice tone="bad">{tenant} has no cluster that can open secrets.</Notice>
            )}
            {items
              .filter((key) => !key.id)
              .map((key) => (
                <Notice key={key.cluster} tone="warn">
                  {key.cluster} cannot open secrets: {key.whyNone}.
                </Notice>
              ))}
          </>
        )}
      </Show>
      {named && <p class="sub">{advice || "Each job that uses it restarts with the new value, as for an edit."}</p>}
      {users.length > 0 && <Notice tone="warn">These jobs restart with the new value, as for an edit: {users.join(", ")}.</Notice>}
    </Ask>
  );
}
