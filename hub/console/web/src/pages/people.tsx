import { useState } from "preact/hooks";
import { api } from "../api";
import { caller } from "../format";
import type { RoleBinding } from "../gen/waterwheel/admin/v1/role_pb";
import { useLoad } from "../live";
import { Ago, Button, Card, Empty, Input, Select, Show, Table } from "../parts/basics";
import { Ask, dialog } from "../parts/dialog";

const nameOf = ({ user, group }: RoleBinding) => user || `group ${group}`;

function GrantRole({ tenant }: { tenant: string }) {
  const [kind, setKind] = useState("Person");
  const [name, setName] = useState("");
  const [role, setRole] = useState("viewer");
  const run = async () => {
    await api.roles.grantRole({ tenant, role, ...(kind === "Person" ? { user: name.trim() } : { group: name.trim() }) });
    return `${name} is ${role} of ${tenant}.`;
  };
  return (
    <Ask title={`Give a role in ${tenant}`} verb="Give" run={run}>
      <Select label="To" options={["Person", "Group"]} value={kind} set={setKind} />
      <Input label="Name" hint={kind === "Person" ? "ann@acme.example" : "acme-developers"} value={name} set={setName} />
      <Select label="Role" options={["viewer", "operator", "admin"]} value={role} set={setRole} />
    </Ask>
  );
}

function RevokeRole({ binding }: { binding: RoleBinding }) {
  const { tenant, user, group } = binding;
  const run = async () => {
    const { tokens } = await api.roles.revokeRole({ tenant, user, group });
    return `The role is revoked.${tokens.length > 0 ? ` These tokens of that person keep working: ${tokens.join(", ")}.` : ""}`;
  };
  return (
    <Ask title={`Revoke the role of ${nameOf(binding)}`} verb="Revoke" danger run={run}>
      <p>It ends at once, also in open sessions.</p>
    </Ask>
  );
}

/** The roles that the admins of a tenant have given. */
export function People({ tenants }: { tenants: string[] }) {
  const [tenant, setTenant] = useState(tenants[0] ?? "");
  const roles = useLoad([tenant], (call) => api.roles.listRoles({ tenant }, call));
  return (
    <>
      {tenants.length > 1 && (
        <search class="filters">
          <Select label="Tenant" options={tenants} value={tenant} set={setTenant} />
        </search>
      )}
      <Card
        title="People"
        tools={
          <Button kind="small" onClick={() => dialog.set(<GrantRole tenant={tenant} />)}>
            Give a role
          </Button>
        }
      >
        <Show of={roles}>
          {({ items }) =>
            items.length === 0 ? (
              <Empty title={`No roles were given in ${tenant}`}>
                <p>Roles in the hub's configuration count too, and are not listed here.</p>
              </Empty>
            ) : (
              <Table columns={["Name", "Role", "Given", ""]}>
                {items.map((binding) => (
                  <tr key={nameOf(binding)}>
                    <th scope="row">{nameOf(binding)}</th>
                    <td>{binding.role}</td>
                    <td>
                      <Ago at={binding.grantedAt} /> <span class="muted">by {caller(binding.grantedBy)}</span>
                    </td>
                    <td class="end">
                      <Button kind="small" onClick={() => dialog.set(<RevokeRole binding={binding} />)}>
                        Revoke
                      </Button>
                    </td>
                  </tr>
                ))}
              </Table>
            )
          }
        </Show>
      </Card>
    </>
  );
}
