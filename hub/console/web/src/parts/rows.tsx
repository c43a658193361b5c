// The rows of a try. They are the customer's data, and each value is drawn as text.
import type { Value } from "@bufbuild/protobuf/wkt";
import { plural } from "../format";
import type { TriedTable } from "../gen/waterwheel/flink/v1/rows_pb";
import { Quote } from "./cause";

const numberType = /^(TINYINT|SMALLINT|INT|BIGINT|FLOAT|DOUBLE|DECIMAL)\b/;

/** As much of a value as a cell shows before it is opened. */
const beginning = /^[^\r\n]{0,48}/u;

function cellOf({ kind }: Value) {
  if (kind.case !== "stringValue") {
    return (
      <span class="chip">
        NULL<span class="unseen">, no value</span>
      </span>
    );
  }
  const shown = kind.value.match(beginning)?.[0];
  if (shown === kind.value) return shown;
  return (
    <details>
      <summary>{shown}…</summary>
      <pre>{kind.value}</pre>
    </details>
  );
}

function titleOf({ name, line }: TriedTable): string {
  if (name) return line > 0 ? `INSERT INTO ${name}` : name;
  return line > 0 ? `Query in line ${line}` : "Query";
}

function countOf({ rows, more, changes }: TriedTable): string {
  if (rows.length === 0 && !more) return "no rows";
  return `${more ? "the first " : ""}${plural(rows.length, "row")}${changes ? ", which later input can change" : ""}`;
}

export function Rows({ of: table }: { of: TriedTable }) {
  const sides = table.columns.map((c) => (numberType.test(c.type) ? "number" : undefined));
  return (
    <div class="rows">
      <h3>
        {titleOf(table)} <span class="muted">{countOf(table)}</span>
      </h3>
      <section tabIndex={0} aria-label={titleOf(table)}>
        <table>
          <thead>
            <tr>
              {table.columns.map((c, i) => (
                <th key={i} scope="col" class={sides[i]}>
                  {c.name}
                  <small title={c.type}>{c.type}</small>
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {table.rows.map((row, n) => (
              <tr key={n}>
                {row.values.map((value, i) => (
                  <td key={i} class={sides[i]}>
                    {cellOf(value)}
                  </td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </section>
      {table.whyEmpty && <Quote from="Why there are no rows">{table.whyEmpty.replaceAll(". ", ".\n")}</Quote>}
    </div>
  );
}
